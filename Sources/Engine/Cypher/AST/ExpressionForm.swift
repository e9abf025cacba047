/// The expressions that `Expression.Kind`, which is public, has no case for. The tree holds them as calls of ``Intrinsic`` functions.
///
/// The parser leaves them as they are written. The query engine lowers them to plain expressions after names and types are checked.
package enum ExpressionForm: Sendable {
    /// `a < b <= c`. Each link is a comparison whose left side, ``Expression/subject(at:)``, is the operand before it.
    case comparisonChain(first: Expression, links: [Expression])
    /// `CASE x WHEN 1, > 5 THEN …`. `choice` is a CASE without a subject, whose conditions test ``Expression/subject(at:)``.
    case extendedCase(subject: Expression, choice: Expression)
    /// `f(x):A|B`. The condition tests ``Expression/subject(at:)``.
    case labelTest(subject: Expression, condition: Expression)
    /// `allReduce(total = initial, x IN list | step, condition)`, as a `reduce` whose result is `[step, condition]`.
    case allReduce(loop: Expression)
    /// `property_exists(n, key)`, with `n.key`.
    case propertyExists(property: Expression)
    /// `s'a{x}b'`: the texts and the expressions between them, in turn.
    case interpolation(parts: [Expression])

    /// nil for other expressions.
    package init?(_ expression: Expression) {
        guard case .function(let name, _, let parts) = expression.kind, !parts.isEmpty else { return nil }
        switch Intrinsic(rawValue: name) {
        case .comparisonChain: self = .comparisonChain(first: parts[0], links: Array(parts.dropFirst()))
        case .extendedCase: self = .extendedCase(subject: parts[0], choice: parts[1])
        case .labelTest: self = .labelTest(subject: parts[0], condition: parts[1])
        case .allReduce: self = .allReduce(loop: parts[0])
        case .propertyExists: self = .propertyExists(property: parts[0])
        case .interpolation: self = .interpolation(parts: parts)
        default: return nil
        }
    }

    var kind: Expression.Kind {
        switch self {
        case .comparisonChain(let first, let links): Intrinsic.comparisonChain.call([first] + links)
        case .extendedCase(let subject, let choice): Intrinsic.extendedCase.call(subject, choice)
        case .labelTest(let subject, let condition): Intrinsic.labelTest.call(subject, condition)
        case .allReduce(let loop): Intrinsic.allReduce.call(loop)
        case .propertyExists(let property): Intrinsic.propertyExists.call(property)
        case .interpolation(let parts): Intrinsic.interpolation.call(parts)
        }
    }
}

extension Expression {
    /// Stands for the operand of the nearest ``ExpressionForm`` around it, which evaluates that once and uses it several times.
    static func subject(at offset: Int) -> Expression { Expression(Intrinsic.subject.call(), at: offset) }

    package var isSubject: Bool {
        if case .function(Intrinsic.subject.rawValue, _, _) = kind { true } else { false }
    }
}
