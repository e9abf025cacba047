internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// The most bytes that some work takes, by the size of its graph. An undirected relationship counts twice.
struct Footprint {
    var perNode: Int = 0
    var perRelationship: Int = 0
    var perNodeAndThread: Int = 0
    /// For work that keeps some others for each node.
    var matches: (countPerNode: Int, byteCount: Int) = (0, 0)
    var fixed: Int = 0

    /// Rows in both directions with weights, and the lists that they are made of.
    static let view: Footprint = Footprint(perNode: 48, perRelationship: 40)
    /// A column of results on its way out, and small buffers.
    static let result: Footprint = Footprint(perNode: 32, fixed: 32 << 10)

    func byteCount(nodeCount: Int, relationshipCount: Int, threadCount: Int) -> Int {
        let threadOverhead = 2048
        let ofMatches = multiplySaturating(max(0, min(matches.countPerNode, nodeCount)), matches.byteCount)
        let ofNode = [perNode, perNodeAndThread * threadCount, ofMatches].reduce(0, addSaturating)
        let terms = [
            multiplySaturating(ofNode, nodeCount), multiplySaturating(perRelationship, relationshipCount), fixed,
            threadCount * threadOverhead,
        ]
        return terms.reduce(0, addSaturating)
    }
}

/// What a procedure named `….estimate` gives.
struct Estimate {
    static let fields: [Field] = Field.list([
        "requiredMemory": .string, "treeView": .string, "mapView": .map, "bytesMin": .integer, "bytesMax": .integer,
        "nodeCount": .integer, "relationshipCount": .integer, "heapPercentageMin": .float, "heapPercentageMax": .float,
    ])

    let nodeCount: Int
    let relationshipCount: Int
    private var components: [(name: String, least: Int, most: Int)] = []

    /// For a graph that is there. A filter by labels may leave fewer relationships.
    init(of graph: GraphManifest, _ selection: Selection) {
        var labelledCount = 0
        for case .label(let memberCount) in (selection.labels ?? []).map(\.shape) { labelledCount += memberCount }
        nodeCount = selection.labels == nil ? graph.nodeCount : min(graph.nodeCount, labelledCount)
        relationshipCount = selection.types.reduce(0) { $0 + $1.relationshipCount }
    }

    /// For one that would have to be projected. The options may give counts that the database does not have. A list counts as
    /// one number.
    init(ofNodes nodes: Value, relationships: Value, _ options: Configuration, _ call: GraphCall) throws(GraphError) {
        let projection = try NativeProjection(nodes: nodes, relationships: relationships, options)
        let (job, _) = try call.beginJob(options, concurrencyKey: "readConcurrency")
        let givenNodeCount = try options.integer("nodeCount", -1, in: -1 ... .max)
        let givenRelationshipCount = try options.integer("relationshipCount", 0, in: -1 ... .max)
        try options.finish()
        (nodeCount, relationshipCount) =
            givenNodeCount >= 0
            ? (givenNodeCount, max(0, givenRelationshipCount))
            : try StoreReader(projection, call.context.transaction, job).counts()
        let number = MemoryLayout<Double>.stride
        let index = MemoryLayout<NodeIndex>.stride
        let nodePropertyCount = Set(projection.labels.flatMap(\.properties).map(\.name)).count
        let weightCount = projection.types.map(\.properties.count).max() ?? 0
        let graph = Footprint(
            perNode: number + 2 * index + nodePropertyCount * number, perRelationship: 2 * index + weightCount * number)
        let kept = graph.byteCount(nodeCount: nodeCount, relationshipCount: relationshipCount, threadCount: 0)
        // Lists are copied as they grow, and again when parallel relationships are merged.
        let copyCount = projection.types.contains(where: \.mergesParallels) ? 6 : 3
        components = [("graph", kept, multiplySaturating(kept, copyCount))]
    }

    /// - Parameter isKept: whether an earlier call may have left it.
    mutating func add(_ name: String, _ footprint: Footprint, threadCount: Int = 0, isKept: Bool = false) {
        let count = footprint.byteCount(
            nodeCount: nodeCount, relationshipCount: relationshipCount, threadCount: threadCount)
        components.append((name, isKept ? 0 : count, count))
    }

    var mostByteCount: Int { components.map(\.most).reduce(0, addSaturating) }

    func row(_ call: GraphCall) -> [Value] {
        let least = components.map(\.least).reduce(0, addSaturating)
        let total = Self.text(least, mostByteCount)
        let lines =
            ["Memory Estimation: \(total)"] + components.map { "|-- \($0.name): \(Self.text($0.least, $0.most))" }
        let details = components.map {
            Value.map(["name": .string($0.name), "memoryUsage": .string(Self.text($0.least, $0.most))])
        }
        func percentage(_ byteCount: Int) -> Value {
            .float((Double(byteCount) / Double(call.catalog.account.budget.limit) * 1000).rounded(.up) / 10)
        }
        return [
            .string(total), .string(lines.joined(separator: "\n")),
            .map(["name": .string("Memory Estimation"), "memoryUsage": .string(total), "components": .list(details)]),
            .count(least), .count(mostByteCount), .count(nodeCount), .count(relationshipCount), percentage(least),
            percentage(mostByteCount),
        ]
    }

    private static func text(_ least: Int, _ most: Int) -> String {
        least == most ? text(byteCount: least) : "[\(text(byteCount: least)) ... \(text(byteCount: most))]"
    }

    /// In the largest unit that leaves at least two digits.
    static func text(byteCount: Int) -> String {
        var number = byteCount
        for unit in ["Bytes", "KiB", "MiB", "GiB", "TiB"] {
            if number < 10 << 10 { return "\(number) \(unit)" }
            number >>= 10
        }
        return "\(number) PiB"
    }
}
