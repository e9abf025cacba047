internal import Cypher
internal import GraphModel
internal import Storage

extension Planner {
    /// Lets the index that a query begins with find its nodes in the order of ORDER BY. Then LIMIT can end the search.
    ///
    /// The rows are sorted all the same: an index has another order than openCypher for some strings and large numbers.
    func takeOrderFromIndex() {
        scanIndexInsteadOfLabel()
        guard case .indexSeek(var seek)? = steps.first, seek.slot.holding == .node, seek.keys.count == 1 else { return }
        switch seek.probe {
        case .equal, .list: return
        case .range, .prefix: break
        }
        // The columns that have the values of the index.
        var columns: Set<Slot> = []
        for index in steps.indices.dropFirst() {
            switch steps[index] {
            case .filter: continue
            case .project(let items):
                for item in items {
                    guard case .nodeProperty(seek.slot, let name) = item.expression.shape,
                        codeUnitsEqual(context.references.names[name].text, seek.keys[0])
                    else { continue }
                    columns.insert(item.slot)
                }
            case .sort(var keys, let skip, let limit):
                guard limit != nil, let first = keys.first, columns.contains(first.slot) else { return }
                seek.order = first.isDescending ? .descending : .ascending
                seek.wantedCounts = [skip, limit].compactMap { $0 }
                keys[0].isIndexOrder = true
                steps[0] = .indexSeek(seek)
                steps[index] = .sort(keys, skip: skip, limit: limit)
                return
            default: return
            }
        }
    }

    /// Finds the nodes of a label in the index of the property by which the first few of them are wanted. Not behind a
    /// filter: one that few nodes pass would be tested faster in the order of their ids.
    private func scanIndexInsteadOfLabel() {
        guard context.dialect == .cypher9, options.usesIndexes, options.makesAssumptions, !context.isWrite,
            !context.commitsParts, case .nodesByLabel(let slot, let label)? = steps.first
        else { return }
        var names: [Slot: Int] = [:]
        for step in steps.dropFirst() {
            if case .project(let items) = step {
                for item in items {
                    if case .nodeProperty(slot, let name) = item.expression.shape { names[item.slot] = name }
                }
                continue
            }
            guard case .sort(let keys, _, .some) = step, let name = keys.first.flatMap({ names[$0.slot] }) else {
                return
            }
            let key = context.references.names[name].text
            let assumption = Plan.Assumption.allAreIndexed(key: key, label: label)
            // With further keys, all nodes that share a value must be read.
            guard assumption.holds(in: transaction), keys.count == 1 || distinctCount(key, label) >= 20 else { return }
            context.assumptions.append(assumption)
            steps[0] = .indexSeek(
                .init(slot: slot, name: label, keys: [key], leading: [], probe: .range(nil, nil), test: nil))
            return
        }
    }

    /// An estimate of how many different values an index has.
    private func distinctCount(_ key: String, _ label: String) -> Int {
        guard let label = transaction.token(.label, label), let key = transaction.token(.propertyKey, key),
            let index = transaction.index(label: label, keys: [key])
        else { return 0 }
        return transaction.statistics(index).distinctKeyCount
    }
}
