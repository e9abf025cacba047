internal import Cypher
internal import GraphModel

extension Planner {
    /// Lets the index that a query begins with find its nodes in the order of ORDER BY. Then LIMIT can end the search.
    ///
    /// The rows are sorted all the same: an index has another order than openCypher for some strings and large numbers.
    func takeOrderFromIndex() {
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
}
