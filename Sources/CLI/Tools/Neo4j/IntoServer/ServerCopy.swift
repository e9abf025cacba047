internal import BoltClient
internal import Cypher
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// `martlet import --from-bolt … --to`: copies databases of a running Neo4j into a server, and then its roles and users.
struct ServerCopy {
    private let source: BoltLogin
    private let options: ServerImportTool.Options
    private let progress: ProgressDisplay
    private let server: Neo4jServer
    private let target: TargetServer

    init(_ source: BoltLogin, _ options: ServerImportTool.Options, _ progress: ProgressDisplay) throws(GraphError) {
        self.source = source
        self.options = options
        self.progress = progress
        server = try Neo4jServer(source, database: options.database)
        target = TargetServer(options.target, database: options.targetDatabase, patience: options.patience, progress)
    }

    func run() throws(GraphError) -> ServerImportReport {
        var report = ServerImportReport()
        if options.withAllDatabases {
            try copyAllDatabases(into: &report)
        } else {
            try copy(options.database, to: target, into: &report)
            report.leftBeside += try server.otherDatabases {
                Omission("the database \($0)", why: "--all-databases takes it along")
            }
        }
        if options.withUsers {
            try RoleTransfer(from: server, to: target).run(into: &report)
        } else {
            report.leftBeside.append(Omission("users and roles", why: "--with-users takes them along"))
        }
        report.omissions += server.omissions
        return report
    }

    private func copyAllDatabases(into report: inout ServerImportReport) throws(GraphError) {
        // A cluster has a row for each server.
        let rowsByName = Dictionary(grouping: try server.table("SHOW DATABASES", "databases", in: "system")) {
            $0[field: "name"].string
        }
        let system = target.sibling("system")
        let existing = Set(
            try system.ask("SHOW DATABASES").flatMap { [$0[field: "name"].string] + $0[field: "aliases"].strings })
        for (name, rows) in rowsByName.sorted(by: { $0.key < $1.key }) where name != "system" {
            if let obstacle = Self.obstacle(toCopying: rows) {
                report.omissions.append(Omission("the database \(name)", why: obstacle))
                continue
            }
            if !existing.contains(name) { try system.ask("CREATE DATABASE \(name.cypherName) IF NOT EXISTS") }
            try copy(name, to: target.sibling(name), into: &report)
            for alias in rows[0][field: "aliases"].strings where !existing.contains(alias) {
                try system.ask("CREATE ALIAS \(alias.cypherName) IF NOT EXISTS FOR DATABASE \(name.cypherName)")
            }
            guard rows.allSatisfy({ $0[field: "access"].string == "read-only" }) else { continue }
            report.notes.append(
                "\(name) is read-only in Neo4j, and takes writes here: ALTER DATABASE … SET ACCESS changes that")
        }
    }

    private static func obstacle(toCopying rows: [Value]) -> String? {
        if rows[0][field: "type"].string == "composite" { return "Martlet has no composite databases" }
        let isOnline = rows.contains { $0[field: "currentStatus"].string == "online" }
        return isOnline ? nil : "it is not online: start it, and repeat"
    }

    /// - Parameter database: that of Neo4j; nil for the user's home database.
    private func copy(_ database: String?, to target: TargetServer, into report: inout ServerImportReport)
        throws(GraphError)
    {
        let link = try MigrationLink(target)
        let name = source.address + (database.map { ", database \($0)" } ?? "")
        // Its address may differ from one run to the next.
        let identity = "Neo4j database \(database?.lowercased() ?? "neo4j") over Bolt"
        if link.state?.phase == .finished, link.state?.source == identity, !options.beginsAgain {
            return report.notes.append("\(target.name) was copied before, and stays as it is")
        }
        if let state = link.state, state.isUnderWay, state.source != identity {
            throw GraphError(.configuration, "\(target.name) is being migrated from \(state.source.printable)")
        }
        let graph = ServedGraph(
            server: options.withAllDatabases ? try Neo4jServer(source, database: database) : server, progress: progress)
        var copied = ServerImportReport.Database(source: "\(name) (\(server.name))", target: target.name)
        let schema: [SchemaEntry]
        do throws(GraphError) {
            (copied.counts, schema) = try FirstCopy(into: link, source: identity).run(graph, upTo: nil)
        } catch {
            // A relationship may have come without its node.
            throw (try? graph.server.hasChanged()) == true ? Self.changed(name) : error
        }
        let hasChanged = try graph.server.hasChanged()
        if hasChanged == true { throw Self.changed(name) }
        if hasChanged == nil { report.notes.append(BoltSource.noteWithoutBookmarks) }
        let end = MigrationEnd(link: link, progress: progress)
        try end.settle(schema, in: &copied)
        try end.openToWriters()
        if graph.server !== server { copied.omissions += graph.server.omissions }
        report.databases.append(copied)
    }

    private static func changed(_ name: String) -> GraphError {
        GraphError(
            .storeLocked,
            "\(name) has committed during the copy, which may be a state that never existed and stays closed to writers: stop Neo4j's writers, and repeat"
        )
    }
}

/// The graph that a running Neo4j tells.
private struct ServedGraph: WholeGraph {
    let server: Neo4jServer
    let progress: ProgressDisplay

    func readEntities(_ take: (MigrationChange) throws(GraphError) -> Void) throws(GraphError) {
        try server.readingGraph { () throws(GraphError) in
            try server.readNodes(progress) { node throws(GraphError) in
                try take(.createNode(node.id, labels: node.tokens, node.properties))
            }
            try server.readRelationships(progress) { link throws(GraphError) in
                try take(
                    .createRelationship(
                        link.id, type: link.tokens[0], start: link.ends.start, end: link.ends.end, link.properties))
            }
        }
    }

    func readSchema() throws(GraphError) -> [SchemaEntry] { try server.readSchema() }
}
