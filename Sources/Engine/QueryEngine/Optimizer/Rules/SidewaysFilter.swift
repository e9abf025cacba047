internal import Cypher
internal import GraphModel

/// Drops the rows that a later hash join would drop, before expansions multiply them (sideways information passing).
///
/// It tests the join's node against the keys of the join's table. While there is no table, it keeps all rows.
struct SidewaysFilter: Sendable {
    /// What a join tells of its table.
    struct Keys {
        let nodes: IntegerTable
        /// The values of the build side's imports for which the table holds.
        let arguments: [Value]
    }

    let node: Slot
    /// Identifies the join: see ``Step/HashJoin/row``.
    let join: Slot
    /// What the build side reads of a row, in the order of the slots.
    let imports: [Slot]

    /// Replaces `selection` by the rows that may find a match. Returns false, and does nothing, when it cannot tell.
    func select(from batch: Batch, _ frame: Frame, into selection: inout ContiguousArray<Int>) -> Bool {
        guard let keys = frame.findings.joinKeys[join], batch.hasOnly(keys.arguments, in: imports) else { return false }
        selection.removeAll(keepingCapacity: true)
        for (row, id) in batch.columns[node.index].ids.enumerated() where keys.nodes.find(Int64(bitPattern: id)) >= 0 {
            selection.append(row)
        }
        return true
    }
}

extension Optimizer {
    /// Puts a ``SidewaysFilter`` before the first expansion or join that stands between a hash join and its node.
    ///
    /// The steps between must take each row on its own and must not fail, so nothing misses the rows that go early.
    func addSidewaysFilters() {
        var next = 0
        while next < steps.count {
            let index = next
            next += 1
            guard case .hashJoin(let join) = steps[index] else { continue }
            let imports = join.build.liveSlots(after: [join.node])[0].sorted { $0.index < $1.index }
            let read = Set(imports + [join.node])
            let between = steps[..<index].reversed().prefix {
                $0.mayFollowSidewaysFilter && $0.writes.isDisjoint(with: read)
            }
            guard let place = steps[(index - between.count)..<index].firstIndex(where: \.findsNewNodes) else {
                continue
            }
            var predicate = CompiledPredicate(
                test: { _, _ in .true }, slots: read, text: "#\(join.node.index)", mayFail: false)
            predicate.sideways = SidewaysFilter(node: join.node, join: join.row, imports: imports)
            next += 1
            steps.insert(.filter(predicate, isLenient: false), at: place)
        }
    }
}

extension Step {
    fileprivate var mayFollowSidewaysFilter: Bool {
        switch self {
        case .expand(let own): !own.goesByStartNodes && own.hopTests == nil
        case .filter(let test, _): !test.mayFail && !test.isRandom
        case .hashJoin(let join): join.nestedLoop.allSatisfy(\.mayFollowSidewaysFilter)
        case .dependentJoin(let join): join.nestedLoop.allSatisfy(\.mayFollowSidewaysFilter)
        default: false
        }
    }

    fileprivate var findsNewNodes: Bool {
        switch self {
        case .expand(let own): !own.isInto
        case .hashJoin, .dependentJoin: true
        default: false
        }
    }
}
