internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// The procedures of `apoc.refactor.*` that turn nodes, relationships and properties into each other.
enum RemodelProcedures {
    static let all: [UserProcedure] = [extractNode, collapseNode, deleteAndReconnect, categorize, normalizeAsBoolean]

    private static let extractNode: UserProcedure = UserProcedure(
        "apoc.refactor.extractNode", [.any("rels"), .strings("labels"), .string("outType"), .string("inType")],
        gives: ["input": .integer, "output": .node, "error": .string], mode: .write,
        "Replaces each relationship by a node with its properties, between two new ones."
    ) { context, arguments throws(GraphError) in
        try context.records(arguments[0]).map { old throws(GraphError) in
            let entity = Value.relationship(old.id)
            try context.requireAllProperties(of: entity)
            let node = try context.createNode(labels: arguments.labels(1), properties: context.properties(of: entity))
            try context.createRelationship(arguments.string(3), from: old.start, to: node, [])
            try context.createRelationship(arguments.string(2), from: node, to: old.end, [])
            try context.delete(entity)
            context.releaseReads()
            return [.integer(Int64(truncatingIfNeeded: old.id.rawValue)), .node(node), .null]
        }
    }

    private static let collapseNode: UserProcedure = UserProcedure(
        "apoc.refactor.collapseNode", [.any("nodes"), .string("relType")],
        gives: ["input": .integer, "output": .relationship, "error": .string], mode: .write,
        "Replaces each node between two relationships by one relationship, with the properties of all three."
    ) { context, arguments throws(GraphError) in
        try context.nodes(arguments[0]).distinct.map { node throws(GraphError) in
            let id = Value.integer(Int64(truncatingIfNeeded: node.rawValue))
            if arguments[1].isNull { return [id, .null, .string("relType is null")] }
            let incoming = try context.relationships(of: node, .incoming)
            let outgoing = try context.relationships(of: node, .outgoing)
            guard incoming.count == 1, outgoing.count == 1, incoming[0].id != outgoing[0].id else {
                let problem = "the node has \(incoming.count) incoming and \(outgoing.count) outgoing relationships"
                return [id, .null, .string(problem + ", and needs one of each that is no loop")]
            }
            var properties: [MapEntry] = []
            for entity in [.relationship(outgoing[0].id), .relationship(incoming[0].id), Value.node(node)] {
                try context.requireAllProperties(of: entity)
                properties += try context.properties(of: entity)
            }
            try context.delete(.node(node))
            let link = try context.createRelationship(
                arguments.string(1), from: incoming[0].start, to: outgoing[0].end,
                context.properties(of: .merged(properties)))
            context.releaseReads()
            return [id, link, .null]
        }
    }

    // MARK: Shortening a path

    /// Which relationship of a deleted node gives the type and the properties of the new one.
    private enum Selection: String, CaseIterable { case incoming, outgoing, merge }

    private static let deleteAndReconnect: UserProcedure = UserProcedure(
        "apoc.refactor.deleteAndReconnect", [Parameter("path", .path), Parameter("nodes", .nodes), .config],
        gives: ["nodes": .nodes, "relationships": .relationships], mode: .write,
        "Deletes some nodes of a path with all their relationships, and joins their neighbours on it."
    ) { context, arguments throws(GraphError) in
        guard let path = try arguments.paths(0).first else { return [] }
        let (selection, merger) = try arguments.options(2, context) { options throws(GraphError) in
            (
                try options.choice("relationshipSelectionStrategy") ?? Selection.incoming,
                try PropertyMerger(context, &options)
            )
        }
        let doomed = Set(try context.nodes(arguments[1]))
        guard doomed.isSubset(of: path.nodes) else { throw arguments.invalid("one of `nodes` is not on the path") }
        guard doomed.isEmpty || Set(path.nodes).count == path.nodes.count else {
            throw arguments.invalid("the path has a node twice: give one without cycles")
        }
        var links: [Value] = []
        // The relationships since the last node that stays, and that node.
        var stretch: [RelationshipRecord] = []
        var last = doomed.contains(path.nodes[0]) ? nil : path.nodes[0]
        for (id, node) in zip(path.relationships, path.nodes.dropFirst()) {
            stretch.append(try context.record(id))
            if doomed.contains(node) { continue }
            if let last { links.append(try join(last, node, inPlaceOf: stretch, selection, merger, context)) }
            stretch = []
            last = node
        }
        for node in path.nodes where doomed.contains(node) { try context.delete(.node(node)) }
        return [[.list(path.nodes.filter { !doomed.contains($0) }.map(Value.node)), .list(links)]]
    }

    /// The new relationship points as the first one of the stretch does.
    private static func join(
        _ first: NodeID, _ second: NodeID, inPlaceOf stretch: [RelationshipRecord], _ selection: Selection,
        _ merger: PropertyMerger, _ context: any ProcedureContext
    ) throws(GraphError) -> Value {
        if stretch.count == 1 { return .relationship(stretch[0].id) }
        let isForward = stretch[0].start == first
        let ordered = isForward ? stretch : stretch.reversed()
        let chosen =
            switch selection {
            case .incoming: ordered.prefix(1)
            case .outgoing: ordered.suffix(1)
            case .merge: ordered[...]
            }
        let model = Value.relationship(chosen[chosen.startIndex].id)
        try context.requireAllProperties(of: model)
        let link = try context.createRelationship(
            chosen.map(context.type).joined(separator: "_"), from: isForward ? first : second,
            to: isForward ? second : first,
            context.properties(of: model))
        for other in chosen.dropFirst() { try merger.absorb(.relationship(other.id), into: link) }
        context.releaseReads()
        return link
    }

    // MARK: Properties

    private static let categorize: UserProcedure = UserProcedure(
        "apoc.refactor.categorize",
        [
            .string("sourceKey"), .string("type"), .boolean("outgoing"), .string("label"), .string("targetKey"),
            .strings("copiedKeys"), .integer("batchSize"),
        ], gives: [:], mode: .write,
        "Replaces a property of all nodes by a relationship to a node for its value, in batches."
    ) { context, arguments throws(GraphError) in
        let key = try arguments.string(0)
        try requireUniqueness(ofKey: arguments.string(4), for: arguments.string(3), arguments, context.transaction)
        let batchSize = max(1, try arguments.count(6))
        var nodes: [NodeID] = []
        if let token = context.transaction.token(.propertyKey, key) {
            try context.forEachNode { node throws(GraphError) in
                guard context.transaction.property(token, ofNode: node) != nil else { return }
                try context.hold(2 * MemoryLayout<NodeID>.stride)
                nodes.append(node)
            }
        }
        for start in stride(from: 0, to: nodes.count, by: batchSize) {
            let failure = try context.commitBatch { inside throws(GraphError) in
                for node in nodes[start...].prefix(batchSize) { try categorize(node, arguments, inside) }
            }
            if let failure { throw failure }
        }
        return []
    }.committingBatches

    /// Without it, two calls could each make a node for the same value.
    private static func requireUniqueness(
        ofKey key: String, for label: String, _ arguments: Arguments, _ transaction: Transaction
    )
        throws(GraphError)
    {
        let isUnique = Constraint.all(in: transaction).contains { constraint in
            let text = RuleText(constraint.rule, transaction)
            return [.uniqueness, .key].contains(constraint.kind) && constraint.rule.entity == .node
                && text.tokens == [label]
                && text.keys == [key]
        }
        if isUnique { return }
        throw arguments.invalid(
            "it needs a constraint: CREATE CONSTRAINT FOR (n:\(label.cypherName)) REQUIRE n.\(key.cypherName) IS UNIQUE"
        )
    }

    private static func categorize(_ node: NodeID, _ arguments: Arguments, _ context: any ProcedureContext)
        throws(GraphError)
    {
        defer { context.releaseReads() }
        let key = try arguments.string(0)
        let properties = MapValue(try context.properties(of: .node(node)))
        // Somebody else may have changed the node since the search.
        guard let value = properties[key] else { return }
        let category = try context.mergeNode(labels: [arguments.string(3)], identity: [(arguments.string(4), value)])
        let isOutgoing = try arguments.boolean(2)
        try context.mergeRelationship(
            arguments.string(1), from: isOutgoing ? node : category, to: isOutgoing ? category : node)
        for copiedKey in try arguments.strings(5) {
            guard let copied = properties[copiedKey] else { continue }
            try context.set(copiedKey, copied, of: .node(category))
            try context.set(copiedKey, .null, of: .node(node))
        }
        try context.set(key, .null, of: .node(node))
    }

    private static let normalizeAsBoolean: UserProcedure = UserProcedure(
        "apoc.refactor.normalizeAsBoolean",
        [.any("entity"), .string("propertyKey"), .list("trueValues"), .list("falseValues")],
        gives: [:], mode: .write,
        "Turns a property into true or false. A value that is in neither list, or in both, is removed."
    ) { context, arguments throws(GraphError) in
        let key = try arguments.string(1)
        guard let value = MapValue(try context.properties(of: arguments[0]))[key] else { return [] }
        let isTrue = try arguments.list(2).contains(value)
        let isFalse = try arguments.list(3).contains(value)
        try context.set(key, isTrue == isFalse ? .null : .boolean(isTrue), of: arguments[0])
        return []
    }
}
