internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// What a search from one node is asked, and what becomes of its paths.
struct Route {
    /// A search, and a relationship for each node.
    static let footprint: Footprint = Footprint(perNode: 104)

    static let fields: [Field] = Field.list([
        "index": .integer, "sourceNode": .integer, "targetNode": .integer, "totalCost": .float, "nodeIds": .list,
        "costs": .list,
    ])

    /// The last cells of each row.
    var moreCells: [Value] = []
    private let sourceNode: Value
    private let writesNodeIDs: Bool
    private let writesCosts: Bool

    init(_ options: Configuration, _ mode: Mode, hasSource: Bool = true) throws(GraphError) {
        sourceNode = hasSource ? try options.required("sourceNode", options.node) : .null
        writesNodeIDs = mode == .write ? try options.boolean("writeNodeIds", false) : false
        writesCosts = mode == .write ? try options.boolean("writeCosts", false) : false
    }

    func source(_ run: Run) throws(GraphError) -> NodeIndex { try run.node(sourceNode, in: "sourceNode") }

    /// - Parameter next: gives nil after the last path.
    func give(_ run: Run, _ next: () throws(GraphError) -> WeightedPath?) throws(GraphError) {
        var index = 0
        while run.mode == .stream, let path = try next() {
            let row: [Value] = [
                .count(index), run.id(path.nodes[0]), run.id(path.nodes[path.nodes.count - 1]),
                .float(path.totalCost),
                try run.ids(path.nodes), .list(path.costs.map(Value.float)),
                try run.path(through: path.nodes, type: "PATH_\(index)", costs: path.costs),
            ]
            try run.job.step(path.nodes.count)
            guard try run.emit(row + moreCells) else { return }
            index += 1
        }
        try run.keepRelationships { add throws(GraphError) in
            while let path = try next() {
                var more: [MapEntry] = []
                if writesNodeIDs { more.append(("nodeIds", try run.ids(path.nodes))) }
                if writesCosts { more.append(("costs", .list(path.costs.map(Value.float)))) }
                try add(path.nodes[0], path.nodes[path.nodes.count - 1], path.totalCost, more)
            }
        }
    }

    /// - Parameter targets: nil for all nodes.
    func giveCheapest(to targets: [NodeIndex]?, _ run: Run) throws(GraphError) {
        let source = try source(run)
        let paths = try ShortestPaths(from: source, to: targets, in: run.topology, run.job)
        try give(to: paths.targets, run, source: { _ in source }, cost: paths.cost) { paths.path }
    }

    func giveAll(delta: Double, _ run: Run) throws(GraphError) {
        let source = try source(run)
        let search = try DeltaStepping(from: source, delta: delta, in: run.topology, run.job)
        let reached = (0..<NodeIndex(run.nodeCount)).lazy.filter { search.costs[$0] < .infinity }
        try give(to: reached, run, source: { _ in source }, cost: { search.costs[$0] }) { () throws(GraphError) in
            try search.paths(run.job)
        }
    }

    /// - Parameter trace: called only if whole paths are needed. To follow each back takes longer than the search.
    func give(
        to targets: some Sequence<NodeIndex>, _ run: Run, source: (NodeIndex) -> NodeIndex, cost: (NodeIndex) -> Double,
        trace: () throws(GraphError) -> (NodeIndex) -> WeightedPath
    ) throws(GraphError) {
        let needsWholePaths =
            writesNodeIDs || writesCosts || run.wantsPaths || ["nodeIds", "costs"].contains(where: run.isWanted)
        let wholePath = needsWholePaths ? try trace() : nil
        var remaining = targets.makeIterator()
        try give(run) {
            guard let target = remaining.next() else { return nil }
            return wholePath?(target) ?? WeightedPath(from: source(target), to: target, cost: cost(target))
        }
    }
}
