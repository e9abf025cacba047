internal import Cypher
internal import GraphModel

extension MatchPlanner {
    /// Takes the conditions on each two elements of a variable length that follow one another, such as
    /// `all(i IN range(0, size(r) - 2) WHERE r[i].at < r[i + 1].at)`. The walk then ends where one fails.
    ///
    /// - Parameter isReversed: whether the walk begins at the end of the pattern.
    mutating func settlePairs(_ tests: inout Step.HopTests, of edge: Int, isReversed: Bool) {
        guard planner.context.allows(.pathPredicatePushdown) else { return }
        let lists = WalkLists(
            path: graph.paths.first { $0.edges == [edge] }?.name, relationships: graph.edges[edge].name)
        for (index, condition) in conditions.enumerated() where !condition.isSettled {
            guard let pair = lists.testOfPairs(condition.expression, avoiding: graph.names.subtracting(available))
            else {
                continue
            }
            let previous = tests.previous ?? planner.context.slot(.relationship)
            let slots = pair.isOfNodes ? [tests.from, tests.to] : [previous, tests.relationship]
            var compiler = planner.compiler()
            compiler.substitutions = pair.elements.map { ($0.expression, slots[$0.isSecond != isReversed ? 1 : 0]) }
            // What is wrong with the condition shows when it is compiled as it stands.
            guard let test = try? compiler.compilePredicate(pair.predicate), !test.isRandom,
                test.slots.isSuperset(of: slots)
            else { continue }
            tests.conditions.append(test)
            planner.context.record(.pathPredicatePushdown)
            if !pair.isOfNodes { tests.previous = previous }
            conditions[index].isSettled = true
        }
    }
}

/// Recognises the lists of one variable length in expressions.
struct WalkLists {
    /// The name of a path that has nothing else.
    let path: String?
    let relationships: String

    struct PairTest {
        let predicate: Expression
        let isOfNodes: Bool
        /// Where the predicate reads the first element of the pair, or the second.
        let elements: [(expression: Expression, isSecond: Bool)]
    }

    /// An element of one of the lists, at the loop's variable plus a number.
    private typealias Element = (expression: Expression, isNode: Bool, shift: Int)

    /// nil unless the condition tests all pairs, and reads its variable and the unknown names in no other way.
    func testOfPairs(_ condition: Expression, avoiding unknown: Set<String>) -> PairTest? {
        guard case .quantifier(let quantifier, let variable, let range, let predicate) = condition.kind,
            quantifier == .all || quantifier == .none, variable != path, variable != relationships,
            case .function("range", false, let bounds) = range.kind, bounds.count == 2,
            case .literal(.integer(let first)) = bounds[0].kind, let last = beyondHopCount(bounds[1]),
            let elements = elements(in: predicate, at: variable, unknown.union([variable])),
            let (_, isNode, shift) = elements.min(by: { $0.shift < $1.shift }),
            elements.allSatisfy({ $0.isNode == isNode && $0.shift <= shift + 1 }),
            // The first pair begins at 0, and the last one two before the size of the list.
            first == -shift, last + shift == (isNode ? -1 : -2)
        else { return nil }
        return PairTest(
            predicate: quantifier == .all ? predicate : Expression(.not(predicate), at: predicate.offset),
            isOfNodes: isNode, elements: elements.map { ($0.expression, $0.shift > shift) })
    }

    /// By how much a value such as `size(r) - 2` exceeds the number of hops; nil for other values.
    private func beyondHopCount(_ value: Expression) -> Int? {
        let (size, shift) = value.shifted
        guard case .function(let name, false, let arguments) = size.kind, arguments.count == 1 else { return nil }
        if name == "length", case .variable(let own) = arguments[0].kind, own == path { return shift }
        guard name == "size", let isNode = arguments[0].listsNodes(ofPath: path, relationships: relationships) else {
            return nil
        }
        return isNode ? shift + 1 : shift
    }

    private func elements(in expression: Expression, at variable: String, _ unknown: Set<String>) -> [Element]? {
        if expression.variables.isDisjoint(with: unknown) { return [] }
        switch expression.kind {
        case .subscripted(let list, let index):
            guard let isNode = list.listsNodes(ofPath: path, relationships: relationships),
                case .variable(variable) = index.shifted.base.kind
            else { return nil }
            return [(expression, isNode, index.shifted.shift)]
        case .property, .not, .negate, .and, .or, .xor, .compare, .arithmetic, .in, .stringMatch, .isNull, .hasLabels,
            .function, .conditional:
            let parts = expression.children.compactMap { elements(in: $0, at: variable, unknown) }
            return parts.count == expression.children.count ? parts.flatMap { $0 } : nil
        default: return nil
        }
    }
}

extension Expression {
    /// The two parts of `base + 1` or `base - 2`. Another expression is its own base.
    fileprivate var shifted: (base: Expression, shift: Int) {
        guard case .arithmetic(let operation, let base, let number) = kind, operation == .add || operation == .subtract,
            case .literal(.integer(let shift)) = number.kind, 0...2 ~= shift
        else { return (self, 0) }
        return (base, Int(operation == .add ? shift : -shift))
    }
}
