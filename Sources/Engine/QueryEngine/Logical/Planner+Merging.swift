internal import Cypher
internal import GraphModel
internal import Storage

extension Planner {
    // MARK: MERGE

    /// Plans MERGE: steps that search for the pattern, and the creations for when they find nothing.
    func merge(_ written: PatternPart, _ onCreate: [SetItem], _ onMatch: [SetItem]) throws(GraphError) {
        try checkMerged(written)
        let part = try written.inliningOwnProperties()
        let before = scope
        let inner = Planner(context, scope: scope)
        try inner.match([part], nil, isOptional: false, part.offset)
        var creations: [Step.Creation] = []
        var labels: [Step.Update] = []
        var produced: [Slot] = []
        var slots: [Slot] = []
        var bindings: [Slot: MergeBinding] = [:]
        for node in part.nodes {
            let name = node.variable ?? PatternGraph.hiddenName(of: node)
            if let known = before.find(name), known.type == .node {
                slots.append(known.slot)
                continue
            }
            guard let found = inner.everFound(name) else { continue }
            slots.append(found)
            if before.find(name) != nil || produced.contains(found) { continue }
            produced.append(found)
            let given = try givenLabels(of: node)
            creations.append(.node(found, labels: given.names, properties: try properties(node.properties)))
            if !given.dynamic.isEmpty {
                labels.append(.dynamicLabels(column(found), [], given.dynamic, isRemoval: false))
            }
        }
        for (index, relationship) in part.relationships.enumerated() {
            guard let found = inner.everFound(relationship.variable ?? PatternGraph.hiddenName(of: relationship)) else {
                continue
            }
            produced.append(found)
            let pointsLeft = relationship.direction == .incoming
            let (start, end) = (slots[pointsLeft ? index + 1 : index], slots[pointsLeft ? index : index + 1])
            creations.append(
                .relationship(
                    found, type: try givenType(of: relationship), from: start, to: end,
                    properties: try properties(relationship.properties)))
            bindings[found] = MergeBinding(
                start: !produced.contains(start), end: !produced.contains(end),
                undirected: relationship.direction == .both)
        }
        // The path is built afterwards, whether its elements were found or created.
        var path: (slot: Slot, shape: Step.PathShape)?
        let match = inner.steps.filter { step in
            guard case .path(let slot, let shape) = step else { return true }
            path = (slot, shape)
            return false
        }
        scope = inner.scope
        let created = try updates(onCreate, isRemoval: false)
        let matched = try updates(onMatch, isRemoval: false)
        // Conversions of earlier values come before the search and stay outside of it.
        let conversions = match.prefix { if case .entity = $0 { true } else { false } }
        steps += conversions
        var search = Array(match.dropFirst(conversions.count))
        let readPath = Step.update(created + matched).reads.contains { $0 == path?.slot } ? path.take() : nil
        if let (slot, shape) = readPath {
            search.append(.path(slot, shape))
            produced.append(slot)
        }
        steps.append(
            .merge(
                .init(
                    match: search, creations: creations, onCreate: labels + created, onMatch: matched,
                    produced: produced, bindings: bindings, path: readPath)))
        if let (slot, shape) = path { steps.append(.path(slot, shape)) }
    }

    private func checkMerged(_ part: PatternPart) throws(GraphError) {
        for node in part.nodes {
            guard let name = node.variable, let known = scope.find(name) else { continue }
            if part.relationships.isEmpty || node.isDescribed {
                throw fail(
                    "`\(name)` is \(known.type.text) already: MERGE cannot give it labels or properties",
                    at: node.offset)
            }
        }
        for node in part.nodes where node.isDescribed {
            try refuseParameterMap(node.properties)
            guard let name = node.variable, let first = part.nodes.first(where: { $0.variable == name }),
                first.offset != node.offset, !first.isDescribed(like: node) || node.labelExpression != nil
            else { continue }
            throw fail("`\(name)` is declared already: give its labels and properties there", at: node.offset)
        }
        for relationship in part.relationships {
            try refuseParameterMap(relationship.properties)
            if let name = relationship.variable, scope.find(name) != nil {
                throw fail("Variable `\(name)` already declared", at: relationship.offset)
            }
            guard relationship.types.count == 1 || relationship.dynamicType != nil else {
                throw fail("MERGE needs exactly one type for each relationship", at: relationship.offset)
            }
            guard relationship.length == nil else {
                throw fail("a relationship of variable length cannot be merged", at: relationship.offset)
            }
        }
    }

    private func refuseParameterMap(_ properties: Expression?) throws(GraphError) {
        guard let properties, case .parameter = properties.kind else { return }
        throw fail("MERGE cannot take its properties from a parameter: write them out", at: properties.offset)
    }

    // MARK: CREATE UNIQUE

    func createUnique(_ parts: [PatternPart]) throws(GraphError) {
        var nodes: [Step.CreateUnique.Node] = []
        var descriptions: [Int: PatternNode] = [:]
        var links: [Step.CreateUnique.Link] = []
        var paths: [Step] = []
        for part in parts {
            var indexes: [Int] = []
            for node in part.nodes { indexes.append(try uniqueNode(node, &nodes, &descriptions)) }
            guard !part.relationships.isEmpty else {
                throw fail("CREATE UNIQUE needs a path: a single node is made by CREATE", at: part.offset)
            }
            var relationships: [Slot] = []
            for (index, relationship) in part.relationships.enumerated() {
                links.append(try uniqueLink(relationship, indexes[index], indexes[index + 1]))
                relationships.append(links[links.count - 1].slot)
            }
            guard let name = part.pathVariable else { continue }
            let slot = try declare(name, .path, at: part.offset)
            paths.append(.path(slot, .init(nodes: indexes.map { nodes[$0].slot }, relationships: relationships)))
        }
        guard nodes.contains(where: \.isBound) else {
            throw fail("Unbound pattern: CREATE UNIQUE starts at a node that has a value already", at: parts[0].offset)
        }
        steps.append(.createUnique(.init(nodes: nodes, links: links)))
        steps += paths
    }

    /// - Parameter descriptions: for each node with labels or properties, where the pattern first gives them.
    private func uniqueNode(
        _ node: PatternNode, _ nodes: inout [Step.CreateUnique.Node], _ descriptions: inout [Int: PatternNode]
    ) throws(GraphError) -> Int {
        if node.labelExpression != nil { throw fail("CREATE UNIQUE takes labels by name only", at: node.offset) }
        let name = node.variable ?? PatternGraph.hiddenName(of: node)
        if let index = nodes.firstIndex(where: { codeUnitsEqual($0.name, name) }) {
            guard node.properties == nil, node.labels.isEmpty else {
                if let before = descriptions[index], before.isDescribed(like: node) { return index }
                guard descriptions[index] == nil, !nodes[index].isBound else {
                    throw fail(
                        nodes[index].isBound
                            ? "`\(name)` already exists: it cannot be given labels or properties"
                            : "`\(name)` is described twice, and not alike: it is one node", at: node.offset)
                }
                let known = nodes[index]
                descriptions[index] = node
                nodes[index] = .init(
                    slot: known.slot, isBound: false, name: name, labels: node.labels,
                    properties: try properties(node.properties))
                return index
            }
            return index
        }
        var slot: Slot
        var isBound = true
        if let known = scope.find(name) {
            guard node.properties == nil, node.labels.isEmpty else {
                throw fail("`\(name)` already exists: it cannot be given labels or properties", at: node.offset)
            }
            slot = try boundNode(known, node.offset)
        } else if let expression = node.expression {
            let value = context.slot(.value)
            slot = context.slot(.node)
            steps.append(.project([(try compile(expression), value)]))
            steps.append(.entity(from: value, to: slot))
        } else {
            slot = context.slot(.node)
            scope.add(Variable(name: name, slot: slot, type: .node, isHidden: node.variable == nil))
            isBound = false
        }
        nodes.append(
            .init(
                slot: slot, isBound: isBound, name: name, labels: node.labels,
                properties: try properties(node.properties)))
        if node.properties != nil || !node.labels.isEmpty { descriptions[nodes.count - 1] = node }
        return nodes.count - 1
    }

    private func uniqueLink(
        _ pattern: PatternRelationship, _ from: Int, _ to: Int
    ) throws(GraphError) -> Step.CreateUnique.Link {
        guard pattern.types.count == 1 else {
            throw fail("CREATE UNIQUE needs exactly one type for each relationship", at: pattern.offset)
        }
        guard pattern.length == nil else {
            throw fail("a relationship of variable length cannot be created", at: pattern.offset)
        }
        var slot: Slot
        var isBound = false
        if let name = pattern.variable, let known = scope.find(name) {
            guard known.type == .relationship else {
                throw fail("`\(name)` is \(known.type.text), it cannot be a relationship", at: pattern.offset)
            }
            (slot, isBound) = (known.slot, true)
        } else {
            slot = context.slot(.relationship)
            if let name = pattern.variable { scope.add(Variable(name: name, slot: slot, type: .relationship)) }
        }
        return .init(
            slot: slot, isBound: isBound, type: pattern.types[0], direction: pattern.direction, from: from, to: to,
            properties: try properties(pattern.properties))
    }
}

extension PatternNode {
    /// Whether two nodes of a pattern have the same labels and the same properties, in any order.
    fileprivate func isDescribed(like other: PatternNode) -> Bool {
        guard Set(labels) == Set(other.labels) else { return false }
        switch (properties?.kind, other.properties?.kind) {
        case (nil, nil): return true
        case (.map(let mine)?, .map(let others)?):
            return mine.count == others.count
                && mine.allSatisfy { entry in
                    others.contains { codeUnitsEqual($0.key, entry.key) && $0.value.isSame(as: entry.value) }
                }
        default:
            guard let properties, let others = other.properties else { return false }
            return properties.isSame(as: others)
        }
    }
}

extension PatternGraph {
    /// The name in the scope of an element that the query does not name.
    static func hiddenName(of node: PatternNode) -> String { "  node at \(node.offset)" }
    static func hiddenName(of relationship: PatternRelationship) -> String {
        "  relationship at \(relationship.offset)"
    }
}

extension PatternPart {
    /// Puts the value that the pattern gives a property in the place of each read of it: `(a {v: $x})-[:R]->(b {v: a.v})` becomes
    /// `(a {v: $x})-[:R]->(b {v: $x})`. The two are equal in whatever MERGE finds or creates.
    ///
    /// A value that may differ each time is not copied. Its read is then refused, like that of a key which the pattern lacks.
    fileprivate func inliningOwnProperties() throws(GraphError) -> PatternPart {
        let ownNames = names
        guard expressions.contains(where: { !$0.variables.isDisjoint(with: ownNames) }) else { return self }
        func givenValue(_ key: String, of name: String) -> Expression? {
            let maps = nodes.map { ($0.variable, $0.properties) } + relationships.map { ($0.variable, $0.properties) }
            for case (let variable?, let map?) in maps where codeUnitsEqual(variable, name) {
                guard case .map(let entries) = map.kind else { continue }
                return entries.last { codeUnitsEqual($0.key, key) }?.value
            }
            return nil
        }
        func inlined(_ expression: Expression) throws(GraphError) -> Expression {
            guard case .property(let subject, let key, _) = expression.kind, case .variable(let name) = subject.kind,
                let value = givenValue(key, of: name), value.first(where: \.looksAroundOrIsRandom) == nil
            else { return try expression.mappingChildren(inlined) }
            return value
        }
        return try mapping(names: { $0 }, inlined)
    }
}
