internal import Database
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// Looks at the server every ten seconds and remembers what it sees, also over a restart.
final class ActivityRecorder: Sendable {
    private struct State {
        var history = ActivityHistory()
        var task: Task<Void, Never>?
        /// What the store's files took when somebody last looked.
        var storeByteCount: UInt64?
        var lookCount = 0
        /// Whether somebody looks at files, or writes one.
        var isAtDisk = false
        var hasWarned = false
    }

    private let database: Database
    private let file: RESTService.ActivityFile?
    private let logger: Logger
    private let metrics: @Sendable () -> RequestMetrics
    private let state = Mutex(State())

    private static let intervalNanoseconds: UInt64 = 10_000_000_000
    /// So many looks lie between two that ask for the sizes of files and save the history: ten minutes.
    private static let looksBetweenSaves = 60

    init(
        database: Database, file: RESTService.ActivityFile?, logger: Logger,
        metrics: @escaping @Sendable () -> RequestMetrics
    ) {
        self.database = database
        self.file = file
        self.logger = logger
        self.metrics = metrics
    }

    func moments(of span: ActivityHistory.Span) -> [ActivityHistory.Moment] {
        state.withLock { $0.history }.moments(of: span)
    }

    // MARK: Life

    /// Reads what an earlier process saved, some tens of kilobytes, and begins to look.
    func begin() {
        if let saved = load() { state.withLock { $0.history = saved } }
        let task = Task { [weak self] in
            while !Task.isCancelled {
                if self?.look() == nil { return }
                // It is cut short only when all ends.
                try? await Task.sleep(nanoseconds: Self.intervalNanoseconds)
            }
        }
        state.withLock { $0.task = task }
    }

    /// Ends that, and saves what is known. Waits for the disk.
    func end() {
        let task = state.withLock { state in
            defer { state.task = nil }
            return state.task
        }
        guard let task else { return }
        task.cancel()
        whileAtDisk(write)
    }

    // MARK: Looking

    private func look() {
        let isDiskDue = state.withLock { state in
            defer { state.lookCount += 1 }
            return state.lookCount % Self.looksBetweenSaves == 0 && !state.isAtDisk
        }
        if isDiskDue {
            // A slow file system must not hold up the next look. Where the database has no time for this, it waits for its
            // next turn.
            Task { try? await database.compute { self.lookAtDisk() } }
        }
        let seen = moment()
        state.withLock { $0.history.add(seen) }
    }

    private func moment() -> ActivityHistory.Moment {
        let store = try? database.pipeline.readableStore()
        var requestCount: UInt64 = 0
        for route in metrics().routes { for counter in route.byStatus { requestCount += counter.value } }
        return ActivityHistory.Moment(
            time: wallClockMilliseconds() / 1000,
            values: [
                store.map { UInt64($0.nodeCount) }, store.map { UInt64($0.relationshipCount) }, requestCount,
                database.status.last.transactionID.rawValue, processMemoryByteCount(),
                state.withLock { $0.storeByteCount },
            ])
    }

    /// On a query thread.
    private func lookAtDisk() {
        whileAtDisk { history in
            let byteCount = storeByteCount()
            state.withLock { $0.storeByteCount = byteCount ?? $0.storeByteCount }
            write(history)
        }
    }

    /// Gives `body` what is known by now, unless somebody is at the disk already.
    private func whileAtDisk(_ body: (ActivityHistory) -> Void) {
        let history: ActivityHistory? = state.withLock { state in
            if state.isAtDisk { return nil }
            state.isAtDisk = true
            return state.history
        }
        guard let history else { return }
        body(history)
        state.withLock { $0.isAtDisk = false }
    }

    /// nil while there is no store, or when its directory cannot be read: then nothing is known.
    private func storeByteCount() -> UInt64? {
        do throws(GraphError) { return try database.pipeline.readableStore().fileSizes().total } catch { return nil }
    }

    // MARK: The file

    private func load() -> ActivityHistory? {
        guard let file, file.fileSystem.exists(file.path) else { return nil }
        do throws(FileError) {
            if let history = ActivityHistory(decoding: try file.fileSystem.readAll(file.path)) { return history }
            logger.info("\(file.path) is not readable: the history of this server's activity begins anew")
        } catch {
            logger.warning("the history of this server's activity begins anew: \(error)")
        }
        return nil
    }

    private func write(_ history: ActivityHistory) {
        guard let file else { return }
        do throws(FileError) {
            try file.fileSystem.createDirectory(parentDirectory(file.path))
            try file.fileSystem.replace(file.path, with: history.encode())
        } catch {
            let isFirst = state.withLock { state in
                defer { state.hasWarned = true }
                return !state.hasWarned
            }
            if isFirst { logger.warning("the history of this server's activity cannot be saved: \(error)") }
        }
    }
}
