internal import Cypher
internal import GraphModel

extension [Clause] {
    /// Lets `MATCH p = (a)-[*]->(b) RETURN … ORDER BY length(p) LIMIT 3` ask for the three shortest paths between its ends.
    /// The rows are still sorted, since there may be several pairs of ends.
    ///
    /// - Parameter hasVariables: whether the clauses see variables from outside.
    func selectingShortestPaths(hasVariables: Bool, _ context: PlanContext) -> [Clause] {
        var result = self
        for index in indices {
            guard case .match(var parts, optional: false) = self[index].kind, parts.count == 1 else { continue }
            var (next, conditions) = (dropFirst(index + 1), [Expression]())
            if case .filter(let condition)? = next.first?.kind {
                (next, conditions) = (next.dropFirst(), condition.conjuncts)
            }
            guard let count = next.first?.projection?.shortestPathCount(of: parts[0]),
                // A list from outside may give the relationships.
                !hasVariables || parts[0].relationships.first?.variable == nil
            else { continue }
            let others = conditions.filter { !parts[0].isTestOfEachElement($0) }
            guard parts[0].isLongWayBetweenFewNodes(others, after: self[..<index]),
                context.applies(.shortestPathSelection)
            else { continue }
            // The selector must see these, or it would choose paths that they drop.
            let ofEach = conditions.filter(parts[0].isTestOfEachElement)
            parts[0].conditions = ofEach
            parts[0].selector = PathSelector(count: count, countsGroups: false)
            result[index] = Clause(kind: .match(parts, optional: false), offset: self[index].offset)
        }
        return result
    }
}

extension Projection {
    /// The number of the shortest paths that it keeps, if it keeps no others.
    fileprivate func shortestPathCount(of part: PatternPart) -> Expression? {
        guard order.count == 1, !order[0].isDescending, !isDistinct, skip == nil,
            case .literal(.integer(1...1000))? = limit?.kind, !items.contains(where: \.expression.containsAggregate)
        else { return nil }
        func aliased(_ expression: Expression) -> Expression? {
            guard case .variable(let name) = expression.kind else { return nil }
            return items.first { $0.hasAlias && codeUnitsEqual($0.name, name) }?.expression
        }
        let item = aliased(order[0].expression)
        guard case .function(let function, false, let arguments) = (item ?? order[0].expression).kind,
            arguments.count == 1, item != nil || aliased(arguments[0]) == nil,
            case .variable(let name) = arguments[0].kind,
            let counted = ["length": part.pathVariable, "size": part.relationships.first?.variable][function] ?? nil
        else { return nil }
        return codeUnitsEqual(name, counted) ? limit : nil
    }
}

extension PatternPart {
    fileprivate func isTestOfEachElement(_ condition: Expression) -> Bool {
        let name = relationships.first?.variable
        guard let each = condition.testOfEach(path: pathVariable, relationships: name ?? "") else { return false }
        return each.predicate.variables == [each.variable] && !each.predicate.looksAroundOrIsRandom
    }

    /// Whether it is one variable length with many paths, and only its ends have conditions. Between many ends, following
    /// all paths may take less time than a selection.
    fileprivate func isLongWayBetweenFewNodes(_ conditions: [Expression], after earlier: ArraySlice<Clause>) -> Bool {
        guard selector == nil, shortest == .none, relationships.count == 1, self.conditions.isEmpty,
            let length = relationships[0].length, length.maximum ?? .max >= 5, length.minimum ?? 1 <= 1,
            relationships[0].repeated == nil, relationships[0].expressions.isEmpty
        else { return false }
        let known = QueryBody(branches: [Array(earlier)], unionIsDistinct: false, offset: offset).mentionedNames
        let inner = Set([pathVariable, relationships[0].variable].compactMap { $0 })
        guard known.isDisjoint(with: inner),
            (conditions + expressions).allSatisfy({ $0.variables.isDisjoint(with: inner) && !$0.looksAroundOrIsRandom })
        else { return false }
        return nodes.allSatisfy { node in
            guard node.properties == nil else { return true }
            guard let name = node.variable else { return false }
            return known.contains(name) || conditions.contains { $0.isEquality(of: name) }
        }
    }
}

extension PatternRelationship {
    fileprivate var expressions: [Expression] { (properties.map { [$0] } ?? []) + (typeExpression?.expressions ?? []) }
}

extension Expression {
    var looksAroundOrIsRandom: Bool { first { $0.looksAround || $0.isRandom } != nil }

    /// Whether it compares a stored value of this variable with another value.
    fileprivate func isEquality(of name: String) -> Bool {
        guard case .compare(.equal, let a, let b) = kind else { return false }
        return [a, b].contains { $0.isStoredValue && $0.variables == [name] }
    }
}
