internal import GraphModel

// CASE: without a subject, with one that must equal a value, and in the extended form `CASE x WHEN 1, > 5 THEN …`.
extension Parser {
    mutating func conditional() throws(GraphError) -> Expression {
        let offset = current.start
        position += 1
        let subject = isPrefix(.when) ? nil : try expression()
        // Each branch with its whole condition, and those that only name a value with that value.
        var tested: [Expression.Branch] = []
        var compared: [Expression.Branch] = []
        while accept(.when) {
            let operands =
                subject == nil
                ? [(test: try expression(), value: nil)]
                : try list { parser throws(GraphError) in try parser.whenOperand(.subject(at: offset)) }
            try expect(.then)
            let result = try expression()
            if operands.count == 1, let value = operands[0].value {
                compared.append(.init(condition: value, result: result))
            }
            tested.append(.init(condition: .joined(operands.map(\.test)) { .or($0, $1) }, result: result))
        }
        guard !tested.isEmpty else { throw expected("WHEN") }
        let otherwise = accept(.else) ? try expression() : nil
        try expect(Keyword.end)
        if compared.count == tested.count {
            return try bounded(.conditional(subject: subject, branches: compared, otherwise: otherwise), at: offset)
        }
        let choice = try bounded(.conditional(subject: nil, branches: tested, otherwise: otherwise), at: offset)
        guard let subject else { return choice }
        return try bounded(ExpressionForm.extendedCase(subject: subject, choice: choice).kind, at: offset)
    }

    /// Parses a value that the subject must equal, or the right half of a predicate.
    private mutating func whenOperand(_ subject: Expression) throws(GraphError) -> (
        test: Expression, value: Expression?
    ) {
        let offset = current.start
        if let comparison = comparisonOperator() {
            position += 1
            return (try bounded(.compare(comparison, subject, try predicated()), at: offset), nil)
        }
        if isNext(.matches) || isDoubleColon() || isNext(.with, 1) || [.is, .in, .contains].contains(where: isPrefix) {
            return (try predicated(subject), nil)
        }
        let value = try expression()
        return (Expression(.compare(.equal, subject, value), at: offset), value)
    }
}
