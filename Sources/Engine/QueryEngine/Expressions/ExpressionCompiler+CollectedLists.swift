internal import Cypher
internal import GraphModel

/// A list that an aggregation collects. Later expressions may let that aggregation count elements for them. If nothing else
/// reads the list, it is not made.
struct CollectedList {
    /// The argument of `collect`, which cannot fail.
    let element: Expression
    let isDistinct: Bool
    /// The variables before the aggregation.
    let scope: Scope
    /// The grouping keys that cannot fail, by their slots.
    let keys: [Slot: Expression]
    /// What the aggregation has to count as well.
    var counts: [Step.Aggregate] = []
}

extension Planner {
    /// - Parameter written: the keys and aggregates as the query has them, with their slots.
    func noteCollectedLists(
        _ aggregates: [Step.Aggregate], _ keys: [(expression: Compiled, slot: Slot)],
        _ written: [(expression: Expression, slot: Slot)]
    ) {
        for aggregate in aggregates where aggregate.function == .collect && aggregate.argument?.mayFail == false {
            guard let element = written.first(where: { $0.slot == aggregate.slot })?.expression.children.first else {
                continue
            }
            let plain = written.filter { item in keys.contains { $0.slot == item.slot && !$0.expression.mayFail } }
            context.collectedLists[aggregate.slot] = CollectedList(
                element: element, isDistinct: aggregate.isDistinct, scope: scope,
                keys: Dictionary(uniqueKeysWithValues: plain.map { ($0.slot, $0.expression) }))
        }
    }

    /// Adds to the planner's own aggregations what later expressions have asked of their lists.
    func addCountsOfCollectedLists() {
        guard !context.collectedLists.isEmpty else { return }
        for case (let index, .aggregate(let keys, let aggregates)) in steps.enumerated() {
            let counts = aggregates.flatMap { context.collectedLists.removeValue(forKey: $0.slot)?.counts ?? [] }
            if !counts.isEmpty { steps[index] = .aggregate(keys: keys, aggregates: aggregates + counts) }
        }
    }
}

extension ExpressionCompiler {
    /// Answers a quantifier over a ``CollectedList`` by two counts; nil where that is not possible.
    mutating func counted(
        _ quantifier: Expression.Quantifier, _ variable: String, _ list: Expression, _ condition: Expression
    ) -> Predicate? {
        guard let (slot, test) = test(condition, ofEach: variable, in: list, countsRepeats: quantifier == .single),
            let hits = count(quantifier == .all ? Expression(.not(test), at: test.offset) : test, in: slot),
            let unknown = count(Expression(.isNull(test), at: test.offset), in: slot)
        else { return nil }
        return { frame, row in
            quantifier.truth(hitCount: frame.count(hits, row), hasUnknown: frame.count(unknown, row) > 0)
        }
    }

    /// The same for `value IN list`.
    mutating func counted(_ value: Expression, in list: Expression) -> Predicate? {
        let variable = "  element at \(list.offset)"
        let equality = Expression(
            .compare(.equal, Expression(.variable(variable), at: list.offset), value), at: list.offset)
        return counted(.any, variable, list, equality)
    }

    /// The same for the size of `[x IN list WHERE …]`.
    mutating func counted(size comprehension: Expression) -> Evaluator? {
        guard substitution(comprehension) == nil,
            case .listComprehension(let variable, let list, let condition?, let result) = comprehension.kind,
            // The results are not computed, so they must be such that this cannot fail.
            result.map({
                test(Expression(.isNull($0), at: $0.offset), ofEach: variable, in: list, countsRepeats: true) != nil
            }) ?? true,
            let (slot, test) = test(condition, ofEach: variable, in: list, countsRepeats: true)
        else { return nil }
        return count(test, in: slot).map { read($0) }
    }

    /// The slot of a collected list, and a condition on its elements as one on the rows that are collected.
    ///
    /// - Parameter countsRepeats: whether it matters how often an element occurs.
    private func test(
        _ condition: Expression, ofEach variable: String, in list: Expression, countsRepeats: Bool
    ) -> (Slot, Expression)? {
        guard !context.collectedLists.isEmpty, !context.isWrite, !context.commitsParts, locals.isEmpty,
            condition.isPlainCondition, let slot = slot(of: list), let collected = context.collectedLists[slot],
            !(collected.isDistinct && countsRepeats)
        else { return nil }
        func type(of part: Expression) -> VariableType? {
            if case .variable(let name) = part.kind { collected.scope.find(name)?.type } else { nil }
        }
        // The aggregation tests all elements, also those that a loop would not have reached. So nothing may fail.
        func ofRow(_ part: Expression) -> Expression? {
            if part.isConstant { return part }
            if case .variable(let name) = part.kind {
                return codeUnitsEqual(name, variable)
                    ? collected.element : self.slot(of: part).flatMap { collected.keys[$0] }
            }
            let operands = part.children.compactMap(ofRow)
            guard operands.count == part.children.count else { return nil }
            switch part.kind {
            case .property(_, let key, _):
                if case .map(let entries) = operands[0].kind {
                    return entries.last { codeUnitsEqual($0.key, key) }?.value
                }
                guard type(of: operands[0])?.holding ?? .value != .value else { return nil }
            case .hasLabels: guard type(of: operands[0]) == .node else { return nil }
            case .in: guard case .list = operands[1].kind else { return nil }
            case .stringMatch(.regularExpression, _, _), .function: return nil
            default: break
            }
            return part.with(children: operands)
        }
        return ofRow(condition).map { (slot, $0) }
    }

    private func slot(of expression: Expression) -> Slot? {
        substitution(expression) ?? (unboundMessage == nil ? onlyVariable([expression])?.slot : nil)
    }

    /// Lets the aggregation count the elements for which a condition is true, and returns the slot of that count.
    private mutating func count(_ condition: Expression, in list: Slot) -> Slot? {
        guard let collected = context.collectedLists[list] else { return nil }
        func make(_ kind: Expression.Kind) -> Expression { Expression(kind, at: condition.offset) }
        let isElement = make(.not(make(.isNull(collected.element))))
        let test =
            switch collected.element.kind {
            // These are never null.
            case .list, .map: condition
            default: make(.and(isElement, condition))
            }
        var compiler = ExpressionCompiler(context, collected.scope)
        guard let predicate = try? compiler.compilePredicate(test) else { return nil }
        let argument = Compiled(
            evaluate: { frame, row throws(GraphError) in try predicate.test(frame, row) == .true ? .integer(1) : .null
            },
            slots: predicate.slots, text: predicate.text,
            vector: predicate.vector.map { .choice($0, .literal(.integer(1)), .literal(.null)) })
        let slot = context.slot(.value)
        context.collectedLists[list]?.counts.append(
            .init(
                function: .count, argument: argument, argumentSlot: nil, isDistinct: false, slot: slot,
                text: "count where \(condition.text)"))
        slots.insert(slot)
        context.record(.collectFusion)
        return slot
    }
}

extension Frame {
    fileprivate func count(_ slot: Slot, _ row: Int) -> Int {
        if case .integer(let count) = batch.columns[slot.index].values[row] { Int(count) } else { 0 }
    }
}
