internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum CommunityAlgorithms {
    static let all: [Algorithm] = [
        weakComponents, strongComponents, louvain, leiden, labelPropagation, cores, triangleCount, clustering,
        modularity, modularityOptimization, conductance,
    ]

    private static let components: [Field] = Field.list(["nodeId": .integer, "componentId": .integer])
    static let communities: [Field] = Field.list(["nodeId": .integer, "communityId": .integer])

    // MARK: Components

    private static let weakComponents: Algorithm = Algorithm(
        "gds.wcc", "The parts of a graph that are connected, whatever the directions.", streams: components,
        tells: Partition.Noun.component.statistics
    ) { options, mode throws(GraphError) in
        let partition = try Partition(.component, options, mode)
        let threshold = try options.number("threshold", 0)
        return Computation(Footprint(perNode: 80 + Partition.byteCountPerNode)) { run throws(GraphError) in
            guard threshold == 0 || run.topology.isWeighted else {
                throw GraphError(.argumentError, "threshold is \(threshold), which needs a relationshipWeightProperty")
            }
            var search = WeakComponents()
            search.threshold = threshold == 0 ? nil : threshold
            var found = try search.run(on: run.topology, run.job)
            let seeds = try partition.seeds(run)
            if let seeds {
                // Nodes with the same seed are connected.
                let links = try Topology(
                    nodeCount: run.nodeCount, sources: found, targets: seeds.leaders, isUndirected: true, run.job)
                let joined = try WeakComponents().run(on: links, run.job)
                found = try run.job.buffer(count: run.nodeCount) { joined[found[$0]] }
            }
            try partition.give(
                try partition.ids(of: found, named: seeds?.ids(of: found, run.job), run), after: seeds, run)
        }
    }

    private static let strongComponents: Algorithm = Algorithm(
        "gds.scc", "The largest sets of nodes that all reach each other.", takesWeights: false, streams: components,
        tells: Partition.Noun.component.statistics
    ) { options, mode throws(GraphError) in
        let partition = try Partition(.component, options, mode, takesSeeds: false)
        return Computation(Footprint(perNode: 48 + Partition.byteCountPerNode)) { run throws(GraphError) in
            let found = try StrongComponents.run(on: run.topology, run.job)
            try run.give(.integers(try partition.ids(of: found, named: nil, run)))
        }
    }

    // MARK: Communities

    private static let levelFields: [Field] = communities + Field.list(["intermediateCommunityIds": .list])
    private static let levelStatistics: [Field] =
        Field.list(["modularity": .float, "modularities": .list, "ranLevels": .integer])
        + Partition.Noun.community.statistics

    private static let louvain: Algorithm = Algorithm(
        "gds.louvain", "Communities of high modularity.", streams: levelFields, tells: levelStatistics
    ) { options, mode throws(GraphError) in
        var search = CommunitySearch(.louvain)
        search.sweepCountMaximum = try options.integer("maxIterations", search.sweepCountMaximum)
        return try computation(search, options, mode)
    }

    private static let leiden: Algorithm = Algorithm(
        "gds.leiden", "Connected communities of high modularity.", streams: levelFields,
        tells: levelStatistics + Field.list(["didConverge": .boolean, "nodeCount": .integer])
    ) { options, mode throws(GraphError) in
        var search = CommunitySearch(.leiden)
        search.resolution = try options.number("gamma", search.resolution)
        search.randomness = try options.number("theta", search.randomness)
        search.seed = try options.seed("randomSeed")
        return try computation(search, options, mode)
    }

    private static func computation(_ method: CommunitySearch, _ options: Configuration, _ mode: Mode)
        throws(GraphError)
        -> Computation
    {
        var search = method
        search.levelCountMaximum = try options.integer("maxLevels", search.levelCountMaximum)
        search.tolerance = try options.number("tolerance", search.tolerance)
        search.keepsLevels = try options.boolean("includeIntermediateCommunities", false)
        let partition = try Partition(.community, options, mode)
        let levels = (countPerNode: search.keepsLevels ? search.levelCountMaximum : 0, byteCount: 20)
        let footprint = Footprint(perNode: 160 + Partition.byteCountPerNode, perRelationship: 72, matches: levels)
        return Computation(footprint) { run throws(GraphError) in
            let seeds = try partition.seeds(run)
            search.seeds = seeds?.leaders
            let outcome = try search.run(on: run.topology, run.job)
            run.report("modularity", .float(outcome.modularities.last ?? 0))
            run.report("modularities", .list(outcome.modularities.map(Value.float)))
            run.report("ranLevels", .count(outcome.modularities.count))
            run.report("didConverge", .boolean(outcome.didConverge))
            run.report("nodeCount", .count(run.nodeCount))
            let last =
                if let level = outcome.levels.last { level } else {
                    try run.job.buffer(count: run.nodeCount) { NodeIndex($0) }
                }
            let ids = try partition.ids(of: last, named: seeds?.ids(of: last, run.job), run)
            let levels = search.keepsLevels ? try lists(of: outcome.levels.dropLast(), endingWith: ids, run.job) : nil
            guard run.mode == .stream else {
                if let levels { return try run.give(levels) }
                return try partition.give(ids, after: seeds, run)
            }
            for node in ids.indices where ids[node] != NodeColumn.missingInteger {
                try run.job.step()
                guard try run.emit([run.id(NodeIndex(node)), .integer(ids[node]), levels?[node] ?? .null]) else {
                    return
                }
            }
        }
    }

    /// For each node that has an id, its community at each level.
    private static func lists(of levels: [Buffer<NodeIndex>], endingWith ids: Buffer<Int64>, _ job: Job)
        throws(GraphError)
        -> NodeColumn
    {
        let starts = try job.buffer(repeating: 0, count: ids.count + 1)
        let elements: Buffer<Int64> = try job.buffer(uninitializedCount: ids.count * (levels.count + 1))
        for node in ids.indices {
            starts[node + 1] = starts[node]
            if ids[node] == NodeColumn.missingInteger { continue }
            for (place, level) in levels.enumerated() { elements[starts[node] + place] = Int64(level[node]) }
            elements[starts[node] + levels.count] = ids[node]
            starts[node + 1] += levels.count + 1
        }
        return .integerLists(Lists(starts: starts, elements: elements.cut(to: starts[ids.count])))
    }

    private static let labelPropagation: Algorithm = Algorithm(
        "gds.labelPropagation", "Communities by the majority among each node's neighbours.", streams: communities,
        tells: Field.list(["ranIterations": .integer, "didConverge": .boolean]) + Partition.Noun.community.statistics
    ) { options, mode throws(GraphError) in
        var propagation = LabelPropagation()
        propagation.iterationCountMaximum = try options.integer("maxIterations", propagation.iterationCountMaximum)
        let nodeWeight = try options.string("nodeWeightProperty")
        let partition = try Partition(.community, options, mode)
        return Computation(Footprint(perNode: 48 + Partition.byteCountPerNode)) { run throws(GraphError) in
            let seeds = try partition.seeds(run)
            propagation.seeds = seeds?.leaders
            propagation.nodeWeights = try nodeWeight.map(run.numbers)
            let outcome = try propagation.run(on: run.topology, run.job)
            run.report("ranIterations", .count(outcome.iterationCount))
            run.report("didConverge", .boolean(outcome.didConverge))
            let names = try seeds.map { seeds throws(GraphError) in
                try run.job.buffer(count: run.nodeCount) { seeds.id(ofLeader: NodeIndex($0)) }
            }
            try partition.give(try partition.ids(of: outcome.communities, named: names, run), after: seeds, run)
        }
    }

    private static let modularity: Algorithm = Algorithm(
        "gds.modularity", "How well given communities divide a graph.", modes: [.stream, .stats],
        streams: Field.list(["communityId": .integer, "modularity": .float]),
        tells: Field.list([
            "nodeCount": .integer, "relationshipCount": .integer, "communityCount": .integer, "modularity": .float,
        ])
    ) { options, _ throws(GraphError) in
        let property = try options.required("communityProperty", options.string)
        return Computation(Footprint(perNode: 80, perRelationship: 24)) { run throws(GraphError) in
            _ = try run.column(property)
            let given = try Seeds(property, run)
            let modularity = try Modularity(of: given.leaders, in: run.topology, run.job)
            let leaders = given.leaders.indices.lazy.filter { given.leaders[$0] == $0 }
            run.report("nodeCount", .count(run.nodeCount))
            run.report("relationshipCount", .count(run.topology.outgoing.entryCount))
            run.report("communityCount", .count(leaders.count))
            run.report("modularity", .float(modularity.total))
            for leader in leaders where run.mode == .stream {
                guard try run.emit([.integer(given.values[leader]), .float(modularity.parts[leader])]) else { return }
            }
        }
    }

    private static let modularityOptimization: Algorithm = Algorithm(
        "gds.modularityOptimization", "Communities of high modularity, by moving single nodes.", streams: communities,
        tells: Field.list(["nodes": .integer, "didConverge": .boolean, "ranIterations": .integer, "modularity": .float])
            + Partition.Noun.community.statistics
    ) { options, mode throws(GraphError) in
        var search = ModularityOptimization()
        search.iterationCountMaximum = try options.integer("maxIterations", search.iterationCountMaximum)
        search.tolerance = try options.number("tolerance", search.tolerance)
        try options.takeBatchSize()
        let partition = try Partition(.community, options, mode)
        return Computation(Footprint(perNode: 96 + Partition.byteCountPerNode, perRelationship: 24)) {
            run throws(GraphError) in
            let seeds = try partition.seeds(run)
            search.seeds = seeds?.leaders
            let outcome = try search.run(on: run.topology, run.job)
            run.report("nodes", .count(run.nodeCount))
            run.report("didConverge", .boolean(outcome.didConverge))
            run.report("ranIterations", .count(outcome.iterationCount))
            run.report("modularity", .float(outcome.modularity))
            let names = try seeds?.ids(of: outcome.communities, run.job)
            try partition.give(try partition.ids(of: outcome.communities, named: names, run), after: seeds, run)
        }
    }

    private static let conductance: Algorithm = Algorithm(
        "gds.conductance", "For each given community, the share of its relationships that leave it.", modes: [.stream],
        streams: Field.list(["community": .integer, "conductance": .float])
    ) { options, _ throws(GraphError) in
        let property = try options.required("communityProperty", options.string)
        return Computation(Footprint(perNode: 48)) { run throws(GraphError) in
            let given = try Seeds(property, run)
            let shares = try Conductance.run(of: given.leaders, in: run.topology, run.job)
            for leader in shares.indices
            where !shares[leader].isNaN && given.values[leader] != NodeColumn.missingInteger {
                guard try run.emit([.integer(given.values[leader]), .float(shares[leader])]) else { return }
            }
        }
    }

    // MARK: Cohesion

    private static func give(_ counts: Buffer<Int>, _ run: Run) throws(GraphError) {
        try run.give(.integers(try run.job.buffer(count: counts.count) { Int64(counts[$0]) }))
    }

    private static let cores: Algorithm = Algorithm(
        "gds.kcore", "For each node the densest core that it is in.", takesWeights: false,
        streams: Field.list(["nodeId": .integer, "coreValue": .integer]), tells: Field.list(["degeneracy": .integer])
    ) { _, _ in
        Computation(Footprint(perNode: 48, perRelationship: 24)) { run throws(GraphError) in
            let numbers = try CoreNumbers.run(on: run.topology, run.job)
            run.report("degeneracy", .count(numbers.max() ?? 0))
            try give(numbers, run)
        }
    }

    private static let trianglesFootprint: Footprint = Footprint(perNode: 48, perRelationship: 16, perNodeAndThread: 16)

    private static let triangleCount: Algorithm = Algorithm(
        "gds.triangleCount", "The number of triangles that each node is in.", takesWeights: false,
        streams: Field.list(["nodeId": .integer, "triangleCount": .integer]),
        tells: Field.list(["globalTriangleCount": .integer, "nodeCount": .integer])
    ) { options, _ throws(GraphError) in
        let degreeMaximum = try options.integer("maxDegree", .max, in: 2 ... .max)
        return Computation(trianglesFootprint) { run throws(GraphError) in
            let triangles = try Triangles(of: run.topology, degreeMaximum: degreeMaximum, run.job)
            run.report("globalTriangleCount", .count(triangles.totalCount))
            run.report("nodeCount", .count(run.nodeCount))
            try give(triangles.counts, run)
        }
    }

    static let triangles: GraphProcedure = Algorithm(
        "gds.triangles", "Each set of three nodes that are all neighbours.", takesWeights: false,
        streams: Field.list(["nodeA": .integer, "nodeB": .integer, "nodeC": .integer])
    ) { options, _ throws(GraphError) in
        let degreeMaximum = try options.integer("maxDegree", .max, in: 2 ... .max)
        return Computation(trianglesFootprint) { run throws(GraphError) in
            let triangles = try Triangles(of: run.topology, degreeMaximum: degreeMaximum, run.job)
            try triangles.forEach(run.job) { first, second, third throws(GraphError) in
                try run.emit([first, second, third].sorted().map(run.id))
            }
        }
    }.procedure(in: .stream, named: "gds.triangles")

    private static let clustering: Algorithm = Algorithm(
        "gds.localClusteringCoefficient", "The share of each node's neighbours that are neighbours too.",
        takesWeights: false,
        streams: Field.list(["nodeId": .integer, "localClusteringCoefficient": .float]),
        tells: Field.list(["averageClusteringCoefficient": .float, "nodeCount": .integer])
    ) { options, _ throws(GraphError) in
        let knownCounts = try options.string("triangleCountProperty")
        return Computation(trianglesFootprint) { run throws(GraphError) in
            if let knownCounts {
                _ = try run.column(knownCounts)
                run.call.context.warn(
                    "gds.localClusteringCoefficient counts the triangles anew, and does not read triangleCountProperty."
                )
            }
            let coefficients = try Triangles(of: run.topology, run.job).clusteringCoefficients(run.job)
            run.report(
                "averageClusteringCoefficient", .float(coefficients.reduce(0, +) / Double(max(1, run.nodeCount))))
            run.report("nodeCount", .count(run.nodeCount))
            try run.give(.floats(coefficients))
        }
    }
}
