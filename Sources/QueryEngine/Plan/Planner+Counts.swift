internal import Cypher
internal import GraphModel
internal import Storage

extension Planner {
    /// Uses the numbers that the store keeps for a `count(*)` over all nodes, the nodes with a label, or the
    /// relationships of a type. Then no entity has to be read.
    func answerCountsFromStore() {
        for index in steps.indices {
            guard case .aggregate(let keys, let aggregates) = steps[index], keys.isEmpty,
                let found = countableSource(before: index)
            else { continue }
            guard
                aggregates.allSatisfy({ aggregate in
                    aggregate.function == .count
                        && (aggregate.argument == nil
                            || aggregate.argumentSlot.map { found.slots.contains($0) } ?? false)
                })
            else { return }
            steps.replaceSubrange(found.range, with: [.count(found.count, aggregates.map(\.slot))])
            return
        }
    }

    /// The stored number of the rows before an aggregation. nil unless these steps are the beginning of the plan and
    /// only list entities.
    private func countableSource(before end: Int) -> (range: ClosedRange<Int>, count: Step.StoredCount, slots: [Slot])?
    {
        switch end {
        case 1:
            switch steps[0] {
            case .allNodes(let slot): return (0...1, .nodes(label: nil), [slot])
            case .nodesByLabel(let slot, let label): return (0...1, .nodes(label: label), [slot])
            case .allRelationships(let slot): return (0...1, .relationships(type: nil), [slot])
            default: return nil
            }
        case 2:
            guard case .allNodes = steps[0], case .expand(let expansion) = steps[1], expansion.length == nil,
                !expansion.isInto, expansion.direction != .both, expansion.types.count <= 1
            else { return nil }
            return (0...2, .relationships(type: expansion.types.first), [expansion.relationship])
        default: return nil
        }
    }

    /// The same for relationships between nodes with labels that all nodes have. Each execution checks that they still
    /// do, and counts one by one if not.
    func answerLabelledCountFromStore() {
        guard options.mergesRows, steps.count > 2, case .nodesByLabel(_, let first) = steps[0],
            case .expand(let expansion) = steps[1], expansion.length == nil, !expansion.isInto,
            expansion.direction != .both, expansion.types.count <= 1
        else { return }
        var (end, names) = (2, [context.references.name(.label, first)])
        while end < steps.count - 1, case .filter(let predicate, _) = steps[end], let label = predicate.label {
            names.append(label)
            end += 1
        }
        let labels = names
        let tokens = labels.map { transaction.token(.label, context.references.names[$0].text) }
        guard case .aggregate(let keys, let aggregates) = steps[end], keys.isEmpty, aggregates.count == 1,
            let count = aggregates.first, count.function == .count, !count.isDistinct,
            count.argument == nil || count.argumentSlot != nil,
            tokens.allSatisfy({ $0.map(transaction.nodeCount(label:)) == transaction.nodeCount() })
        else { return }
        func branch(_ areOfAll: Bool, _ counting: [Step]) -> Step.Branch {
            let test = CompiledPredicate(
                test: { frame, _ in Truth(labels.allSatisfy(frame.isLabelOfAll) == areOfAll) }, slots: [],
                text: areOfAll ? "all nodes have the labels" : "some node lacks a label")
            return .init(steps: [.filter(test, isLenient: false)] + counting, columns: [count.slot])
        }
        let part = context.slot(.value)
        let stored = Step.count(.relationships(type: expansion.types.first), [count.slot])
        let sum = Step.Aggregate(
            function: .sum, argument: .reading(part), argumentSlot: part, isDistinct: false, slot: count.slot,
            text: count.text)
        steps[...end] = [
            .union([branch(true, [stored]), branch(false, Array(steps[...end]))], outputs: [part]),
            .aggregate(keys: [], aggregates: [sum]),
        ]
    }

    /// Counts relationships by the degrees of nodes, where an expansion makes rows only to be counted. There is then a
    /// row for each node, not one for each relationship.
    func countDegrees() {
        guard options.mergesRows else { return }
        for index in steps.indices.dropFirst().reversed() {
            guard case .aggregate(let keys, let aggregates) = steps[index] else { continue }
            var (start, labels) = (index - 1, [CompiledPredicate]())
            while start > 0, case .filter(let predicate, false) = steps[start], predicate.label != nil {
                labels.append(predicate)
                start -= 1
            }
            guard case .expand(let expansion) = steps[start], labels.allSatisfy({ $0.slots == [expansion.to] }),
                let counted = replacement(expansion, to: labels.compactMap(\.label), keys, aggregates)
            else { continue }
            steps.replaceSubrange(start...index, with: counted)
            return countDegrees()
        }
    }

    /// The steps that count by degrees; nil unless the expansion's rows are needed for nothing but their number.
    private func replacement(
        _ expansion: Step.Expansion, to labels: [Int], _ keys: [(expression: Compiled, slot: Slot)],
        _ aggregates: [Step.Aggregate]
    ) -> [Step]? {
        let found = [expansion.to, expansion.relationship]
        guard expansion.length == nil, !expansion.isInto, expansion.unique.isEmpty,
            !aggregates.isEmpty,
            keys.allSatisfy({ !$0.expression.isRandom && $0.expression.slots.isDisjoint(with: found) }),
            aggregates.allSatisfy({ aggregate in
                aggregate.function == .count && !aggregate.isDistinct
                    && (aggregate.argument == nil
                        || aggregate.argumentSlot.map { found.contains($0) || $0 == expansion.from } ?? false)
            })
        else { return nil }
        let number = context.connection(
            expansion.direction, expansion.types.map { context.references.name(.relationshipType, $0) })
        let node = expansion.from
        @Sendable func degree(_ frame: Frame, _ row: Int) -> Int {
            frame.connections[number].degree(frame, of: frame.batch.columns[node.index].ids[row], labels)
        }
        let (text, vector) = (
            "degree(#\(node.index))", VectorExpression.degree(node, connection: number, labels: labels)
        )
        let count = Compiled(evaluate: { .integer(Int64(degree($0, $1))) }, slots: [node], text: text, vector: vector)
        // A node without relationships makes no group.
        let isConnected = CompiledPredicate(
            test: { Truth(degree($0, $1) > 0) }, slots: [node], text: "\(text) > 0",
            vector: .compare(.greater, vector, .literal(.integer(0))))
        let sums = aggregates.map { aggregate in
            Step.Aggregate(
                function: .sum, argument: count, argumentSlot: nil, isDistinct: false, slot: aggregate.slot,
                text: "\(aggregate.text) from \(text)")
        }
        return (keys.isEmpty ? [] : [.filter(isConnected, isLenient: false)]) + [
            .aggregate(keys: keys, aggregates: sums)
        ]
    }
}

extension Clause {
    /// Whether it is a RETURN that only counts rows or variables. Earlier writes need not have ended for that.
    var onlyReturnsCounts: Bool {
        guard case .return(let projection) = kind, !projection.includesAll, projection.limit == nil else {
            return false
        }
        return projection.items.allSatisfy { item in
            switch item.expression.kind {
            case .countAll: true
            case .function("count", _, let arguments):
                if case .variable? = arguments.first?.kind { true } else { false }
            default: false
            }
        }
    }
}
