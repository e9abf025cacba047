internal import Cypher
internal import GraphModel

extension Planner {
    // MARK: CREATE

    func create(_ parts: [PatternPart]) throws(GraphError) {
        var creations: [Step.Creation] = []
        var labels: [Step.Update] = []
        var paths: [Step] = []
        for part in parts {
            let isAlone = part.relationships.isEmpty
            var nodes: [Slot] = []
            for node in part.nodes { nodes.append(try create(node, isAlone: isAlone, &creations, &labels)) }
            var relationships: [Slot] = []
            for (index, relationship) in part.relationships.enumerated() {
                relationships.append(try create(relationship, nodes[index], nodes[index + 1], &creations))
            }
            guard let name = part.pathVariable else { continue }
            guard scope.find(name) == nil else { throw fail("`\(name)` is declared already", at: part.offset) }
            let slot = context.slot(.value)
            scope.add(Variable(name: name, slot: slot, type: .path))
            paths.append(.path(slot, .init(nodes: nodes, relationships: relationships)))
        }
        steps.append(.create(creations))
        if !labels.isEmpty { steps.append(.update(labels)) }
        steps += paths
    }

    /// Computes the properties of a CREATE that search the graph, so that they do not find what it makes. Returns its
    /// patterns with those columns in their places; nil for other clauses.
    ///
    /// A property that names a new element stays where it is.
    func searchBeforeCreating(_ clause: Clause, afterWriting: Bool) throws(GraphError) -> [PatternPart]? {
        guard context.dialect == .cypher9, case .create(let parts) = clause.kind, !parts.isPlainCreation else {
            return nil
        }
        let newNames = Set(parts.flatMap(\.names).filter { scope.find($0) == nil })
        var columns: [(expression: Compiled, slot: Slot)] = []
        func computedEarly(_ value: Expression) throws(GraphError) -> Expression {
            guard value.first(where: \.looksAround) != nil else { return value }
            guard value.variables.isDisjoint(with: newNames) else { return value }
            let (symbol, slot) = (context.symbols.generateSymbol("searched"), context.slot(.value))
            columns.append((try compile(value), slot))
            scope.add(Variable(name: symbol, slot: slot, type: .any))
            return Expression(.variable(symbol), at: value.offset)
        }
        func withColumns(_ properties: Expression) throws(GraphError) -> Expression {
            if case .map = properties.kind { try properties.mappingChildren(computedEarly) } else { properties }
        }
        let rewritten = try parts.map { part throws(GraphError) in try part.mapping(names: { $0 }, withColumns) }
        if columns.isEmpty { return nil }
        if afterWriting { steps.append(.eager) }
        steps.append(.project(columns))
        return rewritten
    }

    private func create(
        _ node: PatternNode, isAlone: Bool, _ creations: inout [Step.Creation], _ labels: inout [Step.Update]
    ) throws(GraphError) -> Slot {
        if let name = node.variable, let known = scope.find(name) {
            guard !isAlone, !node.isDescribed else {
                throw fail("`\(name)` already exists: it cannot be created with labels or properties", at: node.offset)
            }
            return try boundNode(known, node.offset)
        }
        if let expression = node.expression {
            let (value, slot) = (context.slot(.value), context.slot(.node))
            steps.append(.project([(try compile(expression), value)]))
            steps.append(.entity(from: value, to: slot))
            return slot
        }
        let properties = try properties(node.properties)
        let given = try givenLabels(of: node)
        let slot = context.slot(.node)
        creations.append(.node(slot, labels: given.names, properties: properties))
        if !given.dynamic.isEmpty { labels.append(.dynamicLabels(column(slot), [], given.dynamic, isRemoval: false)) }
        if let name = node.variable { scope.add(Variable(name: name, slot: slot, type: .node)) }
        return slot
    }

    /// The labels of a node that is created: names, and expressions for others.
    func givenLabels(of node: PatternNode) throws(GraphError) -> (names: [String], dynamic: [Compiled]) {
        guard let expression = node.labelExpression else { return (node.labels, []) }
        guard let given = expression.given else {
            throw fail("a node is created with labels joined by : or &, without a choice", at: node.offset)
        }
        return (given.names, try compile(given.dynamic))
    }

    /// The type of a relationship that is created: a name, or an expression that gives it.
    func givenType(of relationship: PatternRelationship) throws(GraphError) -> Step.TypeSource {
        if let type = relationship.dynamicType { return .computed(try compile(type)) }
        return .name(relationship.types[0])
    }

    func compile(_ expressions: [Expression]) throws(GraphError) -> [Compiled] {
        var result: [Compiled] = []
        for expression in expressions { result.append(try compile(expression)) }
        return result
    }

    /// A column as an expression.
    func column(_ slot: Slot) -> Compiled {
        var compiler = compiler()
        return Compiled(evaluate: compiler.read(slot), slots: [slot], text: "#\(slot.index)", shape: .slot(slot))
    }

    /// The node column of a variable that already has a value.
    func boundNode(_ known: Variable, _ offset: Int) throws(GraphError) -> Slot {
        switch known.type {
        case .node: return known.slot
        case .any where known.types.contains(.node):
            let slot = context.slot(.node)
            steps.append(.entity(from: known.slot, to: slot))
            scope.add(Variable(name: known.name, slot: slot, type: .node))
            return slot
        default: throw fail("`\(known.name)` is \(known.type.text), it cannot be a node", at: offset)
        }
    }

    private func create(
        _ relationship: PatternRelationship, _ left: Slot, _ right: Slot, _ creations: inout [Step.Creation]
    ) throws(GraphError) -> Slot {
        if let name = relationship.variable, scope.find(name) != nil {
            throw fail("`\(name)` already exists: a relationship is created once", at: relationship.offset)
        }
        guard relationship.types.count == 1 || relationship.dynamicType != nil else {
            throw fail("a relationship is created with exactly one type", at: relationship.offset)
        }
        guard relationship.length == nil else {
            throw fail("a relationship of variable length cannot be created", at: relationship.offset)
        }
        if relationship.direction == .both, context.dialect == .cypher9 {
            throw fail("a relationship is created with a direction: write --> or <--", at: relationship.offset)
        }
        let properties = try properties(relationship.properties)
        let slot = context.slot(.relationship)
        let pointsLeft = relationship.direction == .incoming
        creations.append(
            .relationship(
                slot, type: try givenType(of: relationship), from: pointsLeft ? right : left,
                to: pointsLeft ? left : right,
                properties: properties))
        if let name = relationship.variable { scope.add(Variable(name: name, slot: slot, type: .relationship)) }
        return slot
    }

    func properties(_ expression: Expression?) throws(GraphError) -> Step.PropertySource {
        guard let expression else { return .none }
        guard case .map(let entries) = expression.kind else { return .computed(try compile(expression)) }
        var compiled: [PropertyEntry] = []
        for entry in entries { compiled.append(PropertyEntry(entry.key, try compile(entry.value))) }
        return .entries(compiled)
    }

    // MARK: SET, REMOVE, DELETE

    func updates(_ items: [SetItem], isRemoval: Bool) throws(GraphError) -> [Step.Update] {
        var updates: [Step.Update] = []
        for item in items {
            if let (entity, entry) = item.computedEntry {
                updates.append(.all(try compile(entity), map: try compile(entry), adds: true))
                continue
            }
            switch item.kind {
            case .property(let target, let key, let value):
                let target = try compile(target)
                if isRemoval {
                    updates.append(.removeProperty(target, key: key))
                } else {
                    updates.append(.property(target, key: key, value: try compile(value)))
                }
            case .all(let variable, let map, let adds):
                updates.append(
                    .all(
                        try compile(Expression(.variable(variable), at: item.offset)), map: try compile(map), adds: adds
                    ))
            case .labels(let variable, let labels):
                updates.append(.labels(try labelled(variable, item.offset), labels, isRemoval: isRemoval))
            case .dynamicLabels(let variable, let labels, let dynamic):
                updates.append(
                    .dynamicLabels(
                        try labelled(variable, item.offset), labels, try compile(dynamic), isRemoval: isRemoval))
            }
        }
        return joiningAssignments(updates, of: items)
    }

    /// A variable whose labels are changed.
    private func labelled(_ variable: String, _ offset: Int) throws(GraphError) -> Compiled {
        let known = try compiler().variable(variable, offset)
        guard known.type == .node || known.type == .any else {
            throw fail("`\(variable)` is \(known.type.text), only nodes have labels", at: offset)
        }
        return try compile(Expression(.variable(variable), at: offset))
    }

    func delete(_ targets: [Expression], _ detach: Bool) throws(GraphError) {
        var compiled: [Compiled] = []
        var removals: [Step.Update] = []
        for target in targets {
            switch target.kind {
            case .property(let entity, let key, _) where context.dialect == .cypher18:
                removals.append(.removeProperty(try compile(entity), key: key))
            case .literal(.null): compiled.append(try compile(target))
            case .hasLabels:
                throw fail("DELETE takes no labels: write REMOVE", at: target.offset)
            case .literal, .arithmetic, .list, .map, .not, .and, .or, .xor, .compare, .negate, .countAll,
                .mapProjection,
                .in, .stringMatch, .isNull, .quantifier, .listComprehension, .pattern, .patternComprehension:
                throw fail("DELETE takes nodes, relationships and paths", at: target.offset)
            default: compiled.append(try compile(target))
            }
        }
        if !removals.isEmpty { steps.append(.update(removals)) }
        if !compiled.isEmpty { steps.append(.delete(compiled, detach: detach)) }
    }
}
