package import GraphModel
internal import Transport

extension BoltLink {
    /// Connects to a server of version 4.4 or 5 that has a database. With `neo4j://` the routing table names one; the writer
    /// is preferred, because it has every commit.
    ///
    /// - Parameter logOn: greets a server with a routing context.
    package static func connect(
        to destination: Destination, database: String?, logOn: (BoltLink, _ routing: Value?) throws -> Void
    ) throws -> BoltLink {
        let first = try BoltLink(destination, acceptsVersion4: true)
        guard case .server(let address, let security, true) = destination else {
            try logOn(first, nil)
            return first
        }
        let context = Value(fields: ["address": .string("\(address)")])
        try logOn(first, context)
        for server in try first.servers(of: database, context) {
            if server == address { break }
            // An advertised address may be reachable only within the cluster. The first server then forwards the queries.
            guard let link = try? BoltLink(.server(server, security, isRouted: true), acceptsVersion4: true) else {
                continue
            }
            try logOn(link, context)
            return link
        }
        return first
    }

    /// Where else a database may be found; none unless the destination is routed.
    package func alternatives(to destination: Destination, database: String?) throws -> [Destination] {
        guard case .server(let address, let security, true) = destination else { return [] }
        let context = Value(fields: ["address": .string("\(address)")])
        return try servers(of: database, context).map { .server($0, security, isRouted: true) }
    }

    /// Writers, then readers; none if the server gives no routing table.
    private func servers(of database: String?, _ context: Value) throws -> [HostPort] {
        send(.route, context, .list([]), Value(fields: database.map { ["db": .string($0)] } ?? [:]))
        guard let groups = try? answer()[field: "rt"][field: "servers"].elements else {
            try reset()
            return []
        }
        return ["WRITE", "READ"].flatMap { role in groups.filter { $0[field: "role"].string == role } }
            .flatMap { $0[field: "addresses"].strings }.compactMap(HostPort.init)
    }
}
