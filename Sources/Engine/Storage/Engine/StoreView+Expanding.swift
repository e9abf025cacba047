internal import GraphModel
internal import Synchronization

extension StoreView {
    /// The entry of a node in each overlay, newest first. An entry is nil when that overlay has not changed the node's
    /// relationships of the types and the direction asked for.
    typealias Changes = UnsafeMutableBufferPointer<UnsafeMutablePointer<NodeEntry>?>

    /// Looks a node up in all overlays. Returns false when none has changed its relationships of these types in this direction.
    @inline(__always)
    func findChanges(_ node: UInt64, isIncoming: Bool, types: [TokenID], into changes: Changes) -> Bool {
        var isChanged = false
        for index in 0..<layers.count {
            var entry: UnsafeMutablePointer<NodeEntry>?
            if let found = withLayer(index, { $0.relationships.count > 0 ? $0.node(node) : nil }),
                found.pointee.hasChanged(TypeMask(types), isIncoming: isIncoming)
            {
                entry = found
                isChanged = true
            }
            changes.initializeElement(at: index, to: entry)
        }
        return isChanged
    }

    /// Goes through a node's visible relationships in one direction. Calls `run` with runs of the base, then `edge`
    /// with each relationship that was added since. Returns whether an overlay has changed any of them.
    @inline(__always) @discardableResult
    func forEachPart(
        _ node: UInt64, isIncoming: Bool, types: [TokenID], at transaction: UInt64,
        run: (borrowing Adjacency, TokenID, Range<Int>) -> Void,
        edge: (TokenID, _ neighbour: UInt64, _ relationship: UInt64) -> Void
    ) -> Bool {
        withUnsafeTemporaryAllocation(of: UnsafeMutablePointer<NodeEntry>?.self, capacity: layers.count) { changes in
            let isChanged = findChanges(node, isIncoming: isIncoming, types: types, into: changes)
            let found = base.adjacency(node, isIncoming: isIncoming)
            if !isChanged {
                guard let (adjacency, slot) = found else { return false }
                adjacency.pointee.forEachGroup(slot, types: types) { run(adjacency.pointee, $0, $1) }
                return false
            }
            if let (adjacency, slot) = found {
                forEachRest(adjacency, slot, changes, isIncoming: isIncoming, types: types, at: transaction, run)
            }
            forEachAdded(changes, isIncoming: isIncoming, types: types, at: transaction, edge)
            return true
        }
    }

    /// Calls `body` with the runs of the base, without the relationships that overlays have removed.
    ///
    /// A removed relationship is found by its place in the run. The place was noted when the relationship was removed.
    /// If the base has changed since, it is searched by id, because ids ascend within a type. So a node with ten
    /// million relationships, two of them removed, costs hardly more than one without removals.
    @inline(__always)
    func forEachRest(
        _ adjacency: UnsafePointer<Adjacency>, _ slot: Int, _ changes: Changes, isIncoming: Bool, types: [TokenID],
        at transaction: UInt64, _ body: (borrowing Adjacency, TokenID, Range<Int>) -> Void
    ) {
        var removedCount = 0
        for entry in changes {
            removedCount += entry?.pointee.withDelta(isIncoming: isIncoming) { $0.removed.elements.count } ?? 0
        }
        if removedCount == 0 {
            return adjacency.pointee.forEachGroup(slot, types: types) { body(adjacency.pointee, $0, $1) }
        }
        withUnsafeTemporaryAllocation(of: Int.self, capacity: removedCount) { holes in
            let holeCount = findHoles(adjacency, slot, changes, isIncoming: isIncoming, at: transaction, holes)
            var next = 0
            adjacency.pointee.forEachGroup(slot, types: types) { type, entries in
                var start = entries.lowerBound
                while next < holeCount, holes[next] < start { next += 1 }
                while next < holeCount, holes[next] < entries.upperBound {
                    if holes[next] > start { body(adjacency.pointee, type, start..<holes[next]) }
                    start = holes[next] + 1
                    next += 1
                }
                if start < entries.upperBound { body(adjacency.pointee, type, start..<entries.upperBound) }
            }
        }
    }

    /// Fills `holes` with the places of removed relationships in a node's run, in ascending order, and returns their
    /// number.
    private func findHoles(
        _ adjacency: UnsafePointer<Adjacency>, _ slot: Int, _ changes: Changes, isIncoming: Bool,
        at transaction: UInt64, _ holes: UnsafeMutableBufferPointer<Int>
    ) -> Int {
        var count = 0
        for entry in changes {
            entry?.pointee.withDelta(isIncoming: isIncoming) { delta in
                let removed = delta.removed.elements
                for index in 0..<removed.count where removed[index].pointee.deletedBy <= transaction {
                    let edge = removed[index]
                    let place =
                        edge.pointee.generation == base.generation
                        ? edge.pointee.place
                        : adjacency.pointee.place(slot, type: edge.pointee.type, edge.pointee.relationship)
                            ?? RemovedEdge.noPlace
                    // A relationship that is only in a frozen overlay has no place in the base.
                    if place == RemovedEdge.noPlace { continue }
                    holes.initializeElement(at: count, to: Int(place))
                    count += 1
                }
            }
        }
        if count > 16 {
            var part = UnsafeMutableBufferPointer(rebasing: holes[..<count])
            part.sort()
            return count
        }
        for index in 1..<max(count, 1) {
            let place = holes[index]
            var target = index
            while target > 0, holes[target - 1] > place {
                holes[target] = holes[target - 1]
                target -= 1
            }
            holes[target] = place
        }
        return count
    }

    /// Calls `body` with the visible relationships that overlays have added to a node.
    @inline(__always)
    func forEachAdded(
        _ changes: Changes, isIncoming: Bool, types: [TokenID], at transaction: UInt64,
        _ body: (TokenID, UInt64, UInt64) -> Void
    ) {
        for (index, entry) in changes.enumerated() {
            entry?.pointee.withDelta(isIncoming: isIncoming) { delta in
                let added = delta.added.elements
                for place in 0..<added.count {
                    let edge = added[place]
                    guard edge.pointee.isVisible(at: transaction) else { continue }
                    if !types.isEmpty && !types.contains(edge.pointee.type) { continue }
                    if index > 0 && isRemoved(edge.pointee.relationship, byFirst: index, at: transaction) { continue }
                    body(edge.pointee.type, edge.pointee.neighbour, edge.pointee.relationship)
                }
            }
        }
    }

    /// Appends the neighbours of a node, and the ids of the relationships that lead to them. Returns whether an overlay has
    /// changed any of them.
    func expand(
        _ node: UInt64, _ direction: Direction, types: [TokenID], at transaction: UInt64,
        neighbours: inout ContiguousArray<UInt64>, relationships: inout ContiguousArray<UInt64>
    ) -> Bool {
        var hasChangedOutgoing = false
        if direction != .incoming {
            hasChangedOutgoing = forEachPart(
                node, isIncoming: false, types: types, at: transaction,
                run: { adjacency, _, entries in
                    adjacency.append(entries, to: &neighbours)
                    adjacency.relationshipIDs.append(entries, to: &relationships)
                },
                edge: { _, neighbour, relationship in
                    neighbours.append(neighbour)
                    relationships.append(relationship)
                })
        }
        if direction == .outgoing { return hasChangedOutgoing }
        // A relationship from a node to itself is in both lists. With `.both` it counts once.
        let skipsLoops = direction == .both
        let hasChangedIncoming = forEachPart(
            node, isIncoming: true, types: types, at: transaction,
            run: { adjacency, _, entries in
                if !skipsLoops || adjacency.run(entries).count(of: node) == 0 {
                    adjacency.append(entries, to: &neighbours)
                    adjacency.relationshipIDs.append(entries, to: &relationships)
                    return
                }
                for entry in entries where adjacency.neighbour(entry) != node {
                    neighbours.append(adjacency.neighbour(entry))
                    relationships.append(adjacency.relationshipIDs[entry])
                }
            },
            edge: { _, neighbour, relationship in
                if skipsLoops && neighbour == node { return }
                neighbours.append(neighbour)
                relationships.append(relationship)
            })
        return hasChangedOutgoing || hasChangedIncoming
    }

    /// The same for only the neighbours. Relationship ids are not read.
    func expand(
        _ node: UInt64, _ direction: Direction, types: [TokenID], at transaction: UInt64,
        neighbours: inout ContiguousArray<UInt64>
    ) -> Bool {
        var hasChangedOutgoing = false
        if direction != .incoming {
            hasChangedOutgoing = forEachPart(
                node, isIncoming: false, types: types, at: transaction,
                run: { adjacency, _, entries in adjacency.append(entries, to: &neighbours) },
                edge: { _, neighbour, _ in neighbours.append(neighbour) })
        }
        if direction == .outgoing { return hasChangedOutgoing }
        let skipsLoops = direction == .both
        let hasChangedIncoming = forEachPart(
            node, isIncoming: true, types: types, at: transaction,
            run: { adjacency, _, entries in
                if !skipsLoops || adjacency.run(entries).count(of: node) == 0 {
                    return adjacency.append(entries, to: &neighbours)
                }
                for entry in entries where adjacency.neighbour(entry) != node {
                    neighbours.append(adjacency.neighbour(entry))
                }
            },
            edge: { _, neighbour, _ in if !skipsLoops || neighbour != node { neighbours.append(neighbour) } })
        return hasChangedOutgoing || hasChangedIncoming
    }

    /// The number of a node's relationships. It reads the neighbours only for `.both`, to count relationships from a
    /// node to itself once.
    func degree(_ node: UInt64, _ direction: Direction, types: [TokenID], at transaction: UInt64) -> Int {
        var count = 0
        if direction != .incoming {
            forEachPart(
                node, isIncoming: false, types: types, at: transaction, run: { count += $2.count },
                edge: { _, _, _ in count += 1 })
        }
        if direction == .outgoing { return count }
        let skipsLoops = direction == .both
        forEachPart(
            node, isIncoming: true, types: types, at: transaction,
            run: { adjacency, _, entries in
                count += entries.count
                if skipsLoops { count -= adjacency.run(entries).count(of: node) }
            },
            edge: { _, neighbour, _ in if !skipsLoops || neighbour != node { count += 1 } })
        return count
    }

    /// The neighbours of a node as they lie in the base. nil when they are not one contiguous run, or when an overlay
    /// has changed them.
    ///
    /// - Parameter changed: those of the types that any overlay has changed. For none, no overlay is asked.
    @inline(__always)
    func run(_ node: UInt64, isIncoming: Bool, types: [TokenID], changed: TypeMask) -> NeighbourRun? {
        if hasChangedRun(node, isIncoming: isIncoming, types: changed) { return nil }
        guard let (adjacency, slot) = base.adjacency(node, isIncoming: isIncoming) else { return NeighbourRun.empty }
        guard let entries = adjacency.pointee.run(slot, types: types) else { return nil }
        return adjacency.pointee.run(entries)
    }
}
