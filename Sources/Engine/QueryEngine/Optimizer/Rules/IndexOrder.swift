internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Lets the index that a query begins with find its nodes in the order of ORDER BY. Then LIMIT can end the search.
    ///
    /// The rows are sorted all the same: an index has another order than openCypher for some strings and large numbers.
    func takeOrderFromIndex() {
        if options.usesIndexes, context.isGraphSteady {
            sortForExtreme()
            let written = steps
            let isTurned = beginAtSortedEnd()
            scanIndexInsteadOfLabel()
            if isTurned, case .nodesByLabel = steps[0] { steps = written }
        }
        guard case .indexSeek(var seek)? = steps.first, seek.slot.holding == .node, seek.keys.count == 1 else { return }
        switch seek.probe {
        case .equal, .list, .search: return
        case .range, .prefix: break
        }
        // The columns that have properties of the nodes, with the names of these.
        var properties: [Slot: Int] = [:]
        // Whether some nodes may give no row, or several rows.
        var (isFiltered, isExpanded) = (false, false)
        for index in steps.indices.dropFirst() {
            switch steps[index] {
            case .filter: isFiltered = true
            case .expand(let expansion) where expansion.keepsOrder: (isFiltered, isExpanded) = (true, true)
            // With DISTINCT, expansions may become a walk that has an order of its own.
            case .distinct where !steps.contains(where: \.isExpansion): isFiltered = true
            case .project(let items):
                for item in items {
                    if case .nodeProperty(seek.slot, let name) = item.expression.shape { properties[item.slot] = name }
                }
            case .sort(var keys, let skip, let limit):
                guard limit != nil, let first = keys.first, let name = properties[first.slot],
                    codeUnitsEqual(context.references.names[name].text, seek.keys[0])
                else { return }
                if keys.count > 1, keys[1].isDescending == first.isDescending, !isExpanded {
                    seek.tieKey = properties[keys[1].slot]
                }
                seek.order = first.isDescending ? .descending : .ascending
                seek.wantedCounts = [skip, limit].compactMap { $0 }
                (seek.skipped, seek.hasFurtherKeys) = (isFiltered ? nil : skip, keys.count > 1)
                if !isFiltered { seek.valueSlot = first.slot }
                keys[0].isIndexOrder = true
                steps[0] = .indexSeek(seek)
                steps[index] = .sort(keys, skip: skip, limit: limit)
                return
            default: return
            }
        }
    }

    /// Finds the `min` or `max` of an indexed property as the first of the sorted values.
    private func sortForExtreme() {
        guard steps.count > 1, case .nodesByLabel(let node, let label) = steps[0],
            case .aggregate(let keys, let aggregates) = steps[1], keys.isEmpty, aggregates.count == 1,
            let only = aggregates.first, only.function == .min || only.function == .max, let property = only.argument,
            case .nodeProperty(node, let name) = property.shape, let vector = property.vector,
            distinctCount(context.references.names[name].text, label) != nil
        else { return }
        let hasValue = CompiledPredicate(
            test: { frame, row throws(GraphError) in Truth(try !property.evaluate(frame, row).isNull) }, slots: [node],
            text: "\(property.text) IS NOT NULL", vector: .not(.isNull(vector)))
        let slot = context.slot(.value)
        let key = Step.SortKey(slot: slot, isDescending: only.function == .max, text: property.text)
        let extreme = Step.Aggregate(
            function: only.function, argument: .reading(slot), argumentSlot: slot, isDistinct: false, slot: only.slot,
            text: only.text)
        steps[1...1] = [
            .filter(hasValue, isLenient: false), .project([(property, slot)]), .sort([key], skip: nil, limit: .one),
            .limit(.one), .aggregate(keys: [], aggregates: [extreme]),
        ]
    }

    /// Finds the nodes of a label in the index of the property by which the first few of them are wanted. Not behind a
    /// filter, unless that asks for this property or for a neighbour's label. A filter that few nodes pass is faster in the
    /// order of their ids.
    private func scanIndexInsteadOfLabel() {
        guard steps.count > 1, case .nodesByLabel(let slot, let label) = steps[0] else { return }
        var required: (test: CompiledPredicate, name: Int)?
        if case .filter(let test, false) = steps[1], case .not(.isNull(.property(slot, let name)))? = test.vector {
            required = (test, name)
        }
        let start = required == nil ? 1 : 2
        var names: [Slot: Int] = [:]
        let nodeCount = transaction.token(.label, label).map(transaction.nodeCount(label:)) ?? 0
        var isDistinct = false
        for step in steps.dropFirst(start) {
            switch step {
            case .project(let items):
                for item in items {
                    if case .nodeProperty(slot, let name) = item.expression.shape { names[item.slot] = name }
                }
                continue
            case .distinct where !steps.contains(where: \.isExpansion):
                isDistinct = true
                continue
            // Most nodes are likely to give a row.
            case .expand(let expansion) where expansion.keepsOrder && estimator.fanOut(of: expansion) >= 1:
                continue
            case .filter(let test, false):
                guard case .label(let end, _)? = test.vector, end != slot else { return }
                continue
            default: break
            }
            guard case .sort(let keys, _, .some) = step, let name = keys.first.flatMap({ names[$0.slot] }),
                case let key = context.references.names[name].text, let distinctCount = distinctCount(key, label),
                // With further keys, all nodes that share a value must be read.
                keys.count == 1 || distinctCount >= 20,
                // DISTINCT reads all nodes that share one of the first values.
                !isDistinct || 16 * distinctCount >= nodeCount
            else { return }
            if let required {
                guard required.name == name else { return }
            } else {
                let assumption = Plan.Assumption.allAreIndexed(key: key, label: label)
                guard mayAssume([assumption]) else { return }
                context.assumptions.append(assumption)
            }
            let seek = Step.IndexSeek(
                slot: slot, name: label, keys: [key], leading: [], probe: .range(nil, nil), test: required?.test,
                estimatedRowCount: Double(nodeCount))
            return steps[..<start] = [.indexSeek(seek)]
        }
    }

    /// An estimate of how many different values an index has; nil when there is no such index.
    private func distinctCount(_ key: String, _ label: String) -> Int? {
        guard let label = transaction.token(.label, label), let key = transaction.token(.propertyKey, key),
            let index = transaction.index(label: label, keys: [key])
        else { return nil }
        return transaction.statistics(index).distinctKeyCount
    }
}

extension Step.Expansion {
    /// Whether its rows come in the order of those that it gets.
    fileprivate var keepsOrder: Bool { length == nil && !isInto && !goesByStartNodes }
}
