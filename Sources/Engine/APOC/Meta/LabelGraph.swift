internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.meta.graphSample` and `apoc.meta.graph.of`: a virtual node for each label, and virtual relationships between them.
struct LabelGraph {
    static let procedures: [UserProcedure] = [
        UserProcedure(
            "apoc.meta.graphSample", [.config], gives: ["nodes": .nodes, "relationships": .relationships],
            "As `apoc.meta.graph`, but a type leads from each label that it starts at to each that it ends at."
        ) { context, arguments throws(GraphError) in
            try arguments.options(0, context) { options in
                // All relationships are counted, so no sample is too small.
                for option in ["sample", "maxRels"] { _ = options.value(option) }
            }
            var graph = LabelGraph(context: context)
            for (label, count) in context.counts(.label) { try graph.add(label: label, count: count) }
            let ends = try EndLabelCounts(context)
            for (type, count) in context.counts(.relationshipType) {
                for start in ends.starts(of: type) {
                    for end in ends.ends(of: type) { try graph.add(type: type, count: count, from: start, to: end) }
                }
            }
            return [graph.row]
        },
        UserProcedure(
            "apoc.meta.graph.of", [.any("graph", .noOptions), .config],
            gives: ["nodes": .nodes, "relationships": .relationships],
            "As `apoc.meta.graph`, for what a statement reads or a value holds."
        ) { context, arguments throws(GraphError) in
            try arguments.options(1, context) { _ in }
            var graph = LabelGraph(context: context)
            try graph.add(EntitySet(describedBy: arguments[0], context))
            return [graph.row]
        },
    ]

    private typealias End = (label: String, count: Int)

    private struct Pair: Hashable {
        let start: TokenID
        let end: TokenID
    }

    private struct TypeCounts {
        var total: Int = 0
        var starts: [TokenID: Int] = [:]
        var ends: [TokenID: Int] = [:]
        var pairs: Set<Pair> = []
    }

    private let context: any ProcedureContext
    private var nodesByLabel: [CodeUnitKey: NodeID] = [:]
    private var nodes: [Value] = []
    private var relationships: [Value] = []

    private init(context: any ProcedureContext) { self.context = context }

    private var row: [Value] { [.list(nodes), .list(relationships)] }

    private mutating func add(label: String, count: Int) throws(GraphError) {
        let node = try context.addVirtualNode(labels: [label], [("name", .string(label)), ("count", .count(count))])
        nodesByLabel[CodeUnitKey(label)] = node
        nodes.append(.node(node))
    }

    private mutating func add(type: String, count: Int, from start: End, to end: End) throws(GraphError) {
        guard let from = nodesByLabel[CodeUnitKey(start.label)], let to = nodesByLabel[CodeUnitKey(end.label)] else {
            return
        }
        let properties: [MapEntry] = [
            ("type", .string(type)), ("count", .count(count)), ("out", .count(start.count)), ("in", .count(end.count)),
        ]
        relationships.append(.relationship(try context.addVirtualRelationship(type, from: from, to: to, properties)))
    }

    private mutating func add(_ entities: EntitySet) throws(GraphError) {
        let transaction = context.transaction
        var labelCounts: [TokenID: Int] = [:]
        for node in entities.nodes {
            try context.step(1)
            for label in transaction.labels(of: node) { labelCounts[label, default: 0] += 1 }
        }
        for (label, count) in labelCounts.sorted(by: { $0.key < $1.key }) {
            try add(label: transaction.name(.label, label), count: count)
        }
        for (type, counts) in try typeCounts(of: entities.relationships).sorted(by: { $0.key < $1.key }) {
            for pair in counts.pairs.sorted(by: { ($0.start, $0.end) < ($1.start, $1.end) }) {
                let start = (transaction.name(.label, pair.start), counts.starts[pair.start, default: 0])
                let end = (transaction.name(.label, pair.end), counts.ends[pair.end, default: 0])
                try add(type: transaction.name(.relationshipType, type), count: counts.total, from: start, to: end)
            }
        }
    }

    private func typeCounts(of relationships: Set<RelationshipID>) throws(GraphError) -> [TokenID: TypeCounts] {
        let pairByteCount = 32
        var byType: [TokenID: TypeCounts] = [:]
        for relationship in relationships {
            let record = try context.record(relationship)
            let starts = context.transaction.labels(of: record.start)
            let ends = context.transaction.labels(of: record.end)
            var counts = byType.removeValue(forKey: record.type) ?? TypeCounts()
            counts.total += 1
            for end in ends { counts.ends[end, default: 0] += 1 }
            for start in starts {
                try context.step(1 + ends.count)
                counts.starts[start, default: 0] += 1
                for end in ends where counts.pairs.insert(Pair(start: start, end: end)).inserted {
                    try context.hold(pairByteCount)
                }
            }
            byType[record.type] = counts
        }
        return byType
    }
}

extension EntitySet {
    /// The entities that a statement reads, or that another value holds, with the ends of the relationships.
    init(describedBy graph: Value, _ context: any ProcedureContext) throws(GraphError) {
        var entities = EntitySet(searchesMaps: true)
        func add(_ value: Value) throws(GraphError) {
            let before = entities.byteCount
            entities.add(value)
            try context.hold(entities.byteCount - before)
        }
        if case .string(let statement) = graph {
            try context.run(statement.text, [:], mayWrite: false) { row throws(GraphError) in try add(.map(row)) }
        } else {
            try add(graph)
        }
        for relationship in entities.relationships {
            let record = try context.record(relationship)
            try add(.list([.node(record.start), .node(record.end)]))
        }
        self = entities
    }
}
