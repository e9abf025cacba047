internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Merges nodes into the first of them, by the options of `apoc.refactor.mergeNodes`.
struct NodeMerger {
    /// Relationships with equal shapes are parallel.
    private struct Shape: Hashable {
        let type: TokenID
        let start: NodeID
        let end: NodeID
    }

    private let context: any ProcedureContext
    private let properties: PropertyMerger
    private let mergesRelationships: Bool
    /// Whether relationships among the merged nodes become loops. Otherwise they are deleted.
    private let producesLoops: Bool
    /// Whether the loops that the first node has already stay as they are when relationships are merged.
    private let preservesLoops: Bool

    init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        self.context = context
        properties = try PropertyMerger(context, &options)
        mergesRelationships = try options.boolean("mergeRels") ?? false
        // APOC reads this option only while it merges relationships.
        let keepsAllLoops = context.answersAsNeo4j && !mergesRelationships
        producesLoops = try options.boolean("produceSelfRel") ?? true || keepsAllLoops
        preservesLoops = try options.boolean("preserveExistingSelfRels") ?? true
    }

    /// - Parameter nodes: distinct ones.
    func merge(_ nodes: [NodeID]) throws(GraphError) {
        guard nodes.count > 1 else { return }
        let target = nodes[0]
        let merged = Set(nodes)
        let ownLoops = try context.relationships(of: target, .outgoing).filter { $0.end == target }.map(\.id)
        for source in nodes.dropFirst() {
            try context.change(context.labels(of: source), false, of: .node(target))
            for old in try context.relationships(of: source) {
                try context.requireAllProperties(of: .relationship(old.id))
                let becomesLoop = merged.contains(old.start) && merged.contains(old.end)
                if producesLoops || !becomesLoop { try context.copy(old, replacing: source, by: target) }
            }
            try properties.absorb(.node(source), into: .node(target))
        }
        if mergesRelationships { try mergeRelationships(of: target, except: preservesLoops ? Set(ownLoops) : []) }
    }

    private func mergeRelationships(of node: NodeID, except preserved: Set<RelationshipID>) throws(GraphError) {
        var kept: [Shape: RelationshipID] = [:]
        for record in try context.relationships(of: node) where !preserved.contains(record.id) {
            let shape = Shape(type: record.type, start: record.start, end: record.end)
            if record.start == record.end, !producesLoops {
                try context.delete(.relationship(record.id))
            } else if let first = kept[shape] {
                try properties.absorb(.relationship(record.id), into: .relationship(first))
            } else {
                kept[shape] = record.id
            }
        }
    }
}
