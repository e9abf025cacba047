internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.refactor.cloneSubgraph*`: copies nodes together with the relationships among them.
enum CloneProcedures {
    private static let fields: [Field] = Field.list(["input": .integer, "output": .node, "error": .string])

    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.refactor.cloneSubgraph",
            [Parameter("nodes", .nodes), Parameter("rels", .relationships, byDefault: .list([])), .config], fields,
            .write,
            "Copies nodes with some of the relationships among them; with all if the list is empty.",
            .rows { context, arguments throws(GraphError) in
                let nodes = try context.nodes(arguments[0]).distinct
                var links = try context.records(arguments[1])
                if links.isEmpty {
                    let members = Set(nodes)
                    for node in nodes {
                        links += try context.relationships(of: node, .outgoing).filter { members.contains($0.end) }
                    }
                }
                return try clone(nodes, links, optionsAt: 2, arguments, context)
            }),
        UserProcedure(
            "apoc.refactor.cloneSubgraphFromPaths", [.list("paths"), .config], fields, .write,
            "Copies the nodes and relationships of some paths.",
            .rows { context, arguments throws(GraphError) in
                let paths = try arguments.paths(0)
                let links = try paths.flatMap(\.relationships).distinct.map(context.record)
                return try clone(paths.flatMap(\.nodes).distinct, links, optionsAt: 1, arguments, context)
            }),
    ]

    /// A relationship is copied where both of its nodes have a copy or a stand-in.
    private static func clone(
        _ nodes: [NodeID], _ links: [RelationshipRecord], optionsAt index: Int, _ arguments: Arguments,
        _ context: any ProcedureContext
    ) throws(GraphError) -> [[Value]] {
        var copies: [NodeID: NodeID] = [:]
        let skippedKeys = try arguments.options(index, context) { options throws(GraphError) in
            for pair in options.value("standinNodes")?.asList ?? [] {
                let both = try context.nodes(pair)
                guard both.count == 2 else {
                    throw options.invalid("standinNodes", "has pairs of a node and its stand-in")
                }
                copies[both[0]] = both[1]
            }
            return Set(try (options.strings("skipProperties") ?? []).map(CodeUnitKey.init))
        }
        func properties(of entity: Value) throws(GraphError) -> [MapEntry] {
            context.releaseReads()
            return try context.properties(of: entity).filter { !skippedKeys.contains(CodeUnitKey($0.key)) }
        }
        var rows: [[Value]] = []
        for node in nodes where copies[node] == nil {
            let copy = try context.createNode(labels: context.labels(of: node), properties: properties(of: .node(node)))
            copies[node] = copy
            rows.append([.integer(Int64(truncatingIfNeeded: node.rawValue)), .node(copy), .null])
        }
        for link in links {
            guard let start = copies[link.start], let end = copies[link.end] else { continue }
            try context.createRelationship(
                context.type(of: link), from: start, to: end, properties(of: .relationship(link.id)))
        }
        return rows
    }
}
