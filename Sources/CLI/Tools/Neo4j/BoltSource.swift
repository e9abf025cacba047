internal import BoltClient
internal import Cryptography
internal import GraphModel
internal import Neo4jStore
internal import Security
internal import Storage

/// A running Neo4j 4.4 or 5. Its entities come in any order, and are numbered anew.
final class BoltSource: Neo4jSource {
    let name: String
    private let link: BoltLink
    private let settings: [String: Value]
    private let progress: ProgressDisplay
    private var omissions: [Omission] = []
    /// Values that Martlet cannot hold. The first ones are reported one by one.
    private var unsupportedCount = 0
    private static let reportedCountMaximum = 100

    init(
        _ server: Destination, user: String?, password: String?, database: String?, _ progress: ProgressDisplay
    ) throws(GraphError) {
        var settings: [String: Value] = ["mode": .string("r")]
        settings["db"] = database.map { .string($0) }
        (self.settings, self.progress) = (settings, progress)
        (link, name) = try Self.asking {
            let link = try BoltLink.connect(to: server, database: database) { link, routing in
                try link.greet(as: user, password: password, program: "martlet-import", routing: routing)
            }
            // No property is a map, so this cannot be mistaken for one.
            link.replaceUnsupported = { Value(fields: ["reason": .string($0.message)]) }
            var name = "a server"
            try link.run("CALL dbms.components() YIELD name, versions, edition", settings: settings) { row in
                let words = row.flatMap { [$0.string] + $0.strings }.filter { !$0.isEmpty }
                if name == "a server" { name = words.joined(separator: " ") }
            }
            return (link, name + ", over Bolt")
        }
    }

    private static func asking<R>(_ body: () throws -> R) throws(GraphError) -> R {
        do { return try body() } catch let error as ClientError {
            let advice = error.code == ErrorCode.unauthorized.name ? " (set NEO4J_USERNAME and NEO4J_PASSWORD)" : ""
            throw GraphError(.network, "--from-bolt: \(error)\(advice)")
        } catch {
            throw error as? GraphError ?? GraphError(.network, "--from-bolt: \(error)")
        }
    }

    // MARK: The graph

    func copyGraph(into importer: BulkImporter) throws(GraphError) -> BulkImporter.Statistics {
        // In one transaction, for a server that gives it a snapshot.
        try Self.asking {
            link.send(.begin, Value(fields: settings))
            try link.answer()
        }
        var looseCount = 0
        let statistics = try importer.run(keepingIDs: false) { feed throws(GraphError) in
            try stream("nodes", "MATCH (e)", "labels(e)", importer) { id, properties, rest in
                try feed.add(id, labels: rest.flatMap(\.strings).map { importer.token(.label, $0) }, &properties)
            }
        } relationships: { feed throws(GraphError) in
            try stream("relationships", "MATCH (a)-[e]->(b)", "type(e), id(a), id(b)", importer) {
                id, properties, rest in
                guard rest.count == 3 else { throw ClientError("a relationship comes with \(rest.count) columns") }
                let (start, end) = (UInt64(bitPattern: rest[1].integer), UInt64(bitPattern: rest[2].integer))
                let type = importer.token(.relationshipType, rest[0].string)
                if try !feed.add(id, type: type, from: start, to: end, &properties) { looseCount += 1 }
            }
        }
        try Self.asking(link.reset)
        if case let rest = unsupportedCount - Self.reportedCountMaximum, rest > 0 {
            omissions.append(Omission("\(rest) more properties", why: "Martlet cannot hold their values"))
        }
        if looseCount > 0 {
            omissions.append(Omission("\(looseCount) relationships", why: "their nodes were made while the import ran"))
        }
        return statistics
    }

    /// Hands over id, properties and further columns of all entities that a clause finds as `e`.
    private func stream(
        _ stage: String, _ match: String, _ columns: String, _ importer: BulkImporter,
        _ take: (UInt64, inout [Property], [Value]) throws -> Void
    ) throws(GraphError) {
        try Self.asking {
            var (count, total) = (0, 1)
            try link.run("\(match) RETURN count(e)") { total = max(1, Int($0.first?.integer ?? 0)) }
            try link.run("\(match) RETURN id(e), properties(e), \(columns)") { row in
                guard row.count > 2 else { throw ClientError("one of the \(stage) comes with \(row.count) columns") }
                var properties: [Property] = []
                for (key, value) in row[1].entries {
                    if value.isStorable {
                        properties.append(Property(key: importer.token(.propertyKey, key), value: value))
                    } else {
                        omit(value, "the property `\(key)` of \(stage.dropLast()) \(row[0].integer)")
                    }
                }
                try take(UInt64(bitPattern: row[0].integer), &properties, Array(row[2...]))
                if count % 2000 == 0 {
                    progress.update(stage: stage, part: Double(count) / Double(total), rowCount: count)
                }
                count += 1
            }
        }
    }

    private func omit(_ value: Value, _ property: String) {
        unsupportedCount += 1
        guard unsupportedCount <= Self.reportedCountMaximum else { return }
        let reason = ([value] + value.elements).map { $0[field: "reason"].string }.first { !$0.isEmpty }
        omissions.append(Omission(property, why: reason ?? "a property cannot hold this \(value.kindName)"))
    }

    // MARK: Schema and users

    func copyRest(into store: ImportedStore) throws(GraphError) {
        let constraints = try table("SHOW CONSTRAINTS YIELD *", "constraints")
        let indexes = try table("SHOW INDEXES YIELD *", "indexes").filter {
            $0[field: "owningConstraint"].isNull && $0[field: "uniqueness"].string != "UNIQUE"
        }
        try store.add(
            schema: constraints.map { Self.entry(Self.kind(ofConstraint: $0[field: "type"].string), $0) }
                + indexes.compactMap { row in
                    let config =
                        if case .map(let map) = row[field: "options"][field: "indexConfig"] { map } else {
                            MapValue([])
                        }
                    return Self.entry(.index, row).asIndex(ofType: row[field: "type"].string, config: config.entries)
                })
        // The server makes the user neo4j itself, so that somebody can log on.
        for user in try table("SHOW USERS", "users", in: "system") where user[field: "user"].string != "neo4j" {
            // Neo4j Community has no roles: every user may do everything.
            let roles = user[field: "roles"].isNull ? ["admin"] : user[field: "roles"].strings
            try add(user: user[field: "user"].string, roles: roles, to: store)
        }
        if !store.users.isEmpty {
            let remedy = "ALTER USER … SET PASSWORD … SET STATUS ACTIVE"
            omissions.append(
                Omission("passwords", why: "Neo4j does not tell them; users are suspended until \(remedy)"))
        }
        store.omissions += omissions
    }

    /// The rows as maps; none when the server refuses the statement.
    private func table(_ statement: String, _ what: String, in database: String? = nil) throws(GraphError) -> [Value] {
        try Self.asking {
            var (settings, names, rows) = (settings, [String](), [Value]())
            if let database { settings["db"] = .string(database) }
            do {
                try link.run(statement, settings: settings, columns: { names = $0 }) { row in
                    rows.append(.map(MapValue(zip(names, row).map { ($0, $1) })))
                }
            } catch let error as ClientError where error.code != nil {
                try link.reset()
                omissions.append(Omission(what, why: "the server does not show them: \(error)"))
            }
            return rows
        }
    }

    private static func kind(ofConstraint type: String) -> SchemaEntry.Kind {
        let endings: [(String, SchemaEntry.Kind)] = [
            ("UNIQUENESS", .uniqueness), ("EXISTENCE", .existence), ("KEY", .key),
        ]
        return endings.first { type.hasSuffix($0.0) }?.1 ?? .other("\(type) constraint")
    }

    private static func entry(_ kind: SchemaEntry.Kind, _ row: Value) -> SchemaEntry {
        SchemaEntry(
            kind, name: row[field: "name"].string, isOfNodes: row[field: "entityType"].string == "NODE",
            tokens: row[field: "labelsOrTypes"].strings, keys: row[field: "properties"].strings)
    }

    private func add(user name: String, roles: [String], to store: ImportedStore) throws(GraphError) {
        // No password leads to this hash.
        let hash = PasswordHash(
            .standard, salt: Crypto.randomBytes(PasswordHash.saltByteCount),
            key: Crypto.randomBytes(PasswordHash.keyByteCount))
        do throws(GraphError) {
            let account = try Account(
                name, password: hash, mustChangePassword: true, isSuspended: true,
                roles: Set(roles.compactMap(Role.init)))
            try store.change { transaction throws(GraphError) in try transaction.changeAccounts { $0.set(account) } }
        } catch  where error.code == .argumentError {
            return omissions.append(Omission("the user \(name)", why: error.message))
        }
        store.users.append(name)
        for role in roles where role != "PUBLIC" && Role(name: role) == nil {
            omissions.append(
                Omission(
                    "the role \(role) of \(name)",
                    why: "only built-in roles are imported: make it again with CREATE ROLE and GRANT"))
        }
    }
}
