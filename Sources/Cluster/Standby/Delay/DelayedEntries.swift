internal import FileSystem
package import GraphModel
package import Security
package import Storage

/// The ``Delay`` of a standby, and the queues of its databases. Used by one thread at a time.
///
/// A database has a queue while there is a delay, and after that until nothing waits in it.
package final class DelayedEntries {
    private struct Open {
        /// A copy brings another store, and a new queue.
        weak var store: Store?
        /// nil where entries are applied as they come.
        var queue: DelayQueue?
    }

    private struct Intersection {
        let stored: Accounts
        let newest: Accounts
        let result: Accounts
    }

    package var delay: Delay
    private var open: [DatabaseID: Open] = [:]
    /// What a queue had known before it was set aside.
    private var salvaged: [DatabaseID: NewestAdministration] = [:]
    private var lastIntersection: Intersection?

    package init(_ delay: Delay) { self.delay = delay }

    // MARK: Queues

    /// Runs the body unless the database has no queue. One that is damaged is set aside, and the next call begins a new one.
    private func withQueue<Result>(
        of id: DatabaseID, _ store: Store, _ body: (inout DelayQueue) throws(GraphError) -> Result
    ) throws(GraphError) -> Result? {
        do throws(GraphError) {
            if open[id]?.store !== store { try openQueue(of: id, store) }
            guard var queue = open[id]?.queue.take() else { return nil }
            defer { open[id]?.queue = queue }
            return try body(&queue)
        } catch  where error.code == .corrupt || error.code == .logPruned || error.code == .foreignStore {
            salvaged[id] = open.removeValue(forKey: id)?.queue?.newest ?? salvaged[id]
            guard Self.hasFiles(beside: store) else { throw error }
            let aside = try DelayQueue.setAside(besideStoreAt: store.directory, as: "damaged-delayed", store.fileSystem)
            throw GraphError(
                .corrupt, "\(error.message). The entries that waited are now in \(aside), and are fetched again")
        }
    }

    private func openQueue(of id: DatabaseID, _ store: Store) throws(GraphError) {
        open[id] = nil
        var queue: DelayQueue?
        if delay.length > 0 || Self.hasFiles(beside: store) {
            let known = salvaged[id].flatMap { $0.current.transaction >= store.applied.transactionID ? $0 : nil }
            let newest = known ?? NewestAdministration(of: store, id)
            queue = try DelayQueue(beside: store, newest: newest)
        }
        salvaged[id] = nil
        open[id] = Open(store: store, queue: queue)
    }

    private static func hasFiles(beside store: Store) -> Bool {
        store.fileSystem.exists(store.directory + DelayQueue.suffix)
    }

    /// For a database that closes.
    package func close(_ id: DatabaseID) { open[id] = nil }

    /// Puts entries on the disk. Returns false, and does nothing, if they are to be applied at once.
    package func take(_ records: [LogRecord], of id: DatabaseID, _ store: Store) throws(GraphError) -> Bool {
        try withQueue(of: id, store) { queue throws(GraphError) in try queue.append(records) } != nil
    }

    /// Some of the entries that are to be applied now.
    ///
    /// `system` has none while another database has. So a database has all that came before its stop, and a grant opens nothing
    /// that was deleted before it.
    package func due(of id: DatabaseID, _ store: Store, wallClock: Int64) throws(GraphError) -> [LogRecord] {
        let next = try next(of: id, store, wallClock: wallClock)
        let due = next.prefix { isDue($0, of: id, wallClock: wallClock) }
        guard id == .system, !due.isEmpty else { return Array(due) }
        let isAnyBehind = open.keys.contains { $0 != .system && mayHaveDue($0, wallClock: wallClock) }
        return isAnyBehind ? [] : Array(due)
    }

    /// Reads no file. A store that can apply nothing does not count.
    private func mayHaveDue(_ id: DatabaseID, wallClock: Int64) -> Bool {
        guard let store = open[id]?.store, store.failure == nil, store.foundDamage == nil else { return false }
        guard let queue = open[id]?.queue, queue.received != store.applied else { return false }
        return queue.known(after: store.applied).map { isDue($0, of: id, wallClock: wallClock) } ?? true
    }

    /// Adds the queue to what the follower knows of a database.
    package func complete(_ held: inout HeldDatabase, of id: DatabaseID, _ store: Store, wallClock: Int64)
        throws(GraphError)
    {
        held.keepsStore = delay.isPaused
        guard let first = try next(of: id, store, wallClock: wallClock).first, let queue = open[id]?.queue else {
            return
        }
        held.position = queue.received
        held.orderedAt = queue.receivedOrderedAt
        held.waiting = WaitingEntries(
            after: store.applied.transactionID, firstOrderedAt: first.wallClockMilliseconds,
            isDue: isDue(first, of: id, wallClock: wallClock))
    }

    private func next(of id: DatabaseID, _ store: Store, wallClock: Int64) throws(GraphError) -> ArraySlice<LogRecord> {
        let next = try withQueue(of: id, store) { queue throws(GraphError) in
            try queue.next(after: store.applied) { isDue($0, of: id, wallClock: wallClock) }
        }
        if next?.isEmpty == true, delay.length == 0 { try endQueue(of: id) }
        return next ?? []
    }

    private func isDue(_ record: LogRecord, of id: DatabaseID, wallClock: Int64) -> Bool {
        delay.isDue(
            record.position.transactionID, of: id, orderedAt: record.wallClockMilliseconds, wallClock: wallClock)
    }

    private func endQueue(of id: DatabaseID) throws(GraphError) {
        try open[id]?.queue?.removeFiles()
        open[id]?.queue = nil
    }

    /// For a promotion. A directory that cannot be removed is set aside with those in which something waits.
    package func endEmptyQueues() {
        for (id, one) in open where one.queue?.received == one.store?.applied { try? endQueue(of: id) }
    }

    // MARK: Users and databases

    /// nil unless the store's database has the users, and a queue.
    package func newest(of id: DatabaseID, _ store: Store) throws(GraphError) -> NewestAdministration? {
        if open[id]?.store !== store { _ = try withQueue(of: id, store) { _ in } }
        return open[id]?.queue?.newest
    }

    /// The users by which clients are served; nil if those are the store's.
    package func accountsInForce(of id: DatabaseID, _ store: Store) throws(GraphError) -> Accounts? {
        guard let newest = try newest(of: id, store)?.current.accounts else { return nil }
        let stored = store.accounts
        if let last = lastIntersection, last.stored == stored, last.newest == newest { return last.result }
        let result = stored.intersection(withNewer: newest)
        lastIntersection = Intersection(stored: stored, newest: newest, result: result)
        return result
    }
}
