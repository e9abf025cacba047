internal import GraphModel

// Functions whose arguments are no plain expressions, and strings with expressions in them.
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
        let result = Expression(.list([step, condition]), at: offset)
        let loop = Expression(
            .reduce(accumulator: total, initial: initial, variable: element, list: list, result: result), at: offset)
        return try bounded(ExpressionForm.allReduce(loop: loop).kind, at: offset)
    }

    /// `property_exists(n, key)`
    private mutating func propertyExists(_ offset: Int) throws(GraphError) -> Expression {
        let entity = Expression(.variable(try variable()), at: tokens[position - 1].start)
        try expect(.comma)
        let key = try symbolicName("the key of a property")
        try expect(.closeParenthesis)
        let property = Expression(.property(entity, key: key, missing: .byDialect), at: offset)
        return Expression(ExpressionForm.propertyExists(property: property).kind, at: offset)
    }

    /// `s'text {expression} text'`
    @inline(never)
    mutating func interpolation() throws(GraphError) -> Expression {
        let offset = current.start
        try expect(.interpolation)
        var parts: [Expression] = []
        while true {
            let piece = current
            guard accept(.textPiece) || accept(.lastTextPiece) else { throw expected("\"}\"") }
            parts.append(Expression(.literal(.string(try Literals.string(piece, source, escapes))), at: piece.start))
            if piece.kind == .lastTextPiece { break }
            parts.append(try expression())
        }
        return try bounded(ExpressionForm.interpolation(parts: parts).kind, at: offset)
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
