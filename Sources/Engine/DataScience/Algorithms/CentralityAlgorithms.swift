internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum CentralityAlgorithms {
    static let all: [Algorithm] = [
        ranking("gds.pageRank", "Ranks nodes by the ranks of those that point to them.", isArticleRank: false),
        ranking("gds.articleRank", "PageRank in which nodes with few relationships count less.", isArticleRank: true),
        eigenvector, degree, betweenness, closeness, harmonic, articulationPoints, bridges,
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
}
