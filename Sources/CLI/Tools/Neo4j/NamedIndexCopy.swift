internal import GraphModel
internal import Neo4jStore
internal import Storage

/// Takes over the manual indexes of Neo4j's files, and builds the automatic ones anew.
///
/// Neo4j's automatic indexes keep the entries of deleted nodes, whose ids it gives to others. So only their keys are read.
struct NamedIndexCopy {
    typealias Automatic = Neo4jImportTool.AutomaticIndex

    private let files: Neo4jStore
    private let store: ImportedStore
    private let settings: (nodes: Automatic, relationships: Automatic)?
    private let progress: ProgressDisplay

    init(
        _ files: Neo4jStore, _ store: ImportedStore, _ settings: (nodes: Automatic, relationships: Automatic)?,
        _ progress: ProgressDisplay
    ) { (self.files, self.store, self.settings, self.progress) = (files, store, settings, progress) }

    func run() throws(GraphError) {
        let indexes = try files.readNamedIndexes()
        for (number, index) in indexes.enumerated() {
            progress.update(stage: "named indexes", part: Double(number) / Double(indexes.count), rowCount: nil)
            guard try create(index), !index.isAutomatic else { continue }
            try fill(index.kind, index.name) { () throws(GraphError) in
                try readable(index) { () throws(GraphError) in try copy(index) }
            }
        }
        for (kind, given) in [(SchemaRule.EntityKind.node, settings?.nodes), (.relationship, settings?.relationships)] {
            let old = indexes.first { $0.isAutomatic && $0.kind == kind }
            let automatic = given == nil ? try old.flatMap(settings(of:)) : given
            guard let automatic, old != nil || !automatic.keys.isEmpty else { continue }
            try fill(kind, kind.autoIndexName) { () throws(GraphError) in try build(automatic, kind) }
        }
    }

    /// Whether the index exists now.
    private func create(_ index: NamedIndex) throws(GraphError) -> Bool {
        func attempt(_ configuration: [String: String]) throws(GraphError) -> String? {
            do throws(GraphError) {
                try store.change { transaction throws(GraphError) in
                    try transaction.createManualIndex(index.kind, named: index.name, configuration: configuration)
                }
                return nil
            } catch  where [.argumentError, .schemaRuleExists].contains(error.code) {
                return error.message
            }
        }
        guard var configuration = index.configuration else {
            store.omissions.append(
                Omission("the settings of \(index.title)", why: "index.db is missing; it is exact now"))
            return try attempt([:]) == nil
        }
        guard let problem = try attempt(configuration) else { return true }
        // An analyzer of the application's own is a Java class.
        if let analyzer = configuration.removeValue(forKey: "analyzer"), try attempt(configuration) == nil {
            store.omissions.append(Omission("the analyzer \(analyzer) of \(index.title)", why: problem))
            return true
        }
        store.omissions.append(Omission(index.title, why: problem))
        return false
    }

    /// nil where the index's files have a format that cannot be read.
    private func readable<R>(_ index: NamedIndex, _ read: () throws(GraphError) -> R) throws(GraphError) -> R? {
        do throws(GraphError) { return try read() } catch  where error.code == .formatVersion {
            let remedy = index.isAutomatic ? "; with --neo4j-settings it is built anew" : ""
            store.omissions.append(Omission("the entries of \(index.title)", why: error.message + remedy))
            return nil
        }
    }

    /// Returns the number of entries.
    private func copy(_ index: NamedIndex) throws(GraphError) -> Int {
        let graph = store.snapshot()
        var (count, orphanCount) = (0, 0)
        try files.readEntries(of: index) { id, entries throws(GraphError) in
            guard index.isOfNodes ? graph.nodeExists(NodeID(id)) : graph.relationship(RelationshipID(id)) != nil else {
                return orphanCount += entries.count
            }
            for (key, value) in entries {
                let indexed = (try? IndexedValue(numeric: value)) ?? IndexedValue(value)
                try store.change { transaction throws(GraphError) in
                    try transaction.add(index.kind.entity(id), toIndex: index.name, key: key, value: indexed)
                }
            }
            count += entries.count
        }
        if orphanCount > 0 { store.notes.append("\(index.title) had \(orphanCount) entries of deleted entities") }
        return count
    }

    // MARK: Automatic indexes

    private func settings(of index: NamedIndex) throws(GraphError) -> Automatic? {
        try readable(index) { () throws(GraphError) in
            var keys: Set<CodeUnitKey> = []
            try files.readEntries(of: index) { _, entries in keys.formUnion(entries.map { CodeUnitKey($0.key) }) }
            let names = keys.map(\.text).sorted()
            store.notes.append(
                "\(index.name) follows the keys that it had entries for: \(names.joined(separator: ", ")); --neo4j-settings names others"
            )
            return Automatic(isEnabled: !names.isEmpty, keys: names)
        }
    }

    /// Returns the number of entries.
    private func build(_ automatic: Automatic, _ kind: SchemaRule.EntityKind) throws(GraphError) -> Int {
        try store.change { transaction throws(GraphError) in
            for key in automatic.keys { try transaction.startAutoIndexing(key, of: kind) }
            try transaction.setAutoIndexing(kind, isEnabled: true)
        }
        let graph = store.snapshot()
        let keys = automatic.keys.compactMap { graph.token(.propertyKey, $0) }
        let idLimit = kind == .node ? files.idLimits.nodes : files.idLimits.relationships
        var count = 0
        for id in 0..<(keys.isEmpty ? 0 : idLimit) {
            let values = keys.compactMap { key in
                kind == .node ? graph.property(key, ofNode: NodeID(id)) : graph.property(key, ofRelationship: .init(id))
            }
            if values.isEmpty { continue }
            count += values.flatMap(IndexedValue.values).count
            try store.change { transaction throws(GraphError) in try transaction.addToAutoIndex(kind.entity(id)) }
            progress.update(stage: kind.autoIndexName, part: Double(id) / Double(idLimit), rowCount: count)
        }
        try store.change { transaction throws(GraphError) in
            try transaction.setAutoIndexing(kind, isEnabled: automatic.isEnabled)
        }
        return count
    }

    /// - Parameter addEntries: returns their number.
    private func fill(
        _ kind: SchemaRule.EntityKind, _ name: String, _ addEntries: () throws(GraphError) -> Int?
    ) throws(GraphError) {
        do throws(GraphError) {
            let entryCount = try addEntries() ?? 0
            try store.commit()
            store.namedIndexes.append(.init(name: name, isOfNodes: kind == .node, entryCount: entryCount))
        } catch  where error.code == .argumentError {
            throw GraphError(error.code, "the index \(name): \(error.message)")
        }
    }
}

extension NamedIndex {
    fileprivate var kind: SchemaRule.EntityKind { isOfNodes ? .node : .relationship }
    fileprivate var isAutomatic: Bool { name == kind.autoIndexName }
    fileprivate var title: String { "the \(isOfNodes ? "node" : "relationship") index \(name)" }
}
