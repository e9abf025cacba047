internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum SimilarityAlgorithms {
    static let all: [Algorithm] = [false, true].flatMap {
        [nodeSimilarity(isFiltered: $0), nearestNeighbours(isFiltered: $0)]
    }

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

    /// `sourceNodeFilter` and `targetNodeFilter`.
    private struct Filters {
        private let sources: Value?
        private let targets: Value?

        init(_ options: Configuration, areOffered: Bool) {
            sources = areOffered ? options.node("sourceNodeFilter") : nil
            targets = areOffered ? options.node("targetNodeFilter") : nil
        }

        func resolved(_ run: Run) throws(GraphError) -> PairFilter {
            var filter = PairFilter()
            if let sources { filter.sources = try run.marks(sources, in: "sourceNodeFilter") }
            if let targets { filter.targets = try run.marks(targets, in: "targetNodeFilter") }
            return filter
        }
    }

    private static func algorithm(
        _ name: String, _ summary: String, isFiltered: Bool, takesWeights: Bool, tells statistics: [Field],
        _ configure: @escaping Algorithm.Configure
    ) -> Algorithm {
        Algorithm(
            isFiltered ? "\(name).filtered" : name, isFiltered ? "`\(name)` for chosen sources and targets." : summary,
            makes: .scoredRelationships, takesWeights: takesWeights, streams: pairs, tells: statistics, configure)
    }

    // MARK: By neighbours

    private enum NeighbourMetric: String, CaseIterable {
        case jaccard = "JACCARD"
        case overlap = "OVERLAP"
        case cosine = "COSINE"
    }

    private static func nodeSimilarity(isFiltered: Bool) -> Algorithm {
        algorithm(
            "gds.nodeSimilarity", "For each node, those that share most of its neighbours.", isFiltered: isFiltered,
            takesWeights: true, tells: statistics
        ) { options, _ throws(GraphError) in try byNeighbours(options, Filters(options, areOffered: isFiltered)) }
    }

    private static func byNeighbours(_ options: Configuration, _ filters: Filters) throws(GraphError) -> Computation {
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
            perNode: 88, perRelationship: 24, perNodeAndThread: 16, matches: (similarity.countPerNode, matchByteCount))
        return Computation(footprint) { run throws(GraphError) in
            similarity.filter = try filters.resolved(run)
            similarity.groups = try groups(by: componentOption, run)
            let outcome = try similarity.run(on: run.topology, run.job)
            run.report("nodesCompared", .count(outcome.comparedCount))
            try give(outcome.matches, run)
        }
    }

    /// - Parameter option: true for the weak components, or a node property.
    private static func groups(by option: Value, _ run: Run) throws(GraphError) -> Buffer<NodeIndex>? {
        switch option {
        case .boolean(false): nil
        case .boolean(true): try WeakComponents().run(on: run.topology, run.job)
        case .string(let property): try Seeds(property.text, run).leaders
        default: throw Configuration.wrong("useComponents", "true, false or a node property", option)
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

    private static func nearestNeighbours(isFiltered: Bool) -> Algorithm {
        let rounds = Field.list(["ranIterations": .integer, "didConverge": .boolean, "nodePairsConsidered": .integer])
        return algorithm(
            "gds.knn", "For each node, those with the most similar properties.", isFiltered: isFiltered,
            takesWeights: false, tells: statistics + rounds
        ) { options, _ throws(GraphError) in
            // A source always begins with random targets.
            if isFiltered { _ = try options.boolean("seedTargetNodes", false) }
            return try byProperties(options, Filters(options, areOffered: isFiltered))
        }
    }

    private static func byProperties(_ options: Configuration, _ filters: Filters) throws(GraphError) -> Computation {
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
        let footprint = Footprint(perNode: 32 + 16 * properties.count, perNodeAndThread: 4, matches: matches)
        return Computation(footprint) { run throws(GraphError) in
            if perturbs || sampler != .uniform {
                run.call.context.warn(
                    "gds.knn ignores perturbationRate and initialSampler: it begins with uniform samples.")
            }
            search.filter = try filters.resolved(run)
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
}
