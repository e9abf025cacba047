internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// The algorithms that group nodes otherwise than into dense, separate parts of the graph.
enum GroupingAlgorithms {
    static let all: [Algorithm] = [coloring, maximumCut, speakerListener, kMeans]

    private static let iterations: [Field] = Field.list(["ranIterations": .integer, "didConverge": .boolean])

    private static let coloring: Algorithm = Algorithm(
        "gds.k1coloring", "Few colours, so that neighbours have different ones.", takesWeights: false,
        streams: Field.list(["nodeId": .integer, "color": .integer]),
        tells: Field.list(["nodeCount": .integer, "colorCount": .integer]) + iterations
    ) { options, mode throws(GraphError) in
        // An upper bound: one iteration leaves no conflict.
        _ = try options.integer("maxIterations", 10, in: 1 ... .max)
        try options.takeBatchSize()
        let partition = try Partition(.community, options, mode, takesSeeds: false)
        return Computation(Footprint(perNode: 24 + Partition.byteCountPerNode, perRelationship: 8)) {
            run throws(GraphError) in
            let colors = try Coloring.run(on: run.topology, run.job)
            run.report("nodeCount", .count(run.nodeCount))
            run.report("colorCount", .count(colors.max().map { Int($0) + 1 } ?? 0))
            run.report("ranIterations", .count(1))
            run.report("didConverge", .boolean(true))
            try run.give(.integers(try partition.ids(of: colors, named: nil, run)))
        }
    }

    private static let maximumCut: Algorithm = Algorithm(
        "gds.maxkcut", "Divides the nodes into k parts with much weight between them.", modes: [.stream, .mutate],
        streams: CommunityAlgorithms.communities, tells: Field.list(["cutCost": .float])
    ) { options, mode throws(GraphError) in
        var search = MaximumCut()
        search.partCount = try options.integer("k", search.partCount)
        search.attemptCount = try options.integer("iterations", search.attemptCount)
        search.seed = try options.seed("randomSeed")
        let variesNeighbourhoods = try options.integer("vnsMaxNeighborhoodOrder", 0, in: 0 ... .max) > 0
        let partition = try Partition(.community, options, mode, takesSeeds: false)
        return Computation(Footprint(perNode: 32 + Partition.byteCountPerNode, perRelationship: 24)) {
            run throws(GraphError) in
            if variesNeighbourhoods {
                run.call.context.warn(
                    "gds.maxkcut ignores vnsMaxNeighborhoodOrder: raise iterations for a heavier cut.")
            }
            let outcome = try search.run(on: run.topology, run.job)
            run.report("cutCost", .float(outcome.weight))
            try run.give(.integers(try partition.ids(of: outcome.parts, named: nil, run)))
        }
    }

    private static let speakerListener: Algorithm = Algorithm(
        "gds.sllpa", "Communities that may overlap, by the labels that each node hears most.",
        makes: .ownNodeProperties,
        takesWeights: false, streams: Field.list(["nodeId": .integer, "values": .map]), tells: iterations
    ) { options, mode throws(GraphError) in
        var search = SpeakerListener()
        search.iterationCount = try options.required("maxIterations", options.integer)
        search.shareMinimum = try options.number("minAssociationStrength", search.shareMinimum)
        search.seed = try options.seed("randomSeed")
        let key = try options.prefix(in: mode) + "communityIds"
        try GraphManifest.requireRoom(forName: key)
        try options.takePartitioning()
        let labelByteCount = 20
        let perNode = multiplySaturating(addSaturating(max(0, search.iterationCount), 3), labelByteCount)
        return Computation(Footprint(perNode: perNode)) { run throws(GraphError) in
            let communities = try search.run(on: run.topology, run.job)
            run.report("ranIterations", .count(search.iterationCount))
            run.report("didConverge", .boolean(false))
            try run.give([(key, .integerLists(communities))])
        }
    }

    private enum CentroidSampler: String, CaseIterable {
        case uniform = "UNIFORM"
        case spread = "KMEANS++"
    }

    private static let kMeans: Algorithm = Algorithm(
        "gds.kmeans", "Divides the nodes into k clusters by the distances of a property.", takesWeights: false,
        streams: CommunityAlgorithms.communities + Field.list(["distanceFromCentroid": .float, "silhouette": .float]),
        tells: Field.list([
            "communityDistribution": .map, "centroids": .list, "averageDistanceToCentroid": .float,
            "averageSilhouette": .float,
        ])
    ) { options, mode throws(GraphError) in
        var search = KMeans()
        let property = try options.required("nodeProperty", options.string)
        search.clusterCount = try options.integer("k", search.clusterCount)
        search.iterationCountMaximum = try options.integer("maxIterations", search.iterationCountMaximum)
        search.deltaThreshold = try options.number("deltaThreshold", search.deltaThreshold)
        search.attemptCount = try options.integer("numberOfRestarts", search.attemptCount)
        search.spreadsCentroids = try options.choice("initialSampler", CentroidSampler.uniform) == .spread
        search.firstCentroids = try (options.value("seedCentroids")?.asElements ?? []).map {
            centroid throws(GraphError) in
            try centroid.asNumbers("seedCentroids")
        }
        search.seed = try options.seed("randomSeed")
        let tellsSilhouettes = try options.boolean("computeSilhouette", false)
        let partition = try Partition(.community, options, mode, takesSeeds: false)
        return Computation(Footprint(perNode: 112 + Partition.byteCountPerNode, perNodeAndThread: 8)) {
            run throws(GraphError) in
            let points = try run.vectors(of: [property])
            let outcome = try search.run(on: points, run.job)
            let silhouettes = tellsSilhouettes ? try outcome.silhouettes(of: points, run.job) : nil
            try give(outcome, silhouettes, try partition.ids(of: outcome.clusters, named: nil, run), run)
        }
    }

    /// Without silhouettes, a stream has -1 and their mean is 0, as in GDS.
    private static func give(
        _ outcome: KMeans.Outcome, _ silhouettes: Buffer<Double>?, _ ids: Buffer<Int64>, _ run: Run
    )
        throws(GraphError)
    {
        let centroids = outcome.centroids
        if run.isWanted("centroids") {
            try run.call.context.requireRoom(forValueOf: centroids.elements.count * MemoryLayout<Value>.stride)
            run.report("centroids", .list((0..<centroids.count).map { .list(centroids[$0].map(Value.float)) }))
        }
        run.report("averageDistanceToCentroid", .float(outcome.meanDistance))
        run.report("averageSilhouette", .float((silhouettes?.reduce(0, +) ?? 0) / Double(max(1, run.nodeCount))))
        guard run.mode == .stream else { return try run.give(.integers(ids)) }
        for node in ids.indices where ids[node] != NodeColumn.missingInteger {
            try run.job.step()
            let measures = [outcome.distances[node], silhouettes?[node] ?? -1].map(Value.float)
            guard try run.emit([run.id(NodeIndex(node)), .integer(ids[node])] + measures) else { return }
        }
    }
}
