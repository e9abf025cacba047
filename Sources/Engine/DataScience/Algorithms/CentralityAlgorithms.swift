internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum CentralityAlgorithms {
    static let all: [Algorithm] = [
        ranking("gds.pageRank", "Ranks nodes by the ranks of those that point to them.", isArticleRank: false),
        ranking("gds.articleRank", "PageRank in which nodes with few relationships count less.", isArticleRank: true),
        eigenvector, degree, betweenness, closeness, harmonic, articulationPoints, bridges, hits, influence,
    ]

    private static let scores: [Field] = Field.list(["nodeId": .integer, "score": .float])
    private static let distribution: [Field] = Field.list(["centralityDistribution": .map])
    private static let iterations: [Field] =
        Field.list(["ranIterations": .integer, "didConverge": .boolean]) + distribution

    private static func give(_ scores: Buffer<Double>, _ run: Run) throws(GraphError) {
        try run.report("centralityDistribution", .scores) { () throws(GraphError) in
            try run.job.buffer(count: scores.count) { scores[$0] }
        }
        try run.give(.floats(scores))
    }

    private static func give(_ result: IteratedScores, _ scaler: Scaler, _ run: Run) throws(GraphError) {
        scaler.apply(to: result.scores)
        run.report("ranIterations", .count(result.iterationCount))
        run.report("didConverge", .boolean(result.didConverge))
        try give(result.scores, run)
    }

    private static func ranking(_ name: String, _ summary: String, isArticleRank: Bool) -> Algorithm {
        Algorithm(name, summary, streams: scores, tells: iterations) { options, _ throws(GraphError) in
            var ranking = PageRank()
            ranking.isArticleRank = isArticleRank
            ranking.dampingFactor = try options.number("dampingFactor", ranking.dampingFactor)
            ranking.iterationCountMaximum = try options.integer("maxIterations", ranking.iterationCountMaximum)
            ranking.tolerance = try options.number("tolerance", ranking.tolerance)
            let sources = try options.nodes("sourceNodes") ?? []
            let scaler = try Scaler(options)
            return Computation(Footprint(perNode: 40)) { run throws(GraphError) in
                ranking.sources = try run.nodes(sources, in: "sourceNodes")
                try give(try ranking.run(on: run.topology, run.job), scaler, run)
            }
        }
    }

    private static let eigenvector: Algorithm = Algorithm(
        "gds.eigenvector", "Ranks nodes by the leading eigenvector of the graph.", streams: scores, tells: iterations
    ) { options, _ throws(GraphError) in
        var centrality = EigenvectorCentrality()
        centrality.iterationCountMaximum = try options.integer("maxIterations", centrality.iterationCountMaximum)
        centrality.tolerance = try options.number("tolerance", centrality.tolerance)
        let sources = try options.nodes("sourceNodes") ?? []
        let scaler = try Scaler(options)
        return Computation(Footprint(perNode: 40)) { run throws(GraphError) in
            centrality.sources = try run.nodes(sources, in: "sourceNodes")
            centrality.iteratesAsGDS = run.call.context.answersAsNeo4j
            if centrality.iteratesAsGDS, !sources.isEmpty {
                run.call.context.warn("As in GDS, gds.eigenvector ignores sourceNodes.")
                centrality.sources = []
            }
            try give(try centrality.run(on: run.topology, run.job), scaler, run)
        }
    }

    private static let degree: Algorithm = Algorithm(
        "gds.degree", "The number of each node's relationships, or the sum of their weights.", streams: scores,
        tells: distribution
    ) { options, _ throws(GraphError) in
        let orientation = try options.choice("orientation", Orientation.natural)
        return Computation(Footprint(perNode: 16)) { run throws(GraphError) in
            let topology = run.topology
            let degrees = try DegreeCentrality.run(on: orientation == .reverse ? topology.reversed : topology, run.job)
            if orientation == .undirected, !topology.isUndirected {
                let incoming = try DegreeCentrality.run(on: topology.reversed, run.job)
                for node in degrees.indices { degrees[node] += incoming[node] }
            }
            try give(degrees, run)
        }
    }

    private static let betweenness: Algorithm = Algorithm(
        "gds.betweenness", "How many shortest paths lead through each node.", streams: scores, tells: distribution
    ) { options, _ throws(GraphError) in
        var betweenness = Betweenness()
        betweenness.sampleSize = try options.integer("samplingSize")
        betweenness.seed = try options.seed("samplingSeed")
        return Computation(Footprint(perNode: 40, perNodeAndThread: 80)) { run throws(GraphError) in
            try give(try betweenness.run(on: run.topology, run.job), run)
        }
    }

    private static let closenessFootprint: Footprint = Footprint(perNode: 8, perNodeAndThread: 56)

    private static let closeness: Algorithm = Algorithm(
        "gds.closeness", "How near each node is to those that reach it.", takesWeights: false, streams: scores,
        tells: distribution
    ) { options, _ throws(GraphError) in
        let kind: Closeness = try options.boolean("useWassermanFaust", false) ? .wassermanFaust : .plain
        return Computation(closenessFootprint) { run throws(GraphError) in
            try give(try kind.run(on: run.topology, run.job), run)
        }
    }

    private static let harmonic: Algorithm = Algorithm(
        "gds.closeness.harmonic", "The mean of the inverse distances to each node.", takesWeights: false,
        streams: scores,
        tells: distribution
    ) { _, _ in
        Computation(closenessFootprint) { run throws(GraphError) in
            try give(try Closeness.harmonic.run(on: run.topology, run.job), run)
        }
    }

    private static let cutsFootprint: Footprint = Footprint(perNode: 64, perRelationship: 8)

    private static let articulationPoints: Algorithm = Algorithm(
        "gds.articulationPoints", "The nodes whose removal splits a component.", takesWeights: false,
        streams: Field.list(["nodeId": .integer]), tells: Field.list(["articulationPointCount": .integer])
    ) { _, _ in
        Computation(cutsFootprint) { run throws(GraphError) in
            let isPoint = try Cuts(of: run.topology, run.job).isArticulationPoint
            run.report("articulationPointCount", .count(isPoint.count { $0 }))
            guard run.mode == .stream else {
                return try run.give(.integers(try run.job.buffer(count: isPoint.count) { isPoint[$0] ? 1 : 0 }))
            }
            for node in isPoint.indices where isPoint[node] {
                guard try run.emit([run.id(NodeIndex(node))]) else { return }
            }
        }
    }

    private static let bridges: Algorithm = Algorithm(
        "gds.bridges", "The relationships whose removal splits a component.", modes: [.stream], takesWeights: false,
        streams: Field.list(["from": .integer, "to": .integer])
    ) { _, _ in
        Computation(cutsFootprint) { run throws(GraphError) in
            for bridge in try Cuts(of: run.topology, run.job).bridges {
                guard try run.emit([run.id(bridge.parent), run.id(bridge.child)]) else { return }
            }
        }
    }

    private static let hits: Algorithm = Algorithm(
        "gds.hits", "Scores nodes as hubs, which point to authorities, and as authorities.", makes: .ownNodeProperties,
        takesWeights: false, streams: Field.list(["nodeId": .integer, "values": .map]),
        tells: Field.list(["ranIterations": .integer, "didConverge": .boolean])
    ) { options, mode throws(GraphError) in
        let iterationCount = try options.integer("hitsIterations", 20)
        let authorityKey = try options.newName("authProperty", "auth")
        let hubKey = try options.newName("hubProperty", "hub")
        guard !codeUnitsEqual(authorityKey, hubKey) else {
            throw GraphError(.argumentError, "authProperty and hubProperty are both `\(hubKey)`: choose two names")
        }
        let hasOtherKey = try !options.prefix(in: mode).isEmpty
        try options.takePartitioning()
        return Computation(Footprint(perNode: 32)) { run throws(GraphError) in
            if hasOtherKey {
                run.call.context.warn(
                    "gds.hits ignores \(mode.rawValue)Property: authProperty and hubProperty are the names.")
            }
            let scores = try HubsAndAuthorities(of: run.topology, iterationCount: iterationCount, run.job)
            // GDS counts both sums and both scalings.
            let stepsPerIteration = 4
            run.report("ranIterations", .count(stepsPerIteration * iterationCount))
            run.report("didConverge", .boolean(false))
            try run.give([(authorityKey, .floats(scores.authorities)), (hubKey, .floats(scores.hubs))])
        }
    }

    private static let influence: Algorithm = Algorithm(
        "gds.influenceMaximization.celf", "The few nodes from which something spreads furthest.", takesWeights: false,
        streams: Field.list(["nodeId": .integer, "spread": .float]),
        tells: Field.list(["totalSpread": .float, "nodeCount": .integer])
    ) { options, _ throws(GraphError) in
        var search = InfluenceMaximization()
        search.seedCount = try options.required("seedSetSize", options.integer)
        search.probability = try options.number("propagationProbability", search.probability)
        search.simulationCount = try options.integer("monteCarloSimulations", search.simulationCount, in: 1 ... .max)
        search.seed = try options.seed("randomSeed")
        return Computation(Footprint(perNode: addSaturating(72, search.simulationCount))) { run throws(GraphError) in
            let choices = try search.run(on: run.topology, run.job)
            run.report("totalSpread", .float(choices.reduce(0) { $0 + $1.gain }))
            run.report("nodeCount", .count(run.nodeCount))
            guard run.mode == .stream else {
                let gains = try run.job.buffer(repeating: 0.0, count: run.nodeCount)
                for choice in choices { gains[choice.node] = choice.gain }
                return try run.give(.floats(gains))
            }
            for choice in choices {
                guard try run.emit([run.id(choice.node), .float(choice.gain)]) else { return }
            }
        }
    }
}
