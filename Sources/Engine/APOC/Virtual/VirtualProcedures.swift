internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.create.v*` and their kin: nodes and relationships that exist only in results.
enum VirtualProcedures {
    private static let relationshipParameters: [Parameter] = [
        .node("from"), .string("relType"), .map("props"), .node("to"),
    ]
    private static let nodeSummary: String = "A node that exists only in the result."
    private static let relationshipSummary: String = "A relationship that exists only in the result."
    /// Each call makes another entity.
    private static let traits: UserFunction.Traits = [.volatile, .readsEntities]

    static let functions: [UserFunction] = [
        UserFunction(
            "apoc.create.vNode", [.strings("labels"), .map("props", .noOptions)], .node,
            traits: traits.union(.takesNull),
            nodeSummary
        ) { context, arguments throws(GraphError) in .node(try node(at: 0, of: arguments, context)) },
        UserFunction(
            "apoc.create.vRelationship", relationshipParameters, .relationship, traits: traits, relationshipSummary
        ) {
            context, arguments throws(GraphError) in try relationship(arguments, context)
        },
        UserFunction(
            "apoc.create.virtual.fromNode", [.node("node"), .strings("propertyNames")], .node, traits: traits,
            "A virtual copy of a node, with some of its properties."
        ) { context, arguments throws(GraphError) in
            let keys = Set(try arguments.strings(1).map(CodeUnitKey.init))
            let labels = context.labels(of: try arguments.node(0))
            let properties = try context.properties(of: arguments[0]).filter { keys.contains(CodeUnitKey($0.key)) }
            return .node(try context.addVirtualNode(labels: labels, properties))
        },
    ]

    static let procedures: [UserProcedure] = [
        UserProcedure("apoc.create.vNode", [.strings("labels"), .map("props")], gives: ["node": .node], nodeSummary) {
            context, arguments throws(GraphError) in [[.node(try node(at: 0, of: arguments, context))]]
        },
        UserProcedure(
            "apoc.create.vNodes", [.strings("labels"), Parameter("props", .maps)], gives: ["node": .node],
            "A virtual node for each map."
        ) { context, arguments throws(GraphError) in
            let labels = try arguments.labels(0)
            return try arguments.list(1).map { map throws(GraphError) in
                [.node(try context.addVirtualNode(labels: labels, context.properties(of: map)))]
            }
        },
        UserProcedure(
            "apoc.create.vRelationship", relationshipParameters, gives: ["rel": .relationship], relationshipSummary
        ) {
            context, arguments throws(GraphError) in [[try relationship(arguments, context)]]
        },
        UserProcedure(
            "apoc.create.virtualPath",
            [.strings("labelsN"), .map("n"), .string("arelType"), .map("props"), .strings("labelsM"), .map("m")],
            gives: ["from": .node, "rel": .relationship, "to": .node],
            "Two virtual nodes and a relationship between them."
        ) { context, arguments throws(GraphError) in
            let start = try node(at: 0, of: arguments, context)
            let end = try node(at: 4, of: arguments, context)
            let link = try context.addVirtualRelationship(
                arguments.string(2), from: start, to: end, context.properties(of: arguments[3]))
            return [[.node(start), .relationship(link), .node(end)]]
        },
        UserProcedure(
            "apoc.create.clonePathToVirtual", [Parameter("path", .path)], gives: ["path": .path],
            "A virtual copy of a path."
        ) { context, arguments throws(GraphError) in try copies(ofPathsIn: arguments, context) },
        UserProcedure(
            "apoc.create.clonePathsToVirtual", [.list("paths")], gives: ["path": .path],
            "Virtual copies of some paths, which share what the paths share."
        ) { context, arguments throws(GraphError) in try copies(ofPathsIn: arguments, context) },
    ]

    /// - Parameter index: of the labels. The properties follow them.
    private static func node(at index: Int, of arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> NodeID
    {
        try context.addVirtualNode(labels: arguments.labels(index), context.properties(of: arguments[index + 1]))
    }

    private static func relationship(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> Value
    {
        .relationship(
            try context.addVirtualRelationship(
                arguments.string(1), from: arguments.node(0), to: arguments.node(3),
                context.properties(of: arguments[2])))
    }

    private static func copies(ofPathsIn arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> [[Value]]
    {
        var nodes: [NodeID: NodeID] = [:]
        var relationships: [RelationshipID: RelationshipID] = [:]
        func copy(_ id: NodeID) throws(GraphError) -> NodeID {
            if let known = nodes[id] { return known }
            let made = try context.addVirtualNode(labels: context.labels(of: id), context.properties(of: .node(id)))
            nodes[id] = made
            return made
        }
        func copy(_ id: RelationshipID) throws(GraphError) -> RelationshipID {
            if let known = relationships[id] { return known }
            let record = try context.record(id)
            let made = try context.addVirtualRelationship(
                context.type(of: record), from: copy(record.start), to: copy(record.end),
                context.properties(of: .relationship(id)))
            relationships[id] = made
            return made
        }
        return try arguments.paths(0).map { path throws(GraphError) in
            [.path(Path(nodes: try path.nodes.map(copy), relationships: try path.relationships.map(copy)))]
        }
    }
}

extension ProcedureContext {
    func addVirtualNode(labels: [String], _ properties: [MapEntry]) throws(GraphError) -> NodeID {
        let names = labels.map(CodeUnitKey.init).distinct.map(\.text)
        return transaction.addVirtualNode(labels: names, properties: try charged(properties, names: names))
    }

    func addVirtualRelationship(_ type: String, from start: NodeID, to end: NodeID, _ properties: [MapEntry])
        throws(GraphError) -> RelationshipID
    {
        transaction.addVirtualRelationship(
            type: type, from: start, to: end, properties: try charged(properties, names: [type]))
    }

    /// Those that are not null. The transaction keeps a virtual entity, so it is charged to the statement.
    private func charged(_ properties: [MapEntry], names: [String]) throws(GraphError) -> [MapEntry] {
        // Entities within entities could be nested without limit, and no client could be sent those.
        for (key, value) in properties {
            var inner = EntitySet(searchesMaps: true)
            inner.add(value)
            guard inner.byteCount > 0 else { continue }
            throw GraphError(
                .typeError,
                "the property `\(key.prefix(100))` of a virtual entity has a node or relationship: give its id")
        }
        let kept = properties.filter { !$0.value.isNull }
        let entityByteCount = 128
        let nameByteCount = 32
        let textByteCount = (names + kept.map(\.key)).reduce(0) { $0 + nameByteCount + $1.utf8.count }
        try hold(entityByteCount + textByteCount + kept.reduce(0) { $0 + $1.value.byteCount })
        releaseReads()
        try step(1)
        return kept
    }
}

extension Arguments {
    /// A path, or a list of them. Null stands for none.
    func paths(_ index: Int) throws(GraphError) -> [Path] {
        try self[index].asList.filter { !$0.isNull }.map { element throws(GraphError) in
            guard case .path(let path) = element else { throw wrong(index, "paths", element) }
            return path
        }
    }
}
