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
            // A server that stands alone has another id in each database.
            func key(of server: ServerDescription) -> String? { server.isLocal ? nil : server.id }
            var roles: [String?: [String: Value]] = [:]
            for listed in frame.control.administration?.listed ?? [] where listed.entry.id != .system {
                let holders = frame.control.administration?.holders(of: listed.entry)
                for server in holders ?? listed.database?.servers ?? [] {
                    roles[key(of: server), default: [:]][listed.entry.name] = .string(server.role)
                }
            }
            return servers(frame).map { server in
                let own = [frame.control.databaseName: Value.string(server.role)]
                let all = own.merging(roles[key(of: server)] ?? [:]) { own, _ in own }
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
            guard let surroundings = frame.control.surroundings as? any OperatedSurroundings else {
                _ = try frame.control.surroundings(ofDatabase: name)
                return []
            }
            let table = try arguments.options(0, frame) { options throws(GraphError) in
                let address = try options.string("address")
                let zone = try options.string("zone")
                let policy = try options.string("policy")
                return try surroundings.routingTable(of: name, reachedAt: address, zone: zone ?? policy)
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
            let hosting = Hosting(frame.control.administration)
            return (frame.control.surroundings?.servers ?? []).map { server in
                [
                    "serverId": .string(server.id), "name": .string(server.id), "address": .string(server.address),
                    "httpAddress": .string(server.httpAddress),
                    "state": .string(server.isDrained ? "Cordoned" : "Enabled"),
                    "health": .string(server.isOnline ? "Available" : "Unavailable"),
                    "hosting": hosting.names(at: server) { $0.isOnline || $0.isLeaving },
                    "requestedHosting": hosting.names(at: server) { !$0.isLeaving }, "tags": server.tags,
                    "allowedDatabases": .strings([]), "deniedDatabases": .strings([]),
                    "httpsAddress": server.httpsAddress.map { .string($0) } ?? .null,
                    "version": server.version.map { .string($0) } ?? .null,
                    "modeConstraint": .string(server.isSlaveOnly ? "SECONDARY" : "NONE"),
                ]
            }
        })
}

/// Which databases the servers hold.
private struct Hosting {
    /// Without holders for one that is on every server.
    private let databases: [(name: String, holders: [ServerDescription]?)]

    init(_ administration: (any ServerAdministration)?) {
        databases = (administration?.listed ?? []).compactMap { listed in
            let holders = administration?.holders(of: listed.entry)
            return holders == nil && listed.database == nil ? nil : (listed.entry.name, holders)
        }
    }

    func names(at server: ServerDescription, where counts: (_ holder: ServerDescription) -> Bool) -> Value {
        let held = databases.filter { $0.holders?.contains { $0.id == server.id && counts($0) } ?? true }
        return .strings(held.map(\.name))
    }
}

extension ServerDescription {
    fileprivate var role: String {
        isWriter ? "LEADER" : !isOnline ? "UNKNOWN" : isSlaveOnly ? "READ_REPLICA" : "FOLLOWER"
    }
    fileprivate var tags: Value { .strings(zone.isEmpty ? [] : [zone]) }
}
