internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {

    /// Counts relationships by the degrees of nodes, where an expansion makes rows only to be counted.
    ///
    /// It goes from the first step on: where one grouping is gone, the rows of the next may be groups of their own too.
    func countDegrees(mayDropGrouping: Bool) {
        for index in steps.indices.dropFirst() {
            guard case .aggregate(let keys, let aggregates) = steps[index] else { continue }
            let counted: [Step]?
            var start = index - 1
            if case .optional(let inner, _, _) = steps[start] {
                // A row that finds nothing counts for `count(*)`, but not for the variables of the pattern.
                guard let counts = LabelledExpansion(endOf: inner[...]), counts.start == 0,
                    aggregates.allSatisfy({ $0.argumentSlot != nil && $0.argumentSlot != counts.expansion.from })
                else { continue }
                counted = replacement(counts, at: start, isOptional: true, mayDropGrouping, keys, aggregates)
            } else {
                guard let counts = LabelledExpansion(endOf: steps[..<index]) else { continue }
                start = counts.start
                counted = replacement(counts, at: start, isOptional: false, mayDropGrouping, keys, aggregates)
            }
            guard var counted else { continue }
            var end = index
            // A comparison of the count cannot fail for 0, and it mostly leaves fewer rows than the test for 0 does.
            if case .filter? = counted.first, case .project(let items)? = counted.last,
                items.allSatisfy(\.expression.isLookUp),
                case .filter(let next, false)? = steps.dropFirst(index + 1).first,
                case .compare(_, .column, .constant)? = next.vector
            {
                counted = Array(counted.dropFirst()) + [steps[index + 1], counted[0]]
                end += 1
            }
            steps.replaceSubrange(start...end, with: counted)
            return countDegrees(mayDropGrouping: mayDropGrouping)
        }
    }

    /// An expansion, and nothing behind it but tests of the labels at its end.
    struct LabelledExpansion {
        let expansion: Step.Expansion
        let labels: [Int]
        /// The index of its step.
        let start: Int

        /// Whether its rows are as many as the degree of its node says, less the relationships that they must not use.
        var isPlain: Bool { expansion.length == nil && !expansion.isInto }

        init?(endOf steps: ArraySlice<Step>) {
            var (start, tests) = (steps.count - 1, [CompiledPredicate]())
            while start > 0, case .filter(let predicate, false) = steps[start], predicate.label != nil {
                tests.append(predicate)
                start -= 1
            }
            guard start >= 0, case .expand(let expansion) = steps[start],
                tests.allSatisfy({ $0.slots == [expansion.to] })
            else { return nil }
            (self.expansion, self.labels, self.start) = (expansion, tests.compactMap(\.label), start)
        }
    }

    /// The steps that count by degrees; nil unless the expansion's rows are needed for nothing but their number.
    private func replacement(
        _ counted: LabelledExpansion, at start: Int, isOptional: Bool, _ mayDropGrouping: Bool,
        _ keys: [(expression: Compiled, slot: Slot)], _ aggregates: [Step.Aggregate]
    ) -> [Step]? {
        let expansion = counted.expansion
        let found = [expansion.to, expansion.relationship]
        // These see each row that has a relationship once, which is enough for them.
        let others = aggregates.filter { aggregate in
            !isOptional && context.dialect == .cypher9 && aggregate.ignoresEqualRows && aggregate.parameter == nil
                && aggregate.argument?.slots.isDisjoint(with: found) == true
        }
        let aggregates = aggregates.filter { aggregate in !others.contains { $0.slot == aggregate.slot } }
        guard counted.isPlain, !aggregates.isEmpty, let used = usedRelationships(of: counted),
            keys.allSatisfy({ !$0.expression.isRandom && $0.expression.slots.isDisjoint(with: found) }),
            aggregates.allSatisfy({ aggregate in
                aggregate.function == .count && !aggregate.isDistinct
                    && (aggregate.argument == nil
                        || aggregate.argumentSlot.map { found.contains($0) || $0 == expansion.from } ?? false)
            })
        else { return nil }
        let (node, count) = (expansion.from, degree(counted, less: used))
        // A node without relationships makes no group, unless the match is optional.
        let filter: [Step] =
            isOptional || keys.isEmpty && others.isEmpty
            ? [] : [.filter(count.test(isConnected: true), isLenient: false)]
        if mayDropGrouping, others.isEmpty, isGroupOfItsOwn(node, keys, before: start) {
            var (items, copies) = (aggregates.map { (expression: count, slot: $0.slot) }, [Step]())
            for key in keys {
                if key.slot.isID { copies.append(.entity(from: node, to: key.slot)) } else { items.append(key) }
            }
            return filter + copies + [.project(items)]
        }
        let sums = aggregates.map { aggregate in
            Step.Aggregate(
                function: .sum, argument: count, argumentSlot: nil, isDistinct: false, slot: aggregate.slot,
                text: "\(aggregate.text) from \(count.text)")
        }
        return filter + [.aggregate(keys: keys, aggregates: sums + others)]
    }

    func usedRelationships(of counted: LabelledExpansion) -> [UsedRelationship]? {
        context.dialect == .cypher9 || counted.expansion.unique.isEmpty
            ? steps.usedRelationships(of: counted.expansion) : nil
    }

    /// The number of rows that an expansion would make for each node.
    func degree(_ counted: LabelledExpansion, less used: [UsedRelationship] = []) -> Compiled {
        let (expansion, labels, node) = (counted.expansion, counted.labels, counted.expansion.from)
        let number = context.connection(
            expansion.direction, expansion.types.map { context.references.name(.relationshipType, $0) })
        return Compiled(
            evaluate: { frame, row in
                let degree = frame.connections[number].degree(
                    frame, of: frame.batch.columns[node.index].ids[row], labels)
                return .integer(Int64(degree - used.count { $0.isAmongThose(of: node, labels, frame, row) }))
            }, slots: Set([node] + used.flatMap { labels.isEmpty ? [$0.near] : [$0.near, $0.far] }),
            text: "degree(#\(node.index))", vector: .degree(node, connection: number, labels: labels, less: used))
    }

    /// Whether each row before a step has another node, and the keys tell all nodes apart. Then there is nothing to group.
    ///
    /// If it is a property that tells them apart, the plan holds only while that is so: see ``PlanContext/assumptions``.
    private func isGroupOfItsOwn(_ node: Slot, _ keys: [(expression: Compiled, slot: Slot)], before end: Int) -> Bool {
        // An aggregation also keeps reading apart from writing.
        guard context.dialect == .cypher9, !context.isWrite, !context.commitsParts,
            keys.allSatisfy({ !$0.slot.isID || $0.expression.slots == [node] })
        else { return false }
        var source = node
        for step in steps[1..<max(end, 1)].reversed() {
            switch step {
            case .filter, .project: continue
            case .entity(let from, let to): if to == source { source = from }
            case .distinct([source]): return keys.contains(where: \.slot.isID)
            case .aggregate(let earlier, _) where earlier.map(\.slot) == [source] && source.isID:
                return keys.contains(where: \.slot.isID)
            default: return false
            }
        }
        let label: String?
        switch steps[0] {
        case .allNodes(source): label = nil
        case .nodesByLabel(source, let name): label = name
        case .indexSeek(let seek) where seek.slot == source: label = seek.name
        default: return false
        }
        if keys.contains(where: \.slot.isID) { return true }
        guard options.makesAssumptions, let label, let token = transaction.token(.label, label) else { return false }
        for case .nodeProperty(node, let key) in keys.map(\.expression.shape) {
            guard let number = transaction.token(.propertyKey, context.references.names[key].text),
                transaction.index(label: token, keys: [number]) != nil
            else { continue }
            context.assumptions.append(.identifies(key: context.references.names[key].text, label: label))
            return true
        }
        return false
    }
}

extension Compiled {
    /// Whether a degree is above 0, or the opposite.
    func test(isConnected: Bool) -> CompiledPredicate {
        CompiledPredicate(
            test: { frame, row throws(GraphError) in Truth(try (evaluate(frame, row) == .integer(0)) != isConnected) },
            slots: slots, text: "\(text) \(isConnected ? ">" : "=") 0",
            vector: vector.map { .compare(isConnected ? .greater : .equal, $0, .literal(.integer(0))) })
    }
}
