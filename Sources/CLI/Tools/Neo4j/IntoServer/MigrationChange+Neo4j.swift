internal import GraphModel
internal import Neo4jStore
internal import Storage

// What the readers of Neo4j's files give, in the form that a server takes.
extension MigrationChange {
    init(creatingNode node: borrowing Neo4jStore.Entity, _ names: Names) {
        self = .createNode(node.id, labels: names.labels(of: node), names.properties(of: node))
    }

    init(creatingRelationship link: borrowing Neo4jStore.Entity, _ names: Names) {
        self = .createRelationship(
            link.id, type: names.types[link.tokens[0]] ?? "", start: link.ends.start, end: link.ends.end,
            names.properties(of: link))
    }
}

extension MigrationBatch {
    mutating func append(_ change: Neo4jChange, _ names: Names) {
        switch change {
        case .createdNode(let node): append(MigrationChange(creatingNode: node, names))
        case .changedNode(let node, let hasLabels):
            append(.changeNode(node.id, labels: hasLabels ? names.labels(of: node) : nil, names.properties(of: node)))
        case .deletedNode(let id): append(.deleteNode(id))
        case .createdRelationship(let link): append(MigrationChange(creatingRelationship: link, names))
        case .changedRelationship(let link): append(.changeRelationship(link.id, names.properties(of: link)))
        case .deletedRelationship(let id): append(.deleteRelationship(id))
        case .createdRule(let entry): for rule in entry.rules { append(.createRule(rule)) }
        case .droppedRule(let entry): for rule in entry.rules { append(.dropRule(name: rule.name)) }
        }
    }

    /// One that creates indexes and constraints. A constraint brings an index, and so comes first.
    init(creating entries: [SchemaEntry]) {
        self.init()
        for entry in entries.filter({ $0.kind != .index }) + entries.filter({ $0.kind == .index }) {
            for rule in entry.rules { append(.createRule(rule)) }
        }
    }
}

extension Names {
    fileprivate func labels(of node: borrowing Neo4jStore.Entity) -> [String] { node.tokens.map { labels[$0] ?? "" } }

    fileprivate func properties(of entity: borrowing Neo4jStore.Entity) -> MigrationChange.Properties {
        entity.properties.map { (propertyKeys[$0.key] ?? "", $0.value) }
    }
}

extension SchemaEntry {
    /// What stands for it in Martlet; none for a kind that Martlet lacks.
    var rules: [MigrationChange.Rule] {
        guard let name, tokens.count == 1 || variant.isSearch && !tokens.isEmpty else { return [] }
        func rule(_ kind: SchemaRule.Kind, _ name: String) -> MigrationChange.Rule {
            MigrationChange.Rule(
                kind, name: name, isOfNodes ? .node : .relationship, tokens: tokens, keys: keys, variant: variant)
        }
        switch kind {
        case .index: return [rule(.index, name)]
        case .uniqueness: return [rule(.uniqueness, name)]
        case .existence: return [rule(.existence, name)]
        case .key: return [rule(.uniqueness, name), rule(.existence, SchemaRule.partnerName(of: name))]
        case .other: return []
        }
    }
}
