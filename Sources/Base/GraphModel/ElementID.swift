internal import Synchronization

/// The string by which clients name a node or relationship: its number, or in Neo4j's form `4:UUID:number`.
///
/// The form holds for the whole process, so that an id from one interface is understood by all others.
package enum ElementID {
    package enum Kind: Sendable {
        case node, relationship

        /// Neo4j's UUID is the database's. A fixed one keeps ids valid on every member and after a restore.
        fileprivate var neo4jPrefix: String {
            switch self {
            case .node: "4:00000000-0000-0000-0000-000000000000:"
            case .relationship: "5:00000000-0000-0000-0000-000000000000:"
            }
        }
    }

    private static let hasNeo4jForm = Atomic(false)

    /// Call it before the first statement runs.
    package static func useNeo4jForm() { hasNeo4jForm.store(true, ordering: .relaxed) }

    /// - Parameter number: negative for an entity that exists only in a result.
    package static func text(_ number: some BinaryInteger, _ kind: Kind) -> String {
        hasNeo4jForm.load(ordering: .relaxed) ? kind.neo4jPrefix + String(number) : String(number)
    }

    /// The inverse of ``text(_:_:)``; nil for any other text, such as `07`.
    package static func number(in text: String, _ kind: Kind) -> UInt64? {
        let digits = text.lastIndex(of: ":").map { text[$0...].dropFirst() } ?? text[...]
        return UInt64(digits).flatMap { self.text($0, kind) == text ? $0 : nil }
    }
}
