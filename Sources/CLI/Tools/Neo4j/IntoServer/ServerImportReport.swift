internal import JSON
internal import Neo4jStore

/// What an import from Neo4j into a running server has taken over, and what it has left out.
package struct ServerImportReport {
    struct Database {
        /// Both for people.
        let source: String
        let target: String
        var counts: EntityCounts = EntityCounts()
        var schema: [String] = []
        var omissions: [Omission] = []
    }

    var databases: [Database] = []
    var roles: [String] = []
    var users: [String] = []
    /// Of users, roles and whole databases that were asked for.
    var omissions: [Omission] = []
    /// See ``Neo4jImportReport/leftBeside``.
    var leftBeside: [Omission] = []
    var notes: [String] = []

    private var allOmissions: [Omission] { databases.flatMap(\.omissions) + omissions }

    package var isComplete: Bool { allOmissions.isEmpty }

    /// For people, several lines.
    package var text: String {
        var lines: [String] = []
        for database in databases {
            lines.append("from            \(database.source)")
            lines.append("to              \(database.target)")
            lines.append("nodes           \(ProgressDisplay.grouped(database.counts.nodes))")
            lines.append("relationships   \(ProgressDisplay.grouped(database.counts.relationships))")
            lines += database.schema.map { "schema          \($0)" }
        }
        lines += roles.map { "role            \($0)" }
        lines += users.map { "user            \($0)" }
        lines += notes.map { "note            \($0)" }
        // A follower that has seen the end knows nothing of what was left out.
        if !databases.isEmpty || !allOmissions.isEmpty { lines += Omission.lines(allOmissions, beside: leftBeside) }
        return lines.map(\.printable).joined(separator: "\n")
    }

    /// One object.
    package var json: String {
        var json = JSONWriter(.manual)
        json.beginObject()
        json.objects("databases", databases) { database, json in
            json.field("from", database.source)
            json.field("to", database.target)
            json.field("nodes", database.counts.nodes)
            json.field("relationships", database.counts.relationships)
            json.field("schema", database.schema)
        }
        json.field("roles", roles)
        json.field("users", users)
        Omission.write(allOmissions, beside: leftBeside, into: &json)
        json.field("notes", notes)
        json.endObject()
        return json.text
    }
}
