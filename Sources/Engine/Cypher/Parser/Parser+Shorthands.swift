internal import GraphModel

// Functions that are short for other expressions. The tree has those.
extension Parser {
    /// Parses the arguments of such a function, whose name and parenthesis have been read; nil for any other function.
    /// Not inlined, so that nested calls take little stack.
    @inline(never)
    mutating func shorthand(_ function: String, _ offset: Int) throws(GraphError) -> Expression? {
        guard dialect == .cypher9 else { return nil }
        switch function {
        case "allreduce": return try nested { parser throws(GraphError) in try parser.allReduce(offset) }
        case "property_exists": return try propertyExists(offset)
        default: return nil
        }
    }

    /// `allReduce(total = initial, x IN list | step, condition)`: whether the condition holds after each step.
    ///
    /// It is a `reduce` over pairs of the total and the verdict so far. After a false verdict nothing more is computed.
    ///
    ///     reduce(pair = [initial, true], x IN list | CASE pair[1] WHEN false THEN pair ELSE
    ///         head([total IN [pair[0]] | head([total IN [step] | [total, pair[1] AND condition]])]) END)[1]
    private mutating func allReduce(_ offset: Int) throws(GraphError) -> Expression {
        let total = try name("an accumulator")
        try expect(.equal)
        let initial = try expression()
        try expect(.comma)
        let element = try name("a variable")
        try expect(.in)
        let list = try expressionBeforeBar()
        try expect(.bar)
        let step = try expression()
        try expect(.comma)
        let condition = try expression()
        try expect(.closeParenthesis)

        func make(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        func binding(to value: Expression, in body: Expression) -> Expression {
            let results = make(
                .listComprehension(variable: total, list: make(.list([value])), predicate: nil, result: body))
            return make(.function("head", distinct: false, [results]))
        }
        let pairName = "  total and verdict"
        let pair = make(.variable(pairName))
        let totalIndex = make(.literal(.integer(0)))
        let verdictIndex = make(.literal(.integer(1)))
        let verdict = make(.subscripted(pair, verdictIndex))
        let nextPair = make(.list([make(.variable(total)), make(.and(verdict, condition))]))
        let stepped = binding(to: make(.subscripted(pair, totalIndex)), in: binding(to: step, in: nextPair))
        let hasFailed = Expression.Branch(condition: make(.literal(.boolean(false))), result: pair)
        let lastPair = make(
            .reduce(
                accumulator: pairName, initial: make(.list([initial, make(.literal(.boolean(true)))])),
                variable: element, list: list,
                result: make(.conditional(subject: verdict, branches: [hasFailed], otherwise: stepped))))
        return try bounded(.subscripted(lastPair, verdictIndex), at: offset)
    }

    /// `property_exists(n, key)` is `CASE WHEN n IS NOT NULL THEN n.key IS NOT NULL END`.
    private mutating func propertyExists(_ offset: Int) throws(GraphError) -> Expression {
        func make(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        let entity = Expression(.variable(try variable()), at: tokens[position - 1].start)
        try expect(.comma)
        let property = make(.property(entity, key: try symbolicName("the key of a property"), missing: .byDialect))
        try expect(.closeParenthesis)
        let branch = Expression.Branch(
            condition: make(.not(make(.isNull(entity)))), result: make(.not(make(.isNull(property)))))
        return make(.conditional(subject: nil, branches: [branch], otherwise: nil))
    }

    /// An aggregate of APOC is a function of the collected arguments, and of their number: `f(collect([a, b]), 2)`.
    /// A single argument is collected without a list around it. `gds.graph.project` gets one list of its arguments. nil for
    /// other functions.
    mutating func collectingAggregate(_ function: String, isDistinct: Bool, _ arguments: [Expression], _ offset: Int)
        throws(GraphError) -> Expression?
    {
        if function == "gds.graph.project" || function.hasPrefix("apoc.agg.") { rewrittenFunctions.insert(function) }
        if function == "gds.graph.project" {
            guard (2...5).contains(arguments.count), !isDistinct else {
                throw fail("gds.graph.project() takes 2 to 5 arguments, and no DISTINCT", at: offset)
            }
            return try bounded(
                .function(function, distinct: false, [try bounded(.list(arguments), at: offset)]), at: offset)
        }
        guard function.hasPrefix("apoc.agg.") else { return nil }
        let row = arguments.count == 1 ? arguments[0] : try bounded(.list(arguments), at: offset)
        let rows = try bounded(.function("collect", distinct: isDistinct, [row]), at: offset)
        // The planner knows that `head` needs only one value of a group.
        if function == "apoc.agg.first", arguments.count == 1 {
            return try bounded(.function("head", distinct: false, [rows]), at: offset)
        }
        let count = Expression(.literal(.integer(Int64(arguments.count))), at: offset)
        return try bounded(.function(function, distinct: false, [rows, count]), at: offset)
    }
}
