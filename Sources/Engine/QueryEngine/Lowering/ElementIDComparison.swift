internal import Cypher

/// `elementId(x) = value` or `elementId(x) IN value`. These hold for every spelling of the id, and all other equality for one.
///
/// They are lowered to tests of a list, so that indexes, joins and filters all give the same answer:
///
/// | written | lowered |
/// | --- | --- |
/// | `elementId(x) = value` | `value IN spellings` |
/// | `elementId(x) IN value` | `any(s IN spellings WHERE s IN value)` |
struct ElementIDComparison {
    /// The call of `elementId`.
    let id: Expression
    let value: Expression
    let isWithList: Bool

    init?(written expression: Expression) {
        switch expression.kind {
        case .compare(.equal, let left, let right) where left.isElementID != right.isElementID:
            (id, value) = left.isElementID ? (left, right) : (right, left)
            isWithList = false
        case .in(let element, let list) where element.isElementID && !list.containsAggregate:
            (id, value, isWithList) = (element, list, true)
        default: return nil
        }
        // A link of a chain must stay a comparison.
        if value.isSubject { return nil }
    }

    init?(lowered expression: Expression) {
        switch expression.kind {
        case .in(let element, let list):
            guard let spelt = list.speltID else { return nil }
            (id, value, isWithList) = (spelt, element, false)
        case .quantifier(.any, _, let list, let condition):
            guard let spelt = list.speltID, case .in(_, let wanted) = condition.kind else { return nil }
            (id, value, isWithList) = (spelt, wanted, true)
        default: return nil
        }
    }

    func lowered(at offset: Int) -> Expression {
        let spellings = Expression(.function(Intrinsic.spellings.rawValue, distinct: false, [id]), at: offset)
        guard isWithList else { return Expression(.in(value, spellings), at: offset) }
        let name = SymbolTable.generated("spelling", value.depth)
        let condition = Expression(.in(Expression(.variable(name), at: offset), value), at: offset)
        return Expression(.quantifier(.any, variable: name, list: spellings, predicate: condition), at: offset)
    }
}

extension Expression {
    var isElementID: Bool { if case .function("elementid", false, _) = kind { true } else { false } }

    fileprivate var speltID: Expression? {
        if case .function(Intrinsic.spellings.rawValue, _, let arguments) = kind { arguments.first } else { nil }
    }
}
