internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import QueryEngine
internal import Security
internal import Storage

/// A Neo4j database in files. Its nodes and relationships keep their ids.
struct FileSource: Neo4jSource {
    let name: String
    private let path: String
    private let files: Neo4jStore
    private let scratch: String
    private let options: Neo4jImportTool.Options
    private let progress: ProgressDisplay

    private static let entitiesPerUpdate = 1 << 14

    init(
        _ path: String, _ options: Neo4jImportTool.Options, scratch: String, _ progress: ProgressDisplay
    ) throws(GraphError) {
        files = try Neo4jStore(
            path, database: options.database, scratch: scratch, whileRunning: options.whileRunning,
            zonedTime: Temporal.dateTime(seconds:nanoseconds:inZone:),
            onProgress: { progress.update(stage: $0, part: $1, rowCount: nil) })
        self.scratch = scratch
        name = "\(files.directory ?? path) (\(files.formatName))"
        (self.path, self.options, self.progress) = (path, options, progress)
    }

    func copyGraph(into importer: BulkImporter) throws(GraphError) -> BulkImporter.Statistics {
        do throws(GraphError) { return try copyEntities(into: importer) } catch { throw withSource(error) }
    }

    func copyRest(into store: ImportedStore) throws(GraphError) {
        do throws(GraphError) { try copySchemaAndIndexes(into: store) } catch { throw withSource(error) }
        let surroundings = Neo4jSurroundings(
            of: files.directory, scratch: scratch + "-system", whileRunning: options.whileRunning)
        store.leftBeside += surroundings.otherDatabases
        guard options.withUsers else { return store.leftBeside += surroundings.omittedUsers }
        for account in try surroundings.accounts(noting: &store.omissions) {
            try store.change { transaction throws(GraphError) in try transaction.changeAccounts { $0.set(account) } }
            store.users.append(account.name)
        }
        store.notes.append("the users log in once the server has dbms.security.auth_enabled=true")
    }

    /// The new store does not know where a value that it refuses came from.
    private func withSource(_ error: GraphError) -> GraphError {
        error.message.contains(path) ? error : GraphError(error.code, "while importing \(path): \(error.message)")
    }

    private func copyEntities(into importer: BulkImporter) throws(GraphError) -> BulkImporter.Statistics {
        var labels = Translation(files.labels, .label, importer)
        var types = Translation(files.types, .relationshipType, importer)
        var keys = Translation(files.propertyKeys, .propertyKey, importer)
        var properties: [Property] = []
        var count = 0
        func take(_ entity: borrowing Neo4jStore.Entity, _ stage: StaticString, _ idLimit: UInt64) {
            properties.removeAll(keepingCapacity: true)
            for (key, value) in entity.properties { properties.append(Property(key: keys[key], value: value)) }
            if count % Self.entitiesPerUpdate == 0 {
                progress.update(stage: "\(stage)", part: Double(entity.id) / Double(idLimit), rowCount: count)
            }
            count += 1
        }
        let limits = files.idLimits
        return try importer.run(keepingIDs: true) { feed throws(GraphError) in
            var own: [TokenID] = []
            try files.readNodes { node throws(GraphError) in
                take(node, "nodes", limits.nodes)
                own.removeAll(keepingCapacity: true)
                for label in node.tokens { own.append(labels[label]) }
                try feed.add(node.id, labels: own, &properties)
            }
        } relationships: { feed throws(GraphError) in
            count = 0
            try files.readRelationships { link throws(GraphError) in
                take(link, "relationships", limits.relationships)
                _ = try feed.add(
                    link.id, type: types[link.tokens[0]], from: link.ends.start, to: link.ends.end, &properties)
            }
        }
    }

    /// Gives the new store's token for one of Neo4j's. A name gets there only when an entity has it.
    private struct Translation {
        private let names: [String?]
        private let kind: TokenKind
        private let importer: BulkImporter
        private var known: [TokenID?]

        init(_ tokens: Tokens, _ kind: TokenKind, _ importer: BulkImporter) {
            (names, self.kind, self.importer) = (tokens.names, kind, importer)
            known = names.map { _ in nil }
        }

        subscript(number: Int) -> TokenID {
            mutating get {
                if let token = known[number] { return token }
                known[number] = importer.token(kind, names[number] ?? "")
                return self[number]
            }
        }
    }

    private static func note(on replay: Neo4jStore.Replay) -> String {
        let state = replay.wasRunning ? "what Neo4j commits from now on is not here" : "the store was not shut down"
        let last = replay.last.map { ", up to number \($0.transactionID) of \(timestampText($0.time))" }
        return "\(state): \(replay.transactionCount) transactions of its log were replayed\(last ?? "")"
    }

    private func copySchemaAndIndexes(into store: ImportedStore) throws(GraphError) {
        if let replay = files.replay { store.notes.append(Self.note(on: replay)) }
        for (key, value) in try files.readGraphProperties() {
            store.omissions.append(
                Omission(
                    "the graph's own property \(key) = \(CypherWriter.script.literal(value))",
                    why: "only nodes and relationships have properties here"))
        }
        try store.add(schema: files.readSchema())
        try NamedIndexCopy(files, store, options.automaticIndexes, progress).run()
        store.omissions += files.omissionsInValues
    }
}
