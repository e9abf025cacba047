/// Syntax that evaluates an operand once and uses its value several times. The parser leaves it as it is written, and the query
/// engine lowers it to other expressions after names and types are checked.
///
/// `Expression.Kind` is public and can get no further case. So the tree holds these nodes as calls of ``Intrinsic`` functions.
package enum SharedOperand: Sendable {
    /// `a < b <= c`. Each link is a comparison whose left side, ``Expression/subject(at:)``, is the operand before it.
    case comparisonChain(first: Expression, links: [Expression])
    /// `CASE x WHEN 1, > 5 THEN …`. `choice` is a CASE without a subject, whose conditions test ``Expression/subject(at:)``.
    case extendedCase(subject: Expression, choice: Expression)
    /// `f(x):A|B`. The condition tests ``Expression/subject(at:)``.
    case labelTest(subject: Expression, condition: Expression)

    /// nil for other expressions.
    package init?(_ expression: Expression) {
        guard case .function(let name, _, let parts) = expression.kind, parts.count >= 2 else { return nil }
        switch Intrinsic(rawValue: name) {
        case .comparisonChain: self = .comparisonChain(first: parts[0], links: Array(parts.dropFirst()))
        case .extendedCase: self = .extendedCase(subject: parts[0], choice: parts[1])
        case .labelTest: self = .labelTest(subject: parts[0], condition: parts[1])
        default: return nil
        }
    }

    var kind: Expression.Kind {
        switch self {
        case .comparisonChain(let first, let links): Intrinsic.comparisonChain.call([first] + links)
        case .extendedCase(let subject, let choice): Intrinsic.extendedCase.call(subject, choice)
        case .labelTest(let subject, let condition): Intrinsic.labelTest.call(subject, condition)
        }
    }
}

extension Expression {
    /// Stands for the operand of the nearest ``SharedOperand`` around it.
    static func subject(at offset: Int) -> Expression { Expression(Intrinsic.subject.call(), at: offset) }

    package var isSubject: Bool {
        if case .function(Intrinsic.subject.rawValue, _, _) = kind { true } else { false }
    }
}
