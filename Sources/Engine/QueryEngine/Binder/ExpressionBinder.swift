internal import Cypher
internal import GraphModel

/// Resolves the names in expressions and checks their types, for one scope.
struct ExpressionBinder {
    let context: PlanContext
    var names: Binder.Names
    /// Behind a projection, its expressions as written and as bound. To repeat one means its column.
    var projected: [(written: Expression, bound: Expression)] = []
    /// Behind an aggregation, the scope of the arguments of aggregates.
    var aggregatedNames: Binder.Names?
    /// Replaces the message for an undefined name.
    var undefinedMessage: String?
    /// Whether a GROUP BY has left only its keys in scope.
    var isBehindGrouping = false

    /// A variable of such a name hides the constant.
    private static let constants: [String: Double] = ["INF": .infinity, "INFINITY": .infinity, "NAN": .nan]

    func resolve(_ name: String, at offset: Int) throws(GraphError) -> String {
        if let symbol = names[CodeUnitKey(name)] { return symbol }
        let remedy = isBehindGrouping ? ", or no key of GROUP BY: add it there, or aggregate it" : ""
        throw context.fail(undefinedMessage ?? context.undefinedMessage(name) + remedy, at: offset).with(
            .undefinedVariable)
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
        let declaring = try bind(declaring: expression.kind).map { Expression($0, at: expression.offset) }
        let bound = if let declaring { declaring } else { try expression.mappingOperands(bind) }
        try TypeChecker(context).checkOperands(of: bound)
        if bound.isElementID { context.needsLowering = true }
        if let form = ExpressionForm(bound) { try check(form) }
        return bound
    }

    private func check(_ form: ExpressionForm) throws(GraphError) {
        context.needsLowering = true
        switch form {
        case .allReduce(let loop):
            guard case .reduce(_, _, _, _, let result) = loop.kind else { return }
            try TypeChecker(context).requireCondition(result.children[1], "allReduce() takes a condition")
        // Their operands are checked like any others.
        case .comparisonChain, .extendedCase, .labelTest, .propertyExists, .interpolation: return
        }
    }

    func bind(condition: Expression, _ rule: String = "WHERE takes a condition") throws(GraphError) -> Expression {
        let bound = try bind(condition)
        try TypeChecker(context).requireCondition(bound, rule)
        return bound
    }

    /// A name that is not in scope stays. The planner reports it, with the remedy for that kind of pattern.
    func bind(_ part: PatternPart) throws(GraphError) -> PatternPart {
        var bound = try part.mapping(names: { names[CodeUnitKey($0)] ?? $0 }, bind)
        for condition in bound.allConditions { try TypeChecker(context).requireCondition(condition) }
        for relationship in part.allRelationships where relationship.typeExpression?.fitsNoSingleName == true {
            context.notify(.unsatisfiableTypes, at: relationship.offset)
        }
        // Patterns are compared by their texts, and equal texts may now mean different variables.
        bound.text = SymbolTable.numbered(part.text, part.offset)
        return bound
    }

    /// nil for the kinds that have no variables of their own.
    private func bind(declaring kind: Expression.Kind) throws(GraphError) -> Expression.Kind? {
        var inner = self
        switch kind {
        case .listComprehension(let name, let list, let predicate, let result):
            let list = try bind(list)
            return .listComprehension(
                variable: inner.declare(name, elementOf: list), list: list, predicate: try predicate.map(inner.bind),
                result: try result.map(inner.bind))
        case .quantifier(let quantifier, let name, let list, let predicate):
            let list = try bind(list)
            return .quantifier(
                quantifier, variable: inner.declare(name, elementOf: list), list: list,
                predicate: try inner.bind(predicate))
        case .reduce(let total, let initial, let name, let list, let result):
            let initial = try bind(initial)
            let list = try bind(list)
            return .reduce(
                accumulator: inner.declare(total, .any), initial: initial,
                variable: inner.declare(name, elementOf: list),
                list: list, result: try inner.bind(result))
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

    private mutating func declare(_ name: String, elementOf list: Expression) -> String {
        declare(name, VariableTypes(values: context.inference.elementTypes(of: list)))
    }

    /// The new variable hides one of the same name.
    private mutating func declare(_ name: String, _ types: VariableTypes) -> String {
        let symbol = context.symbols.makeSymbol(for: name, types)
        names[CodeUnitKey(name)] = symbol
        projected.removeAll { $0.written.variables.contains(name) }
        return symbol
    }
}

extension PatternPart {
    fileprivate var allRelationships: [PatternRelationship] {
        relationships.flatMap { $0.repeated?.allRelationships ?? [$0] }
    }

    fileprivate var allConditions: [Expression] {
        conditions + relationships.flatMap { $0.repeated?.allConditions ?? [] }
    }
}

extension PlanContext {
    func undefinedMessage(_ name: String) -> String {
        dialect == .cypher18 ? "Unknown identifier `\(name)`" : "Variable `\(name)` not defined"
    }
}
