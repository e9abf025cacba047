internal import Cypher
internal import GraphModel
internal import Storage

/// The last value of an expression that many rows share, such as `range(1, $n)` or `[x IN list | x.name]`.
struct RememberedValue {
    /// The list or map that it was computed from; nil for an expression that reads nothing of the row.
    fileprivate let input: AnyObject?
    /// That of the transaction. The expression may read the graph.
    fileprivate let changeCount: Int
    fileprivate let value: Value
}

extension Frame {
    @inline(__always)
    fileprivate func value(
        _ number: Int, of input: AnyObject?, _ row: Int, _ evaluate: Evaluator
    ) throws(GraphError) -> Value {
        let changeCount = transaction.changeCount
        if let known = rememberedValues[number], known.input === input, known.changeCount == changeCount {
            return known.value
        }
        let value = try evaluate(self, row)
        // All of them together take at most as much as the operators may hold.
        if value.byteCount <= control.byteCountMaximum / rememberedValues.count {
            rememberedValues[number] = RememberedValue(input: input, changeCount: changeCount, value: value)
        }
        return value
    }
}

extension ExpressionCompiler {
    /// Compiles an expression so that rows share its value where they can.
    mutating func evaluator(_ expression: Expression) throws(GraphError) -> Evaluator {
        guard context.allows(.memoisation), constantLocalCount != locals.count, expression.isComputed,
            case let names = expression.variables.filter({ scope.find($0) != nil || local($0) != nil }),
            names.count <= (expression.goesThroughList ? 1 : 0), names.allSatisfy({ local($0) == nil })
        else { return try plainEvaluator(expression) }
        let (outside, around, randomCallCount) = (slots, constantLocalCount, context.randomCallCount)
        if names.isEmpty, expression.first(where: \.isRandom) == nil { constantLocalCount = locals.count }
        slots = []
        defer { (slots, constantLocalCount) = (slots.union(outside), around) }
        let evaluate = try plainEvaluator(expression)
        // `*` in a subquery reads variables without naming them.
        guard context.randomCallCount == randomCallCount,
            locals.isEmpty || expression.first(where: \.looksAround) == nil
        else { return evaluate }
        guard let input = slots.first else { return constant(expression, evaluate) }
        guard slots.count == 1, !input.isID else { return evaluate }
        return { [number = context.references.rememberedValue()] frame, row throws(GraphError) in
            let value = frame.batch.columns[input.index].values[row]
            guard value.byteCount > Value.smallByteCountMaximum, let list = value.container else {
                return try evaluate(frame, row)
            }
            return try frame.value(number, of: list, row, evaluate)
        }
    }

    /// Computes an expression that reads nothing of the row only once, for rows and for vectors.
    private mutating func constant(_ expression: Expression, _ evaluate: @escaping Evaluator) -> Evaluator {
        let evaluate = once(evaluate)
        constants.append((expression, evaluate))
        return evaluate
    }

    /// Computes a value again only when the graph has changed.
    func once(_ evaluate: @escaping Evaluator) -> Evaluator {
        context.record(.memoisation)
        return { [number = context.references.rememberedValue()] frame, row throws(GraphError) in
            try frame.value(number, of: nil, row, evaluate)
        }
    }

    /// `y IN [x IN list | x.key]` for `any(x IN list WHERE x.key = y)`; nil for other conditions. It answers the same unless
    /// it fails, and rows that share a long list then share a set.
    mutating func membership(
        _ variable: String, _ list: Expression, _ condition: Expression
    ) throws(GraphError) -> Predicate? {
        guard context.allows(.memoisation), list.isVariable || list.isConstant,
            list.variables.allSatisfy({ local($0) == nil }),
            case .compare(.equal, let a, let b) = condition.kind, a.isPlainValue, b.isPlainValue,
            case let (own, other) = a.variables == [variable] ? (a, b) : (b, a), own.variables == [variable],
            !other.variables.contains(variable)
        else { return nil }
        let values = Expression(
            .listComprehension(variable: variable, list: list, predicate: nil, result: own), at: list.offset)
        return try predicate(Expression(.in(other, values), at: condition.offset))
    }
}

extension Expression {
    /// Whether it takes longer to compute than to look up.
    fileprivate var isComputed: Bool {
        switch kind {
        case .function, .arithmetic, .map, .subscripted, .property, .conditional, .subquery(.count, _),
            .subquery(.collect, _):
            true
        case .list(let elements): ExpressionCompiler.constants(elements) == nil
        default: goesThroughList
        }
    }

    fileprivate var goesThroughList: Bool {
        switch kind {
        case .listComprehension, .reduce, .slice: true
        default: false
        }
    }
}
