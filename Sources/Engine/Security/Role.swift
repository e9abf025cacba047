/// A role of Neo4j's. Each has the privileges of all that come before it.
package enum Role: UInt8, CaseIterable, Sendable, Comparable {
    /// Reads the graph.
    case reader
    /// Also writes, with labels, types and property names that exist.
    case editor
    /// Also introduces new labels, types and property names.
    case publisher
    /// Also creates and drops indexes and constraints.
    case architect
    /// May do everything.
    case admin

    /// The role with this name; nil when there is none. Names of roles are written in lower case.
    package init?(name: String) {
        guard let role = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = role
    }

    package var name: String {
        switch self {
        case .reader: "reader"
        case .editor: "editor"
        case .publisher: "publisher"
        case .architect: "architect"
        case .admin: "admin"
        }
    }

    package static func < (a: Role, b: Role) -> Bool { a.rawValue < b.rawValue }
}
