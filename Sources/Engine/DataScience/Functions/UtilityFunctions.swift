internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Storage

enum UtilityFunctions {
    static let all: [GraphFunction] = [
        constant(
            "gds.version", .string(SystemProcedures.followedVersion), .string,
            "The version whose calls Martlet follows."),
        constant("gds.isLicensed", .boolean(false), .boolean, "False: there is no licence key, and none is needed."),
        constant("gds.util.NaN", .float(.nan), .float, "The float that is not a number."),
        constant("gds.util.infinity", .float(.infinity), .float, "Positive infinity."),
        finiteness("gds.util.isFinite", is: true, "Whether a value is a finite number."),
        finiteness("gds.util.isInfinite", is: false, "Whether a value is infinite, not a number, or null."),
        asNode, asNodes, nodeProperty, exists, oneHotEncoding,
    ]

    private static func constant(_ name: String, _ value: Value, _ type: SignatureType, _ summary: String)
        -> GraphFunction
    {
        GraphFunction(name, [], type, summary, .plain { _, _ in value })
    }

    private static func finiteness(_ name: String, is wanted: Bool, _ summary: String) -> GraphFunction {
        GraphFunction(
            name, [Parameter("value", .float)], .boolean, traits: .takesNull, summary,
            .plain { _, arguments throws(GraphError) in
                guard let number = arguments[0].isNull ? .nan : arguments[0].asDouble else {
                    throw arguments.wrong(0, "a number", arguments[0])
                }
                return .boolean(number.isFinite == wanted)
            })
    }

    /// nil where the user sees none with this id.
    static func node(_ value: Value, _ arguments: Arguments, _ index: Int, _ context: any ProcedureContext)
        throws(GraphError)
        -> NodeID?
    {
        guard let number = value.nodeNumber else { throw arguments.wrong(index, "a node or its id", value) }
        return number >= 0 && context.transaction.nodeExists(NodeID(UInt64(number))) ? NodeID(UInt64(number)) : nil
    }

    private static let asNode: GraphFunction = GraphFunction(
        "gds.util.asNode", [.any("nodeId")], .node, traits: .searchesGraph, "The node with an id, or null.",
        .plain { context, arguments throws(GraphError) in
            try node(arguments[0], arguments, 0, context).map(Value.node) ?? .null
        })

    private static let asNodes: GraphFunction = GraphFunction(
        "gds.util.asNodes", [.list("nodeIds")], .nodes, traits: .searchesGraph,
        "The nodes with some ids, where they exist.",
        .plain { context, arguments throws(GraphError) in
            let nodes = try arguments.list(0).map { id throws(GraphError) in try node(id, arguments, 0, context) }
            return .list(nodes.compactMap { $0.map(Value.node) })
        })

    private static let oneHotEncoding: GraphFunction = GraphFunction(
        "gds.alpha.ml.oneHotEncoding", [.list("availableValues"), .list("selectedValues")], .list, traits: .takesNull,
        "For each available value 1 if it is selected, and 0 otherwise.",
        .plain { _, arguments throws(GraphError) in
            let selected = try arguments.list(1).sorted(by: Value.ascending)
            let marks = try arguments.list(0).map { value in
                let place = selected.partitionPoint { !Value.ascending($0, value) }
                return Value.integer(place < selected.count && !Value.ascending(value, selected[place]) ? 1 : 0)
            }
            return .list(marks)
        })

    private static let exists: GraphFunction = GraphFunction(
        "gds.graph.exists", [.graphName], .boolean, traits: .volatile, "Whether the user has a graph of this name.",
        .withCatalog { call, arguments throws(GraphError) in .boolean(try call.exists(try arguments.string(0))) })

    private static let nodeProperty: GraphFunction = GraphFunction(
        "gds.util.nodeProperty", [.graphName, .any("nodeId"), .string("propertyKey"), .string("nodeLabel", "*")], .any,
        traits: .volatile, "A property of one node in a named graph, or null.",
        .withCatalog { call, arguments throws(GraphError) in
            let name = try arguments.string(0)
            var known = call.catalog.graph(try call.key(name), asConfirmedFor: call.statement.number)
            if known == nil { known = try call.graph(try call.manifest(name), call.makeJob()) }
            guard let graph = known, !arguments[1].isNull else { return .null }
            let property = try graph.manifest.part(.nodeProperty, named: try arguments.string(2))
            let node = try graph.index(of: arguments[1], in: "nodeId")
            let label = try arguments.string(3)
            if label != "*", !graph.has(try graph.manifest.part(.label, named: label), node) { return .null }
            return graph.column(of: property)[Int(node)]
        })
}
