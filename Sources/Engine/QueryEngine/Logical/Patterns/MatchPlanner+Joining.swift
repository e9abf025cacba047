internal import Cypher
internal import GraphModel

extension MatchPlanner {
    /// A condition by its number, with its side that reads the vertex, and the other one.
    typealias Equality = (condition: Int, own: Expression, other: Expression)

    /// The equalities between a vertex alone and what the rows have by now: `b.day = a.day`.
    func equalities(of vertex: Int) -> [Equality] { equalities(reading: graph.vertices[vertex].name) }

    /// The same for a vertex or an edge by its name.
    private func equalities(reading name: String) -> [Equality] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        return conditions.enumerated().flatMap { index, condition -> [Equality] in
            guard !condition.isSettled, condition.names.subtracting(available) == [name],
                case .compare(.equal, let left, let right) = condition.expression.kind
            else { return [] }
            return [(index, left, right), (index, right, left)].filter { _, own, other in
                own.variables == [name] && !other.variables.isEmpty && !other.variables.contains(name)
            }
        }
    }

    /// The conditions that read only a vertex and may leave few of its nodes, by their numbers.
    func ownConditions(of vertex: Int) -> [Int] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        return conditions.indices.filter { index in
            if case .hasLabels = conditions[index].expression.kind { return false }
            return !conditions[index].isSettled
                && conditions[index].expression.variables == [graph.vertices[vertex].name]
        }
    }

    /// Finds the whole part of the pattern around a vertex on its own, and joins it with the rows by that vertex's
    /// equalities. Returns false where that costs more than a table of the vertex's nodes would.
    mutating func joinPart(around vertex: Int, _ edges: Set<Int>) throws(GraphError) -> Bool {
        let vertices = graph.connected(with: [vertex])
        let own = edges.filter { vertices.contains(graph.edges[$0].from) }
        guard planner.context.allows(.valueHashJoin), scannedCount > 4, !own.isEmpty, vertices.isDisjoint(with: bound),
            !equalities(of: vertex).isEmpty, !own.contains(where: { isBound(edge: $0) }),
            graph.edges.allSatisfy({ $0.pattern.length == nil && $0.shortest == .none })
        else { return false }
        // About the cost of a table of all its nodes.
        let most = 4000 + 50 * population(vertex).count
        return try joinPart(vertices, own, by: graph.vertices[vertex].name, graph.vertices[vertex].slot) {
            $0.costs(of: own).values.contains { $0 < most }
        }
    }

    /// The same for a part with a single relationship, by the equalities of that: `r.id = row.id`. Each row would go through
    /// all relationships otherwise.
    mutating func joinRelationship(at vertex: Int, _ edges: Set<Int>) throws(GraphError) -> Bool {
        let vertices = graph.connected(with: [vertex])
        let own = edges.filter { vertices.contains(graph.edges[$0].from) }
        guard planner.context.allows(.valueHashJoin), own.count == 1, let edge = own.first.map({ graph.edges[$0] }),
            !edge.isBound,
            vertices.count <= 2, vertices.isDisjoint(with: bound), vertices.allSatisfy({ equalities(of: $0).isEmpty }),
            !equalities(reading: edge.name).isEmpty,
            graph.edges.allSatisfy({ $0.pattern.length == nil && $0.shortest == .none }),
            // Other conditions may leave few nodes for each row.
            conditions.allSatisfy({ $0.isSettled || $0.names.contains(edge.name) || $0.isOnlyOfItsNames })
        else { return false }
        return try joinPart(vertices, own, by: edge.name, edge.slot) { _ in true }
    }

    private mutating func joinPart(
        _ vertices: Set<Int>, _ own: Set<Int>, by name: String, _ slot: Slot, if isWorthIt: (inout MatchPlanner) -> Bool
    ) throws(GraphError) -> Bool {
        let names = Set(vertices.map { graph.vertices[$0].name } + own.map { graph.edges[$0].name })
        let moved = conditions.indices.filter { index in
            let condition = conditions[index].expression
            return !conditions[index].isSettled && condition.isPlainCondition && condition.variables.isSubset(of: names)
        }
        var part = self
        (part.conditions, part.bound, part.available, part.done) = (moved.map { conditions[$0] }, [], [], [])
        (part.mayHashJoin, part.scannedCount, part.followsRows) = (false, 0, false)
        guard isWorthIt(&part) else { return false }
        var join = try join(by: name, slot, label: nil)
        guard !join.nodeKeys.isEmpty else { return false }
        let outside = planner.steps
        planner.steps = []
        try part.follow(own)
        join.part = planner.steps
        planner.context.record(.valueHashJoin)
        planner.steps = outside + [.join(join)]
        try markJoined(own, settling: moved)
        return true
    }

    /// Notes that a join has matched some edges, and tests that their relationships differ from earlier ones.
    mutating func markJoined(_ own: Set<Int>, settling moved: [Int]) throws(GraphError) {
        for index in moved { conditions[index].isSettled = true }
        for index in own.sorted() {
            for other in done.sorted() where !own.contains(other) && mayBeSame(index, other) {
                let sides = [index, other].map { Expression(.variable(graph.edges[$0].name), at: 0) }
                let differs: Expression.Kind =
                    graph.edges[other].slot.isID
                    ? .compare(.notEqual, sides[0], sides[1]) : .not(Expression(.in(sides[0], sides[1]), at: 0))
                try add(
                    Condition(
                        expression: Expression(differs, at: 0), names: [], mayFail: false, isOfPattern: true,
                        asksForNull: false, selectivity: 1), isLenient: false)
            }
            markFollowed(index)
        }
        try test(isEnd: false)
    }

    /// A join with the equalities of a vertex or an edge as its keys.
    private mutating func join(by name: String, _ slot: Slot, label: String?) throws(GraphError) -> Step.Join {
        var join = Step.Join(slot: slot, label: label)
        for equality in equalities(reading: name) {
            let (own, other) = (try planner.compile(equality.own), try planner.compile(equality.other))
            // Entities are numbered by their ids, but values that hold entities are not.
            if case .slot(let slot) = other.shape, slot.isID { continue }
            guard !equality.own.isVariable, own.slots == [join.slot], !own.isRandom, !other.isRandom else { continue }
            join.nodeKeys.append(own)
            join.rowKeys.append(other)
            if case .nodeProperty = own.shape, let key = equality.own.propertyKey {
                join.properties.append(PropertyEntry(key, other))
            }
            conditions[equality.condition].joinedSlot = join.slot
        }
        join.followsList = !join.rowKeys.isEmpty && planner.steps.onlyUnwind
        return join
    }

    /// A table of nodes in place of the scan for a vertex; nil when no comparison connects it with the rows, and it has no
    /// conditions of its own that each row would test again.
    mutating func join(_ vertex: Int, label: String?) throws(GraphError) -> Step.Join? {
        var join = try join(by: graph.vertices[vertex].name, graph.vertices[vertex].slot, label: label)
        for index in !join.nodeKeys.isEmpty || scannedCount > 4 || followsRows ? ownConditions(of: vertex) : [] {
            var compiler = planner.compiler()
            let test = try compiler.compilePredicate(conditions[index].expression)
            guard test.slots == [join.slot], !test.isRandom else { continue }
            join.tests.append(test)
            if let entry = try constantProperty(conditions[index].expression) { join.properties.append(entry) }
            conditions[index].joinedSlot = join.slot
        }
        if join.nodeKeys.isEmpty { join.probes = try probes(of: vertex) }
        return join.nodeKeys.isEmpty && join.tests.isEmpty && join.probes.isEmpty ? nil : join
    }

    /// The two sides of a condition such as `n.name = $name`.
    private func constantProperty(_ condition: Expression) throws(GraphError) -> PropertyEntry? {
        guard case .compare(.equal, let left, let right) = condition.kind else { return nil }
        for (own, other) in [(left, right), (right, left)] where other.variables.isEmpty {
            guard let key = own.propertyKey, case .nodeProperty = try planner.compile(own).shape else { continue }
            switch other.kind {
            case .literal, .parameter: return PropertyEntry(key, try planner.compile(other))
            default: continue
            }
        }
        return nil
    }
}

extension Expression {
    /// The key, if it reads a property.
    fileprivate var propertyKey: String? { if case .property(_, let key, _) = kind { key } else { nil } }
}

extension MatchPlanner.Condition {
    /// Whether it is plain, and reads nothing from before the MATCH.
    fileprivate var isOnlyOfItsNames: Bool { expression.isPlainCondition && expression.variables == names }
}
