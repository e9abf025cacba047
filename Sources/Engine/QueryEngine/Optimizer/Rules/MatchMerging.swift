internal import Cypher
internal import GraphModel

// Makes one MATCH of several that follow one another, so that the planner may begin at any of their elements.

extension [Clause] {
    /// - Parameter hasVariables: whether the clauses see variables from outside.
    func joiningMatches(hasVariables: Bool, _ context: PlanContext) -> [Clause] {
        guard context.allows(.matchMerging) else { return self }
        var result: [Clause] = []
        var index = 0
        while index < count {
            guard var match = PlainMatch(self[index...]) else {
                result.append(self[index])
                index += 1
                continue
            }
            index = match.end
            var passing: Clause?
            while passing == nil {
                // Only at the beginning is it known which names a WITH ends.
                let kept = result.isEmpty && !hasVariables ? dropFirst(index).first?.passedNames : nil
                guard let next = PlainMatch(dropFirst(kept == nil ? index : index + 1)),
                    let joined = match.joined(with: next)
                else { break }
                if let kept {
                    guard kept.isSubset(of: match.names),
                        next.mentioned.isDisjoint(with: match.names.subtracting(kept)),
                        // `*` would show the columns in another order.
                        !self[next.end...].contains(where: \.includesAll)
                    else { break }
                    passing = Clause(passing: kept.union(next.names), at: self[index].offset)
                }
                (match, index) = (joined, next.end)
                context.record(.matchMerging)
            }
            result += match.clauses + [passing].compactMap { $0 }
        }
        return result
    }
}

/// A MATCH without selectors and shortest paths, with its WHERE.
private struct PlainMatch {
    var parts: [PatternPart]
    var filter: Expression?
    let offset: Int
    /// The index of the clause behind it.
    let end: Int

    /// Planning compares each element with every other.
    private static let nodeCountMaximum = 16

    init?(_ clauses: ArraySlice<Clause>) {
        guard let first = clauses.first, case .match(let parts, optional: false) = first.kind,
            parts.allSatisfy({ $0.selector == nil && $0.shortest == .none })
        else { return nil }
        if case .filter(let condition)? = clauses.dropFirst().first?.kind { filter = condition }
        (self.parts, offset, end) = (parts, first.offset, clauses.startIndex + (filter == nil ? 1 : 2))
    }

    var clauses: [Clause] {
        [Clause(kind: .match(parts, optional: false), offset: offset)]
            + (filter.map { [Clause(kind: .filter($0), offset: $0.offset)] } ?? [])
    }

    var names: Set<String> { parts.reduce(into: []) { $0.formUnion($1.names) } }
    var mentioned: Set<String> { QueryBody(branches: [clauses], unionIsDistinct: false, offset: 0).mentionedNames }

    /// nil when one MATCH would mean something else, could fail where the two do not, or is likely to be slower.
    func joined(with next: PlainMatch) -> PlainMatch? {
        guard (parts + next.parts).reduce(0, { $0 + $1.nodes.count }) <= Self.nodeCountMaximum, hasPlainConditions,
            next.hasPlainConditions || isBareNode, (filter?.depth ?? 0) < 64, !comparesElements,
            // What both name is a node in both. This one reads nothing that only the next one declares.
            mentioned.intersection(next.names).allSatisfy({ isNode($0) && next.isNode($0) }),
            // A repeated pattern can read only what earlier clauses have found.
            next.repeatedExpressions.allSatisfy({ $0.variables.isDisjoint(with: names) })
        else { return nil }
        var joined = self
        let number = (parts.last?.matchNumber ?? 0) + 1
        for var part in next.parts {
            part.matchNumber += number
            joined.parts.append(part)
        }
        joined.filter = Expression.all(of: [filter, next.filter].compactMap { $0 })
        return joined
    }

    private func isNode(_ name: String) -> Bool { parts.contains { $0.hasNode(name) } }

    /// Whether a condition such as `a.x = b.x` may leave few rows. The planner has no estimate for that, and might follow
    /// the next pattern first.
    private var comparesElements: Bool {
        let own = names
        return (filter?.conjuncts ?? []).contains { condition in
            if case .compare(.notEqual, _, _) = condition.kind { return false }
            return condition.variables.intersection(own).count > 1
        }
    }

    /// Whether it only says which label a node has.
    private var isBareNode: Bool {
        filter == nil && parts.count == 1 && parts[0].relationships.isEmpty && parts[0].expressions.isEmpty
    }

    private var repeatedExpressions: [Expression] {
        parts.flatMap(\.relationships).flatMap { $0.repeated?.expressions ?? [] }
    }

    private var hasPlainConditions: Bool {
        (filter?.isPlainCondition ?? true)
            && parts.flatMap(\.expressions).allSatisfy { expression in
                guard case .map(let entries) = expression.kind else { return expression.isPlainCondition }
                return entries.allSatisfy(\.value.isPlainValue)
            }
    }
}

extension Clause {
    /// The variables of a WITH that does nothing but keep them; nil for other clauses.
    fileprivate var passedNames: Set<String>? {
        guard case .with(let projection) = kind, !projection.isDistinct, !projection.includesAll,
            projection.order.isEmpty, projection.skip == nil, projection.limit == nil,
            projection.items.allSatisfy({ $0.expression.isVariable && !$0.hasAlias }),
            case let names = Set(projection.items.map(\.name)), names.count == projection.items.count
        else { return nil }
        return names
    }

    /// A WITH that keeps these variables.
    fileprivate init(passing names: Set<String>, at offset: Int) {
        let items = names.sorted().map {
            Projection.Item(expression: Expression(.variable($0), at: offset), name: $0, hasAlias: false)
        }
        let projection = Projection(
            isDistinct: false, includesAll: false, items: items, order: [], skip: nil, limit: nil)
        self.init(kind: .with(projection), offset: offset)
    }

    var includesAll: Bool {
        switch kind {
        case .with(let projection), .return(let projection): projection.includesAll
        default: false
        }
    }
}
