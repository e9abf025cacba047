internal import ProcedureAPI
internal import GraphModel

// The members, as Neo4j's drivers and Browser ask for them.
extension Procedure {
    static let clusterProcedures: [Procedure] = [
        Procedure(
            "dbms.info", gives: ["id": .string, "name": .string, "creationDate": .string], mode: .dbms,
            "What system this is."
        ) { frame, _ in
            [[.string(servers(frame).first?.databaseID ?? ""), .string(DatabaseName.system), .string("")]]
        },
        Procedure(
            "dbms.cluster.overview",
            gives: ["id": .string, "addresses": .strings, "databases": .map, "groups": .strings], mode: .dbms,
            "The members and their roles."
        ) { frame, _ in
            var roles: [String: [String: Value]] = [:]
            for listed in frame.control.administration?.listed ?? [] where listed.entry.id != .system {
                for server in listed.database?.servers ?? [] {
                    roles[server.id, default: [:]][listed.entry.name] = .string(server.role)
                }
            }
            return servers(frame).map { server in
                let own = [frame.control.databaseName: Value.string(server.role)]
                let all = own.merging(roles[server.id] ?? [:]) { own, _ in own }
                let byName = MapValue(all.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
                return [.string(server.id), .strings(["bolt://" + server.address]), .map(byName), server.tags]
            }
        },
        Procedure(
            "dbms.cluster.role", [.string("database", DatabaseName.usual)], gives: ["role": .string], mode: .dbms,
            "The role of this member."
        ) { frame, arguments throws(GraphError) in
            let servers = try frame.control.surroundings(ofDatabase: arguments.string(0))?.servers ?? []
            return servers.filter(\.isLocal).map { [.string($0.role)] }
        },
        Procedure(
            "dbms.routing.getRoutingTable", [.map("context"), .any("database", .null)],
            gives: ["ttl": .integer, "servers": .maps], mode: .dbms, "The members that write, read and route."
        ) { frame, arguments throws(GraphError) in
            let name = arguments[1].isNull ? frame.control.access.home ?? DatabaseName.usual : try arguments.string(1)
            guard let surroundings = try frame.control.surroundings(ofDatabase: name) as? any OperatedSurroundings
            else { return [] }
            let table = try arguments.options(0, frame) { options throws(GraphError) in
                let address = try options.string("address")
                let zone = try options.string("zone")
                let policy = try options.string("policy")
                return surroundings.routingTable(reachedAt: address, zone: zone ?? policy)
            }
            let servers = table.roles.map {
                Value.map(["role": .string($0.name), "addresses": .strings($0.addresses)])
            }
            return [[.integer(table.lifetimeSeconds), .list(servers)]]
        },
    ]

    private static func servers(_ frame: Frame) -> [ServerDescription] { frame.control.surroundings?.servers ?? [] }
}

extension TableCommand {
    static let showServers = TableCommand(
        "SERVERS", singular: "SERVER",
        gives: [
            "serverId*": .string, "name": .string, "address": .string, "httpAddress*": .string,
            "httpsAddress*": .string, "state": .string, "health": .string, "hosting": .strings,
            "requestedHosting*": .strings, "tags*": .strings, "allowedDatabases*": .strings,
            "deniedDatabases*": .strings, "modeConstraint*": .string, "version*": .string,
        ], needs: .anyUser,
        rows: { frame, _ in
            let open = frame.control.administration?.listed.filter { $0.database != nil } ?? []
            let hosted = Value.strings(open.map(\.entry.name))
            return (frame.control.surroundings?.servers ?? []).map { server in
                [
                    "serverId": .string(server.id), "name": .string(server.id), "address": .string(server.address),
                    "httpAddress": .string(server.httpAddress),
                    "state": .string(server.isDrained ? "Cordoned" : "Enabled"),
                    "health": .string(server.isOnline ? "Available" : "Unavailable"),
                    "hosting": hosted, "requestedHosting": hosted, "tags": server.tags,
                    "allowedDatabases": .strings([]), "deniedDatabases": .strings([]),
                    "httpsAddress": server.httpsAddress.map { .string($0) } ?? .null,
                    "version": server.version.map { .string($0) } ?? .null,
                    "modeConstraint": .string(server.isSlaveOnly ? "SECONDARY" : "NONE"),
                ]
            }
        })
}

extension ServerDescription {
    fileprivate var role: String {
        isWriter ? "LEADER" : !isOnline ? "UNKNOWN" : isSlaveOnly ? "READ_REPLICA" : "FOLLOWER"
    }
    fileprivate var tags: Value { .strings(zone.isEmpty ? [] : [zone]) }
}
