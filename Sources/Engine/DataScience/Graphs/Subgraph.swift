internal import GraphAlgorithms
internal import GraphModel

/// Copies some nodes of a named graph, with their labels and properties and some of the relationships among them.
struct Subgraph {
    private let graph: NamedGraph
    private let job: Job
    /// For each node here its index in the graph, and the other way round.
    private let members: Buffer<NodeIndex>
    private let places: Buffer<NodeIndex>

    init(of graph: NamedGraph, _ job: Job, keeps: (NodeIndex) -> Bool) throws(GraphError) {
        self.graph = graph
        self.job = job
        try job.begin("Choosing nodes", stepCount: graph.nodes.count)
        places = try job.buffer(repeating: .none, count: graph.nodes.count)
        var kept = try GrowingBuffer<NodeIndex>(job)
        for node in 0..<NodeIndex(graph.nodes.count) {
            try job.step()
            guard keeps(node) else { continue }
            places[node] = NodeIndex(kept.count)
            try kept.append(node)
        }
        members = kept.elements
    }

    /// - Parameter test: gives for a type which of its relationships stay, by their places.
    func parts(types: [PartForm], test: (PartForm) throws(GraphError) -> (Int) -> Bool) throws(GraphError) -> [Part] {
        let ids = try job.buffer(count: members.count) { graph.nodes.ids[members[$0]] }
        let nodes = NodeSet(ids: ids, order: try renumbered(graph.nodes.order))
        var parts = [Part(.nodes(nodes), named: "", nodeCount: ids.count)]
        for label in graph.manifest.parts(.label) {
            parts.append(
                Part(.label(try renumbered(graph.members(of: label))), named: label.name, nodeCount: ids.count))
        }
        for property in graph.manifest.parts(.nodeProperty) {
            let column = try graph.column(of: property).gathered(members, job)
            parts.append(
                Part(.nodeProperty(column), named: property.name, nodeCount: ids.count, labels: property.relatedNames))
        }
        try job.begin("Choosing relationships", stepCount: types.reduce(0) { $0 + $1.relationshipCount })
        for type in types {
            let set = try relationships(of: type, where: try test(type))
            parts.append(Part(.relationships(set), named: type.name, nodeCount: ids.count))
        }
        return parts
    }

    /// Those that stay, in the same order.
    private func renumbered(_ nodes: Buffer<NodeIndex>) throws(GraphError) -> Buffer<NodeIndex> {
        var kept = try GrowingBuffer<NodeIndex>(job)
        for node in nodes where places[node] != .none { try kept.append(places[node]) }
        return try kept.finished()
    }

    private func relationships(of type: PartForm, where keeps: (Int) -> Bool) throws(GraphError) -> RelationshipSet {
        var set = graph.relationships(of: type)
        let isUndirected = exchange(&set.isUndirected, with: false)
        let builder = try RelationshipSetBuilder(job)
        let properties = set.properties
        let numbers = try properties.map { property throws(GraphError) in try builder.property(named: property.name) }
        _ = try set.forEachDirection(job) { source, target, place throws(GraphError) in
            guard places[source] != .none, places[target] != .none, keeps(place) else { return true }
            try builder.add(from: places[source], to: places[target])
            for (property, number) in zip(properties, numbers) {
                try builder.set(property.values[place], ofProperty: number)
            }
            return true
        }
        return try builder.finished(isUndirected: isUndirected)
    }
}
