internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// The procedures that make a named graph of a part of another.
enum DerivedGraphProcedures {
    static let all: [GraphProcedure] = [
        filter, sample("rwr", avoidsCommonNeighbours: false, "by a random walk with restarts"),
        sample("cnarw", avoidsCommonNeighbours: true, "by a random walk that avoids common neighbours"),
    ]

    private static let names: [Parameter] = [.graphName, .string("fromGraphName")]

    /// Returns the cells of ``ProjectionProcedures/summaryFields``.
    private static func create(_ name: String, of parts: [Part], _ use: GraphUse, _ call: GraphCall) throws(GraphError)
        -> [Value]
    {
        let manifest = try call.create(
            name, of: parts, hasStoredNodes: use.manifest.hasStoredNodes, configuration: use.options.asValue, use.job)
        return ProjectionProcedures.summary(of: manifest, use.stopwatch)
    }

    private static let filter: GraphProcedure = GraphProcedure(
        "gds.graph.filter", names + [.string("nodeFilter"), .string("relationshipFilter"), .configuration],
        Field.list(["fromGraphName": .string, "nodeFilter": .string, "relationshipFilter": .string])
            + ProjectionProcedures.summaryFields, .read,
        "Makes a named graph of the nodes `n` and the relationships `r` of another that fulfil two conditions.",
        .rows { call, arguments throws(GraphError) in
            let options = try Configuration(arguments[4])
            let parameters = try options.parameters()
            let use = try GraphUse(arguments, options, call, namePlace: 1)
            let name = try arguments.string(0)
            try call.requireFree(name)
            func condition(_ place: Int, _ option: String) throws(GraphError) -> GraphFilter {
                let text = try arguments.string(place)
                let filter = try GraphFilter(text, named: option, parameters: parameters, use)
                options.show(option, .string(text))
                return filter
            }
            let keepsNode = try condition(2, "nodeFilter").test()
            let relationshipFilter = try condition(3, "relationshipFilter")
            let subgraph = try Subgraph(of: use.graph, use.job) { keepsNode(Int($0)) }
            let parts = try subgraph.parts(types: use.manifest.parts(.relationships), test: relationshipFilter.test)
            return [[arguments[1], arguments[2], arguments[3]] + (try create(name, of: parts, use, call))]
        })

    private static func sample(_ method: String, avoidsCommonNeighbours: Bool, _ manner: String) -> GraphProcedure {
        GraphProcedure(
            "gds.graph.sample.\(method)", names + [.configuration],
            Field.list(["fromGraphName": .string, "startNodeCount": .integer]) + ProjectionProcedures.summaryFields,
            .read,
            "Makes a named graph of a share of the nodes of another, \(manner).",
            .rows { call, arguments throws(GraphError) in
                var sampling = WalkSampling()
                sampling.avoidsCommonNeighbours = avoidsCommonNeighbours
                return [try sample(by: sampling, arguments, call)]
            })
    }

    private static func sample(by method: WalkSampling, _ arguments: Arguments, _ call: GraphCall) throws(GraphError)
        -> [Value]
    {
        let options = try Configuration(arguments[2])
        var sampling = method
        sampling.ratio = try options.number("samplingRatio", sampling.ratio)
        sampling.restartProbability = try options.number("restartProbability", sampling.restartProbability)
        sampling.seed = try options.seed("randomSeed")
        let startNodes = try options.nodes("startNodes") ?? []
        let labels = try options.strings("nodeLabels", ["*"])
        let types = try options.strings("relationshipTypes", ["*"])
        let weight = try options.string("relationshipWeightProperty")
        if try options.boolean("nodeLabelStratification", false) {
            call.context.warn("\(arguments.name) ignores nodeLabelStratification.")
        }
        let use = try GraphUse(arguments, options, call, namePlace: 1)
        let name = try arguments.string(0)
        try call.requireFree(name)
        let selection = try Selection(of: use.manifest, labels: labels, types: types, weight: weight)
        let view = try call.catalog.view(selection, of: use.graph, use.job)
        sampling.starts = try startNodes.map { node throws(GraphError) in
            try view.node(node, of: use.graph, in: "startNodes")
        }
        let outcome = try sampling.run(on: view.topology, use.job)
        let subgraph = try Subgraph(of: use.graph, use.job) { node in
            let place = view.subset?.places[node] ?? node
            return place != .none && outcome.isTaken[place]
        }
        let parts = try subgraph.parts(types: selection.types) { _ in { _ in true } }
        return [arguments[1], .count(outcome.startCount)] + (try create(name, of: parts, use, call))
    }
}
