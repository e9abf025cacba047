internal import FileSystem
package import GraphModel
package import QueryEngine
internal import Synchronization

/// The databases of one server and what they share: the memory budget with its caches, the query threads and the spill
/// directory.
///
/// A database that a program opens by itself has a context of its own. A context closes with its last database.
package final class ServerContext: Sendable {
    package let databases: DatabaseRegistry = DatabaseRegistry()
    package let memory: MemoryBudget
    package let bolt = BoltMetrics()
    let workers: WorkerPool
    private let spillDirectory = AtomicLazyReference<SpillDirectory>()
    private let guardThread = PeriodicThread(name: "martlet-memory", isUrgent: true)

    /// - Parameter options: for the threads.
    package init(memory: MemoryBudget, _ options: Database.Options) {
        self.memory = memory
        let threadCount = options.queryThreadCount == 0 ? max(2, processorCount()) : options.queryThreadCount
        workers = WorkerPool(threadCount: threadCount, niceness: options.queryNiceness, options.admission, memory)
    }

    /// Takes the rows that do not fit in memory; without it such queries are refused.
    package var spill: SpillDirectory? { spillDirectory.load() }

    /// Makes it the context of a server: its budget gets a limit, and a ``MemoryGuard`` watches it. Call it once.
    ///
    /// - Parameters:
    ///   - followsLimit: whether the budget changes with the limit that the system sets.
    ///   - note: gets lines for the operator.
    package func serve(
        budget: Int, followsLimit: Bool, spill: SpillDirectory?, note: @escaping @Sendable (String) -> Void
    ) {
        memory.limit = budget
        memory.refuseGrowth { MemoryOverflow.isNear(adding: $0) }
        if let spill { _ = spillDirectory.storeIfNil(spill) }
        let watch = Monitor(MemoryWatch(memory, budgetFollowsLimit: followsLimit))
        let watcher = Monitor(MemoryGuard(memory))
        let reclaimer = Monitor(ShareReclaimer(memory))
        guardThread.start { [self] in
            let reading = watch.withLock { $0.read(now: monotonicNanoseconds(), note: note) }
            watcher.withLock { $0.look(at: reading, now: monotonicNanoseconds(), holders: memoryHolders, note: note) }
            reclaimer.withLock { $0.look(now: monotonicNanoseconds(), work: work, note: note) }
            return MemoryGuard.pauseNanoseconds(after: reading, isContended: isMemoryContended)
        }
    }

    /// Whether a database may soon have to take its share from another one.
    private var isMemoryContended: Bool { databases.system != nil && memory.byteCount > memory.clientLimit / 4 * 3 }

    private func work(of id: DatabaseID) -> (name: String, holders: [MemoryHolder])? {
        databases.all.first { $0.id == id }.map { ($0.name, $0.engine.running.memoryHolders) }
    }

    private func memoryHolders() -> [MemoryHolder] { databases.all.flatMap(\.engine.running.memoryHolders) }

    func remove(_ database: Database) {
        let wasLast = databases.remove(database)
        if wasLast { close() }
    }

    /// Lets the jobs that wait finish, and ends the threads.
    package func close() {
        workers.close()
        guardThread.stop()
    }
}
