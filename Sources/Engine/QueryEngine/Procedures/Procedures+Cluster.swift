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
                let role = server.isWriter ? "LEADER" : server.isOnline ? "FOLLOWER" : "UNKNOWN"
                return [
                    .string(server.id), .strings(["bolt://" + server.address]),
                    .map([DatabaseName.standard: .string(role)]), .list([]),
                ]
            }
        },
        Procedure(
            "dbms.routing.getRoutingTable", [.map("context"), .any("database", .null)],
            gives: ["ttl": .integer, "servers": .maps], mode: .dbms, "The members that write, read and route."
        ) { frame, arguments throws(GraphError) in
            if !arguments[1].isNull { try DatabaseName.require(arguments.string(1)) }
            let online = servers(frame).filter(\.isOnline)
            let roles = [("WRITE", online.filter(\.isWriter)), ("READ", online), ("ROUTE", online)]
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
