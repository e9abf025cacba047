internal import BoltClient
internal import GraphModel

/// A server that speaks Bolt, and who logs in there.
package struct BoltLogin: Sendable {
    /// Of one server, or of some members of a cluster.
    let destinations: [Destination]
    /// For people, as it was given.
    let address: String
    let user: String?
    let password: String?

    /// Throws `.configuration`.
    ///
    /// - Parameter address: one, or several separated by commas.
    package init(_ address: String, authorityPath: String?, user: String?, password: String?) throws {
        destinations = try address.split(separator: ",", omittingEmptySubsequences: false).map {
            try Destination(String($0), authorityPath: authorityPath)
        }
        self.address = address
        self.user = user
        self.password = password
    }

    /// nil where nobody logs in.
    var userName: String? { password == nil ? nil : user ?? "neo4j" }

    func connect(to destination: Destination, database: String?) throws -> BoltLink {
        try BoltLink.connect(to: destination, database: database) { link, routing in
            try link.greet(as: user, password: password, program: "martlet-import", routing: routing)
        }
    }
}

extension BoltLink {
    /// The rows of a statement as maps. After a throw, call `reset()`.
    func rows(_ statement: String, _ parameters: [String: Value] = [:], settings: [String: Value]) throws -> [Value] {
        var names: [String] = []
        var rows: [Value] = []
        try run(statement, parameters, settings: settings, columns: { names = $0 }) { row in
            rows.append(.map(MapValue(zip(names, row).map { ($0, $1) })))
        }
        return rows
    }
}
