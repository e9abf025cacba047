internal import Cypher

// What clauses and expressions read and change. The planner puts eager steps between those that could meet.

extension Clause {
    /// Whether the clause commits what it changes, in transactions of its own.
    var commitsParts: Bool { if case .inTransactions = kind { true } else { false } }

}

extension PlanContext {
    /// Whether a clause changes existing entities, and does not only make new ones.
    func changesEntities(_ clause: Clause) -> Bool { if case .create = clause.kind { false } else { writes(clause) } }
}

extension [PatternPart] {
    /// Whether CREATE needs only the row to make them: no paths, no search in the graph, no lists of maps.
    var isPlainCreation: Bool {
        allSatisfy { part in
            part.pathVariable == nil && part.nodes.allSatisfy { $0.expression == nil }
                && part.expressions.allSatisfy { properties in
                    if case .map = properties.kind { properties.first(where: \.looksAround) == nil } else { false }
                }
        }
    }
}

extension Collection<Clause> {
    /// The variables that hold no entity: rows of LOAD CSV, elements of parameters and ranges, and the status of transactions.
    var plainVariables: Set<String> {
        reduce(into: []) { names, clause in
            switch clause.kind {
            case .call(let call) where call.loadsCSV: names.formUnion(call.yields?.map(\.variable) ?? [])
            case .unwind(let list, let variable):
                if list.variables.isSubset(of: names), list.first(where: \.looksAround) == nil {
                    names.insert(variable)
                }
            case .inTransactions(_, _, let batches): if let status = batches.status { names.insert(status) }
            default: break
            }
        }
    }

    /// Whether the clauses may search the graph, or read or return what an entity holds.
    func mayReadGraph(plainVariables: Set<String>) -> Bool {
        func reads(_ expression: Expression) -> Bool {
            if case .function("count", _, let counted) = expression.kind, counted.allSatisfy(\.isVariable) {
                return false
            }
            return expression.first(where: \.looksAround) != nil || !expression.variables.isSubset(of: plainVariables)
        }
        return contains { clause in
            switch clause.kind {
            case .filter(let expression), .unwind(let expression, _): reads(expression)
            case .with(let projection):
                (projection.items.map(\.expression) + projection.order.map(\.expression))
                    .contains { !$0.isVariable && reads($0) }
            case .return(let projection):
                projection.includesAll
                    || (projection.items.map(\.expression) + projection.order.map(\.expression)).contains(where: reads)
            case .create(let parts): parts.flatMap(\.expressions).contains(where: reads)
            case .subquery(let body, _), .inTransactions(let body, _, _):
                body.branches.contains { $0.mayReadGraph(plainVariables: plainVariables) }
            default: true
            }
        }
    }
}

extension Clause {
    /// Whether it is a RETURN that only counts rows or variables. Earlier writes need not have ended for that.
    var onlyReturnsCounts: Bool {
        guard case .return(let projection) = kind, !projection.includesAll, projection.limit == nil else {
            return false
        }
        return projection.items.allSatisfy { item in
            switch item.expression.kind {
            case .countAll: true
            case .function("count", _, let arguments):
                if case .variable? = arguments.first?.kind { true } else { false }
            default: false
            }
        }
    }
}
