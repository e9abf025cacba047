internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Follows the first expansion from its other end where that suits the aggregation behind it.
    func reverseFirstExpansion() {
        if let start = FirstExpansion(steps, context.references), !goByStartNodes(start) { beginAtGroupedEnd(start) }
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
        guard expansion.direction != .outgoing, options.forcedStart == nil,
            case .aggregate(let keys, let aggregates)? = steps.dropFirst(between.endIndex).first,
            // Groups of nodes are faster to find node by node, and a list would get another order.
            !keys.contains(where: \.slot.isID),
            !aggregates.contains(where: { $0.function == .collect || $0.isDistinct })
        else { return false }
        let computed = keys.map(\.expression) + aggregates.filter { $0.argumentSlot == nil }.compactMap(\.argument)
        guard (computed.map(\.slots) + between.map(\.reads)).contains(where: { $0.contains(expansion.relationship) }),
            mayAssume(start.assumptions)
        else { return false }
        expansion.goesByStartNodes = true
        let label = start.toLabels.first ?? (expansion.direction == .both ? start.fromLabel : nil)
        steps[..<start.end] = [
            label.map { .nodesByLabel(expansion.from, label: $0) } ?? .allNodes(expansion.from), .expand(expansion),
        ]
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
            case let all = estimator.relationshipCount(from: start.toLabels.first, old.hop.reversed, to: nil),
            2 * rowCount(of: start) >= all, rowCount(of: start) >= estimator.nodeCount(label: endLabel(start))
        else { return }
        var start = start
        if start.toLabels.isEmpty, let label = endLabel(start) {
            start.toLabels = [label]
            context.assumptions.append(.leadsOnlyTo(label: label, old.hop))
        }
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

            guard case .sort(let keys, _, .some) = step, let first = keys.first, properties.contains(first.slot),
                4 * rowCount(of: start)
                    >= estimator.relationshipCount(from: start.toLabels.first, start.expansion.hop.reversed, to: nil)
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

    private func rowCount(of start: FirstExpansion) -> Double {
        estimator.relationshipCount(from: start.fromLabel, start.expansion.hop, to: start.toLabels.first)
    }

    /// The label to scan from the other end: that of the pattern, or a rare one that all ends have now.
    private func endLabel(_ start: FirstExpansion) -> String? {
        guard start.toLabels.isEmpty, let label = estimator.likelyLabel(from: start.fromLabel, start.expansion.hop),
            2 * estimator.nodeCount(label: label) < estimator.nodeCount(label: nil),
            mayAssume([.leadsOnlyTo(label: label, start.expansion.hop)])
        else { return start.toLabels.first }
        return label
    }
}
