internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.nodes.collapse`: what `apoc.refactor.mergeNodes` would make of some nodes, as virtual entities.
struct NodeCollapse {
    static let procedure: UserProcedure = UserProcedure(
        "apoc.nodes.collapse", [Parameter("nodes", .nodes), .config],
        gives: ["from": .node, "rel": .relationship, "to": .node],
        "One virtual node in the place of several, with a row for each of its relationships."
    ) { context, arguments throws(GraphError) in
        let collapse = try arguments.options(1, context) { options throws(GraphError) in
            try NodeCollapse(context, &options)
        }
        let nodes = try context.nodes(arguments[0]).distinct
        if nodes.count <= 1 { return nodes.map { [.node($0), .null, .null] } }
        let merged = try collapse.merge(nodes)
        let rows = try collapse.rows(of: nodes, mergedInto: merged)
        return rows.isEmpty ? [[.node(merged), .null, .null]] : rows
    }

    private struct Link: Hashable {
        let start: NodeID
        let end: NodeID
        let type: CodeUnitKey
        /// Keeps it apart from others of its kind.
        let identity: RelationshipID?
    }

    /// Two ids in sets and lists, and a link.
    private static let relationshipByteCount: Int = 160

    private let context: any ProcedureContext
    private let merger: PropertyMerger
    private let mergesRelationships: Bool
    private let keepsLoops: Bool
    private let countsMerged: Bool
    private let addsLabel: Bool

    private init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        self.context = context
        merger = try PropertyMerger(context, &options)
        mergesRelationships = try options.boolean("mergeVirtualRels") ?? true
        keepsLoops = try options.boolean("selfRel") ?? false
        countsMerged = try options.boolean("countMerge") ?? true
        addsLabel = try options.boolean("collapsedLabel") ?? false
    }

    private func merge(_ nodes: [NodeID]) throws(GraphError) -> NodeID {
        let labels = nodes.flatMap { context.labels(of: $0) }.map(CodeUnitKey.init).distinct.map(\.text)
        let properties = try properties(of: nodes.map(Value.node), count: nodes.count)
        return try context.addVirtualNode(labels: labels + (addsLabel ? ["Collapsed"] : []), properties)
    }

    private func rows(of nodes: [NodeID], mergedInto merged: NodeID) throws(GraphError) -> [[Value]] {
        let members = Set(nodes)
        var seen: Set<RelationshipID> = []
        var links: [Link] = []
        var originals: [Link: [Value]] = [:]
        for node in nodes {
            for record in try context.relationships(of: node) where seen.insert(record.id).inserted {
                try context.hold(Self.relationshipByteCount)
                let link = Link(
                    start: members.contains(record.start) ? merged : record.start,
                    end: members.contains(record.end) ? merged : record.end,
                    type: CodeUnitKey(context.type(of: record)),
                    identity: mergesRelationships ? nil : record.id)
                guard keepsLoops || link.start != link.end else { continue }
                if originals[link] == nil { links.append(link) }
                originals[link, default: []].append(.relationship(record.id))
            }
        }
        return try links.map { link throws(GraphError) in
            let all = originals[link, default: []]
            // APOC counts the relationships that were merged into the first.
            let properties = try properties(of: all, count: all.count - 1)
            let made = try context.addVirtualRelationship(link.type.text, from: link.start, to: link.end, properties)
            return [.node(link.start), .relationship(made), .node(link.end)]
        }
    }

    private func properties(of entities: [Value], count: Int) throws(GraphError) -> [MapEntry] {
        var merged: [MapEntry] = []
        for entity in entities {
            try context.step(1 + merged.count)
            let changes = try merger.changes(of: MapValue(merged), absorbing: entity)
            merged = try context.properties(of: .merged(merged + changes))
        }
        return countsMerged && count > 0
            ? try context.properties(of: .merged(merged + [("count", .count(count))])) : merged
    }
}
