internal import GraphAlgorithms
internal import GraphModel

/// The labels, types and weights of a graph that one call has chosen.
struct Selection: Sendable, Equatable {
    /// nil for all nodes.
    let labels: [PartForm]?
    let types: [PartForm]
    let weight: String?

    init(ofAllNodesIn other: Selection) {
        labels = nil
        types = other.types
        weight = other.weight
    }

    /// - Parameter labels: `*` stands for all, as it does in `types`.
    init(of manifest: GraphManifest, labels: [String], types: [String], weight: String?) throws(GraphError) {
        let chosen = try manifest.parts(.label, named: labels)
        self.labels = chosen.count == manifest.parts(.label).count ? nil : chosen
        self.types = try manifest.parts(.relationships, named: types)
        self.weight = weight
        guard let weight, let lacking = self.types.first(where: { !$0.relatedNames.has(weight) }) else { return }
        throw GraphError(
            .argumentError,
            "the relationship type `\(lacking.name)` has no property `\(weight)`: it has \(lacking.relatedNames.listed)"
        )
    }
}

/// A selection in the form that algorithms read. Its nodes are numbered anew if some are left out.
struct GraphView: Sendable {
    let selection: Selection
    let topology: Topology
    /// For each node here its index in the graph, and the other way round; nil where all are here.
    let subset: (members: Buffer<NodeIndex>, places: Buffer<NodeIndex>)?

    init(_ selection: Selection, of graph: NamedGraph, _ job: Job) throws(GraphError) {
        self.selection = selection
        var subset: (members: Buffer<NodeIndex>, places: Buffer<NodeIndex>)?
        if let labels = selection.labels {
            let members = try graph.nodes(withAnyOf: labels, job)
            let places = try job.buffer(repeating: NodeIndex.none, count: graph.nodes.count)
            for (place, node) in members.enumerated() { places[node] = NodeIndex(place) }
            subset = (members, places)
        }
        self.subset = subset
        let sets = selection.types.map(graph.relationships)
        let whole =
            sets.count == 1 && subset == nil
            ? sets[0] : try Self.join(sets, weight: selection.weight, places: subset?.places, job)
        let nodeCount = subset?.members.count ?? graph.nodes.count
        topology = try whole.topology(nodeCount: nodeCount, weight: selection.weight, job)
    }

    /// - Parameter value: a node or its id.
    func node(_ value: Value, of graph: NamedGraph, in option: String) throws(GraphError) -> NodeIndex {
        let index = try graph.index(of: value, in: option)
        let place = subset?.places[index] ?? index
        guard place != .none else {
            throw GraphError(
                .argumentError, "the node \(graph.nodes.ids[index]) of `\(option)` has none of the nodeLabels")
        }
        return place
    }

    /// Beside directed relationships, an undirected one becomes two.
    private static func join(_ sets: [RelationshipSet], weight: String?, places: Buffer<NodeIndex>?, _ job: Job)
        throws(GraphError) -> RelationshipSet
    {
        let isUndirected = sets.allSatisfy(\.isUndirected)
        let capacity = sets.reduce(0) { $0 + $1.count * ($1.isUndirected && !isUndirected ? 2 : 1) }
        try job.begin("Choosing relationships", stepCount: capacity)
        let sources: Buffer<NodeIndex> = try job.buffer(uninitializedCount: capacity)
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: capacity)
        let weights: Buffer<Double> = try job.buffer(uninitializedCount: weight == nil ? 0 : capacity)
        var count = 0
        for var set in sets {
            let values = weight.flatMap(set.values)
            if isUndirected { set.isUndirected = false }
            _ = try set.forEachDirection(job) { source, target, place in
                sources[count] = places?[source] ?? source
                targets[count] = places?[target] ?? target
                if let values { weights[count] = values[place] }
                if sources[count] != .none, targets[count] != .none { count += 1 }
                return true
            }
        }
        return RelationshipSet(
            ends: .lists(sources: sources.cut(to: count), targets: targets.cut(to: count)),
            properties: weight.map { [RelationshipSet.Property(name: $0, values: weights.cut(to: count))] } ?? [],
            isUndirected: isUndirected)
    }
}
