public import GraphModel

extension Transaction {
    // MARK: Explicit locks

    /// Locks a node against changes and locks of all other transactions until this one ends. Changes take locks by
    /// themselves. This is for a transaction that reads something and decides by it.
    ///
    /// The lock does not change what the transaction sees. If the node was changed after the transaction began, this
    /// throws `.conflict`. The next try has the lock already and sees the change.
    ///
    /// In a cluster the lock holds on every member. It ends with the transaction, or when another member becomes
    /// master. In that case the transaction throws `.masterChanged`, at the latest at its commit.
    ///
    /// - Throws: `.deadlock`, `.lockTimeout`, `.conflict`, `.masterChanged`, `.noMaster`, after which the transaction
    ///   can only be rolled back. Also `.entityNotFound`, and the errors of every write.
    public func acquireWriteLock(on node: NodeID) throws(GraphError) { try lockExplicitly(node, .exclusive) }

    /// The same for a relationship.
    public func acquireWriteLock(on relationship: RelationshipID) throws(GraphError) {
        try lockExplicitly(relationship, .exclusive)
    }

    /// Locks a node against changes by other transactions until this one ends. Others may hold a read lock at the same
    /// time. Throws the same as ``acquireWriteLock(on:)-(NodeID)``.
    public func acquireReadLock(on node: NodeID) throws(GraphError) { try lockExplicitly(node, .shared) }

    /// The same for a relationship.
    public func acquireReadLock(on relationship: RelationshipID) throws(GraphError) {
        try lockExplicitly(relationship, .shared)
    }

    private func lockExplicitly(_ node: NodeID, _ mode: LockMode) throws(GraphError) {
        try requireLocking()
        if writes?.nodes[node.rawValue] != nil && !view.nodeExists(node.rawValue, at: at) { return }
        try acquireExplicitly(LockTable.Key(node), mode)
        try requireUnchanged(node)
        guard nodeExists(node) else { throw GraphError(.entityNotFound, "Node \(node.rawValue) not found") }
    }

    private func lockExplicitly(_ relationship: RelationshipID, _ mode: LockMode) throws(GraphError) {
        try requireLocking()
        let id = relationship.rawValue
        if writes?.relationships[id] != nil && view.relationship(id, at: at) == nil { return }
        try acquireExplicitly(LockTable.Key(relationship), mode)
        try requireUnchanged(relationship)
        guard self.relationship(relationship) != nil else {
            throw GraphError(.entityNotFound, "Relationship \(id) not found")
        }
    }

    private func acquireExplicitly(_ key: LockTable.Key, _ mode: LockMode) throws(GraphError) {
        do throws(GraphError) {
            let isNew = locks?.holdsExplicitly(key, mode) == false
            try locks?.acquireExplicitly(key, mode)
            if isNew, let now = currentState, now.at > at { hasLockedLate = true }
        } catch {
            markForRollback(error)
            throw error
        }
    }

    private func requireLocking() throws(GraphError) {
        try requireWritable()
        if locks == nil {
            throw GraphError(
                .argumentError, "this transaction was begun without a lock session: it cannot lock anything")
        }
    }

    // MARK: Locks of writes

    /// Locks a node that this transaction is going to change for the first time. Nodes that it has changed or created
    /// before need no further lock.
    func lock(_ node: NodeID, _ mode: LockMode) throws(GraphError) {
        if try acquire(LockTable.Key(node), mode) { try requireUnchanged(node) }
    }

    func lock(_ relationship: RelationshipID, _ mode: LockMode) throws(GraphError) {
        if try acquire(LockTable.Key(relationship), mode) { try requireUnchanged(relationship) }
    }

    /// Locks a node at which a relationship is created or deleted. Does nothing when this transaction has done the same
    /// there before, or has changed the node itself.
    func lockForAttaching(_ node: NodeID) throws(GraphError) {
        let id = node.rawValue
        guard locks != nil, writes?.coversAttaching(id) == false else { return }
        if try acquire(LockTable.Key(node), .attaching), currentState?.nodeExists(id) == false {
            throw giveUp(.node(node))
        }
    }

    /// Locks the unique values and merged patterns of a write set, so that it does not overtake an open transaction.
    func lockPredicates(of claims: [WriteSet.Claim], _ writes: Writes) throws(GraphError) {
        guard !defersLocks, !claims.isEmpty, locks?.manager.usesPredicateLocks == true else { return }
        var derivation = LockDerivation(over: state)
        derivation.addClaims(claims[...]) { writes.commands.decoded(0..<writes.commands.count) }
        for request in derivation.requests where request.key.isPredicate { try acquire(request.key, request.mode) }
    }

    /// Acquires a lock. Returns whether that took a wait, in which another transaction may have changed the entity.
    @discardableResult
    private func acquire(_ key: LockTable.Key, _ mode: LockMode) throws(GraphError) -> Bool {
        guard let locks, !defersLocks else { return false }
        do throws(GraphError) {
            guard briefByteCountMaximum != nil else { return try locks.acquire(key, mode) }
            if locks.acquireAtOnce(key, mode) { return false }
            throw GraphError(.lockTimeout, "another transaction holds the lock of \(key)")
        } catch {
            markForRollback(error)
            throw error
        }
    }

    // MARK: What others committed meanwhile

    private struct Current {
        let view: StoreView
        let at: UInt64
        func nodeExists(_ id: UInt64) -> Bool { view.nodeExists(id, at: at) }
    }

    private var currentState: Current? {
        store.map(\.state).map { Current(view: $0.view, at: $0.position.transactionID.rawValue) }
    }

    /// Throws `.conflict` when a node has changed since the snapshot. The commit would fail anyway, so going on would
    /// be in vain.
    private func requireUnchanged(_ node: NodeID) throws(GraphError) {
        guard let now = currentState, now.at > at else { return }
        let id = node.rawValue
        if now.nodeExists(id) == view.nodeExists(id, at: at),
            now.view.labels(ofNode: id, at: now.at) == view.labels(ofNode: id, at: at),
            now.view.properties(ofNode: id, at: now.at) == view.properties(ofNode: id, at: at)
        {
            return
        }
        throw giveUp(.node(node))
    }

    private func requireUnchanged(_ relationship: RelationshipID) throws(GraphError) {
        guard let now = currentState, now.at > at else { return }
        let id = relationship.rawValue
        if now.view.relationship(id, at: now.at) == view.relationship(id, at: at),
            now.view.properties(ofRelationship: id, at: now.at) == view.properties(ofRelationship: id, at: at)
        {
            return
        }
        throw giveUp(.relationship(relationship))
    }

    private func giveUp(_ entity: EntityID) -> GraphError {
        let error = GraphError(
            .conflict, "\(entity) was changed after this transaction began at \(snapshotTransactionID): run it again")
        markForRollback(error)
        return error
    }
}
