package import GraphModel

// Copies of syntax trees that reach every expression, also in comprehensions, patterns and clauses. Names stay as they are.

package typealias BodyMap = (QueryBody) throws(GraphError) -> QueryBody

extension Expression {
    /// The same with other ``children``. A subquery stays as it is.
    package func mappingChildren(_ map: ExpressionMap) throws(GraphError) -> Expression {
        guard let kind = try kind.mappingInsideScope(map) else { return try mappingOperands(map) }
        return Expression(kind, at: offset)
    }
}

extension Expression.Kind {
    /// nil for the kinds that declare no variables. Not inlined, so that a recursion through the tree takes little stack.
    @inline(never)
    fileprivate func mappingInsideScope(_ map: ExpressionMap) throws(GraphError) -> Self? {
        switch self {
        case .listComprehension(let variable, let list, let predicate, let result):
            return .listComprehension(
                variable: variable, list: try map(list), predicate: try predicate.map(map), result: try result.map(map))
        case .quantifier(let quantifier, let variable, let list, let predicate):
            return .quantifier(quantifier, variable: variable, list: try map(list), predicate: try map(predicate))
        case .reduce(let accumulator, let initial, let variable, let list, let result):
            return .reduce(
                accumulator: accumulator, initial: try map(initial), variable: variable, list: try map(list),
                result: try map(result))
        case .pattern(let part): return .pattern(try part.mapping(names: { $0 }, map))
        case .patternComprehension(let part, let predicate, let result):
            return .patternComprehension(
                try part.mapping(names: { $0 }, map), predicate: try predicate.map(map), result: try map(result))
        default: return nil
        }
    }
}

extension Clause {
    /// The same with other expressions and subqueries.
    package func mapping(_ map: ExpressionMap, bodies mapBody: BodyMap) throws(GraphError) -> Clause {
        var form = form
        if case .conditional(let conditions) = form { form = .conditional(try conditions.map(map)) }
        return Clause(kind: try kind.mapping(map, mapBody), offset: offset, isOptional: isOptional, form: form)
    }
}

extension Clause.Kind {
    fileprivate func mapping(_ map: ExpressionMap, _ mapBody: BodyMap) throws(GraphError) -> Self {
        func same(_ name: String, _: Int) -> String { name }
        func part(_ part: PatternPart) throws(GraphError) -> PatternPart { try part.mapping(names: { $0 }, map) }
        func item(_ item: SetItem) throws(GraphError) -> SetItem { try item.mapping(names: same, map) }
        func start(_ item: StartItem) throws(GraphError) -> StartItem { try item.mapping(names: same, map) }
        func clause(_ clause: Clause) throws(GraphError) -> Clause { try clause.mapping(map, bodies: mapBody) }
        switch self {
        case .start(let items): return .start(try items.map(start))
        case .match(let parts, let isOptional): return .match(try parts.map(part), optional: isOptional)
        case .filter(let condition): return .filter(try map(condition))
        case .with(let projection): return .with(try projection.mapping(map))
        case .return(let projection): return .return(try projection.mapping(map))
        case .unwind(let list, let variable): return .unwind(try map(list), variable: variable)
        case .create(let parts): return .create(try parts.map(part))
        case .createUnique(let parts): return .createUnique(try parts.map(part))
        case .merge(let pattern, let onCreate, let onMatch):
            return .merge(try part(pattern), onCreate: try onCreate.map(item), onMatch: try onMatch.map(item))
        case .set(let items): return .set(try items.map(item))
        case .remove(let items): return .remove(try items.map(item))
        case .delete(let targets, let detach): return .delete(try targets.map(map), detach: detach)
        case .forEach(let variable, let list, let clauses):
            return .forEach(variable: variable, list: try map(list), try clauses.map(clause))
        case .call(let call): return .call(try call.mapping(names: same, map))
        case .subquery(let body, let imports): return .subquery(try mapBody(body), imports: imports)
        case .inTransactions(let body, let imports, let batches):
            return .inTransactions(try mapBody(body), imports: imports, try batches.mapping(map))
        }
    }
}

extension Projection {
    fileprivate func mapping(_ map: ExpressionMap) throws(GraphError) -> Projection {
        let items = try items.map { item throws(GraphError) in
            Item(expression: try map(item.expression), name: item.name, hasAlias: item.hasAlias)
        }
        let order = try order.map { key throws(GraphError) in key.with(try map(key.expression)) }
        return Projection(
            isDistinct: isDistinct, includesAll: includesAll, items: items, order: order, skip: try skip.map(map),
            limit: try limit.map(map))
    }
}

extension TransactionBatches {
    package func mapping(_ map: ExpressionMap) throws(GraphError) -> TransactionBatches {
        var result = self
        result.rowCount = try rowCount.map(map)
        if let retries { result.retries = Retries(seconds: try retries.seconds.map(map)) }
        return result
    }
}
