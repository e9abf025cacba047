internal import Cypher
internal import GraphModel

typealias FunctionBody = Function.Body

/// An expression that ``VectorEvaluator`` can compute for all rows of a batch at once. Names are numbers in the plan's
/// ``References``.
indirect enum VectorExpression: Sendable {
    /// The same for all rows.
    case constant(Evaluator)
    /// The values in a slot, or the ids of its entities.
    case column(Slot)
    case property(Slot, key: Int)
    case label(Slot, name: Int)
    /// The number of a node's relationships to nodes with these labels.
    case degree(Slot, connection: Int, labels: [Int])
    /// 1 where a relationship leads from the one node to the other, else 0.
    case connected(Slot, Slot, connection: Int)
    case compare(Expression.Comparison, VectorExpression, VectorExpression)
    case arithmetic(Expression.Arithmetic, VectorExpression, VectorExpression)
    case not(VectorExpression)
    case and(VectorExpression, VectorExpression)
    case or(VectorExpression, VectorExpression)
    case isNull(VectorExpression)
    /// The second where the first is true, else the third.
    case choice(VectorExpression, VectorExpression, VectorExpression)
    case coalesce(VectorExpression, VectorExpression)
    /// With a constant pattern.
    case match(Expression.StringMatch, VectorExpression, Evaluator)
    /// IN, with a constant or a column as the list.
    case contained(VectorExpression, list: VectorExpression)
    /// The body is called for each row where the function has no loop for the kind of the values.
    case function(Function, FunctionBody?, VectorExpression)
    /// With a constant start and length.
    case substring(VectorExpression, start: Evaluator, length: Evaluator)
    /// With a constant length.
    case right(VectorExpression, length: Evaluator)
    /// Any other function of plain values. It is called for each row.
    case call(FunctionBody, [VectorExpression])
    /// The number of rows that a subquery finds. It runs once for all rows, which it tells apart by their number in a slot.
    case rowCount(Subplan, row: Slot)

    enum Function: Sendable {
        case size, tolower, toupper, reverse, abs, sign, tofloat, tointeger, tostring
        case trim(start: Bool, end: Bool)
        case round(places: Int64)
        /// Any other that makes a float of a number.
        case float(@Sendable (Double) -> Double)

        /// Those of one argument, by their names in lower case.
        static let named: [String: Function] = [
            "size": .size, "char_length": .size, "character_length": .size, "tolower": .tolower, "lower": .tolower,
            "toupper": .toupper, "upper": .toupper, "reverse": .reverse, "abs": .abs, "sign": .sign,
            "tofloat": .tofloat, "tointeger": .tointeger, "tostring": .tostring, "round": .round(places: 0),
            "trim": .trim(start: true, end: true), "btrim": .trim(start: true, end: true),
            "ltrim": .trim(start: true, end: false), "rtrim": .trim(start: false, end: true),
        ]
    }

    static func literal(_ value: Value) -> VectorExpression { .constant { _, _ in value } }

    /// The property that it compares with constants, if it does nothing else.
    var comparedProperty: (slot: Slot, key: Int)? {
        guard case .compare(_, .property(let slot, let key), .constant) = self else { return nil }
        return (slot, key)
    }

    /// The property that it reads, if that is all in which rows differ for it.
    var onlyProperty: (slot: Slot, key: Int)? {
        var found: (slot: Slot, key: Int)?
        func readsNothingElse(_ expression: VectorExpression) -> Bool {
            switch expression {
            case .constant: return true
            case .column, .label, .degree, .connected, .rowCount: return false
            case .call(_, let arguments): return arguments.allSatisfy(readsNothingElse)
            case .property(let slot, let key):
                found = found ?? (slot, key)
                return found.map { $0 == (slot, key) } ?? false
            case .not(let a), .isNull(let a), .match(_, let a, _), .function(_, _, let a), .substring(let a, _, _),
                .right(let a, _):
                return readsNothingElse(a)
            case .compare(_, let a, let b), .arithmetic(_, let a, let b), .and(let a, let b), .or(let a, let b),
                .coalesce(let a, let b), .contained(let a, let b):
                return readsNothingElse(a) && readsNothingElse(b)
            case .choice(let a, let b, let c): return readsNothingElse(a) && readsNothingElse(b) && readsNothingElse(c)
            }
        }
        return readsNothingElse(self) ? found : nil
    }

    /// The same with other expressions in place of some columns; nil when it has a subquery, which may read them.
    func replacingColumns(_ replacement: (Slot) -> VectorExpression?) -> VectorExpression? {
        var hasSubquery = false
        func new(_ expression: VectorExpression) -> VectorExpression {
            switch expression {
            case .constant, .property, .label, .degree, .connected: return expression
            case .column(let slot): return replacement(slot) ?? expression
            case .compare(let comparison, let a, let b): return .compare(comparison, new(a), new(b))
            case .arithmetic(let operation, let a, let b): return .arithmetic(operation, new(a), new(b))
            case .not(let a): return .not(new(a))
            case .and(let a, let b): return .and(new(a), new(b))
            case .or(let a, let b): return .or(new(a), new(b))
            case .isNull(let a): return .isNull(new(a))
            case .choice(let a, let b, let c): return .choice(new(a), new(b), new(c))
            case .coalesce(let a, let b): return .coalesce(new(a), new(b))
            case .match(let match, let a, let pattern): return .match(match, new(a), pattern)
            case .contained(let a, let list): return .contained(new(a), list: new(list))
            case .function(let function, let body, let a): return .function(function, body, new(a))
            case .substring(let a, let start, let length): return .substring(new(a), start: start, length: length)
            case .right(let a, let length): return .right(new(a), length: length)
            case .call(let body, let arguments): return .call(body, arguments.map(new))
            case .rowCount:
                hasSubquery = true
                return expression
            }
        }
        let result = new(self)
        return hasSubquery ? nil : result
    }

    /// Whether its rows have their values already.
    var isGiven: Bool {
        switch self {
        case .constant, .column: true
        default: false
        }
    }
}
