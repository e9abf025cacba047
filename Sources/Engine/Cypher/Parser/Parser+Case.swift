internal import GraphModel

// CASE. The extended form, such as `CASE x WHEN 1, > 5 THEN …`, becomes one without a subject.
extension Parser {
    mutating func conditional() throws(GraphError) -> Expression {
        let offset = current.start
        position += 1
        let subject = isPrefix(.when) ? nil : try expression()
        let name = "  subject at \(offset)"
        let variable = Expression(.variable(name), at: offset)
        var (simple, extended) = ([Expression.Branch](), [Expression.Branch]())
        while accept(.when) {
            let operands =
                subject == nil
                ? [(test: try expression(), value: nil)]
                : try list { parser throws(GraphError) in try parser.whenOperand(variable) }
            try expect(.then)
            let result = try expression()
            if operands.count == 1, let value = operands[0].value {
                simple.append(.init(condition: value, result: result))
            }
            extended.append(.init(condition: .joined(operands.map(\.test)) { .or($0, $1) }, result: result))
        }
        guard !extended.isEmpty else { throw expected("WHEN") }
        let otherwise = accept(.else) ? try expression() : nil
        try expect(Keyword.end)
        if simple.count == extended.count {
            return try bounded(.conditional(subject: subject, branches: simple, otherwise: otherwise), at: offset)
        }
        guard let subject else {
            return try bounded(.conditional(subject: nil, branches: extended, otherwise: otherwise), at: offset)
        }

        // A comprehension evaluates the subject once and finds the number of the branch. Results stay outside: they may aggregate.
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        let numbered = extended.enumerated().map { (number: at(.literal(.integer(Int64($0)))), branch: $1) }
        let choice = at(
            .conditional(
                subject: nil, branches: numbered.map { .init(condition: $1.condition, result: $0) }, otherwise: nil))
        let choices = at(.listComprehension(variable: name, list: at(.list([subject])), predicate: nil, result: choice))
        return try bounded(
            .conditional(
                subject: at(.function("head", distinct: false, [choices])),
                branches: numbered.map { .init(condition: $0, result: $1.result) }, otherwise: otherwise), at: offset)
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
