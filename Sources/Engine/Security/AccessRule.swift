package import GraphModel

/// Closes a part of the HTTP server to all but some: by the path, the role of the user, and the address that a request
/// comes from. It adds to what each route asks for. Of several rules that match a path all have to agree.
///
/// As text: a path, in which `*` stands for any part; then the role that it takes, or `nobody`; then `from` and addresses.
/// `/db/manage/* admin from 10.0.0.0/8 127.0.0.1`
package struct AccessRule: Sendable, Equatable {
    private let pattern: Glob
    private let role: Role?
    private let isClosed: Bool
    /// Empty for all.
    private let addresses: [AddressRange]

    /// Whether it asks who the user is.
    package var needsLogin: Bool { role != nil }

    /// Returns nil for a text that is no rule.
    package init?(_ text: String) {
        var words = text.split(separator: " ").map(String.init)[...]
        guard let path = words.popFirst(), path.hasPrefix("/") else { return nil }
        pattern = Glob(Self.lowercasingDatabaseName(path))
        isClosed = words.first == "nobody"
        role = words.first.flatMap { Role(name: $0) }
        if isClosed || role != nil { words.removeFirst() }
        guard let from = words.popFirst() else {
            addresses = []
            // A path alone would close nothing.
            if isClosed || role != nil { return } else { return nil }
        }
        let ranges = words.compactMap { AddressRange($0) }
        guard from == "from", !ranges.isEmpty, ranges.count == words.count else { return nil }
        addresses = ranges
    }

    private static func lowercasingDatabaseName(_ path: String) -> String {
        guard path.hasPrefix("/db/") else { return path }
        let end = path.dropFirst("/db/".count).firstIndex { $0 == "/" || $0 == "*" } ?? path.endIndex
        return path[..<end].lowercased() + path[end...]
    }

    /// - Parameters:
    ///   - path: decoded, with a slash at its beginning and none at its end.
    ///   - synonyms: the same path with each name of the database, if it has such a name in it.
    ///   - address: the client's; empty when it is not known.
    /// - Throws: `.unauthorized` for whom the rule does not let in, and `.forbidden` for a user without the role.
    package func check(
        path: String, synonyms: [String] = [], from address: String, _ access: Access
    ) throws(GraphError) {
        guard covers(path) || synonyms.contains(where: coversSynonym) else { return }
        if isClosed || !addresses.isEmpty && !addresses.contains(where: { $0.contains(address) }) {
            throw GraphError(.unauthorized, "a rule of this server closes \(path) to you")
        }
        guard let role else { return }
        if let own = access.role {
            if own >= role { return }
            throw GraphError(.forbidden, "a rule of this server asks for the role \(role.name) at \(path)")
        }
        throw Access.unauthorized
    }

    /// `/db/manage/*` is also about `/db/manage`.
    private func covers(_ path: String) -> Bool { pattern.matches(path) || pattern.matches(path + "/") }

    /// `/db/data/*` means the REST API of Neo4j 1.8, which lies there, and not the database named `data`.
    private func coversSynonym(_ path: String) -> Bool {
        covers(path) && !(path.hasPrefix("/db/data/") && covers("/db/data"))
    }
}
