internal import Cypher
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI
internal import Storage

// The procedures behind the commands that change the catalog. ``DatabaseCommand`` names their arguments.
extension Procedure {
    static let databaseCommands: [Procedure] = [
        command(
            .create,
            [
                .boolean("IF NOT EXISTS"), .boolean("OR REPLACE"), .map("OPTIONS"), .any("PRIMARIES"),
                .any("SECONDARIES"),
            ]
        ) { change, name, arguments throws(GraphError) in
            let topology = try AllocationChange.Request(primaries: arguments[4], secondaries: arguments[5])
            let options = try CatalogChange.Options(arguments.map(3))
            try change.create(
                name, topology, options, ifNotExists: arguments.boolean(1), replaces: arguments.boolean(2))
        },
        command(.drop, [.boolean("IF EXISTS"), .boolean("DESTROY DATA"), .boolean("CASCADE ALIASES")]) {
            change, name, arguments throws(GraphError) in
            try change.drop(
                name, ifExists: arguments.boolean(1), destroys: arguments.boolean(2), cascades: arguments.boolean(3))
        },
        command(.createAlias, [.string("target"), .boolean("IF NOT EXISTS"), .boolean("OR REPLACE")]) {
            change, name, arguments throws(GraphError) in
            try change.aliases.create(
                name, for: arguments.string(1), ifNotExists: arguments.boolean(2), replaces: arguments.boolean(3))
        },
        command(.alterAlias, [.string("target"), .boolean("IF EXISTS")]) { change, name, arguments throws(GraphError) in
            try change.aliases.alter(name, to: arguments.string(1), ifExists: arguments.boolean(2))
        },
        command(.dropAlias, [.boolean("IF EXISTS")]) { change, name, arguments throws(GraphError) in
            try change.aliases.drop(name, ifExists: arguments.boolean(1))
        },
        command(.undrop, [.string("AS")]) { change, name, arguments throws(GraphError) in
            try change.undrop(name, as: arguments[1].isNull ? name : arguments.string(1))
        },
        command(.start, []) { change, name, _ throws(GraphError) in try change.start(name) },
        command(.stop, []) { change, name, _ throws(GraphError) in try change.stop(name) },
        command(.alter, [.boolean("IF EXISTS"), .any("READ ONLY"), .any("PRIMARIES"), .any("SECONDARIES")]) {
            change, name, arguments throws(GraphError) in
            let topology = try AllocationChange.Request(primaries: arguments[3], secondaries: arguments[4])
            let isReadOnly = arguments[2].isNull ? nil : try arguments.boolean(2)
            try change.alter(name, ifExists: arguments.boolean(1), isReadOnly: isReadOnly, topology)
        },
        moving(.reallocate, []) { change, isDryRun, _ throws(GraphError) in try change.reallocate(isDryRun: isDryRun) },
        moving(.deallocate, [.any("SERVERS")]) { change, isDryRun, arguments throws(GraphError) in
            try change.deallocate(from: try serverNames(arguments[1]), isDryRun: isDryRun)
        },
    ].flatMap(\.self)

    /// Under the names of Neo4j 2025 and of Neo4j 5.
    static let recreateDatabase: [Procedure] = ["dbms.recreateDatabase", "dbms.cluster.recreateDatabase"].map { name in
        Procedure(
            name, [.string("database"), .map("options", .noOptions)], gives: [:], mode: .schema, needs: .operate,
            "Replaces the store of a database by a seed, or by an empty one, and keeps its privileges and settings."
        ) { frame, arguments throws(GraphError) in
            let recreation = try Recreation(arguments.map(1))
            try CatalogChange(in: frame, now: wallClockMilliseconds()).recreate(arguments.string(0), recreation)
            return []
        }
    }

    var recreatesDatabase: Bool { Self.recreateDatabase.contains { $0.name == name } }

    static let listDatabases: Procedure = Procedure(
        "martlet.listDatabases",
        gives: ["id": .integer, "name": .string, "state": .string, "directory": .string, "keptUntil": .string],
        mode: .dbms, needs: .operate, "The databases with their directories, also those that are dropped."
    ) { frame, _ in
        (frame.control.administration?.listed ?? []).map { listed -> [Value] in
            let entry = listed.entry
            return [
                .integer(Int64(clamping: entry.id.rawValue)), .string(entry.name), .string("\(entry.state)"),
                listed.directory.map { .string($0) } ?? .null,
                entry.state == .dropped ? .instantText(milliseconds: entry.keptUntil) : .null,
            ]
        }
    }

    private typealias Moving =
        @Sendable (AllocationChange, _ isDryRun: Bool, Arguments) throws(GraphError) -> [AllocationChange.Move]

    /// A command that returns Neo4j's row for each copy that moves.
    private static func moving(_ command: DatabaseCommand, _ others: [Parameter], _ work: @escaping Moving)
        -> [Procedure]
    {
        let fields = Field.list([
            "database": .string, "fromServerName": .string, "fromServerId": .string, "toServerName": .string,
            "toServerId": .string, "mode": .string,
        ])
        let body = Body.rows { frame, arguments throws(GraphError) in
            let change = try CatalogChange(in: frame, now: wallClockMilliseconds())
            return try work(change.allocations, try arguments.boolean(0), arguments).map { move -> [Value] in
                let source: Value = move.source.map { .string(String($0.rawValue)) } ?? .null
                let target: Value = move.target.map { .string(String($0.rawValue)) } ?? .null
                let mode: Value = .string(move.isPrimary ? "primary" : "secondary")
                return [.string(move.database), source, source, target, target, mode]
            }
        }
        return [Procedure(command.rawValue, [.boolean("DRYRUN")] + others, fields, .schema, needs: .operate, "", body)]
    }

    private static func serverNames(_ list: Value) throws(GraphError) -> [String] {
        guard case .list(let servers) = list else { return [] }
        return try servers.elements.map { server throws(GraphError) -> String in
            switch server {
            case .string(let name): return name.text
            case .integer(let id): return String(id)
            default: throw GraphError(.argumentError, "the name of a server is a string, not \(server.kindName)")
            }
        }
    }

    private typealias Work = @Sendable (CatalogChange, _ name: String, Arguments) throws(GraphError) -> Void

    /// The forms without and with WAIT. The commit waits for the effect, and fails the statement if that does not come.
    private static func command(_ command: DatabaseCommand, _ others: [Parameter], _ work: @escaping Work)
        -> [Procedure]
    {
        let outcome = Field.list(["address": .string, "state": .string, "message": .string, "success": .boolean])
        return [false, true].map { waits in
            let body = Body.rows { frame, arguments throws(GraphError) in
                let change = try CatalogChange(in: frame, now: wallClockMilliseconds())
                try work(change, try arguments.string(0), arguments)
                let servers = waits ? frame.control.surroundings?.servers ?? [] : []
                return servers.map { [.string($0.address), .string("CaughtUp"), .string("caught up"), .boolean(true)] }
            }
            return Procedure(
                command.procedureName(waits: waits), [.string("name")] + others, waits ? outcome : [], .schema,
                needs: .operate, "", body)
        }
    }
}
