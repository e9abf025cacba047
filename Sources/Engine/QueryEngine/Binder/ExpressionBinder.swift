internal import Cypher
internal import GraphModel

/// Resolves the names in expressions, for one scope.
struct ExpressionBinder {
    let context: PlanContext
    var names: Binder.Names
    /// Behind a projection, its expressions as written and as bound. To repeat one means its column.
    var projected: [(written: Expression, bound: Expression)] = []
    /// Behind an aggregation, the scope of the arguments of aggregates.
    var aggregatedNames: Binder.Names?
    /// Replaces the message for an undefined name.
    var undefinedMessage: String?

    /// A variable of such a name hides the constant.
    private static let constants: [String: Double] = ["INF": .infinity, "INFINITY": .infinity, "NAN": .nan]

    func resolve(_ name: String, at offset: Int) throws(GraphError) -> String {
        if let symbol = names[CodeUnitKey(name)] { return symbol }
        throw context.fail(undefinedMessage ?? context.undefinedMessage(name), at: offset)
    }

    func bind(_ expression: Expression) throws(GraphError) -> Expression {
        switch expression.kind {
        case .literal, .parameter, .countAll: return expression
        case .variable(let name):
            if names[CodeUnitKey(name)] == nil, context.dialect == .cypher9,
                let number = Self.constants[name.uppercased()]
            {
                return Expression(.literal(.float(number)), at: expression.offset)
            }
            return Expression(.variable(try resolve(name, at: expression.offset)), at: expression.offset)
        default: break
        }
        if let known = projected.first(where: { $0.written.isSame(as: expression) }) {
            return Expression(known.bound.kind, at: expression.offset)
        }
        if let aggregatedNames, expression.isAggregate {
            return try ExpressionBinder(context: context, names: names.merging(aggregatedNames) { $1 }).bind(expression)
        }
        guard let kind = try bind(declaring: expression.kind) else { return try expression.mappingOperands(bind) }
        return Expression(kind, at: expression.offset)
    }

    /// A name that is not in scope stays. The planner reports it, with the remedy for that kind of pattern.
    func bind(_ part: PatternPart) throws(GraphError) -> PatternPart {
        var bound = try part.mapping(names: { names[CodeUnitKey($0)] ?? $0 }, bind)
        // Patterns are compared by their texts, and equal texts may now mean different variables.
        bound.text = SymbolTable.numbered(part.text, part.offset)
        return bound
    }

    /// nil for the kinds that have no variables of their own.
    private func bind(declaring kind: Expression.Kind) throws(GraphError) -> Expression.Kind? {
        var inner = self
        switch kind {
        case .listComprehension(let name, let list, let predicate, let result):
            return .listComprehension(
                variable: inner.declare(name), list: try bind(list), predicate: try predicate.map(inner.bind),
                result: try result.map(inner.bind))
        case .quantifier(let quantifier, let name, let list, let predicate):
            return .quantifier(
                quantifier, variable: inner.declare(name), list: try bind(list), predicate: try inner.bind(predicate))
        case .reduce(let total, let initial, let name, let list, let result):
            return .reduce(
                accumulator: inner.declare(total), initial: try bind(initial), variable: inner.declare(name),
                list: try bind(list), result: try inner.bind(result))
        case .pattern(let part): return .pattern(try ExpressionBinder(context: context, names: names).bind(part))
        case .patternComprehension(let part, let predicate, let result):
            if let path = part.pathVariable { inner.names[CodeUnitKey(path)] = nil }
            let binder = Binder(context, names: inner.names)
            let bound = try binder.bind([part])[0]
            inner = ExpressionBinder(context: context, names: binder.names)
            return .patternComprehension(
                bound, predicate: try predicate.map(inner.bind), result: try inner.bind(result))
        case .subquery(let kind, let body): return .subquery(kind, try Binder.bind(body, context, imports: names).body)
        default: return nil
        }
    }

    /// The new variable hides one of the same name.
    private mutating func declare(_ name: String) -> String {
        let symbol = context.symbols.makeSymbol(for: name)
        names[CodeUnitKey(name)] = symbol
        projected.removeAll { $0.written.variables.contains(name) }
        return symbol
    }
}

extension PlanContext {
    func undefinedMessage(_ name: String) -> String {
        dialect == .cypher18 ? "Unknown identifier `\(name)`" : "Variable `\(name)` not defined"
    }
}
