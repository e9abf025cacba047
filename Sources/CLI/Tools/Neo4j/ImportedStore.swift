internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// A store that has its graph, and gets the rest by transactions. It collects what is to be reported.
final class ImportedStore {
    private let store: Store
    private let committer: LocalCommitter
    private let progress: ProgressDisplay
    private var open: Transaction?
    private var changeCount = 0
    private var rules: [(entry: SchemaEntry, name: String)] = []

    var omissions: [Omission] = []
    /// See ``Neo4jImportReport/leftBeside``.
    var leftBeside: [Omission] = []
    var notes: [String] = []
    var namedIndexes: [Neo4jImportReport.NamedIndex] = []
    var users: [String] = []

    private static let changesPerTransaction = 20_000

    init(_ directory: String, _ progress: ProgressDisplay) throws(GraphError) {
        var options = Store.Options()
        (options.usesLogThread, options.logRetention) = (false, .none)
        store = try Store.open(directory, options: options)
        committer = try LocalCommitter(store)
        self.progress = progress
    }

    /// The graph, with all that is committed.
    func snapshot() -> Transaction { store.beginRead() }

    /// Makes a small change. Many of them share a transaction.
    func change(_ body: (Transaction) throws(GraphError) -> Void) throws(GraphError) {
        let transaction = open ?? committer.begin(nodes: 0, relationships: 0)
        open = transaction
        try body(transaction)
        changeCount += 1
        if changeCount >= Self.changesPerTransaction { try commit() }
    }

    func commit() throws(GraphError) {
        guard let transaction = open.take() else { return }
        changeCount = 0
        if transaction.hasWrites { try committer.commitAndWait(transaction) }
        if store.isCheckpointDue { try store.checkpoint() }
    }

    // MARK: Indexes and constraints

    func add(schema entries: [SchemaEntry]) throws(GraphError) {
        // A constraint brings an index, and makes another one over the same properties needless.
        let order: [SchemaEntry.Kind] = [.key, .uniqueness, .existence, .index]
        for entry in order.flatMap({ kind in entries.filter { $0.kind == kind } }) {
            do throws(GraphError) {
                try change { transaction throws(GraphError) in try create(entry, transaction) }
            } catch  where [.schemaRuleExists, .argumentError].contains(error.code) {
                open = nil
                omissions.append(Omission(entry.description, why: error.message))
            }
            try commit()
        }
        for entry in entries where !order.contains(entry.kind) {
            omissions.append(Omission(ofKindThatIsLacking: entry))
        }
    }

    private func create(_ entry: SchemaEntry, _ transaction: Transaction) throws(GraphError) {
        guard entry.tokens.count == 1 || entry.variant.isSearch && !entry.tokens.isEmpty else {
            throw GraphError(.argumentError, "it is not about one label or type")
        }
        let entity: SchemaRule.EntityKind = entry.isOfNodes ? .node : .relationship
        if entry.kind == .index,
            let other = rules.map(\.entry).first(where: {
                $0.kind != .existence && $0.variant == entry.variant
                    && ($0.isOfNodes, $0.tokens, $0.keys) == (entry.isOfNodes, entry.tokens, entry.keys)
            })
        {
            return notes.append("the \(entry.description) is not needed beside the \(other.description)")
        }
        let kind: SchemaRule.Kind = entry.kind == .index ? .index : entry.kind == .existence ? .existence : .uniqueness
        try transaction.create(
            kind, entity, entry.tokens[0], entry.keys, entry.name, variant: entry.variant,
            otherTokenNames: Array(entry.tokens.dropFirst()))
        let name = transaction.schemaRules.last?.name ?? ""
        if entry.kind == .key {
            try transaction.create(.existence, entity, entry.tokens[0], entry.keys, SchemaRule.partnerName(of: name))
        }
        rules.append((entry, name))
    }

    /// Fills the indexes, checks the constraints, completes the report, and closes the store.
    func finish(_ report: inout Neo4jImportReport) throws(GraphError) {
        try commit()
        if !rules.isEmpty { progress.update(stage: "indexes and constraints", part: 0, rowCount: nil) }
        try committer.finishSchemaWork()
        for (entry, name) in rules {
            let names = [name] + (entry.kind == .key ? [SchemaRule.partnerName(of: name)] : [])
            let own = names.compactMap(snapshot().schemaRule(named:))
            guard let failed = own.first(where: { $0.state == .failed }) else {
                report.schema.append(entry.description)
                continue
            }
            omissions.append(Omission(entry.description, why: failed.failure))
            for rule in own { try change { transaction throws(GraphError) in try transaction.dropSchemaRule(rule.id) } }
        }
        try commit()
        try store.checkpoint()
        store.close()
        (report.omissions, report.notes, report.namedIndexes, report.users) = (omissions, notes, namedIndexes, users)
        report.leftBeside = leftBeside
    }

    func close() { store.close() }
}
