internal import Cypher
internal import GraphModel

extension ExpressionCompiler {
    /// nil unless the clauses are one MATCH that takes a single node from outside, and is much cheaper from another element.
    /// Call it only for clauses that have been checked.
    mutating func semiJoin(_ clauses: [Clause]) -> SemiJoin? {
        guard context.allows(.semiJoin), !context.commitsParts, locals.isEmpty, substitutions.isEmpty,
            clauses.count <= 2,
            context.expectsManyRows,
            case .match(let parts, optional: false)? = clauses.first?.kind,
            parts.allSatisfy({ $0.selector == nil && $0.shortest == .none }), context.hints.entries(for: parts).isEmpty,
            parts.flatMap(\.relationships).allSatisfy({ $0.length == nil && $0.repeated == nil })
        else { return nil }
        var filter: Expression?
        if clauses.count == 2 {
            guard case .filter(let condition) = clauses[1].kind else { return nil }
            filter = condition
        }
        let outer = QueryBody(branches: [clauses], unionIsDistinct: false, offset: 0).mentionedNames.compactMap(
            scope.find)
        guard outer.count == 1, let node = outer.first, node.type == .node,
            parts.contains(where: { $0.hasNode(node.name) })
        else { return nil }
        let planner = Planner(context)
        guard var matching = try? planner.matchPlanner(parts, filter),
            let rowCount = matching.breakEvenRowCount(from: node.name), (try? matching.plan()) != nil,
            let found = planner.scope.find(node.name)?.slot
        else { return nil }
        context.record(.semiJoin)
        // With DISTINCT the plan may merge rows early.
        let subplan = recorded(planner.steps + [.distinct([found])], needed: [found], isAlternative: true)
        return SemiJoin(node: node.slot, subplan: subplan, found: found, rowCountMinimum: rowCount)
    }
}

extension MatchPlanner {
    /// For so many nodes of a vertex, following the pattern from each costs as much as finding all matches at once. nil when
    /// that is not a small part of its nodes.
    fileprivate mutating func breakEvenRowCount(from name: String) -> Int? {
        guard let own = graph.vertices.firstIndex(where: { codeUnitsEqual($0.name, name) }),
            graph.connected(with: [own]).count == graph.vertices.count,
            // All matches may reach entities that no row's subquery does, so no condition may fail.
            conditions.allSatisfy(\.expression.isPlainCondition), conditions.contains(where: { $0.names != [name] }),
            case let costs = costs(of: Set(graph.edges.indices)), let all = costs[own], let best = costs.values.min()
        else { return nil }
        return 4 * best < all ? Int(best / all * population(own).count) : nil
    }
}
