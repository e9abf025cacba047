internal import Synchronization

/// The string by which clients name a node or relationship: its number, or in Neo4j's form `4:UUID:number`.
///
/// The form holds for the whole process, so that an id from one interface is understood by all others.
/// An id in the other form names its entity too, since applications store ids, and the form may be changed.
package enum ElementID {
    package enum Kind: Sendable, CaseIterable {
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

    /// The inverse of ``text(_:_:)``, for either form; nil for any other text, such as `07`.
    package static func number(in text: String, _ kind: Kind) -> UInt64? {
        guard let number = UInt64(digits(of: text)) else { return nil }
        let plain = String(number)
        if text == plain || text == kind.neo4jPrefix + plain { return number }
        // A number does not tell what it names.
        let isOfOtherKind = Kind.allCases.contains { text == $0.neo4jPrefix + plain }
        return isOfOtherKind && !hasNeo4jForm.load(ordering: .relaxed) ? number : nil
    }

    /// The number of the entity among whose ``spellings(of:)`` a value is.
    package static func number(namedBy value: Value, _ kind: Kind) -> UInt64? {
        switch value {
        case .string(let text): number(in: text.text, kind)
        case _ where hasNeo4jForm.load(ordering: .relaxed): nil
        case .integer(let number): UInt64(exactly: number)
        case .float(let number): UInt64(exactly: number)
        default: nil
        }
    }

    /// The values that name the same entity as a result of ``text(_:_:)``. Spring Data sends an id of digits back as an integer.
    package static func spellings(of text: String) -> [Value] {
        if hasNeo4jForm.load(ordering: .relaxed) { return [.string(text), .string(String(digits(of: text)))] }
        let inNeo4jForm = Kind.allCases.map { Value.string($0.neo4jPrefix + text) }
        return [.string(text)] + inNeo4jForm + (Int64(text).map { [.integer($0)] } ?? [])
    }

    private static func digits(of text: String) -> Substring {
        text.lastIndex(of: ":").map { text[$0...].dropFirst() } ?? text[...]
    }
}
