internal import Cypher
internal import GraphModel

// Plans quantified path patterns, such as `((a)-[r]->(b) WHERE a.x < b.x)+`.
extension MatchPlanner {
    /// Plans the pattern within the parentheses as a MATCH of its own, from a known node at one of its ends.
    mutating func stretch(
        _ edge: PatternGraph.Edge, repeating part: PatternPart, isReversed: Bool
    ) throws(GraphError) -> Step.Stretch {
        let names = part.elementNames
        var outer = Scope()
        for variable in planner.scope.variables where !edge.groups.contains(where: { $0.slot == variable.slot }) {
            outer.add(variable)
        }
        outer.add(
            Variable(name: names[isReversed ? names.count - 1 : 0], slot: planner.context.slot(.node), type: .node))
        let inner = Planner(planner.context, scope: outer)
        let pattern = try inner.patternGraph([part])
        let foundLater = graph.names.subtracting(available).subtracting(names)
        var tests: [Expression] = []
        for condition in pattern.conditions {
            if condition.variables.isDisjoint(with: foundLater) {
                tests.append(condition)
            } else {
                conditions.append(everyRepetition(of: edge, meets: condition))
            }
        }
        var matching = MatchPlanner(inner, pattern, outer: outer, tests)
        try matching.plan()
        let far = isReversed ? edge.from : edge.to
        return Step.Stretch(
            steps: inner.steps, elements: names.compactMap { inner.scope.find($0)?.slot }, isReversed: isReversed,
            minimum: edge.pattern.length?.minimum ?? 0, maximum: edge.pattern.length?.maximum ?? .max,
            relationships: edge.slot,
            groups: edge.groups.compactMap { group in
                names.firstIndex { codeUnitsEqual($0, group.name) }.map { ($0, group.slot) }
            }, to: graph.vertices[far].slot, isInto: bound.contains(far))
    }

    /// Turns a condition on one repetition into one on the lists of all: `all(i IN range(…) WHERE all(a IN [a[i]] WHERE
    /// …))`. It can be tested when everything else that it reads has been found.
    private func everyRepetition(of edge: PatternGraph.Edge, meets condition: Expression) -> Condition {
        func make(_ kind: Expression.Kind) -> Expression { Expression(kind, at: condition.offset) }
        let index = "  repetition at \(condition.offset)"
        var test = condition
        for group in edge.groups where condition.variables.contains(group.name) {
            let element = make(.subscripted(make(.variable(group.name)), make(.variable(index))))
            test = make(.quantifier(.all, variable: group.name, list: make(.list([element])), predicate: test))
        }
        let count = make(.function("size", distinct: false, [make(.variable(edge.groups[0].name))]))
        let last = make(.arithmetic(.subtract, count, make(.literal(.integer(1)))))
        let indexes = make(.function("range", distinct: false, [make(.literal(.integer(0))), last]))
        test = make(.quantifier(.all, variable: index, list: indexes, predicate: test))
        return Condition(
            expression: test, names: test.variables.intersection(graph.names), mayFail: false, isOfPattern: true,
            asksForNull: false)
    }
}
