internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// The algorithms that give each node a vector.
enum EmbeddingAlgorithms {
    static let all: [Algorithm] = [fastRP, node2vec, hashGNN, scaling]

    private static let embeddings: [Field] = Field.list(["nodeId": .integer, "embedding": .list])
    private static let statistics: [Field] = Field.list(["nodeCount": .integer])
    /// A number of the result, and its copy for a graph with more nodes than the view.
    private static let elementByteCount: Int = 2 * MemoryLayout<Double>.stride

    private static let fastRP: Algorithm = Algorithm(
        "gds.fastRP", "A vector for each node, near to those of nodes with similar surroundings.",
        streams: embeddings, tells: statistics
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
            embedding.features = properties.isEmpty ? nil : try run.vectors(of: properties)
            run.report("nodeCount", .count(run.nodeCount))
            try run.give(.floatLists(try embedding.run(on: run.topology, run.job)))
        }
    }

    private enum Initializer: String, CaseIterable {
        case normalized = "NORMALIZED"
        case uniform = "UNIFORM"
    }

    private static let node2vec: Algorithm = Algorithm(
        "gds.node2vec", "A vector for each node, near to those of the nodes that it meets on random walks.",
        modes: [.stream, .mutate, .write], streams: embeddings,
        tells: statistics + Field.list(["lossPerIteration": .list])
    ) { options, _ throws(GraphError) in
        var model = Node2Vec()
        model.walks = try RandomWalks(options)
        model.dimension = try options.integer("embeddingDimension", model.dimension, in: 1 ... .max)
        model.iterationCount = try options.integer("iterations", model.iterationCount, in: 1 ... .max)
        model.windowSize = try options.integer("windowSize", model.windowSize)
        model.negativeCount = try options.integer("negativeSamplingRate", model.negativeCount)
        model.frequentShare = try options.number("positiveSamplingFactor", model.frequentShare)
        model.negativeExponent = try options.number("negativeSamplingExponent", model.negativeExponent)
        model.firstLearningRate = try options.number("initialLearningRate", model.firstLearningRate)
        model.lastLearningRate = try options.number("minLearningRate", model.lastLearningRate)
        model.beginsNormalized = try options.choice("embeddingInitializer", Initializer.normalized) == .normalized
        let ownCount = [model.walks.length, model.iterationCount, model.dimension].reduce(0, addSaturating)
        let footprint = Footprint(
            perNode: addSaturating(multiplySaturating(model.dimension, elementByteCount), 104), perRelationship: 32,
            fixed: multiplySaturating(ownCount, MemoryLayout<Double>.stride))
        return Computation(footprint) { run throws(GraphError) in
            let outcome = try model.run(on: run.topology, run.job)
            run.report("nodeCount", .count(run.nodeCount))
            run.report("lossPerIteration", .list(outcome.losses.map(Value.float)))
            try run.give(.floatLists(outcome.embeddings))
        }
    }

    /// Where the first features of HashGNN come from.
    private struct FeatureSource {
        private let properties: [String]
        private var threshold: Double = 0
        private var generatedCount: Int?
        /// nil where it is that of the properties.
        private(set) var dimension: Int?

        init(_ options: Configuration) throws(GraphError) {
            properties = try options.strings("featureProperties", [])
            let binarizing = options.value("binarizeFeatures")
            let generating = options.value("generateFeatures")
            guard (generating == nil) != properties.isEmpty, binarizing == nil || generating == nil else {
                throw GraphError(
                    .argumentError,
                    "give either generateFeatures, or featureProperties with or without binarizeFeatures")
            }
            guard let given = binarizing ?? generating else { return }
            let details = try Configuration(given, named: generating == nil ? "binarizeFeatures" : "generateFeatures")
            dimension = try details.required("dimension", details.integer)
            if generating == nil {
                threshold = try details.number("threshold", 0)
            } else {
                generatedCount = try details.required("densityLevel", details.integer)
            }
            try details.finish()
        }

        func features(_ run: Run) throws(GraphError) -> HashGNN.Features {
            if let dimension, let generatedCount { return .generated(dimension: dimension, count: generatedCount) }
            let numbers = try run.vectors(of: properties)
            return dimension.map { .binarized(numbers, dimension: $0, threshold: threshold) } ?? .binary(numbers)
        }

        /// The most that a node has, unless they are lists.
        var countMaximum: Int { max(0, dimension ?? 0, properties.count) }
    }

    private static let hashGNN: Algorithm = Algorithm(
        "gds.hashgnn", "A vector for each node, which samples the features of its surroundings.",
        modes: [.stream, .mutate],
        takesWeights: false, streams: embeddings, tells: statistics
    ) { options, _ throws(GraphError) in
        var model = HashGNN()
        model.iterationCount = try options.required("iterations", options.integer)
        model.sampleCount = try options.required("embeddingDensity", options.integer)
        model.neighbourInfluence = try options.number("neighborInfluence", model.neighbourInfluence)
        model.outputDimension = try options.integer("outputDimension")
        model.seed = try options.seed("randomSeed")
        let tellsTypesApart = try options.boolean("heterogeneous", false)
        let source = try FeatureSource(options)
        let width = max(source.countMaximum, model.outputDimension ?? 0)
        let numberCount = [width, source.countMaximum, max(0, model.sampleCount), 4].reduce(0, addSaturating)
        let footprint = Footprint(
            perNode: multiplySaturating(numberCount, elementByteCount),
            fixed: multiplySaturating(
                multiplySaturating(source.countMaximum, addSaturating(width, 4)), elementByteCount))
        return Computation(footprint) { run throws(GraphError) in
            if tellsTypesApart { run.call.context.warn("gds.hashgnn ignores heterogeneous: all types count alike.") }
            run.report("nodeCount", .count(run.nodeCount))
            try run.give(.floatLists(try model.run(on: run.topology, try source.features(run), run.job)))
        }
    }

    // MARK: Scaling

    private static let scaling: Algorithm = Algorithm(
        "gds.scaleProperties", "A vector for each node, with some of its properties on a common scale.",
        takesWeights: false,
        streams: Field.list(["nodeId": .integer, "scaledProperty": .list]),
        tells: Field.list(["scalerStatistics": .map])
    ) { options, _ throws(GraphError) in
        let properties = try options.required("nodeProperties", options.value).asNamedEntries("nodeProperties").map(
            \.key)
        guard !properties.isEmpty else { throw GraphError(.argumentError, "`nodeProperties` is empty: name one") }
        _ = try options.required("scaler", options.value)
        let scaler = try Scaler(options)
        return Computation(Footprint(perNode: 24 + 24 * properties.count)) { run throws(GraphError) in
            try scale(properties, by: scaler, run)
        }
    }

    /// Each place of a list is scaled by itself.
    private static func scale(_ properties: [String], by scaler: Scaler, _ run: Run) throws(GraphError) {
        let columns = try properties.map { name throws(GraphError) in try run.column(name, mayLack: true) }
        let widths = try zip(properties, columns).map { name, column throws(GraphError) in
            try width(of: column, name, run)
        }
        let dimension = widths.reduce(0, +)
        let vectors: Buffer<Double> = try run.job.buffer(
            uninitializedCount: multiplySaturating(run.nodeCount, dimension))
        try run.job.begin("Scaling", stepCount: vectors.count)
        var statistics: [MapEntry] = []
        var offset = 0
        for (name, (column, width)) in zip(properties, zip(columns, widths)) {
            var figures: [String: [Value]] = [:]
            for place in 0..<width {
                let numbers = try run.job.buffer(count: run.nodeCount) { column.number(of: $0, at: place) }
                for (key, figure) in scaler.apply(to: numbers) { figures[key, default: []].append(.float(figure)) }
                for node in numbers.indices { vectors[node * dimension + offset + place] = numbers[node] }
                try run.job.step(numbers.count)
            }
            offset += width
            statistics.append(
                (name, .map(MapValue(figures.sorted { $0.key < $1.key }.map { ($0.key, .list($0.value)) }))))
        }
        run.report("scalerStatistics", .map(MapValue(statistics)))
        let starts = try run.job.buffer(count: run.nodeCount + 1) { $0 * dimension }
        try run.give(.floatLists(Lists(starts: starts, elements: vectors)))
    }

    private static func width(of column: NodeColumn, _ name: String, _ run: Run) throws(GraphError) -> Int {
        let widths = (0..<run.nodeCount).lazy.map(column.width).filter { $0 > 0 }
        guard let first = widths.first else { return 1 }
        guard let other = widths.first(where: { $0 != first }) else { return first }
        throw GraphError(.argumentError, "`\(name)` has lists of \(first) and of \(other) numbers: give all one length")
    }
}

extension RandomWalks {
    /// Reads all options but the sources.
    init(_ options: Configuration) throws(GraphError) {
        self.init()
        length = try options.integer("walkLength", length, in: 1 ... .max)
        walksPerNode = try options.integer("walksPerNode", walksPerNode)
        inOutFactor = try options.number("inOutFactor", inOutFactor)
        returnFactor = try options.number("returnFactor", returnFactor)
        seed = try options.seed("randomSeed")
        // An upper bound: one walk is kept at a time.
        _ = try options.integer("walkBufferSize", 1000, in: 1 ... .max)
    }
}
