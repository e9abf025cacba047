internal import Synchronization

/// What the clients of one database hold of their server's ``MemoryBudget``.
final class MemoryShare: Sendable {
    let held: Atomic<Int> = Atomic(0)
    /// What an operator lets them have at most.
    let limit: Atomic<Int> = Atomic(.max)
}

/// The shares of all databases of a server.
final class MemoryShares: Sendable {
    private struct Entry {
        weak var share: MemoryShare?
    }

    private let entries: Mutex<[DatabaseID: Entry]> = Mutex([:])

    /// The same one as long as anybody has it.
    func share(of database: DatabaseID) -> MemoryShare {
        entries.withLock { entries in
            if let share = entries[database]?.share { return share }
            let share = MemoryShare()
            entries = entries.filter { $0.value.share != nil }
            entries[database] = Entry(share: share)
            return share
        }
    }

    /// Without the databases that hold nothing.
    var byteCounts: [DatabaseID: Int] {
        let all = entries.withLock { $0.compactMapValues { $0.share?.held.load(ordering: .relaxed) } }
        return all.filter { $0.value > 0 }
    }
}
