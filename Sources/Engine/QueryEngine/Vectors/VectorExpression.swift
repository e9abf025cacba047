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
    /// `n[name]`, with a constant or a column as the name. All rows must have the same one.
    case named(Slot, name: VectorExpression)
    /// An entry of the maps in a slot of values, or a property of the nodes or relationships there.
    case entry(Slot, key: Int)
    case label(Slot, name: Int)
    /// A function of nothing but the labels of a node, or the type of a relationship. It has no vector, but a
    /// ``CodeMemory`` can remember it.
    case ofKind(Slot)
    /// A whole expression that reads nothing but one property, and has no other form. It is computed for each row, unless a
    /// ``CodeMemory`` remembers it.
    case ofProperty(Slot, key: Int, Evaluator, TemporalGrain)
    /// The number of a node's relationships to nodes with these labels, without those that the row has used.
    case degree(Slot, connection: Int, labels: [Int], less: [UsedRelationship] = [])
    /// 1 where a relationship leads from the one node to the other, else 0.
    case connected(Slot, Slot, connection: Int)
    case compare(Expression.Comparison, VectorExpression, VectorExpression)
    case arithmetic(Expression.Arithmetic, VectorExpression, VectorExpression)
    case not(VectorExpression)
    case and(VectorExpression, VectorExpression)
    case or(VectorExpression, VectorExpression)
    case xor(VectorExpression, VectorExpression)
    /// Whether a condition is true for any element of a constant list, or for all. It finds the element in a local variable
    /// of the frame.
    case quantified(isAny: Bool, VectorExpression, local: Int, list: Evaluator)
    /// A quantifier over the columns of a path. Without one, the number of entities for which the condition is true.
    case counted(Expression.Quantifier?, [Round])
    /// `reduce` over the columns of a path, with its first total.
    case reduced(VectorExpression, total: Slot, [Round])
    /// The total so far of such a `reduce`.
    case total(Slot)
    case isNull(VectorExpression)
    /// The second where the first is true, else the third.
    case choice(VectorExpression, VectorExpression, VectorExpression)
    case coalesce(VectorExpression, VectorExpression)
    case match(Expression.StringMatch, VectorExpression, pattern: VectorExpression)
    /// IN, with a constant or a column as the list.
    case contained(VectorExpression, list: VectorExpression)
    /// The same for the nodes in a slot.
    case member(Slot, list: VectorExpression)
    /// The body is called for each row where the function has no loop for the kind of the values.
    case function(Function, FunctionBody?, VectorExpression)
    case substring(VectorExpression, start: VectorExpression, length: VectorExpression)
    case right(VectorExpression, length: VectorExpression)
    /// The distance between two points, by x and y of the one and of the other.
    case distance(isOnEarth: Bool, [VectorExpression])
    /// x or y of the points in a constant or a column.
    case coordinate(isX: Bool, PointValue.System, of: VectorExpression)
    /// Any other function of plain values. It is called for each row.
    case call(FunctionBody, [VectorExpression])
    /// The number of rows that a subquery finds. It runs once for all rows, which it tells apart by their number in a slot.
    /// With a semi-join it only tells none from some, and it may have no subplan for the rows before the set is made.
    case rowCount(Subplan?, row: Slot, SemiJoin?)

    enum Function: Sendable {
        case size, tolower, toupper, reverse, abs, sign, tofloat, tointeger, tostring
        case trim(start: Bool, end: Bool)
        case round(places: Int64)
        /// With a constant search text and replacement.
        case replace(Evaluator, by: Evaluator)
        /// One of the parts that `split` makes, with a constant delimiter and index.
        case part(Evaluator, splitBy: Evaluator)
        /// Their number, and whether a constant is one of them.
        case partCount(splitBy: Evaluator)
        case hasPart(Evaluator, splitBy: Evaluator)
        /// A component of the dates or times in a property.
        case component(TemporalComponent)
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

    /// Whether a test holds for all expressions whose vectors it needs.
    func allOperands(_ test: (VectorExpression) -> Bool) -> Bool {
        switch self {
        case .constant, .column, .property, .entry, .label, .ofKind, .ofProperty, .degree, .connected, .rowCount,
            .total:
            true
        case .counted(_, let rounds): rounds.allSatisfy { test(.column($0.column)) && test($0.body) }
        case .reduced(let start, _, let rounds): test(start) && test(.counted(nil, rounds))
        case .call(_, let arguments), .distance(_, let arguments): arguments.allSatisfy(test)
        case .named(let slot, let a), .member(let slot, let a): test(.column(slot)) && test(a)
        case .not(let a), .isNull(let a), .function(_, _, let a), .quantified(_, let a, _, _),
            .coordinate(_, _, let a):
            test(a)
        case .compare(_, let a, let b), .arithmetic(_, let a, let b), .and(let a, let b), .or(let a, let b),
            .xor(let a, let b), .coalesce(let a, let b), .contained(let a, let b), .match(_, let a, let b),
            .right(let a, let b):
            test(a) && test(b)
        case .choice(let a, let b, let c), .substring(let a, let b, let c): test(a) && test(b) && test(c)
        }
    }

    var isProperty: Bool { if case .property = self { true } else { false } }

    /// Whether a part of it makes a value or a text for each row.
    var goesRowByRow: Bool {
        switch self {
        case .ofProperty, .call, .function(.tostring, _, _): true
        default: !allOperands { !$0.goesRowByRow }
        }
    }

    /// The property that it reads, if that is all in which rows differ for it. The key is nil for labels or a type.
    var onlyInput: (slot: Slot, key: Int?)? {
        var found: (slot: Slot, key: Int?)?
        func isOnly(_ slot: Slot, _ key: Int?) -> Bool {
            found = found ?? (slot, key)
            return found?.slot == slot && found?.key == key
        }
        func readsNothingElse(_ expression: VectorExpression) -> Bool {
            switch expression {
            case .column, .entry, .label, .degree, .connected, .rowCount: false
            case .property(let slot, let key), .ofProperty(let slot, let key, _, _): isOnly(slot, key)
            case .ofKind(let slot): isOnly(slot, nil)
            default: expression.allOperands(readsNothingElse)
            }
        }
        return readsNothingElse(self) ? found : nil
    }

    /// The same with other expressions in place of some columns; nil when a part needs such a column itself, or may.
    func replacingColumns(_ replacement: (Slot) -> VectorExpression?) -> VectorExpression? {
        var needsColumn = false
        func newRound(_ round: Round) -> Round { Round(column: round.column, body: new(round.body)) }
        func new(_ expression: VectorExpression) -> VectorExpression {
            switch expression {
            case .constant, .property, .label, .ofKind, .ofProperty, .degree, .connected, .total: return expression
            case .counted(let quantifier, let rounds): return .counted(quantifier, rounds.map(newRound))
            case .reduced(let start, let total, let rounds):
                return .reduced(new(start), total: total, rounds.map(newRound))
            case .column(let slot): return replacement(slot) ?? expression
            case .compare(let comparison, let a, let b): return .compare(comparison, new(a), new(b))
            case .arithmetic(let operation, let a, let b): return .arithmetic(operation, new(a), new(b))
            case .named(_, let given), .coordinate(_, _, let given):
                if case .column(let own) = given, replacement(own) != nil { needsColumn = true }
                return expression
            case .not(let a): return .not(new(a))
            case .and(let a, let b): return .and(new(a), new(b))
            case .or(let a, let b): return .or(new(a), new(b))
            case .xor(let a, let b): return .xor(new(a), new(b))
            case .quantified(let isAny, let a, let local, let list):
                return .quantified(isAny: isAny, new(a), local: local, list: list)
            case .isNull(let a): return .isNull(new(a))
            case .choice(let a, let b, let c): return .choice(new(a), new(b), new(c))
            case .coalesce(let a, let b): return .coalesce(new(a), new(b))
            case .match(let match, let a, let pattern): return .match(match, new(a), pattern: new(pattern))
            case .contained(let a, let list): return .contained(new(a), list: new(list))
            case .member(let slot, let list): return .member(slot, list: new(list))
            case .function(let function, let body, let a): return .function(function, body, new(a))
            case .substring(let a, let start, let length):
                return .substring(new(a), start: new(start), length: new(length))
            case .right(let a, let length): return .right(new(a), length: new(length))
            case .call(let body, let arguments): return .call(body, arguments.map(new))
            case .distance(let isOnEarth, let coordinates): return .distance(isOnEarth: isOnEarth, coordinates.map(new))
            case .entry(let slot, _):
                if replacement(slot) != nil { needsColumn = true }
                return expression
            case .rowCount:
                needsColumn = true
                return expression
            }
        }
        let result = new(self)
        return needsColumn ? nil : result
    }

    /// Whether a projection is faster without it.
    var isNoFasterThanRows: Bool { if case .ofProperty = self { true } else { isGiven } }

    /// Whether its rows have their values already.
    var isGiven: Bool {
        switch self {
        case .constant, .column: true
        default: false
        }
    }
}
