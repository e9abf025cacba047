internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Gives a label to the nodes of a named graph that fulfil a condition.
enum NodeLabelProcedures {
    static let all: [GraphProcedure] = [procedure(in: .mutate), procedure(in: .write).committingBatches]

    private static func procedure(in mode: Mode) -> GraphProcedure {
        GraphProcedure(
            "gds.graph.nodeLabel.\(mode.rawValue)", [.graphName, .string("nodeLabel"), .map("configuration")],
            gives: [
                "\(mode.rawValue)Millis": .integer, "graphName": .string, "nodeLabel": .string,
                "nodeLabelsWritten": .integer,
                "nodeCount": .integer, "configuration": .map,
            ], mode: mode == .write ? .write : .read,
            "Gives a label to the nodes that fulfil `nodeFilter`, in the \(mode == .write ? "database" : "named graph")."
        ) { call, arguments throws(GraphError) in
            let label = try arguments.string(1)
            try GraphManifest.requireRoom(forName: label)
            let options = try Configuration(arguments[2])
            let text = try options.required("nodeFilter", options.string)
            let parameters = try options.parameters()
            if mode == .write { try options.takeWriteConcurrency() }
            let use = try GraphUse(arguments, options, call)
            let isChosen = try GraphFilter(text, named: "nodeFilter", parameters: parameters, use).test()
            try use.job.begin("Labelling", stepCount: use.graph.nodes.count)
            let count = mode == .write ? try write(label, isChosen, use, call) : try mutate(label, isChosen, use, call)
            let counts: [Value] = [.count(count), .count(use.graph.nodes.count)]
            return [[.count(use.stopwatch.milliseconds), arguments[0], arguments[1]] + counts + [options.asValue]]
        }
    }

    private static func mutate(_ label: String, _ isChosen: GraphFilter.Test, _ use: GraphUse, _ call: GraphCall)
        throws(GraphError) -> Int
    {
        try use.manifest.requireNone(.label, named: label)
        var members = try GrowingBuffer<NodeIndex>(use.job)
        for node in 0..<use.graph.nodes.count {
            try use.job.step()
            if isChosen(node) { try members.append(NodeIndex(node)) }
        }
        let part = Part(.label(try members.finished()), named: label, nodeCount: use.graph.nodes.count)
        try call.add(part, to: use.manifest, use.job)
        return members.count
    }

    private static func write(_ label: String, _ isChosen: GraphFilter.Test, _ use: GraphUse, _ call: GraphCall)
        throws(GraphError) -> Int
    {
        let writer = try StoreWriter(.label(label), for: use.manifest, call)
        for node in use.graph.nodes.order {
            try use.job.step()
            if isChosen(Int(node)) { try writer.add([], of: use.graph.nodes.ids[node]) }
        }
        try writer.flush()
        return writer.entityCount
    }
}
