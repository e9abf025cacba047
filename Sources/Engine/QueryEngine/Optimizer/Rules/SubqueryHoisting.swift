internal import Cypher
internal import GraphModel

// Takes work out of clauses that write, which go row by row.
extension Planner {
    /// Computes the subqueries and patterns of a SET before it changes anything, if they cannot see its changes. Each
    /// change would otherwise end what rows share.
    ///
    /// - Returns: the updates of the clause; nil, and no steps, when there is nothing to compute.
    func searchBeforeSetting(_ clause: Clause, afterWriting: Bool) throws(GraphError) -> [Step.Update]? {
        guard case .set(let items) = clause.kind else { return nil }
        var assignments: [(target: Expression, key: String, value: Expression)] = []
        for item in items {
            guard case .property(let target, let key, let value) = item.kind, item.computedEntry == nil else {
                return nil
            }
            assignments.append((target, key, value))
        }
        let keys = Set(assignments.map(\.key))
        let isEarly = assignments.map { $0.value.first(where: \.looksAround) != nil && !$0.value.mayRead(keys) }
        guard isEarly.contains(true), context.applies(.subqueryHoisting) else { return nil }
        if afterWriting { steps.append(.eager) }
        var updates: [Step.Update] = []
        for (assignment, isEarly) in zip(assignments, isEarly) {
            let target = try compile(assignment.target)
            var value = try compile(assignment.value)
            if isEarly {
                let slot = context.slot(.value)
                steps.append(.project([(value, slot)]))
                value = .reading(slot)
            }
            updates.append(.property(target, key: assignment.key, value: value))
        }
        return joiningAssignments(updates, of: items)
    }

}

extension Expression {
    /// False only when it is certain that it reads none of these properties.
    fileprivate func mayRead(_ keys: Set<String>) -> Bool {
        switch kind {
        case .property(_, let key, _) where keys.contains(key): return true
        // In a pattern, a map names properties.
        case .map(let entries) where entries.contains(where: { keys.contains($0.key) }): return true
        case .mapProjection: return true
        case .subscripted(_, let index):
            guard case .literal(.integer) = index.kind else { return true }
        case .function(let name, _, _) where !isAggregate:
            guard let category = Function.find(name, .cypher9)?.category,
                [.scalar, .list, .number, .string].contains(category)
            else { return true }
        case .pattern(let part), .patternComprehension(let part, _, _): if part.hasComputedMap { return true }
        case .subquery(_, let body): return body.branches.joined().contains { $0.mayRead(keys) }
        default: break
        }
        return children.contains { $0.mayRead(keys) }
    }
}

extension Clause {
    fileprivate func mayRead(_ keys: Set<String>) -> Bool {
        switch kind {
        case .match(let parts, _): parts.contains { Expression(.pattern($0), at: offset).mayRead(keys) }
        case .filter(let expression), .unwind(let expression, _): expression.mayRead(keys)
        case .with(let projection), .return(let projection):
            (projection.items.map(\.expression) + projection.order.map(\.expression)
                + [projection.skip, projection.limit].compactMap { $0 })
                .contains { $0.mayRead(keys) }
        default: true
        }
    }
}

extension PatternPart {
    /// Whether a parameter gives the properties of an element.
    fileprivate var hasComputedMap: Bool {
        expressions.contains { if case .parameter = $0.kind { true } else { false } }
    }
}
