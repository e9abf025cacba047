internal import FileSystem
internal import GraphModel

// Finding room for a batch. Nothing of it has been written yet, so a full disk leaves the log as it is.
extension TransactionLog {
    private static let retryNanoseconds: UInt64 = 100_000_000

    /// The file to write a batch to, and its allocated size, which covers the batch.
    func makeRoom(for batch: [LogRecord]) throws(FileError) -> (file: LogFile, allocatedByteCount: UInt64) {
        while true {
            do throws(FileError) { return try allocate(for: batch) } catch {
                guard error.kind == .noSpace else { throw error }
                options.space?.measure()
                guard options.waitsForSpace else { throw error }
                let retryAt = monotonicNanoseconds() + Self.retryNanoseconds
                if state.wait(untilNanoseconds: retryAt, { $0.isStopping ? true : nil }) != nil { throw error }
            }
        }
    }

    private func allocate(for batch: [LogRecord]) throws(FileError) -> (file: LogFile, allocatedByteCount: UInt64) {
        // Only whole files can be removed, so they are small while space is short.
        let fileByteCount = min(options.rotationByteCount, options.space?.portionByteCount.map(UInt64.init) ?? .max)
        var current = state.withLock { $0.files[$0.files.count - 1] }
        // A rotation that has failed may have left its file. No entry may go before that.
        if current.endOffset >= fileByteCount || state.withLock({ $0.isRotating }), let first = batch.first {
            current = try rotate(
                before: LogPosition(
                    epoch: durable.epoch, transactionID: durable.transactionID, checksum: first.previousChecksum))
        }
        let end = batch.reduce(current.endOffset) { $0 + UInt64($1.bytes.count) }
        guard end > current.allocatedByteCount else { return (current, current.allocatedByteCount) }
        // Files that are rotated early also grow in smaller steps.
        let step = min(options.preallocationByteCount, max(fileByteCount, 4096))
        let generousEnd = (end / step + 1) * step
        do throws(FileError) { try current.file.preallocate(to: generousEnd) } catch {
            guard error.kind == .noSpace else { throw error }
            try current.file.preallocate(to: end)
            return (current, end)
        }
        return (current, generousEnd)
    }

    private func rotate(before: LogPosition) throws(FileError) -> LogFile {
        state.withLock { $0.isRotating = true }
        let file = try LogFile.create(in: directory, fileSystem, storeID: storeID, before: before)
        state.withLock { state in
            state.files.append(file)
            state.isRotating = false
        }
        return file
    }

    /// While space is short the store gives up most of the log that it keeps by default. What an operator has asked for stays.
    var retention: LogRetention {
        guard options.retention == Store.Options().logRetention, let portion = options.space?.portionByteCount else {
            return options.retention
        }
        return .bytes(UInt64(portion) * 2)
    }
}
