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
            servers(frame).map { server in
                [
                    .string(server.id), .strings(["bolt://" + server.address]),
                    .map([DatabaseName.standard: .string(server.role)]), server.tags,
                ]
            }
        },
        Procedure(
            "dbms.cluster.role", [.string("database", DatabaseName.standard)], gives: ["role": .string], mode: .dbms,
            "The role of this member."
        ) { frame, arguments throws(GraphError) in
            try DatabaseName.require(arguments.string(0))
            return servers(frame).filter(\.isLocal).map { [.string($0.role)] }
        },
        Procedure(
            "dbms.routing.getRoutingTable", [.map("context"), .any("database", .null)],
            gives: ["ttl": .integer, "servers": .maps], mode: .dbms, "The members that write, read and route."
        ) { frame, arguments throws(GraphError) in
            if !arguments[1].isNull { try DatabaseName.require(arguments.string(1)) }
            let online = servers(frame).filter { $0.isOnline && !$0.isDrained }
            let zone = try arguments.options(0, frame) { options throws(GraphError) in
                // Drivers send the address that they were given. Every address gets the same table.
                _ = options.value("address")
                return try options.string("zone")
            }
            let near = online.filter { $0.zone == zone }
            let roles = [
                ("WRITE", online.filter(\.isWriter)), ("READ", near.isEmpty ? online : near), ("ROUTE", online),
            ]
            return [
                [
                    .integer(10),
                    .list(roles.map { .map(["role": .string($0), "addresses": .strings($1.map(\.address))]) }),
                ]
            ]
        },
    ]

    private static func servers(_ frame: Frame) -> [ServerDescription] { frame.control.surroundings?.servers ?? [] }
}

extension TableCommand {
    static let showServers = TableCommand(
        "SERVERS", singular: "SERVER",
        gives: [
            "serverId*": .string, "name": .string, "address": .string, "httpAddress*": .string, "state": .string,
            "health": .string, "hosting": .strings, "tags*": .strings, "modeConstraint*": .string,
        ], needs: .anyUser,
        rows: { frame, _ in
            (frame.control.surroundings?.servers ?? []).map { server in
                [
                    "serverId": .string(server.id), "name": .string(server.id), "address": .string(server.address),
                    "httpAddress": .string(server.httpAddress),
                    "state": .string(server.isDrained ? "Cordoned" : "Enabled"),
                    "health": .string(server.isOnline ? "Available" : "Unavailable"),
                    "hosting": .strings([DatabaseName.standard, DatabaseName.system]), "tags": server.tags,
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
