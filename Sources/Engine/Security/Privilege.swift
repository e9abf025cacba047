/// What a request needs. Every route, message, procedure and port names one in the table that declares it.
///
/// They are in ascending order: who has one has all that come before it.
package enum Privilege: UInt8, CaseIterable, Sendable, Comparable {
    /// Nobody is asked who he is. For load balancers, health checks and the web page itself.
    case anybody
    /// An account, even one whose password must be changed first.
    case ownPassword
    /// An account that may be used. For what says nothing of the graph.
    case anyUser
    case read
    case write
    /// Introduces labels, types or property names.
    case createNames
    /// Creates or drops indexes and constraints.
    case changeSchema
    /// Changes the cluster, sees settings, and sees and ends the queries of others.
    case operate
    case manageUsers

    /// The lowest role that has it; nil when every account has it.
    package var role: Role? {
        switch self {
        case .anybody, .ownPassword, .anyUser: nil
        case .read: .reader
        case .write: .editor
        case .createNames: .publisher
        case .changeSchema: .architect
        case .operate, .manageUsers: .admin
        }
    }

    /// What it allows, for messages. Goes on "may not".
    package var action: String {
        switch self {
        case .anybody, .anyUser: "ask this"
        case .ownPassword: "change a password"
        case .read: "read the graph"
        case .write: "write"
        case .createNames: "introduce labels, relationship types or property names"
        case .changeSchema: "change indexes and constraints"
        case .operate: "manage this server and its cluster"
        case .manageUsers: "manage users"
        }
    }

    package static func < (a: Privilege, b: Privilege) -> Bool { a.rawValue < b.rawValue }
}
