public import GraphModel

extension Transaction {
    /// Reads an integer property of many nodes and replaces `values` by it, in the order of the nodes. Returns false when
    /// a node lacks the property or has a value of another type; `values` then means nothing.
    public func integers(
        _ key: TokenID, ofNodes nodes: ContiguousArray<UInt64>, into values: inout ContiguousArray<Int64>
    ) -> Bool {
        values.removeAll(keepingCapacity: true)
        let vector = Vector()
        if read(key, of: nodes, areNodes: true, into: vector), vector.kind == .integer, !vector.hasNulls {
            values.append(contentsOf: UnsafeBufferPointer(start: vector.cells.words, count: nodes.count))
            return true
        }
        for node in nodes {
            guard case .integer(let value)? = property(key, ofNode: NodeID(node)) else { return false }
            values.append(value)
        }
        return true
    }

    /// Reads a property of many nodes or relationships. The id `UInt64.max` gives null.
    ///
    /// All values come from the segments first. Then those of entities that have changed since are replaced.
    ///
    /// - Returns: false when the values, or others in their segments, do not fit one vector, or when this transaction
    ///   has deleted one of the entities, or one is virtual: those have keys that the store does not know.
    package func read(_ key: TokenID, of ids: ContiguousArray<UInt64>, areNodes: Bool, into vector: Vector) -> Bool {
        if hasVirtualEntities, ids.contains(where: VirtualEntities.isID) { return false }
        if let filter {
            guard unfiltered({ read(key, of: ids, areNodes: areNodes, into: vector) }) else { return false }
            filter.forEachHidden(key, of: ids, areNodes: areNodes, vector.setNull)
            return true
        }
        vector.begin(.null, count: ids.count)
        return ids.withUnsafeBufferPointer { ids in
            var changed: [Int] = []
            let gathering = ColumnGathering(base: base, key: key, isOfNodes: areNodes)
            guard gather(gathering, ids, into: vector, whereChanged: { changed.append($0) }) else { return false }
            if changed.isEmpty { return true }
            overlayReads.add(changed.count, in: base)
            defer {
                if areNodes, ids.count >= DecodedColumns.batchRowCountMinimum, ids.asRange == nil {
                    countChanged(changed.count, of: key)
                }
            }
            if areNodes, !hasVirtualEntities, ownChanges(ofProperty: key, areNodes: true) == nil {
                return changed.withUnsafeBufferPointer { readVersions(key, of: ids, rows: $0, into: vector) }
            }
            if areNodes, changed.count > 1 { prefetch(nodes: ArraySlice(changed.map { ids[$0] })) }
            return changed.allSatisfy { row in
                currentValue(key, of: ids[row], isNode: areNodes).map { vector.set(row, $0) } ?? false
            }
        }
    }

    /// Writes over some rows what the overlays have of a property of nodes, the oldest overlay first.
    private func readVersions(
        _ key: TokenID, of ids: UnsafeBufferPointer<UInt64>, rows: UnsafeBufferPointer<Int>, into vector: Vector
    ) -> Bool {
        var fits = true
        for layer in view.layers.reversed() {
            layer.forEachVersion(of: ids, rows: rows, at: at) { row, version in
                if let property = version.cells.property(key) {
                    fits = fits && vector.set(row, property)
                } else if !version.isPartial {
                    vector.setNull(row)
                    // A writer gets an error for a node that is gone.
                    fits = fits && (version.exists || isReadOnly)
                }
            }
        }
        return fits
    }

    /// Calls `body` with each row whose property may differ from the base, and with its value: nil when this transaction
    /// has deleted the entity. Stops, and returns false, as soon as `body` does.
    func allChangedValues(
        _ key: TokenID, of ids: UnsafeBufferPointer<UInt64>, areNodes: Bool, _ body: (Int, Value?) -> Bool
    ) -> Bool {
        var changed: [Int] = []
        forEachChanged(.property(key), among: ids, ids.asRange, areNodes: areNodes) { changed.append($0) }
        overlayReads.add(changed.count, in: base)
        forEachOwn(ownChanges(ofProperty: key, areNodes: areNodes), among: ids) { changed.append($0) }
        return changed.allSatisfy { body($0, currentValue(key, of: ids[$0], isNode: areNodes)) }
    }

    /// The same for the ``Temporal/orderKey`` of values. Returns false unless all have one sort, which is not `.duration`.
    package func readOrderKeys(
        _ key: TokenID, _ sort: Temporal.Sort, of ids: ContiguousArray<UInt64>, areNodes: Bool, into vector: Vector
    ) -> Bool {
        if let filter {
            guard unfiltered({ readOrderKeys(key, sort, of: ids, areNodes: areNodes, into: vector) }) else {
                return false
            }
            filter.forEachHidden(key, of: ids, areNodes: areNodes, vector.setNull)
            return true
        }
        vector.begin(.integer, count: ids.count)
        let gathering = ColumnGathering(base: base, key: key, isOfNodes: areNodes, temporalSort: sort)
        var changed: [Int] = []
        defer { overlayReads.add(changed.count, in: base) }
        return sort != .duration
            && ids.withUnsafeBufferPointer { gather(gathering, $0, into: vector) { changed.append($0) } }
            && changed.allSatisfy { row in
                currentValue(key, of: ids[row], isNode: areNodes).map { vector.setOrderKey(row, $0, sort) } ?? false
            }
    }

    /// Null when the entity lacks the property; nil when this transaction has deleted the entity.
    @inline(__always)
    private func currentValue(_ key: TokenID, of id: UInt64, isNode: Bool) -> Value? {
        let (node, link) = (NodeID(id), RelationshipID(id))
        if let value = isNode ? property(key, ofNode: node) : property(key, ofRelationship: link) { return value }
        return isReadOnly || (isNode ? nodeExists(node) : relationship(link) != nil) ? .null : nil
    }

    /// Counts values that were read from overlays one by one. Once these are twice as many as the changed nodes, the
    /// decoded column gets the values of the snapshot.
    private func countChanged(_ count: Int, of key: TokenID) {
        let changedCount = view.layers.reduce(0) { $0 + $1.nodes.count }
        guard ownChanges(ofProperty: key, areNodes: true) == nil,
            decodedColumns.countChanged(count, of: key, limit: 2 * changedCount)
        else { return }
        let column = DecodedColumn(count: Int(state.nextNodeID), step: 1024, isCurrent: true, in: memory) {
            range, vector in
            untracked { read(key, of: ContiguousArray(range), areNodes: true, into: vector) }
        }
        if let column { decodedColumns.replace(key, by: column) }
    }

    /// The entities in which this transaction may have changed a property; nil when there are none.
    private func ownChanges(ofProperty key: TokenID, areNodes: Bool) -> IDGroups? {
        if isReadOnly { return nil }
        return areNodes ? writes?.nodes.groups(changing: key) : writes?.relationships.groups(changing: key)
    }

    /// Starts loading what is needed to read or change some nodes one by one. A few dozen are a good number.
    package func prefetch(nodes ids: ArraySlice<UInt64>) {
        for id in ids { base.prefetchNode(id) }
        for layer in view.layers { layer.prefetchVersions(ids) }
    }

    /// Starts loading a property of a few nodes from their segments.
    package func prefetch(_ key: TokenID, ofNodes ids: ContiguousArray<UInt64>) {
        ids.withUnsafeBufferPointer { base.prefetch(key, ofNodes: $0) }
    }

    /// The highest code that ``readCodes(_:of:areNodes:into:)`` gives for a property, and a number that stays the same as
    /// long as the codes mean the same.
    package func codes(_ key: TokenID, ofNodes: Bool) -> (count: Int, generation: UInt32) {
        (base.codeCount(key, ofNodes: ofNodes), base.generation)
    }

    /// Reads a code for a property of many nodes or relationships. Entities with the same code have the same string; with
    /// 0 they lack the property. The code -1 says nothing. A string has another code in each segment.
    package func readCodes(_ key: TokenID, of ids: ContiguousArray<UInt64>, areNodes: Bool, into vector: Vector) {
        vector.begin(.integer, count: ids.count)
        ids.withUnsafeBufferPointer { ids in
            let gathering = ColumnGathering(base: base, key: key, isOfNodes: areNodes, readsCodes: true)
            _ = gather(gathering, ids, into: vector) { row in
                vector.cells.words[row] = -1
                overlayReads.add(1, in: base)
            }
        }
        filter?.forEachHidden(key, of: ids, areNodes: areNodes) { vector.cells.words[$0] = -1 }
    }

    /// Replaces `keys` by those of the properties of a node or relationship, sorted. It reads no value from a segment.
    package func readKeys(of id: UInt64, isNode: Bool, into keys: inout [TokenID]) {
        reads?.record(isNode ? .nodeProperty : .relationshipProperty, nil, id)
        keys.removeAll(keepingCapacity: true)
        let hasDraft = !isReadOnly && (isNode ? writes?.nodes[id] != nil : writes?.relationships[id] != nil)
        if !hasDraft, filter == nil, id < VirtualEntities.idMinimum,
            let (set, slot) = view.columns(of: id, isNode: isNode, at: at)
        {
            set.forEachProperty(slot: slot) { column, _ in keys.append(column.key) }
        } else {
            let all = isNode ? properties(ofNode: NodeID(id)) : properties(ofRelationship: RelationshipID(id))
            for property in all { keys.append(property.key) }
        }
    }

    /// So many label sets of each segment have a code.
    private static let labelSetCountMaximum = 32

    /// One more than the highest code that ``readKinds(of:areNodes:into:)`` gives.
    package func kindCount(ofNodes: Bool) -> Int {
        ofNodes ? base.nodeSegments.count * Self.labelSetCountMaximum : state.tokens.count(.relationshipType)
    }

    /// Reads a code for the labels of many nodes, or for the type of many relationships. Entities with the same code have
    /// the same labels or type, within one snapshot. The code -1 says nothing. Only for read transactions.
    package func readKinds(of ids: ContiguousArray<UInt64>, areNodes: Bool, into vector: Vector) {
        reads?.record(areNodes ? .labels : .relationship, nil, ids)
        vector.begin(.integer, count: ids.count)
        let words = vector.cells.words
        defer { filter?.forEachHidden(among: ids, areNodes: areNodes) { words[$0] = -1 } }
        if areNodes { return readLabelCodes(of: ids, into: words) }
        // A relationship keeps its type. So the base knows it, unless the relationship is newer.
        let isBaseRight = !view.hasReusedRelationshipIDs
        var known = (ids: 0..<0 as Range<UInt64>, code: -1 as Int64)
        for (row, id) in ids.enumerated() {
            if known.ids.contains(id) {
                words[row] = known.code
            } else if isBaseRight, let (segment, slot) = base.relationship(id), let type = segment.type(slot) {
                words[row] = Int64(type)
                known = (id..<id + UInt64(segment.countOfSameType(from: slot)), Int64(type))
            } else {
                words[row] = id < Manifest.idLimit ? view.relationship(id, at: at).map { Int64($0.type) } ?? -1 : -1
            }
        }
    }

    private func readLabelCodes(of ids: ContiguousArray<UInt64>, into words: UnsafeMutablePointer<Int64>) {
        let areConsecutive = ids.withUnsafeBufferPointer { $0.asRange != nil }
        var row = 0
        while row < ids.count {
            guard let (range, first, sets) = base.labelSets(aroundNode: ids[row]) else {
                (words[row], row) = (-1, row + 1)
                continue
            }
            @inline(__always) func code(_ set: UInt16) -> Int64 {
                set > 0 && set < Self.labelSetCountMaximum ? Int64(range &* Self.labelSetCountMaximum &+ Int(set)) : -1
            }
            if areConsecutive, ids[row] - first < UInt64(sets.count) {
                let part = UnsafeBufferPointer(rebasing: sets[Int(ids[row] - first)...].prefix(ids.count - row))
                for index in part.indices { words[row &+ index] = code(part[index]) }
                row += part.count
            }
            while row < ids.count, ids[row] &- first < UInt64(sets.count) {
                (words[row], row) = (code(sets[Int(truncatingIfNeeded: ids[row] &- first)]), row &+ 1)
            }
        }
        guard hasChangedNodes else { return }
        for (row, id) in ids.enumerated() where words[row] >= 0 && view.mayHaveChanged(id) { words[row] = -1 }
    }

    /// Reads what the base has, and tells the rows whose values may be others by now. Returns false when the values do
    /// not fit the vector.
    private func gather(
        _ gathering: ColumnGathering, _ ids: UnsafeBufferPointer<UInt64>, into vector: Vector,
        whereChanged: (Int) -> Void
    ) -> Bool {
        reads?.record(gathering.isOfNodes ? .nodeProperty : .relationshipProperty, gathering.key, ids)
        let (range, areNodes) = (ids.asRange, gathering.isOfNodes)
        var decoded: DecodedColumn?
        if let range {
            guard gathering.read(consecutive: range, into: vector) else { return false }
        } else {
            if areNodes, ids.count >= DecodedColumns.batchRowCountMinimum, gathering.temporalSort == nil {
                decoded = decodedColumns.column(for: gathering, rowCount: ids.count)
            }
            guard gathering.read(ids, decoded, &decodedColumns.scatteredReaders, into: vector) else { return false }
        }
        if let decoded, decoded.isCurrent {
            for row in ids.indices where !decoded.has(ids[row]) && view.mayHaveChanged(ids[row]) { whereChanged(row) }
        } else {
            forEachChanged(.property(gathering.key), among: ids, range, areNodes: areNodes, whereChanged)
        }
        forEachOwn(ownChanges(ofProperty: gathering.key, areNodes: areNodes), among: ids, whereChanged)
        return true
    }

    /// Calls `body` with the position of each entity in which an aspect of the snapshot may differ from what the base has,
    /// maybe more than once.
    ///
    /// - Parameter range: the same ids, if the caller knows that they follow one another.
    func forEachChanged(
        _ aspect: ChangeMarks.Aspect, among ids: UnsafeBufferPointer<UInt64>, _ range: Range<UInt64>? = nil,
        areNodes: Bool, _ body: (Int) -> Void
    ) {
        guard areNodes ? hasChangedNodes : hasChangedAdjacency else { return }
        for layer in view.layers { layer.forEachChanged(aspect, among: ids, range, areNodes: areNodes, body) }
    }

    /// The same for some of the entities that this transaction has changed, and for virtual ones.
    func forEachOwn(_ drafts: IDGroups?, among ids: UnsafeBufferPointer<UInt64>, _ body: (Int) -> Void) {
        if let drafts { for row in ids.indices where drafts.mayHave(ids[row]) && ids[row] != .max { body(row) } }
        if hasVirtualEntities {
            for row in ids.indices where ids[row] >= VirtualEntities.idMinimum && ids[row] != .max { body(row) }
        }
    }

    /// Whether other threads can read what it reads: it has changed nothing so far.
    package var isShareable: Bool { isReadOnly || !hasWrites && !hasVirtualEntities }

    /// Another transaction over the same snapshot, for another thread; nil unless this one ``isShareable``.
    ///
    /// If this one tracks its reads, the other does too. ``SiblingReads`` brings them back.
    package func sibling() -> Transaction? {
        guard isShareable else { return nil }
        let sibling = Transaction(reading: state, reads: reads?.makeEmpty())
        sibling.restrict(to: filter?.rights)
        return sibling
    }

    /// All nodes of the snapshot have lower ids.
    package var nodeIDEnd: UInt64 { state.nextNodeID }
    /// The same for relationships.
    package var relationshipIDEnd: UInt64 { state.nextRelationshipID }
}
