internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.create.*`: entities, labels and properties whose names are computed.
enum CreateProcedures {
    static let all = entities + labels + properties("", areNodes: true) + properties("Rel", areNodes: false)

    private static let entities: [UserProcedure] = [
        UserProcedure(
            "apoc.create.node", [.strings("labels"), .map("props")], gives: ["node": .node], mode: .write,
            "Creates a node with labels that are computed."
        ) { context, arguments throws(GraphError) in
            [
                [
                    .node(
                        try context.createNode(
                            labels: arguments.labels(0), properties: context.properties(of: arguments[1])))
                ]
            ]
        },
        UserProcedure(
            "apoc.create.nodes", [.strings("labels"), Parameter("props", .maps)], gives: ["node": .node], mode: .write,
            "Creates a node for each map."
        ) { context, arguments throws(GraphError) in
            try arguments.list(1).map { map throws(GraphError) in
                [.node(try context.createNode(labels: arguments.labels(0), properties: context.properties(of: map)))]
            }
        },
        UserProcedure(
            "apoc.create.relationship", [.node("from"), .string("relType"), .map("props"), .node("to")],
            gives: ["rel": .relationship], mode: .write, "Creates a relationship with a type that is computed."
        ) { context, arguments throws(GraphError) in
            [
                [
                    try context.createRelationship(
                        arguments.string(1), from: arguments.node(0), to: arguments.node(3),
                        context.properties(of: arguments[2]))
                ]
            ]
        },
        UserProcedure(
            "apoc.nodes.link", [Parameter("nodes", .nodes), .string("type"), .config], gives: [:], mode: .write,
            "Joins each node to the next one."
        ) { context, arguments throws(GraphError) in
            let avoidsDuplicates = try arguments.options(2, context) { options throws(GraphError) in
                try options.boolean("avoidDuplicates") ?? false
            }
            let type = try arguments.string(1)
            let nodes = try context.nodes(arguments[0])
            for (start, end) in zip(nodes, nodes.dropFirst()) {
                if avoidsDuplicates {
                    try context.mergeRelationship(type, from: start, to: end)
                } else {
                    try context.createRelationship(type, from: start, to: end, [])
                }
            }
            return []
        },
        UserProcedure(
            "apoc.lock.nodes", [.any("nodes")], gives: [:], mode: .write,
            "Takes the write locks of nodes until the transaction ends."
        ) { context, arguments throws(GraphError) in
            try lock(context.entities(arguments[0], areNodes: true), context)
            return []
        },
        UserProcedure(
            "apoc.lock.rels", [Parameter("rels", .relationships)], gives: [:], mode: .write,
            "Takes the write locks of relationships until the transaction ends."
        ) { context, arguments throws(GraphError) in
            try lock(context.entities(arguments[0], areNodes: false), context)
            return []
        },
        UserProcedure(
            "apoc.lock.all", [Parameter("nodes", .nodes), Parameter("rels", .relationships)], gives: [:], mode: .write,
            "Takes the write locks of nodes and relationships until the transaction ends."
        ) { context, arguments throws(GraphError) in
            try lock(context.entities(arguments[0], areNodes: true), context)
            try lock(context.entities(arguments[1], areNodes: false), context)
            return []
        },
    ]

    private static func lock(_ entities: [Value], _ context: any ProcedureContext) throws(GraphError) {
        for entity in entities {
            if case .node(let id) = entity { try context.transaction.lockAsIfChanged(.node(id)) }
            if case .relationship(let id) = entity { try context.transaction.lockAsIfChanged(.relationship(id)) }
        }
    }

    private static let labels: [UserProcedure] = [
        changing("addLabels", [.strings("labels")], "Adds labels that are computed to nodes.") {
            node, context, arguments throws(GraphError) in try context.change(arguments.labels(1), false, of: node)
        },
        changing("removeLabels", [.strings("labels")], "Removes labels that are computed from nodes.") {
            node, context, arguments throws(GraphError) in try context.change(arguments.labels(1), true, of: node)
        },
        changing("setLabels", [.strings("labels")], "Gives nodes these labels and takes all others away.") {
            node, context, arguments throws(GraphError) in
            let labels = try arguments.labels(1)
            try context.change(
                context.nodes(node).flatMap(context.labels).filter { old in !labels.contains { codeUnitsEqual($0, old) }
                }, true, of: node)
            try context.change(labels, false, of: node)
        },
    ]

    private static func properties(_ infix: String, areNodes: Bool) -> [UserProcedure] {
        [
            changing(
                "set\(infix)Property", [.string("key"), .any("value")], areNodes: areNodes,
                "Sets a property whose key is computed."
            ) { entity, context, arguments throws(GraphError) in
                try context.set(arguments.string(1), arguments[2], of: entity)
            },
            changing(
                "set\(infix)Properties", [.strings("keys"), .list("values")], areNodes: areNodes,
                "Sets properties whose keys are computed."
            ) { entity, context, arguments throws(GraphError) in
                for (key, value) in try arguments.entries(keys: 1) { try context.set(key, value, of: entity) }
            },
            changing(
                "remove\(infix)Properties", [.strings("keys")], areNodes: areNodes,
                "Removes properties whose keys are computed."
            ) { entity, context, arguments throws(GraphError) in
                for key in try arguments.strings(1) { try context.set(key, .null, of: entity) }
            },
        ]
    }

    /// A procedure that changes each entity of its first argument, and yields it.
    private static func changing(
        _ name: String, _ others: [Parameter], areNodes: Bool = true, _ summary: String,
        _ change: @escaping @Sendable (Value, any ProcedureContext, Arguments) throws(GraphError) -> Void
    ) -> UserProcedure {
        UserProcedure(
            "apoc.create.\(name)", [.any(areNodes ? "nodes" : "rels")] + others,
            gives: areNodes ? ["node": .node] : ["rel": .relationship], mode: .write, summary
        ) { context, arguments throws(GraphError) in
            try context.entities(arguments[0], areNodes: areNodes).map { entity throws(GraphError) in
                try change(entity, context, arguments)
                return [entity]
            }
        }
    }
}
