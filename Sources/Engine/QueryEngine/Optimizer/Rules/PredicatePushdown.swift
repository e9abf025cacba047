internal import Cypher
internal import GraphModel

// Gives a condition to the earliest MATCH that has all that it reads. An index or a join may serve it there.

extension [Clause] {
    /// So many clauses back a condition may move.
    private static let distanceMaximum = 16

    func pushingDownPredicates(hasVariables: Bool, _ context: PlanContext) -> [Clause] {
        reduce(into: []) { result, clause in
            guard case .filter(let condition) = clause.kind else { return result.append(clause) }
            let left = result.moveToEarlierMatches(condition.conjuncts, hasVariables: hasVariables, context)
            let rest = left.count == condition.conjuncts.count ? condition : Expression.all(of: left)
            if let rest { result.append(Clause(kind: .filter(rest), offset: clause.offset)) }
        }
    }

    /// Moves the parts of the last clause's WHERE that can move, and returns the others.
    ///
    /// - Parameter hasVariables: whether the clauses see variables from outside.
    private mutating func moveToEarlierMatches(_ conditions: [Expression], hasVariables: Bool, _ context: PlanContext)
        -> [Expression]
    {
        // The WHERE of an OPTIONAL MATCH decides about nulls, not about rows.
        if case .match(_, optional: true)? = last?.kind { return conditions }
        var left: [Expression] = []
        for condition in conditions {
            if !hasVariables { requireMatches(for: condition, context) }
            if context.allows(.predicatePushdown),
                let place = earliestPlace(
                    of: condition, isBehindOthers: !left.isEmpty, movesWalks: context.allows(.pathPredicatePushdown)),
                add(place.condition, toMatchAt: place.index)
            {
                context.record(.predicatePushdown)
            } else {
                left.append(condition)
            }
        }
        return left
    }

    /// Makes a plain MATCH of each OPTIONAL MATCH whose row of nulls does not pass a condition of the last clause's WHERE.
    private mutating func requireMatches(for written: Expression, _ context: PlanContext) {
        guard written.isPlainCondition, var condition = last?.reading(written, isOwner: true) else { return }
        for index in indices.dropLast().suffix(Self.distanceMaximum).reversed() {
            if case .match(let parts, optional: true) = self[index].kind,
                parts.flatMap(\.names).contains(where: { condition.rejectsNull(in: $0) && isNew($0, at: index) }),
                context.applies(.outerJoinSimplification)
            {
                self[index] = Clause(kind: .match(parts, optional: false), offset: self[index].offset)
            }
            guard let earlier = self[index].reading(condition, isOwner: false) else { return }
            condition = earlier
        }
    }

    /// Whether it is certain that the clauses before this index leave no variable of this name.
    private func isNew(_ name: String, at end: Int) -> Bool {
        for clause in self[..<end].reversed() {
            switch clause.kind {
            case .with(let projection):
                if projection.source(of: name) == nil { return true }
                if clause.declares(name) { return false }
            case .match(let parts, _): if parts.contains(where: { $0.names.contains(name) }) { return false }
            case .unwind, .filter: if clause.declares(name) { return false }
            default: return false
            }
        }
        return true
    }

    /// The index of the MATCH, and the condition with the names that hold there.
    private func earliestPlace(
        of written: Expression, isBehindOthers: Bool, movesWalks: Bool
    ) -> (index: Int, condition: Expression)? {
        guard written.isPlainCondition || movesWalks && written.walkOfCondition != nil,
            var condition = last?.reading(written, isOwner: true)
        else { return nil }
        var place: (index: Int, condition: Expression)?
        // A variable that is no entity may be no map or list either. An earlier condition may guard against that.
        var isGuarded = isBehindOthers
        for index in indices.dropLast().suffix(Self.distanceMaximum).reversed() {
            if case .filter? = dropFirst(index + 2).first?.kind { isGuarded = true }
            var names = condition.variables
            let walk = condition.walkOfCondition.flatMap { names.remove($0) }
            if walk.map(self[index].findsWalk) ?? names.contains(where: self[index].finds),
                names.allSatisfy({ isDeclared($0, upTo: index, asEntity: isGuarded) })
            {
                place = (index, condition)
            }
            guard let earlier = self[index].reading(condition, isOwner: false) else { break }
            condition = earlier
        }
        return place
    }

    /// Whether a clause up to this index gives the variable the value that it has behind that index.
    private func isDeclared(_ name: String, upTo end: Int, asEntity: Bool) -> Bool {
        let variable = Expression(.variable(name), at: 0)
        for clause in self[...end].suffix(Self.distanceMaximum).reversed() {
            if clause.finds(name) || !asEntity && clause.declares(name) { return true }
            if case .with(let projection) = clause.kind, projection.source(of: name)?.isSame(as: variable) != true {
                return false
            }
        }
        return false
    }

    /// Returns false when the WHERE of the MATCH takes no more conditions.
    private mutating func add(_ condition: Expression, toMatchAt index: Int) -> Bool {
        guard case .filter(let own) = self[index + 1].kind else {
            insert(Clause(kind: .filter(condition), offset: condition.offset), at: index + 1)
            return true
        }
        // Conditions may come from many clauses, and each makes the expression deeper.
        guard own.depth < 64, let both = Expression.all(of: [own, condition]) else { return false }
        self[index + 1] = Clause(kind: .filter(both), offset: self[index + 1].offset)
        return true
    }
}

extension Clause {
    /// Whether it is a MATCH that has this node or single relationship in each of its rows.
    fileprivate func finds(_ name: String) -> Bool {
        guard case .match(let parts, optional: false) = kind else { return false }
        return parts.contains { part in
            part.hasNode(name)
                || part.shortest == .none
                    && part.relationships.contains { $0.length == nil && codeUnitsEqual($0.variable ?? "", name) }
        }
    }

    /// Whether it is an UNWIND, WITH or CALL that names this variable for the clauses behind it.
    fileprivate func declares(_ name: String) -> Bool {
        switch kind {
        case .unwind(_, let variable): codeUnitsEqual(variable, name)
        case .with(let projection): projection.items.contains { codeUnitsEqual($0.name, name) }
        case .call(let call): call.yields?.contains { codeUnitsEqual($0.variable, name) } ?? false
        default: false
        }
    }

    /// A condition of the same kind that keeps the same rows before the clause as this one does behind it; nil when there is none.
    ///
    /// - Parameter isOwner: whether the condition is in the clause's own WHERE.
    fileprivate func reading(_ condition: Expression, isOwner: Bool) -> Expression? {
        switch kind {
        case .match, .filter, .unwind: return condition
        case .with(let projection) where projection.skip == nil && projection.limit == nil:
            let seesEarlier =
                isOwner && !projection.isDistinct && !projection.items.contains(where: \.expression.containsAggregate)
            func source(_ name: String, _ variable: Expression) -> Expression? {
                projection.source(of: name) ?? (seesEarlier ? variable : nil)
            }
            guard condition.isPlainCondition else { return condition.replacingVariablesOfWalkCondition(source) }
            return condition.replacingVariables(source).flatMap { $0.isPlainCondition ? $0 : nil }
        default: return nil
        }
    }
}

extension Projection {
    /// The expression that gives a variable its value; nil when the variable ends here.
    fileprivate func source(of name: String) -> Expression? {
        items.first { codeUnitsEqual($0.name, name) }?.expression
            ?? (includesAll ? Expression(.variable(name), at: 0) : nil)
    }
}

extension Expression {

    /// A plain condition with other expressions in place of its variables; nil when one of them has none.
    fileprivate func replacingVariables(_ replacement: (String, Expression) -> Expression?) -> Expression? {
        if isConstant { return self }
        if case .variable(let name) = kind {
            // An error names the place where the condition has the variable.
            return replacement(name, self).map { $0.isVariable ? Expression($0.kind, at: offset) : $0 }
        }
        let new = children.compactMap { $0.replacingVariables(replacement) }
        return new.count == children.count ? with(children: new) : nil
    }

    /// The same operator or function with other operands; nil unless a plain condition may have it.
    func with(children new: [Expression]) -> Expression? {
        let replaced: Kind? =
            switch kind {
            case .and: .and(new[0], new[1])
            case .or: .or(new[0], new[1])
            case .xor: .xor(new[0], new[1])
            case .not: .not(new[0])
            case .stringMatch(let match, _, _): .stringMatch(match, new[0], new[1])
            case .in: .in(new[0], new[1])
            case .compare(let comparison, _, _): .compare(comparison, new[0], new[1])
            case .isNull: .isNull(new[0])
            case .hasLabels(_, let labels): .hasLabels(new[0], labels)
            case .property(_, let key, let missing): .property(new[0], key: key, missing: missing)
            case .function(let name, let distinct, _): .function(name, distinct: distinct, new)
            default: nil
            }
        return replaced.map { Expression($0, at: offset) }
    }
}
