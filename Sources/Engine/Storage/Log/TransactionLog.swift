internal import FileSystem
package import GraphModel

/// The transaction log of a store. Everything else in the store can be derived from it.
///
/// The caller decides the order of entries and appends them. One thread writes and syncs all entries that wait at a
/// time, so that a single `fdatasync` serves many transactions. An entry is durable once `onDurable` reports its
/// position or a later one.
///
/// After a failed write or sync the log accepts no more entries (``failure``), because nobody can know what is on the
/// disk then.
package final class TransactionLog: Sendable {
    package struct Options: Sendable {
        /// A new file is begun when the current one has this many bytes.
        package var rotationByteCount: UInt64 = 64 << 20
        /// Files grow by this many bytes at a time.
        package var preallocationByteCount: UInt64 = 4 << 20
        /// How many bytes of the latest entries are kept in memory, for slaves that are nearly up to date.
        package var tailByteCountMaximum = 32 << 20
        /// How much of the log is kept beyond what recovery needs.
        package var retention = LogRetention.bytes(512 << 20)
        /// Whether entries are synced before they are reported as durable.
        package var syncs = true
        /// Called with the size of each write before it, which it may delay.
        var beforeWrite: (@Sendable (_ byteCount: Int) -> Void)?
        var space: DiskSpace?
        /// Whether a full disk holds the log up until there is room. Otherwise the log fails.
        var waitsForSpace: Bool = false
        /// See ``Store/Options/logIdleNanoseconds``.
        var idleNanoseconds: UInt64 = Store.Options().logIdleNanoseconds
        package init() {}
    }

    struct State {
        var files: [LogFile]
        /// The position of the last entry that was appended, whether it is on the disk or not.
        var last: LogPosition
        var durable: LogPosition
        /// Entries that are not written yet.
        var pending: [LogRecord] = []
        /// The latest entries, for readers that are nearly up to date.
        var tail = ReleasingQueue<LogRecord>()
        var tailByteCount = 0
        var isWriting = false
        /// Whether the next file has been begun, and is not in ``files`` yet.
        var isRotating: Bool = false
        /// Whether entries are written without a call of ``TransactionLog/flush()``.
        var usesThread: Bool = false
        /// Whether the log's thread runs or has been asked for. With `usesThread`, it holds while anything is pending.
        var hasThread: Bool = false
        /// The ``currentThreadNumber()`` of the log's thread.
        var threadNumber: UInt?
        /// The threads that are going to cut the log as soon as nobody writes.
        var truncationCount = 0
        var isStopping = false
        var failure: GraphError?
        var syncCount: UInt64 = 0
        var syncNanoseconds: UInt64 = 0
        /// For each pin the transaction after which everything must stay.
        var pins: [UInt64: TransactionID] = [:]
        var nextPin: UInt64 = 0
    }

    let directory: String
    let fileSystem: any FileSystem
    let storeID: StoreID
    let options: Options
    let state: Monitor<State>
    private let onDurable: @Sendable (LogPosition) -> Void
    private let onFailure: @Sendable (GraphError) -> Void

    init(
        directory: String, fileSystem: any FileSystem, storeID: StoreID, options: Options, files: [LogFile],
        last: LogPosition, onDurable: @escaping @Sendable (LogPosition) -> Void,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) {
        self.directory = directory
        self.fileSystem = fileSystem
        self.storeID = storeID
        self.options = options
        self.onDurable = onDurable
        self.onFailure = onFailure
        state = Monitor(State(files: files, last: last, durable: last))
    }

    package var last: LogPosition { state.withLock { $0.last } }
    package var durable: LogPosition { state.withLock { $0.durable } }
    package var failure: GraphError? { state.withLock { $0.failure } }
    /// How often the log has been synced.
    package var syncCount: UInt64 { state.withLock { $0.syncCount } }
    /// How long those syncs and their writes have taken in all.
    package var syncNanoseconds: UInt64 { state.withLock { $0.syncNanoseconds } }

    /// Appends entries, each of which must follow the one before. They are durable once that is reported. With
    /// `wakesThread: false` the caller must call ``writeHere()`` or ``wakeThread()`` next.
    package func append(_ records: [LogRecord], wakesThread: Bool = true) throws(GraphError) {
        var needsThread = false
        defer { if needsThread { requestThread() } }
        try state.withLock { state throws(GraphError) in
            try requireOpen(state)
            needsThread = state.usesThread && !exchange(&state.hasThread, with: true)
            for record in records {
                guard record.previousChecksum == state.last.checksum,
                    record.position.transactionID == state.last.transactionID.next
                else {
                    throw GraphError(.general, "\(record) does not follow \(state.last) in \(directory)")
                }
                state.last = record.position
                state.pending.append(record)
                state.tail.append(record)
                state.tailByteCount += record.bytes.count
            }
            shortenTail(&state)
        }
        if wakesThread { state.signal() }
    }

    private func requireOpen(_ state: borrowing State) throws(GraphError) {
        if let failure = state.failure { throw failure }
        if state.isStopping { throw GraphError(.unavailable, "the store in \(directory) is closed") }
    }

    /// Lets the log thread write what is pending.
    package func wakeThread() { state.signal() }

    /// Writes and syncs what is pending on the caller's thread. If another thread is writing, the log thread does it
    /// afterwards. For a committing thread that has nothing else to do: this saves two changes of threads, which
    /// together take as long as the sync.
    package func writeHere() {
        let batch = state.withLock { state -> [LogRecord] in
            if state.isWriting || state.pending.isEmpty || state.failure != nil { return [] }
            return Self.takeBatch(&state)
        }
        if batch.isEmpty { state.signal() } else { write(batch) }
    }

    /// Drops the oldest entries from memory. Entries that are not on the disk yet stay. They can be read nowhere else,
    /// and a slave that asked for one would be sent a copy of the whole store.
    private func shortenTail(_ state: inout State) {
        while state.tailByteCount > options.tailByteCountMaximum, let first = state.tail.first,
            first.position.transactionID <= state.durable.transactionID
        {
            state.tailByteCount -= first.bytes.count
            state.tail.removeFirst()
        }
    }

    /// Drops all entries from memory, unless some are not on the disk yet.
    func releaseTail() {
        state.withLock { state in
            guard state.durable == state.last else { return }
            state.tail = ReleasingQueue()
            state.tailByteCount = 0
        }
    }

    /// Writes and syncs everything that is pending on the caller's thread. Only for logs without a thread.
    package func flush() {
        while let batch = state.withLock({ $0.pending.isEmpty || $0.isStopping ? nil : Self.takeBatch(&$0) }) {
            write(batch)
        }
    }

    static func takeBatch(_ state: inout State) -> [LogRecord] {
        let batch = state.pending
        state.pending = []
        state.isWriting = true
        return batch
    }

    /// How many zeros to write behind a batch. A sync that reaches a block which was only reserved must also sync the
    /// file system's own records, and takes half as long again. So a small batch that begins a new stretch of the file
    /// writes the whole stretch, and the syncs after it write only data.
    private static func zeroCount(behind batch: Range<UInt64>, within allocated: UInt64) -> Int {
        let stretch: UInt64 = 128 << 10
        guard batch.count < stretch / 4, batch.lowerBound / stretch != batch.upperBound / stretch else { return 0 }
        return Int(min((batch.upperBound / stretch + 1) * stretch, allocated) - batch.upperBound)
    }

    func write(_ batch: [LogRecord]) {
        guard let end = batch.last?.position else { return }
        options.beforeWrite?(batch.reduce(0) { $0 + $1.bytes.count })
        do throws(FileError) {
            var current: LogFile
            let allocated: UInt64
            (current, allocated) = try makeRoom(for: batch)
            // Drops this copy's reference to the offsets. With two references the array would be copied as a whole when
            // the new ones are appended.
            current.offsets = nil
            var offsets: [UInt64] = []
            offsets.reserveCapacity(batch.count)
            var newEnd = current.endOffset
            for record in batch {
                offsets.append(newEnd)
                newEnd += UInt64(record.bytes.count)
            }
            let zeroCount = options.syncs ? Self.zeroCount(behind: current.endOffset..<newEnd, within: allocated) : 0
            let start = monotonicNanoseconds()
            do throws(FileError) {
                try Self.write(batch, zeroCount: zeroCount, to: current.file, at: current.endOffset)
                if options.syncs { try current.file.sync() }
            } catch {
                // No entry of this batch has been acknowledged. They are cut off, so that the next opening does not
                // find them. After a failed sync the cache would show them even if the disk does not have them.
                if error.kind != .crashed {
                    _ = try? current.file.truncate(to: current.endOffset)
                    _ = try? current.file.sync()
                }
                throw error
            }
            let syncNanoseconds = monotonicNanoseconds() - start
            let isAwaited = state.withLock { state in
                let index = state.files.count - 1
                state.files[index].offsets?.append(contentsOf: offsets)
                for record in batch { state.files[index].note(record.position, byteCount: record.bytes.count) }
                state.files[index].endOffset = newEnd
                state.files[index].allocatedByteCount = allocated
                state.durable = end
                state.isWriting = false
                state.syncCount += 1
                state.syncNanoseconds += syncNanoseconds
                shortenTail(&state)
                return !state.pending.isEmpty || state.isStopping || state.truncationCount > 0
            }
            // To wake the log's thread in vain would cost a lone commit a tenth of its time.
            if isAwaited { state.signal() }
            onDurable(end)
        } catch {
            let failure = GraphError(
                .storageIO, "the transaction log cannot be written, the database is read-only now: \(error)")
            state.withLock { state in
                state.failure = failure
                state.isWriting = false
                // Entries that came meanwhile follow the lost ones. Writing them would report those as durable too.
                state.pending = []
            }
            state.signal()
            onFailure(failure)
        }
    }

    /// Entries from this size on are written from their own bytes. Shorter ones are joined, to save calls.
    private static let joinedByteCountLimit = 1 << 20

    private static func write(
        _ batch: [LogRecord], zeroCount: Int, to file: any File, at start: UInt64
    ) throws(FileError) {
        var offset = start
        func write(_ bytes: [UInt8]) throws(FileError) {
            if !bytes.isEmpty { try file.write(bytes, at: offset) }
            offset += UInt64(bytes.count)
        }
        var joined: [UInt8] = []
        joined.reserveCapacity(batch.reduce(zeroCount) { $0 + min($1.bytes.count, joinedByteCountLimit) })
        for record in batch {
            guard record.bytes.count >= joinedByteCountLimit else {
                joined += record.bytes
                continue
            }
            try write(joined)
            joined.removeAll(keepingCapacity: true)
            try write(record.bytes)
        }
        joined += repeatElement(0, count: zeroCount)
        try write(joined)
    }

    /// Removes every entry after a transaction, including those that are not written yet. Only entries that were never
    /// applied may be removed.
    package func truncate(after transactionID: TransactionID) throws(GraphError) {
        state.withLock { $0.truncationCount += 1 }
        defer { state.withLock { $0.truncationCount -= 1 } }
        let problem: GraphError? =
            state.wait { state -> GraphError?? in
                if state.isWriting && state.failure == nil { return nil }
                do throws(GraphError) {
                    try self.truncate(&state, after: transactionID)
                    return .some(nil)
                } catch {
                    return .some(error)
                }
            } ?? nil
        if let problem { throw problem }
    }

    /// Records that the log failed while it was being cut. Its files may hold anything now, so nothing may be appended.
    private func fail(_ state: inout State, _ error: FileError) -> GraphError {
        let failure = GraphError(
            .storageIO, "the transaction log cannot be cut, the database is read-only now: \(error)")
        state.failure = failure
        return failure
    }

    private func truncate(_ state: inout State, after transactionID: TransactionID) throws(GraphError) {
        try requireOpen(state)
        guard transactionID < state.last.transactionID else { return }
        state.pending.removeAll { $0.position.transactionID > transactionID }
        while let record = state.tail.last, record.position.transactionID > transactionID {
            state.tail.removeLast()
            state.tailByteCount -= record.bytes.count
        }
        if let record = state.pending.last {
            state.last = record.position
            return
        }
        do throws(FileError) {
            while state.files.count > 1, let file = state.files.last, file.before.transactionID > transactionID {
                try fileSystem.remove(file.path)
                state.files.removeLast()
            }
            try fileSystem.syncDirectory(directory)
        } catch {
            throw fail(&state, error)
        }
        let index = state.files.count - 1
        try Self.loadOffsets(&state.files[index])
        guard let position = try Self.position(in: state.files[index], of: transactionID) else {
            throw GraphError(.general, "cannot truncate the log to \(transactionID): it begins after that")
        }
        let keep = Int(transactionID.rawValue - state.files[index].before.transactionID.rawValue)
        let offsets = state.files[index].offsets ?? []
        if keep < offsets.count {
            let end = offsets[keep]
            do throws(FileError) {
                try state.files[index].file.truncate(to: end)
                try state.files[index].file.sync()
            } catch {
                throw fail(&state, error)
            }
            state.files[index].offsets?.removeLast(offsets.count - keep)
            state.files[index].largeEntries = state.files[index].largeEntries.filter { $0.key <= transactionID }
            state.files[index].endOffset = end
            state.files[index].allocatedByteCount = end
        }
        state.last = position
        if position.transactionID < state.durable.transactionID { state.durable = position }
    }
}
