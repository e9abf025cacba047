internal import Cypher
internal import GraphModel
internal import Storage

// Rewrites of queries in openCypher that only read, and that go through much of the graph.
extension Planner {
    func rewriteForWholeGraph() {
        guard context.dialect == .cypher9, options.mergesRows, !context.isWrite, !context.commitsParts else { return }
        filterBeforeProjecting()
        dropNeedlessDistinct()
        guard let start = FirstExpansion(steps, context.references) else { return }
        if !scanRelationships(start), !goByStartNodes(start) { beginAtGroupedEnd(start) }
    }

    /// A plan's beginning that finds all relationships between nodes with some labels.
    private struct FirstExpansion {
        let expansion: Step.Expansion
        /// The labels of both ends.
        var fromLabel: String?
        var toLabels: [String] = []
        /// The index of the step after it.
        var end = 2

        /// What must hold for a plan that leaves out the tests of these labels.
        var assumptions: [Plan.Assumption] {
            ([fromLabel].compactMap { $0 } + toLabels).map(Plan.Assumption.allNodesHave)
        }

        init?(_ steps: [Step], _ references: References) {
            guard steps.count > 2, case .expand(let expansion) = steps[1], expansion.length == nil, !expansion.isInto
            else { return nil }
            self.expansion = expansion
            switch steps[0] {
            case .allNodes(expansion.from): break
            case .nodesByLabel(expansion.from, let label): fromLabel = label
            default: return nil
            }
            while end < steps.count - 1, case .filter(let predicate, false) = steps[end],
                predicate.slots == [expansion.to], let label = predicate.label
            {
                toLabels.append(references.names[label].text)
                end += 1
            }
        }
    }

    /// The number of relationships with one of these types; of all when there are no types.
    func relationshipCount(_ types: [String]) -> Int {
        let tokens = types.compactMap { transaction.token(.relationshipType, $0) }
        return types.isEmpty
            ? transaction.relationshipCount() : tokens.reduce(0) { $0 + transaction.relationshipCount(type: $1) }
    }

    /// Goes through the relationships by their ids where nothing reads their nodes. Their properties then lie side by
    /// side, and the store knows their number. Returns whether it has changed the plan.
    private func scanRelationships(_ start: FirstExpansion) -> Bool {
        let (expansion, rest) = (start.expansion, Array(steps[start.end...]))
        let live = rest.liveSlots(after: Set(columns.map(\.slot)))[0]
        guard expansion.direction != .both, expansion.types.count <= 1, live.isSubset(of: [expansion.relationship]),
            mayAssume(start.assumptions),
            // Only before an aggregation or DISTINCT: rows that leave as they are found keep the order of their nodes.
            rest.first(where: { !$0.isRowByRow })?.ignoresEqualRows != nil
        else { return false }
        var isOnlyCounted = false
        if case .aggregate(let keys, let aggregates) = rest[0], keys.isEmpty {
            isOnlyCounted = aggregates.allSatisfy {
                $0.function == .count && ($0.argument == nil || $0.argumentSlot != nil)
            }
        }
        // The scan passes the relationships of all other types too.
        guard isOnlyCounted || relationshipCount(expansion.types) * 8 >= transaction.relationshipCount() else {
            return false
        }
        let scan = expansion.types.first.map { Step.relationshipsByType(expansion.relationship, type: $0) }
        steps = [scan ?? .allRelationships(expansion.relationship)] + rest
        context.assumptions += start.assumptions
        return true
    }

    private func mayAssume(_ assumptions: [Plan.Assumption]) -> Bool {
        assumptions.allSatisfy { options.makesAssumptions && $0.holds(in: transaction) }
    }

    /// Meets incoming relationships at their start nodes where an aggregation reads their properties, which lie in that
    /// order. Returns whether it has changed the plan.
    private func goByStartNodes(_ start: FirstExpansion) -> Bool {
        var expansion = start.expansion
        let between = steps[start.end...].prefix { step in
            switch step {
            case .filter, .project: step.isRowByRow
            default: false
            }
        }
        guard expansion.direction != .outgoing, options.forcedStart == nil, mayAssume(start.assumptions),
            case .aggregate(let keys, let aggregates)? = steps.dropFirst(between.endIndex).first,
            // Groups of nodes are faster to find node by node, and a list would get another order.
            !keys.contains(where: \.slot.isID),
            !aggregates.contains(where: { $0.function == .collect || $0.isDistinct })
        else { return false }
        let computed = keys.map(\.expression) + aggregates.filter { $0.argumentSlot == nil }.compactMap(\.argument)
        guard (computed.map(\.slots) + between.map(\.reads)).contains(where: { $0.contains(expansion.relationship) })
        else { return false }
        expansion.goesByStartNodes = true
        steps[..<start.end] = [.allNodes(expansion.from), .expand(expansion)]
        context.assumptions += start.assumptions
        return true
    }

    /// Turns the expansion round where its rows are only counted or collected for each node at its end. Then degrees can
    /// count them, and values come group by group.
    private func beginAtGroupedEnd(_ start: FirstExpansion) {
        let old = start.expansion
        guard options.forcedStart == nil, start.toLabels.count <= 1,
            case .aggregate(let keys, let aggregates) = steps[start.end], !keys.isEmpty,
            keys.allSatisfy({ $0.expression.slots.isSubset(of: [old.to]) }),
            aggregates.allSatisfy({ aggregate in
                if aggregate.function == .collect {
                    return keys.contains(where: \.slot.isID) && aggregate.argument?.slots == [old.from]
                }
                return aggregate.function == .count
                    && (!aggregate.isDistinct
                        || aggregate.argumentSlot == nil && aggregate.argument?.slots == [old.from])
            }),
            // With a rare label at the beginning, few relationships are met.
            start.fromLabel.map({ Plan.Assumption.allNodesHave(label: $0).holds(in: transaction) }) ?? true,
            relationshipCount(old.types) >= transaction.nodeCount()
        else { return }
        turn(start)
    }

    /// Turns the expansion round where the first few of its rows are wanted, by a property of the node at its end. Then an
    /// index may find that node. Returns whether it has changed the plan.
    func beginAtSortedEnd() -> Bool {
        guard options.forcedStart == nil, let start = FirstExpansion(steps, context.references),
            start.toLabels.count == 1
        else { return false }
        var properties: Set<Slot> = []
        for step in steps[start.end...] {
            if case .project(let items) = step {
                for item in items {
                    if case .nodeProperty(start.expansion.to, _) = item.expression.shape {
                        properties.insert(item.slot)
                    }
                }
                continue
            }
            // With a rare label at the beginning, the search would go through most of the index.
            let count = start.fromLabel.map { transaction.token(.label, $0).map(transaction.nodeCount(label:)) ?? 0 }
            guard case .sort(let keys, _, .some) = step, let first = keys.first, properties.contains(first.slot),
                count.map({ 4 * $0 >= transaction.nodeCount() }) ?? true
            else { return false }
            turn(start)
            return true
        }
        return false
    }

    /// Begins at the other end, which must not have several labels.
    private func turn(_ start: FirstExpansion) {
        let old = start.expansion
        let turned = Step.Expansion(
            from: old.to, to: old.from, relationship: old.relationship, direction: old.direction.reversed,
            types: old.types, isInto: false, unique: old.unique, length: nil, isReversed: !old.isReversed)
        var beginning: [Step] = [start.toLabels.first.map { .nodesByLabel(old.to, label: $0) } ?? .allNodes(old.to)]
        beginning.append(.expand(turned))
        if let label = start.fromLabel {
            let name = context.references.name(.label, label)
            let test = CompiledPredicate(
                test: { frame, row in
                    let node = NodeID(frame.batch.columns[old.from.index].ids[row])
                    return Truth(frame.transaction.hasLabel(frame.token(name), node))
                }, slots: [old.from], text: "#\(old.from.index):\(label)", vector: .label(old.from, name: name))
            beginning.append(.filter(test, isLenient: false))
        }
        steps[..<start.end] = beginning[...]
    }

    /// Lets the first aggregation or DISTINCT take entities as they come, where each row has another one anyway.
    private func dropNeedlessDistinct() {
        var different: Slot?
        for (index, step) in steps.enumerated() {
            switch step {
            case .allNodes(let slot) where index == 0, .nodesByLabel(let slot, _) where index == 0: different = slot
            case .indexSeek(let seek) where index == 0: different = seek.slot
            case .filter, .project: continue
            case .expand(let expansion)
            where expansion.from == different && expansion.length == nil && expansion.direction != .both:
                different = expansion.relationship
            case .distinct(let slots) where different.map(slots.contains) ?? false:
                steps.remove(at: index)
                return dropNeedlessDistinct()
            case .aggregate(let keys, var aggregates) where different != nil:
                for place in aggregates.indices where aggregates[place].argumentSlot == different {
                    aggregates[place].isDistinct = false
                }
                return steps[index] = .aggregate(keys: keys, aggregates: aggregates)
            default: return
            }
        }
    }

    /// Tests the WHERE of a WITH before the values of the WITH are made, so that it can work on vectors.
    func filterBeforeProjecting() {
        var index = 0
        // A calculation may fail. So the first condition has to compute each one for all rows, as the projection would.
        var isFirst = true
        while index + 1 < steps.count {
            defer { index += 1 }
            guard case .project(let items) = steps[index], case .filter(let predicate, false) = steps[index + 1],
                !isFirst || items.allSatisfy({ $0.expression.isLookUp || predicate.slots.contains($0.slot) }),
                let moved = predicate.reading(through: items)
            else {
                isFirst = true
                continue
            }
            (steps[index], steps[index + 1], isFirst) = (.filter(moved, isLenient: false), .project(items), false)
        }
    }
}
