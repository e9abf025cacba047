internal import FileSystem
package import GraphModel

extension TransactionLog {
    /// Keeps all entries after a transaction until ``unpin(_:)`` is called. A store copy does this while it is being
    /// sent.
    package func pin(after transactionID: TransactionID) -> UInt64 {
        state.withLock { state in
            state.nextPin += 1
            state.pins[state.nextPin] = transactionID
            return state.nextPin
        }
    }

    package func unpin(_ pin: UInt64) { state.withLock { $0.pins[pin] = nil } }

    package var pinCount: Int { state.withLock { $0.pins.count } }

    /// The size of the files that hold the entries after a transaction.
    func byteCount(after transactionID: TransactionID) -> UInt64 {
        state.withLock { state in
            let first = state.files.lastIndex { $0.before.transactionID <= transactionID } ?? 0
            return state.files[first...].reduce(0) { $0 + $1.allocatedByteCount }
        }
    }

    /// Removes the oldest files that are no longer needed after a checkpoint, as far as ``LogRetention`` allows.
    ///
    /// - Parameter now: the wall clock, in ms since 1970. It is compared with the times in the entries.
    /// - Parameter changes: since when changes are captured, and how many of them stay whatever the retention says.
    package func prune(
        upTo checkpoint: TransactionID, now: Int64, changes: (start: TransactionID, kept: ChangeRetention)? = nil
    ) throws(GraphError) {
        let (superfluous, kept) = state.withLock { state in
            let checkpoint = min(checkpoint, state.pins.values.min() ?? checkpoint)
            // The latest file with an entry stays, whatever the setting says.
            let last = state.files.count - (state.files[state.files.count - 1].isEmpty ? 2 : 1)
            var count = 0
            while count < last, state.files[count + 1].before.transactionID <= checkpoint { count += 1 }
            return (Array(state.files[..<count]), Array(state.files[count...]))
        }
        var count = try removableCount(superfluous, kept, now, retention)
        if let changes, count > 0 {
            let uncaptured = followers(superfluous, kept).count { $0.before.transactionID <= changes.start }
            let tooOld = try removableCount(superfluous, kept, now, .age(changes.kept.age.rawValue))
            let tooMany = try removableCount(superfluous, kept, now, .bytes(changes.kept.byteCount))
            count = min(count, max(uncaptured, tooOld, tooMany))
        }
        guard count > 0 else { return }
        let removable = superfluous[..<count].map(\.path)
        do throws(FileError) {
            for path in removable {
                // Only one checkpoint at a time removes files, so the first one is still the same.
                state.withLock { if $0.files[0].path == path { $0.files.removeFirst() } }
                try fileSystem.remove(path)
            }
            try fileSystem.syncDirectory(directory)
        } catch {
            throw GraphError(error)
        }
    }

    /// How many of the oldest files a retention lets go.
    private func removableCount(
        _ superfluous: [LogFile], _ kept: [LogFile], _ now: Int64, _ retention: LogRetention
    ) throws(GraphError) -> Int {
        switch retention {
        case .all: return 0
        case .none: return superfluous.count
        case .files(let limit): return min(superfluous.count, max(0, superfluous.count + kept.count - limit))
        case .bytes(let limit):
            var byteCount = superfluous.reduce(0) { $0 + $1.allocatedByteCount }
            return superfluous.firstIndex { file in
                if byteCount <= limit { return true }
                byteCount -= file.allocatedByteCount
                return false
            } ?? superfluous.count
        case .transactions(let limit):
            let last = state.withLock { $0.last.transactionID.rawValue }
            return followers(superfluous, kept).firstIndex { $0.before.transactionID.rawValue + limit > last }
                ?? superfluous.count
        case .age(let limit):
            for (index, follower) in followers(superfluous, kept).enumerated() {
                // A file is as old as its last entry. The first entry of the next file is about the same age, and
                // easier to find.
                guard let time = try follower.firstEntryMilliseconds(), now - time > Int64(limit) else { return index }
            }
            return superfluous.count
        }
    }

    /// For each file that could be removed the one after it.
    private func followers(_ superfluous: [LogFile], _ kept: [LogFile]) -> [LogFile] {
        Array((superfluous + kept.prefix(1)).dropFirst())
    }
}

extension LogFile {
    var isEmpty: Bool { endOffset == UInt64(Self.headerByteCount) && (offsets?.isEmpty ?? false) }

    /// The time of the first entry, in ms since 1970; nil when the file has no entry.
    func firstEntryMilliseconds() throws(GraphError) -> Int64? {
        var bytes = [UInt8](repeating: 0, count: LogEntryHeader.byteCount)
        do throws(FileError) {
            guard try file.read(at: UInt64(Self.headerByteCount), into: &bytes) == bytes.count else { return nil }
        } catch {
            throw GraphError(error)
        }
        return LogEntryHeader.wallClockMilliseconds(ofEntry: bytes)
    }
}
