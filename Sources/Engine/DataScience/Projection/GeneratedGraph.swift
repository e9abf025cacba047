internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// `gds.graph.generate`: a random named graph, whose nodes are the integers from 0.
struct GeneratedGraph {
    /// How the outgoing relationships are divided among the nodes.
    private enum DegreeDistribution: String, CaseIterable {
        /// All have the average.
        case uniform = "UNIFORM"
        /// From none to twice the average, each as likely.
        case random = "RANDOM"
        /// By a power law with the exponent 3.
        case powerLaw = "POWER_LAW"
    }

    private enum WeightKind: String, CaseIterable {
        case fixed = "FIXED"
        case random = "RANDOM"
    }

    private static let relationshipType: String = "REL"

    private let nodeCount: Int
    private let averageDegree: Int
    private let distribution: DegreeDistribution
    private let seed: UInt64
    private let allowsLoops: Bool
    private let orientation: Orientation
    private let aggregation: Aggregation
    private var weight: (name: String, least: Double, greatest: Double)?

    static let procedure: GraphProcedure = GraphProcedure(
        "gds.graph.generate", [.graphName, .integer("nodeCount"), .integer("averageDegree"), .configuration],
        gives: [
            "name": .string, "nodes": .integer, "relationships": .integer, "generateMillis": .integer,
            "relationshipSeed": .integer, "averageDegree": .float, "relationshipDistribution": .any,
            "relationshipProperty": .any,
        ], "Makes a random named graph, whose nodes are not in the database."
    ) { call, arguments throws(GraphError) in
        let stopwatch = Stopwatch()
        let name = try arguments.string(0)
        let options = try Configuration(arguments[3])
        let graph = try GeneratedGraph(arguments, options)
        let (job, listing) = try call.beginJob(options, concurrencyKey: "readConcurrency")
        defer { withExtendedLifetime(listing) {} }
        try options.finish()
        try call.requireFree(name)
        let manifest = try call.create(
            name, of: try graph.parts(job), hasStoredNodes: false, configuration: options.asValue, job)
        let row: [Value] = [
            .string(name), .count(manifest.nodeCount), .count(manifest.relationshipCount),
            .count(stopwatch.milliseconds),
            options.value("relationshipSeed") ?? .null, .float(Double(graph.averageDegree)),
            .string(graph.distribution.rawValue), options.value("relationshipProperty") ?? .noOptions,
        ]
        return [row]
    }

    private init(_ arguments: Arguments, _ options: Configuration) throws(GraphError) {
        nodeCount = try arguments.count(1)
        averageDegree = try arguments.count(2)
        guard nodeCount < NodeIndex.none, averageDegree < NodeIndex.none else {
            throw GraphError(.argumentError, "nodeCount and averageDegree must be below \(NodeIndex.none)")
        }
        distribution = try options.choice("relationshipDistribution", DegreeDistribution.uniform)
        seed = try options.seed("relationshipSeed")
        allowsLoops = try options.boolean("allowSelfLoops", false)
        orientation = try options.choice("orientation", Orientation.natural)
        aggregation = try options.choice("aggregation", Aggregation.none)
        guard let given = options.value("relationshipProperty"), given != .noOptions else { return }
        let details = try Configuration(given, named: "relationshipProperty")
        let name = try details.newName("name")
        if try details.choice("type", WeightKind.random) == .fixed {
            let value = try details.number("value", 1)
            weight = (name, value, value)
        } else {
            weight = (name, try details.number("min", 0), try details.number("max", 1))
        }
        try details.finish()
    }

    private func parts(_ job: Job) throws(GraphError) -> [Part] {
        let indexes = try job.buffer(count: nodeCount) { NodeIndex($0) }
        let nodes = NodeSet(ids: try job.buffer(count: nodeCount) { Int64($0) }, order: indexes)
        var set = try relationships(job)
        if aggregation.merges {
            set = try set.merged(by: set.properties.map { _ in aggregation }, nodeCount: nodeCount, job)
        }
        return [
            Part(.nodes(nodes), named: "", nodeCount: nodeCount),
            Part(.label(indexes), named: GraphManifest.noName, nodeCount: nodeCount),
            Part(.relationships(set), named: Self.relationshipType, nodeCount: nodeCount),
        ]
    }

    private func relationships(_ job: Job) throws(GraphError) -> RelationshipSet {
        try job.begin("Generating relationships", stepCount: multiplySaturating(nodeCount, averageDegree + 1))
        let builder = try RelationshipSetBuilder(job)
        let property = try weight.map { weight throws(GraphError) in try builder.property(named: weight.name) }
        let targetCount = allowsLoops ? nodeCount : nodeCount - 1
        var random = SplitMix(seed: seed)
        for source in 0..<NodeIndex(targetCount > 0 ? nodeCount : 0) {
            for _ in 0..<degree(&random) {
                var target = NodeIndex(random.number(below: targetCount))
                if !allowsLoops, target >= source { target += 1 }
                let isReversed = orientation == .reverse
                try builder.add(from: isReversed ? target : source, to: isReversed ? source : target)
                if let property, let weight {
                    try builder.set(
                        weight.least + random.fraction() * (weight.greatest - weight.least), ofProperty: property)
                }
                try job.step()
            }
            try job.step()
        }
        return try builder.finished(isUndirected: orientation == .undirected)
    }

    private func degree(_ random: inout SplitMix) -> Int {
        switch distribution {
        case .uniform: return averageDegree
        case .random: return random.number(below: 2 * averageDegree + 1)
        case .powerLaw:
            // Pareto's distribution with the shape 2, whose mean is twice its least value. It is rounded by chance.
            let degree = Double(averageDegree) / 2 / (1 - random.fraction()).squareRoot()
            return Int(min(degree + random.fraction(), Double(max(nodeCount, averageDegree))))
        }
    }
}
