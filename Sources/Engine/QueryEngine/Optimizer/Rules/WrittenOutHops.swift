internal import Cypher
internal import GraphModel

extension [Clause] {
    /// Turns a short fixed length into single hops where its list serves only to compare each two of them in a row. So
    /// `-[r:F*3]->` with `all(i IN range(0, size(r) - 2) WHERE r[i].at < r[i + 1].at)` runs in batches, not node by node.
    ///
    /// The clauses must see no variables from outside.
    func writingOutHops() -> [Clause] {
        var result = self
        for index in indices.dropLast() {
            guard case .match(let parts, optional: false) = self[index].kind, parts.count == 1,
                case .filter(let condition) = self[index + 1].kind,
                let (part, conditions, list) = parts[0].writingOutHops(condition.conjuncts),
                let filter = Expression.all(of: conditions)
            else { continue }
            let written = [
                Clause(kind: .match([part], optional: false), offset: self[index].offset),
                Clause(kind: .filter(filter), offset: self[index + 1].offset),
            ]
            let others = [Clause](result[..<index] + result[(index + 2)...])
            let named = QueryBody(branches: [others], unionIsDistinct: false, offset: 0).mentionedNames
            let own = QueryBody(branches: [written], unionIsDistinct: false, offset: 0).mentionedNames
            guard !own.contains(list), !named.contains(list),
                named.isDisjoint(with: part.names.subtracting(parts[0].names)),
                others.allSatisfy(\.namesAllThatItUses)
            else { continue }
            result[index...index + 1] = written[...]
        }
        return result
    }
}

extension Clause {
    /// Whether ``QueryBody/mentionedNames`` has every variable that it reads or declares.
    fileprivate var namesAllThatItUses: Bool {
        switch kind {
        case .match, .filter: true
        case .with, .return: !includesAll
        default: false
        }
    }
}

extension PatternPart {
    /// nil unless its first variable length has 2 to 4 hops, and a condition compares each two of them.
    fileprivate func writingOutHops(_ conditions: [Expression]) -> (PatternPart, [Expression], list: String)? {
        guard pathVariable == nil, selector == nil, shortest == .none,
            let place = relationships.firstIndex(where: { $0.length != nil }), case let walk = relationships[place],
            let list = walk.variable, let count = walk.length?.minimum, walk.length?.maximum == count, 2...4 ~= count,
            walk.repeated == nil, walk.properties == nil, walk.typeExpression == nil
        else { return nil }
        let hops = (0..<count).map { "\(list)[\($0)]" }
        let between = hops.dropFirst().map { "startOf(\($0))" }
        let taken = (conditions + expressions).reduce(names) { $0.union($1.variables) }
        guard taken.isDisjoint(with: hops + between) else { return nil }
        var part = self
        part.relationships[place...place] = hops.map(walk.hop(named:))[...]
        part.nodes.insert(contentsOf: between.map { .named($0, at: walk.offset) }, at: place + 1)
        let lists = WalkLists(path: nil, relationships: list)
        let tests = conditions.map { lists.testOfPairs($0, avoiding: [list]) }
        guard tests.contains(where: { $0 != nil }) else { return nil }
        let written = zip(conditions, tests).flatMap { condition, test -> [Expression] in
            guard let test else { return [condition] }
            let each = zip(hops, hops.dropFirst()).compactMap { test.predicate.reading($0, $1, as: test) }
            return each.count == count - 1 && test.predicate.first(where: \.isRandom) == nil ? each : [condition]
        }
        return (part, written, list)
    }
}

extension Expression {
    /// The same with two variables in place of the two elements; nil where one of these is within a CASE.
    fileprivate func reading(_ first: String, _ second: String, as test: WalkLists.PairTest) -> Expression? {
        func element(_ expression: Expression) -> (expression: Expression, isSecond: Bool)? {
            test.elements.first { $0.expression.isSame(as: expression) }
        }
        if let (_, isSecond) = element(self) { return Expression(.variable(isSecond ? second : first), at: offset) }
        if self.first(where: { element($0) != nil }) == nil { return self }
        let new = children.compactMap { $0.reading(first, second, as: test) }
        guard new.count == children.count else { return nil }
        guard case .arithmetic(let operation, _, _) = kind else { return with(children: new) }
        return Expression(.arithmetic(operation, new[0], new[1]), at: offset)
    }
}
