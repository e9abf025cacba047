internal import Cypher
internal import GraphModel

// Plans `shortestPath` and `allShortestPaths`.
extension MatchPlanner {
    /// In openCypher, conditions on the path are tested during the search: those of WHERE and those of the pattern's
    /// map. So the result is the shortest path that satisfies them. Cypher 1.8 only tests the path that was found.
    mutating func followShortest(_ index: Int) throws(GraphError) {
        let edge = graph.edges[index]
        let length = edge.pattern.length
        let minimum = length.map { $0.minimum ?? 1 } ?? 1
        guard minimum <= 1 else {
            throw planner.fail("a shortest path has no minimum length but 0 and 1", at: edge.pattern.offset)
        }
        let isManual = planner.context.dialect == .cypher18
        if case .map(let entries)? = edge.pattern.properties?.kind {
            for entry in entries { conditions.append(everyRelationship(of: edge, has: entry)) }
        }
        let tests = isManual ? nil : try pathTests(index)
        planner.steps.append(
            .shortestPath(
                .init(
                    from: graph.vertices[edge.from].slot, to: graph.vertices[edge.to].slot, relationships: edge.slot,
                    direction: edge.pattern.direction, types: uniqueTypes(edge.pattern),
                    // In Cypher 1.8 the shortest path from a node to itself has length 0.
                    minimum: isManual ? 0 : minimum,
                    maximum: length == nil ? 1 : length?.maximum ?? (isManual ? 15 : Int.max),
                    findsAll: edge.shortest == .all, tests: tests)))
    }

    /// The conditions that read a shortest path but nothing that is found later; nil when there are none. The search
    /// tests them, so they are settled.
    private mutating func pathTests(_ index: Int) throws(GraphError) -> Step.PathTests? {
        let edge = graph.edges[index]
        let path = graph.paths.first { $0.edges == [index] }
        let own = Set([edge.name, path?.name].compactMap { $0 })
        let known = available.union(own)
        var tests = Step.PathTests()
        for (place, condition) in conditions.enumerated()
        where !condition.isSettled && !condition.names.isDisjoint(with: own) && condition.names.isSubset(of: known) {
            conditions[place].isSettled = true
            var compiler = planner.compiler()
            if let each = condition.expression.testOfEach(path: path?.name, relationships: edge.name),
                each.predicate.variables.isDisjoint(with: own)
            {
                let local = compiler.bind(each.variable)
                tests.elements.append(
                    .init(local: local, isNode: each.isNode, test: try compiler.compilePredicate(each.predicate)))
                continue
            }
            // The condition reads the whole path by its names, which are bound to places in the frame.
            let relationships = compiler.bind(edge.name)
            let whole = path.map { compiler.bind($0.name) }
            tests.whole.append(
                .init(
                    path: whole, relationships: relationships, test: try compiler.compilePredicate(condition.expression)
                ))
        }
        return tests.elements.isEmpty && tests.whole.isEmpty ? nil : tests
    }
}

extension Expression {
    /// The condition on each node or relationship of a path that an expression such as `all(x IN relationships(p) WHERE
    /// …)` or `none(x IN nodes(p) WHERE …)` stands for. nil for other expressions.
    func testOfEach(
        path: String?, relationships: String
    ) -> (variable: String, isNode: Bool, predicate: Expression)? {
        var quantified = self
        var wanted = Quantifier.all
        if case .not(let inner) = kind {
            quantified = inner
            wanted = .any
        }
        guard case .quantifier(let quantifier, let variable, let list, let predicate) = quantified.kind,
            let isNode = list.listsNodes(ofPath: path, relationships: relationships)
        else { return nil }
        switch (quantifier, wanted) {
        case (.all, .all): return (variable, isNode, predicate)
        case (.none, .all), (.any, .any): return (variable, isNode, Expression(.not(predicate), at: predicate.offset))
        default: return nil
        }
    }

    /// Whether the expression lists the nodes of a path (true) or its relationships (false); nil when it does neither.
    func listsNodes(ofPath path: String?, relationships: String) -> Bool? {
        switch kind {
        case .variable(let name): return codeUnitsEqual(name, relationships) ? false : nil
        case .function(let function, _, let arguments):
            guard let path, arguments.count == 1, case .variable(let name) = arguments[0].kind,
                codeUnitsEqual(name, path)
            else { return nil }
            return ["nodes": true, "relationships": false, "rels": false][function]
        default: return nil
        }
    }
}
