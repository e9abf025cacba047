internal import BoltClient
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// One database of a running Neo4j 4.4 or later. It is only read.
final class Neo4jServer {
    /// A node or a relationship.
    struct Entity {
        let id: UInt64
        let properties: MigrationChange.Properties
        /// A node's labels, or a relationship's type.
        let tokens: [String]
        var ends: (start: UInt64, end: UInt64) = (0, 0)
    }

    /// For people.
    let name: String
    /// What could not be read so far.
    private(set) var omissions: [Omission] = []

    private let link: BoltLink
    private let settings: [String: Value]
    /// From before the graph was read.
    private var firstBookmark: String = ""
    /// Values that Martlet cannot hold. The first ones are reported one by one.
    private var unsupportedCount: Int = 0

    private static let reportedCountMaximum: Int = 100
    private static let entitiesPerUpdate: Int = 2000

    init(_ login: BoltLogin, database: String?) throws(GraphError) {
        var settings: [String: Value] = ["mode": .string("r")]
        settings["db"] = database.map { .string($0) }
        self.settings = settings
        (link, name) = try Self.asking {
            let link = try login.connect(to: login.destinations[0], database: database)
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

    /// Runs `body` in one transaction, for a server that gives it a snapshot.
    func readingGraph<R>(_ body: () throws(GraphError) -> R) throws(GraphError) -> R {
        firstBookmark = try bookmark()
        try Self.asking {
            link.send(.begin, Value(fields: settings))
            try link.answer()
        }
        let result: R
        do throws(GraphError) { result = try body() } catch {
            try? link.reset()
            throw error
        }
        try Self.asking(link.reset)
        if case let rest = unsupportedCount - Self.reportedCountMaximum, rest > 0 {
            omissions.append(Omission("\(rest) more properties", why: "Martlet cannot hold their values"))
        }
        return result
    }

    func readNodes(_ progress: ProgressDisplay, _ take: (Entity) throws(GraphError) -> Void) throws(GraphError) {
        try stream("nodes", "MATCH (e)", "labels(e)", progress) { id, properties, rest in
            try take(Entity(id: id, properties: properties, tokens: rest.flatMap(\.strings)))
        }
    }

    func readRelationships(_ progress: ProgressDisplay, _ take: (Entity) throws(GraphError) -> Void) throws(GraphError)
    {
        try stream("relationships", "MATCH (a)-[e]->(b)", "type(e), id(a), id(b)", progress) { id, properties, rest in
            guard rest.count == 3 else { throw ClientError("a relationship comes with \(rest.count) columns") }
            let ends = (start: UInt64(bitPattern: rest[1].integer), end: UInt64(bitPattern: rest[2].integer))
            try take(Entity(id: id, properties: properties, tokens: [rest[0].string], ends: ends))
        }
    }

    /// Whether anything was committed since the graph began to be read; nil if the server gives no bookmarks.
    func hasChanged() throws(GraphError) -> Bool? { firstBookmark.isEmpty ? nil : try bookmark() != firstBookmark }

    /// That of a read names the database's last transaction. Neo4j Community tells it in no other way.
    private func bookmark() throws(GraphError) -> String {
        try Self.asking {
            try link.run("MATCH (n) RETURN count(n)", settings: settings) { _ in }[field: "bookmark"].string
        }
    }

    /// Hands over id, properties and further columns of all entities that a clause finds as `e`.
    private func stream(
        _ stage: String, _ match: String, _ columns: String, _ progress: ProgressDisplay,
        _ take: (UInt64, MigrationChange.Properties, [Value]) throws -> Void
    ) throws(GraphError) {
        try Self.asking {
            var count = 0
            var total = 1
            try link.run("\(match) RETURN count(e)") { total = max(1, Int($0.first?.integer ?? 0)) }
            try link.run("\(match) RETURN id(e), properties(e), \(columns)") { row in
                guard row.count > 2 else { throw ClientError("one of the \(stage) comes with \(row.count) columns") }
                let properties = row[1].entries
                for (key, value) in properties where !value.isStorable {
                    omit(value, "the property `\(key)` of \(stage.dropLast()) \(row[0].integer)")
                }
                try take(UInt64(bitPattern: row[0].integer), properties.filter(\.value.isStorable), Array(row[2...]))
                if count % Self.entitiesPerUpdate == 0 {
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

    // MARK: Tables

    func readSchema() throws(GraphError) -> [SchemaEntry] {
        let constraints = try table("SHOW CONSTRAINTS YIELD *", "constraints")
        let indexes = try table("SHOW INDEXES YIELD *", "indexes").filter {
            $0[field: "owningConstraint"].isNull && $0[field: "uniqueness"].string != "UNIQUE"
        }
        return constraints.map(SchemaEntry.init(shownConstraint:)) + indexes.compactMap(SchemaEntry.init(shownIndex:))
    }

    /// Whether every server that holds a database says so.
    func isReadOnly(_ database: String) throws(GraphError) -> Bool {
        let all = (try? rows("SHOW DATABASES", in: "system").get()) ?? []
        let own = all.filter { $0[field: "name"].string == database.lowercased() }
        return !own.isEmpty && own.allSatisfy { $0[field: "access"].string == "read-only" }
    }

    /// The rows as maps; none when the server refuses the statement.
    func table(_ statement: String, _ what: String, in database: String? = nil) throws(GraphError) -> [Value] {
        switch try rows(statement, in: database) {
        case .success(let rows): return rows
        case .failure(let error): omissions.append(Omission(what, why: "the server does not show them: \(error)"))
        }
        return []
    }

    /// The rows as maps, or the server's refusal.
    func rows(_ statement: String, in database: String?) throws(GraphError) -> Result<[Value], ClientError> {
        try Self.asking {
            var settings = settings
            if let database { settings["db"] = .string(database) }
            do { return .success(try link.rows(statement, settings: settings)) } catch let error as ClientError
                where error.code != nil
            {
                try link.reset()
                return .failure(error)
            }
        }
    }

    /// A line for each database but this one.
    func otherDatabases(_ omission: (String) -> Omission) throws(GraphError) -> [Omission] {
        switch try rows("SHOW DATABASES", in: "system") {
        case .failure(let error):
            return [Omission("other databases, if any", why: "the server does not show them: \(error)")]
        case .success(let rows):
            let own = settings["db"]?.string.lowercased()
            let others = rows.filter { row in
                let names = [row[field: "name"].string] + row[field: "aliases"].strings
                return own.map { !names.contains($0) } ?? !row[field: "home"].isTrue
            }
            // A cluster has a row for each server.
            return Set(others.map { $0[field: "name"].string }).subtracting(["system"]).sorted().map(omission)
        }
    }
}
