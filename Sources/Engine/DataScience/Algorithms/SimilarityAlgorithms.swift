internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum SimilarityAlgorithms {
    static let all: [Algorithm] = [nodeSimilarity, nearestNeighbours, fastRP]

    private static let pairs: [Field] = Field.list(["node1": .integer, "node2": .integer, "similarity": .float])
    private static let statistics: [Field] = Field.list([
        "nodesCompared": .integer, "similarityPairs": .integer, "similarityDistribution": .map,
    ])
    /// A match, its score in a list to be sorted, and its relationship in lists that grow.
    private static let matchByteCount: Int = 80

    private static func give(_ matches: BestMatches, _ run: Run) throws(GraphError) {
        let nodes = 0..<matches.nodeCount
        let count = nodes.reduce(0) { $0 + matches[$1].count }
        run.report("similarityPairs", .count(count))
        try run.report("similarityDistribution", .similarities) { () throws(GraphError) in
            var scores = nodes.lazy.flatMap { matches[$0] }.makeIterator()
            return try run.job.buffer(count: count) { _ in scores.next()?.score ?? .nan }
        }
        for node in nodes where run.mode == .stream {
            try run.job.step()
            for match in matches[node] {
                guard try run.emit([run.id(NodeIndex(node)), run.id(match.node), .float(match.score)]) else { return }
            }
        }
        try run.keepRelationships { add throws(GraphError) in
            for node in nodes {
                for match in matches[node] { try add(NodeIndex(node), match.node, match.score, []) }
            }
        }
    }

    // MARK: By neighbours

    private enum NeighbourMetric: String, CaseIterable {
        case jaccard = "JACCARD"
        case overlap = "OVERLAP"
        case cosine = "COSINE"
    }

    private static let nodeSimilarity: Algorithm = Algorithm(
        "gds.nodeSimilarity", "For each node, those that share most of its neighbours.", makes: .scoredRelationships,
        streams: pairs, tells: statistics
    ) { options, _ throws(GraphError) in
        var similarity = NodeSimilarity()
        similarity.metric =
            switch try options.choice("similarityMetric", NeighbourMetric.jaccard) {
            case .jaccard: .jaccard
            case .overlap: .overlap
            case .cosine: .cosine
            }
        similarity.cutoff = try options.number("similarityCutoff", similarity.cutoff)
        let leastDegree = try options.integer("degreeCutoff", 1, in: 1 ... .max)
        similarity.degrees = try leastDegree...options.integer("upperDegreeCutoff", .max, in: leastDegree ... .max)
        try readLimits(options, into: &similarity)
        let componentOption = options.value("useComponents") ?? .boolean(false)
        let footprint = Footprint(
            perNode: 64, perRelationship: 24, perNodeAndThread: 16, matches: (similarity.countPerNode, matchByteCount))
        return Computation(footprint) { run throws(GraphError) in
            if componentOption != .boolean(false) {
                run.call.context.warn(
                    "gds.nodeSimilarity ignores useComponents: it only meets nodes that share a neighbour.")
            }
            let outcome = try similarity.run(on: run.topology, run.job)
            run.report("nodesCompared", .count(outcome.comparedCount))
            try give(outcome.matches, run)
        }
    }

    /// Clients send all four, so one counts where it is not the default.
    private static func readLimits(_ options: Configuration, into similarity: inout NodeSimilarity) throws(GraphError) {
        let usualCount = similarity.countPerNode
        let topK = try options.integer("topK", usualCount, in: 1 ... .max)
        let bottomK = try options.integer("bottomK", usualCount, in: 1 ... .max)
        let topN = try options.integer("topN", 0, in: 0 ... .max)
        let bottomN = try options.integer("bottomN", 0, in: 0 ... .max)
        similarity.prefersLow = bottomK != usualCount || bottomN != 0
        if similarity.prefersLow, topK != usualCount || topN != 0 {
            throw GraphError(
                .argumentError, "topK and topN cannot be combined with bottomK and bottomN: leave one kind out")
        }
        similarity.countPerNode = similarity.prefersLow ? bottomK : topK
        similarity.countOfAll = max(topN, bottomN) == 0 ? nil : max(topN, bottomN)
    }

    // MARK: By properties

    private enum PropertyMetric: String, CaseIterable {
        case `default` = "DEFAULT"
        case jaccard = "JACCARD"
        case overlap = "OVERLAP"
        case cosine = "COSINE"
        case euclidean = "EUCLIDEAN"
        case pearson = "PEARSON"
    }

    private enum Sampler: String, CaseIterable {
        case uniform = "UNIFORM"
        case randomWalk = "RANDOMWALK"
    }

    private static let nearestNeighbours: Algorithm = Algorithm(
        "gds.knn", "For each node, those with the most similar properties.", makes: .scoredRelationships,
        takesWeights: false,
        streams: pairs,
        tells: statistics
            + Field.list(["ranIterations": .integer, "didConverge": .boolean, "nodePairsConsidered": .integer])
    ) { options, _ throws(GraphError) in
        var search = NearestNeighbours()
        search.countPerNode = try options.integer("topK", search.countPerNode, in: 1 ... .max)
        search.sampleRate = try options.number("sampleRate", search.sampleRate)
        search.deltaThreshold = try options.number("deltaThreshold", search.deltaThreshold)
        search.iterationCountMaximum = try options.integer("maxIterations", search.iterationCountMaximum)
        search.randomJoinCount = try options.integer("randomJoins", search.randomJoinCount)
        search.cutoff = try options.number("similarityCutoff", search.cutoff)
        search.seed = try options.seed("randomSeed")
        let perturbs = try options.number("perturbationRate", 0) != 0
        let sampler = try options.choice("initialSampler", Sampler.uniform)
        let properties = try options.required("nodeProperties", options.value).asNamedEntries("nodeProperties")
        let matches = (max(search.countPerNode, NearestNeighbours.workingCountMinimum), matchByteCount)
        let footprint = Footprint(perNode: 24 + 16 * properties.count, perNodeAndThread: 4, matches: matches)
        return Computation(footprint) { run throws(GraphError) in
            if perturbs || sampler != .uniform {
                run.call.context.warn(
                    "gds.knn ignores perturbationRate and initialSampler: it begins with uniform samples.")
            }
            let features = try properties.map { name, metric throws(GraphError) in try feature(name, metric, run) }
            let outcome = try search.run(on: features, run.job)
            run.report("nodesCompared", .count(run.nodeCount))
            run.report("ranIterations", .count(outcome.iterationCount))
            run.report("didConverge", .boolean(outcome.didConverge))
            run.report("nodePairsConsidered", .count(outcome.comparisonCount))
            try give(outcome.matches, run)
        }
    }

    private static func feature(_ name: String, _ given: Value, _ run: Run) throws(GraphError) -> Feature {
        let metric = given.isNull ? .default : try PropertyMetric(named: given.scalarText, in: name)
        let type = try run.type(ofProperty: name)
        // An empty list of integers is an empty set.
        switch (try run.column(name, mayLack: type == .integerList), metric) {
        case (.integers, .default), (.floats, .default): return Feature(numbers: try run.numbers(name))
        case (.integerLists(let sets), .default), (.integerLists(let sets), .jaccard):
            return try Feature(sets: sets, .jaccard, run.job)
        case (.integerLists(let sets), .overlap): return try Feature(sets: sets, .overlap, run.job)
        case (.floatLists(let vectors), .default), (.floatLists(let vectors), .cosine):
            return try Feature(vectors: vectors, .cosine, run.job)
        case (.floatLists(let vectors), .pearson): return try Feature(vectors: vectors, .pearson, run.job)
        case (.floatLists(let vectors), .euclidean): return try Feature(vectors: vectors, .euclidean, run.job)
        default:
            throw GraphError(
                .argumentError,
                "\(metric.rawValue) cannot compare `\(name)`, whose type is \(type.text): choose DEFAULT")
        }
    }

    // MARK: Embeddings

    private static let fastRP: Algorithm = Algorithm(
        "gds.fastRP", "A vector for each node, near to those of nodes with similar surroundings.",
        streams: Field.list(["nodeId": .integer, "embedding": .list]), tells: Field.list(["nodeCount": .integer])
    ) { options, _ throws(GraphError) in
        var embedding = FastRP()
        embedding.dimension = try options.required("embeddingDimension", options.integer)
        embedding.iterationWeights = try options.numbers("iterationWeights", embedding.iterationWeights)
        embedding.selfInfluence = try options.number("nodeSelfInfluence", embedding.selfInfluence)
        embedding.normalizationStrength = try options.number("normalizationStrength", embedding.normalizationStrength)
        embedding.propertyRatio = try options.number("propertyRatio", embedding.propertyRatio)
        embedding.seed = try options.seed("randomSeed")
        let properties = try options.strings("featureProperties", [])
        let dimension = max(0, embedding.dimension)
        let footprint = Footprint(
            perNode: addSaturating(multiplySaturating(dimension, 16), 48 + 32 * properties.count),
            fixed: multiplySaturating(dimension, 4 * properties.count))
        return Computation(footprint) { run throws(GraphError) in
            embedding.identities = try run.job.buffer(count: run.nodeCount) { run.number(of: NodeIndex($0)) }
            embedding.features = properties.isEmpty ? nil : try features(properties, run)
            run.report("nodeCount", .count(run.nodeCount))
            try run.give(.floatLists(try embedding.run(on: run.topology, run.job)))
        }
    }

    /// For each node the numbers of all properties, one after the other.
    private static func features(_ properties: [String], _ run: Run) throws(GraphError) -> Lists<Double> {
        let columns = try properties.map { name throws(GraphError) in try run.column(name) }
        let starts = try run.job.buffer(repeating: 0, count: run.nodeCount + 1)
        let elements: Buffer<Double> = try run.job.buffer(
            uninitializedCount: columns.reduce(0) { $0 + $1.elementCount })
        var count = 0
        for node in 0..<run.nodeCount {
            for number in columns.lazy.flatMap({ $0[node].asElements }) {
                elements[count] = number.asDouble ?? .nan
                count += 1
            }
            starts[node + 1] = count
            try run.job.step()
        }
        return Lists(starts: starts, elements: elements)
    }
}
