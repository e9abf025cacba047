internal import Cypher
internal import GraphModel

// Turns the relationships of a pattern into steps: in which direction each is followed, and from which others it must
// differ.
extension MatchPlanner {

    mutating func follow(_ index: Int) throws(GraphError) {
        let edge = graph.edges[index]
        let types = uniqueTypes(edge.pattern)
        if edge.shortest != .none {
            try followShortest(index)
        } else if let part = edge.pattern.repeated {
            let near = bound.contains(edge.from) ? edge.from : edge.to
            let stretch = try stretch(edge, repeating: part, isReversed: near != edge.from)
            var repetition = Step.Repetition(
                from: graph.vertices[near].slot, stretch: stretch, unique: uniqueness(index, near).map(\.slot),
                mode: edge.mode)
            if repetition.isOfOneRelationship, planner.context.allows(.repetitionSimplification) {
                repetition.hops = makeHopColumns(index)
            }
            planner.steps.append(.repetition(repetition))
        } else if isBound(edge: index) {
            planner.steps.append(
                .endpoints(
                    .init(
                        relationship: edge.slot, from: graph.vertices[edge.from].slot, to: graph.vertices[edge.to].slot,
                        direction: edge.pattern.direction, types: types, isFromBound: bound.contains(edge.from),
                        isToBound: bound.contains(edge.to),
                        unique: done.sorted().filter { mayBeSame(index, $0) }.map { graph.edges[$0].slot }))
            )
        } else {
            let fromStart = bound.contains(edge.from)
            let near = fromStart ? edge.from : edge.to
            let far = edge.other(than: near)
            var expansion = Step.Expansion(
                from: graph.vertices[near].slot, to: graph.vertices[far].slot, relationship: edge.slot,
                direction: fromStart ? edge.pattern.direction : edge.pattern.direction.reversed, types: types,
                isInto: bound.contains(far), unique: uniqueness(index, near), length: edge.pattern.length)
            expansion.isReversed = !fromStart
            let estimator = planner.context.estimator
            if estimator.origins[expansion.to] == nil, !expansion.isInto {
                estimator.origins[expansion.to] = .reached(from: expansion.from, expansion.hop)
            }
            if edge.pattern.length != nil {
                let context = planner.context
                var tests = Step.HopTests(
                    from: context.slot(.node), relationship: context.slot(.relationship), to: context.slot(.node))
                try settle(&tests, of: edge, from: expansion.from)
                settlePairs(&tests, of: index, isReversed: !fromStart)
                if !tests.conditions.isEmpty { expansion.hopTests = tests }
                expansion.lengthBound = try lengthBound(index)
                expansion.hops = makeHopColumns(index)
            }
            planner.steps.append(.expand(expansion))
        }
        markFollowed(index)
        try test(isEnd: false)
    }

    /// The greatest length that a condition such as `length(p) <= $n` leaves for a variable length; nil without one. The
    /// condition is still tested.
    private func lengthBound(_ index: Int) throws(GraphError) -> Compiled? {
        let paths = graph.paths.filter { $0.edges.contains(index) }.map(\.name)
        func isLength(_ side: Expression) -> Bool {
            guard case .function(let function, false, let arguments) = side.kind, arguments.count == 1,
                case .variable(let name) = arguments[0].kind
            else { return false }
            let named = function == "length" ? paths : function == "size" ? [graph.edges[index].name] : []
            return named.contains { codeUnitsEqual($0, name) }
        }
        for condition in conditions {
            guard case .compare(let written, let a, let b) = condition.expression.kind else { continue }
            let (comparison, length, bound) = isLength(b) ? (written.turned, b, a) : (written, a, b)
            guard isLength(length), bound.isConstant, [.equal, .lessOrEqual, .less].contains(comparison),
                planner.context.applies(.pathPredicatePushdown)
            else {
                continue
            }
            let limit = try planner.compile(bound)
            guard comparison == .less else { return limit }
            let evaluate: Evaluator = { frame, row throws(GraphError) in
                guard case .integer(let number) = try limit.evaluate(frame, row) else { return .null }
                return .integer(max(number, 1) - 1)
            }
            return Compiled(evaluate: evaluate, slots: [], text: "\(limit.text) - 1")
        }
        return nil
    }

    /// Takes the conditions on each relationship or node of a variable length, such as `all(x IN r WHERE …)`. The walk
    /// then ends where one fails.
    ///
    /// - Parameter start: the first node, for which a filter is added. With nil only the conditions of the pattern itself
    ///   are taken.
    mutating func settle(_ tests: inout Step.HopTests, of edge: PatternGraph.Edge, from start: Slot?) throws(GraphError)
    {
        guard planner.context.dialect == .cypher9 else { return }
        if case .map(let entries)? = edge.pattern.properties?.kind {
            for entry in entries { conditions.append(everyRelationship(of: edge, has: entry)) }
        }
        let path = graph.paths.first { $0.edges.contains { graph.edges[$0].slot == edge.slot } }
        let foundLater = graph.names.subtracting(available)
        for (index, condition) in conditions.enumerated()
        where !condition.isSettled
            && (condition.isOfPattern || start != nil && planner.context.allows(.pathPredicatePushdown))
        {
            let (whole, leftOut) =
                start != nil && path?.edges.count == 1
                ? condition.expression.overAllNodes : (condition.expression, (false, false))
            let isReversed = start != graph.vertices[edge.from].slot
            let (skipsStart, skipsEnd) = isReversed ? (leftOut.1, leftOut.0) : leftOut
            guard let each = whole.testOfEach(path: path?.name, relationships: edge.name),
                each.predicate.variables.subtracting([each.variable]).isDisjoint(with: foundLater)
            else { continue }
            func compile(_ slot: Slot) throws(GraphError) -> CompiledPredicate {
                var scope = planner.scope
                scope.add(Variable(name: each.variable, slot: slot, type: each.isNode ? .node : .relationship))
                var compiler = ExpressionCompiler(planner.context, scope)
                return try compiler.compilePredicate(each.predicate)
            }
            // What is wrong with the condition shows when it is compiled as it stands.
            guard var test = try? compile(!each.isNode ? tests.relationship : skipsEnd ? tests.from : tests.to),
                !test.isRandom
            else { continue }
            if skipsStart, skipsEnd {
                // The first hop passes a condition that reads the one before it.
                let previous = tests.previous ?? planner.context.slot(.relationship)
                tests.previous = previous
                test.slots.insert(previous)
            }
            tests.conditions.append(test)
            if !condition.isOfPattern { planner.context.record(.pathPredicatePushdown) }
            if each.isNode, !skipsStart, !skipsEnd {
                guard let start else { continue }
                planner.steps.append(.filter(try compile(start), isLenient: false))
            }
            conditions[index].isSettled = path?.edges.count == 1 || condition.names.contains(edge.name)
        }
    }

    /// Notes that an edge and its ends have values now.
    mutating func markFollowed(_ index: Int) {
        let edge = graph.edges[index]
        done.insert(index)
        for vertex in [edge.from, edge.to] {
            bound.insert(vertex)
            available.insert(graph.vertices[vertex].name)
        }
        available.formUnion([edge.name] + edge.groups.map(\.name))
    }

    /// The condition for one entry in the map of a variable-length relationship: every relationship must have the
    /// property. It can be tested when everything that the value reads has been found.
    func everyRelationship(of edge: PatternGraph.Edge, has entry: Expression.Entry) -> Condition {
        func expression(_ kind: Expression.Kind) -> Expression { Expression(kind, at: entry.value.offset) }
        let element = "  relationship at \(entry.value.offset)"
        let property = expression(.property(expression(.variable(element)), key: entry.key, missing: .false))
        return Condition(
            expression: expression(
                .quantifier(
                    .all, variable: element, list: expression(.variable(edge.name)),
                    predicate: expression(.compare(.equal, property, entry.value)))),
            names: entry.value.variables.intersection(graph.names).union([edge.name]), mayFail: false,
            isOfPattern: true,
            asksForNull: false)
    }

    func uniqueTypes(_ pattern: PatternRelationship) -> [String] {
        pattern.types.reduce(into: [String]()) { types, type in
            if !types.contains(where: { codeUnitsEqual($0, type) }) { types.append(type) }
        }
    }

    /// The relationships that this one must differ from. They were found before, or have a value from earlier clauses.
    private func uniqueness(_ index: Int, _ near: Int) -> [Step.UniqueAgainst] {
        let edge = graph.edges[index]
        var result: [Step.UniqueAgainst] = []
        for (otherIndex, other) in graph.edges.enumerated()
        where done.contains(otherIndex) && mayBeSame(index, otherIndex) {
            // Two directed relationships can only be the same one when they start at the same node.
            var condition: Slot?
            var farCondition: Slot?
            if edge.pattern.direction != .both, other.pattern.direction != .both, edge.pattern.length == nil,
                other.pattern.length == nil
            {
                // Whether this relationship starts at `near`, or ends there. `counterpart` is the vertex with the same
                // role in the other one.
                let nearIsStart = (near == edge.from) == (edge.pattern.direction == .outgoing)
                let otherStart = other.pattern.direction == .outgoing ? other.from : other.to
                let counterpart = nearIsStart ? otherStart : other.other(than: otherStart)
                if counterpart != near { condition = graph.vertices[counterpart].slot }
                let farCounterpart = other.other(than: counterpart)
                if farCounterpart != edge.other(than: near) { farCondition = graph.vertices[farCounterpart].slot }
            }
            // Without a direction, they must still connect the same two nodes.
            let closesCycle =
                bound.contains(edge.other(than: near)) && [edge, other].contains { $0.pattern.direction == .both }
            let ends =
                closesCycle && edge.pattern.length == nil && other.pattern.length == nil ? [other.from, other.to] : []
            result.append(
                .init(
                    slot: other.slot, onlyWhereFromIs: condition, onlyWhereToIs: farCondition,
                    ends: ends.map { graph.vertices[$0].slot }))
        }
        return result
    }

    /// Whether two relationships of the pattern might be found as the same one although they must differ.
    func mayBeSame(_ first: Int, _ second: Int) -> Bool {
        if let runs, !runs.mustDiffer(first, second) { return false }
        let (a, b) = (graph.edges[first], graph.edges[second])
        if a.matchNumber != b.matchNumber { return false }
        // A relationship on a shortest path may occur again in the rest of the pattern.
        if a.shortest != .none || b.shortest != .none { return false }
        if a.pattern.types.isEmpty || b.pattern.types.isEmpty { return true }
        return a.pattern.types.contains { type in b.pattern.types.contains { codeUnitsEqual($0, type) } }
    }
}

extension Expression {
    /// For a quantifier over `nodes(p)` without its first node or its last one, the same over all nodes, and which of the two it
    /// has left out. Another condition stays as it is.
    fileprivate var overAllNodes: (Expression, leftOut: (Bool, Bool)) {
        if case .not(let inner) = kind {
            let (whole, leftOut) = inner.overAllNodes
            return (Expression(.not(whole), at: offset), leftOut)
        }
        guard case .quantifier(let quantifier, let variable, let list, let predicate) = kind,
            let (whole, leftOut) = list.withoutEnds, case .function("nodes", _, _) = whole.kind
        else { return (self, (false, false)) }
        return (
            Expression(.quantifier(quantifier, variable: variable, list: whole, predicate: predicate), at: offset),
            leftOut
        )
    }

    /// The list from which `tail(list)` or `list[1..-1]` takes its elements, and whether it leaves out the first and the last.
    private var withoutEnds: (Expression, (Bool, Bool))? {
        if case .function("tail", false, let lists) = kind, lists.count == 1 { return (lists[0], (true, false)) }
        guard case .slice(let list, let from, let to) = kind else { return nil }
        switch (from?.kind ?? .literal(.integer(0)), to?.kind) {
        case (.literal(.integer(let first)), nil) where first == 1: return (list, (true, false))
        case (.literal(.integer(let first)), .literal(.integer(-1))?) where 0...1 ~= first:
            return (list, (first == 1, true))
        default: return nil
        }
    }
}
