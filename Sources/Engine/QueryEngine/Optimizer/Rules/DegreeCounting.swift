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

    /// The stored number of the plan's rows; nil unless it only lists entities.
    var storedRowCount: Step.StoredCount? { countableSource(before: steps.count)?.count }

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
            case .relationshipsByType(let slot, let type): return (0...1, .relationships(type: type), [slot])
            default: return nil
            }
        case 2:
            guard case .allNodes(let slot) = steps[0], case .expand(let expansion) = steps[1], expansion.length == nil,
                expansion.from == slot, expansion.unique.isEmpty,
                !expansion.isInto, expansion.direction != .both, expansion.types.count <= 1
            else { return nil }
            return (0...2, .relationships(type: expansion.types.first), [expansion.relationship])
        default: return nil
        }
    }

    /// Counts relationships by the degrees of nodes, where an expansion makes rows only to be counted. There is then a
    /// row for each node, not one for each relationship.
    ///
    /// - Parameter asPart: whether the steps are those of a subquery or of a branch of a UNION.
    func countDegrees(asPart: Bool = false) {
        guard options.mergesRows else { return }
        testAbsenceByDegrees()
        testPresenceByDegrees()
        if replaceCountedExpansions(mayDropGrouping: !asPart), context.rewords, !asPart { filterBeforeProjecting() }
    }

    /// Keeps the nodes with relationships in place of an expansion of which nothing is read, before DISTINCT or the like.
    private func testPresenceByDegrees() {
        guard context.rewords, let end = steps.firstIndex(where: { $0.ignoresEqualRows != nil }),
            steps[end].ignoresEqualRows == true
        else { return }
        let projections = steps[..<end].reversed().prefix { if case .project = $0 { $0.isRowByRow } else { false } }
        let behind = end - projections.count
        guard let found = LabelledExpansion(endOf: steps[..<behind]), found.isPlain,
            let used = usedRelationships(of: found),
            steps.liveSlots(after: Set(columns.map(\.slot)))[behind].isDisjoint(with: steps[found.start].writes)
        else { return }
        let count = degree(found, less: used)
        steps[found.start..<behind] = [.filter(count.test(isConnected: true), isLenient: false)]
    }

    /// Leaves out the nodes with relationships before `OPTIONAL MATCH (a)-[r]->() WITH … WHERE r IS NULL`.
    private func testAbsenceByDegrees() {
        for index in steps.indices.dropLast().reversed() where context.dialect == .cypher9 {
            guard case .optional(let inner, let nulls, _) = steps[index],
                case .filter(let predicate, false) = steps[index + 1],
                case .isNull(.column(let slot))? = predicate.vector,
                nulls.contains(slot), let found = LabelledExpansion(endOf: inner[...]), found.start == 0,
                found.isPlain, found.expansion.unique.isEmpty
            else { continue }
            steps.insert(.filter(degree(found).test(isConnected: false), isLenient: false), at: index)
        }
    }

    /// Goes from the first step on: where one grouping is gone, the rows of the next may be groups of their own too.
    ///
    /// - Returns: whether it has replaced any.
    @discardableResult
    private func replaceCountedExpansions(mayDropGrouping: Bool) -> Bool {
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
            replaceCountedExpansions(mayDropGrouping: mayDropGrouping)
            return true
        }
        return false
    }

    /// An expansion, and nothing behind it but tests of the labels at its end.
    private struct LabelledExpansion {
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
            !isOptional && context.rewords && aggregate.ignoresEqualRows && aggregate.parameter == nil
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

    private func usedRelationships(of counted: LabelledExpansion) -> [UsedRelationship]? {
        context.dialect == .cypher9 || counted.expansion.unique.isEmpty
            ? steps.usedRelationships(of: counted.expansion) : nil
    }

    /// The number of rows that an expansion would make for each node.
    private func degree(_ counted: LabelledExpansion, less used: [UsedRelationship] = []) -> Compiled {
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
    fileprivate func test(isConnected: Bool) -> CompiledPredicate {
        CompiledPredicate(
            test: { frame, row throws(GraphError) in Truth(try (evaluate(frame, row) == .integer(0)) != isConnected) },
            slots: slots, text: "\(text) \(isConnected ? ">" : "=") 0",
            vector: vector.map { .compare(isConnected ? .greater : .equal, $0, .literal(.integer(0))) })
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
