internal import FileSystem
internal import S3

/// Brings the files of a backup into a bucket, several at a time. It reads each new object back.
struct BucketUpload: Sendable {
    private struct State {
        var nextIndex = 0
        var objects: [String]
        /// Objects that a thread has begun with. Two files may have the same content.
        var begun: Set<String> = []
        var doneByteCount: UInt64 = 0
        var sentByteCount: UInt64 = 0
        var failure: FileError?
        var threadCount = BucketUpload.threadCount
    }

    let bucket: Bucket
    let directory: String
    let files: [BackupListing.File]
    /// The objects in the bucket, with their lengths.
    let present: [String: UInt64]
    /// Those of them that need not be read back, because an earlier backup has done that.
    let trusted: Set<String>

    private static let threadCount = 4
    private static let tryCount = 3

    /// Returns the object of each file, and how many bytes had to be sent.
    ///
    /// - Parameter checkIn: called with the bytes that are done, at least once a second. The upload ends when it throws.
    func run(checkIn: (UInt64) throws(FileError) -> Void) throws(FileError) -> (
        objects: [String], sentByteCount: UInt64
    ) {
        let state = Monitor(State(objects: files.map { _ in "" }))
        let threads = (0..<Self.threadCount).map { _ in DedicatedThread(name: "martlet-upload") { work(state) } }
        while state.wait(untilNanoseconds: monotonicNanoseconds() + 200_000_000, { $0.threadCount == 0 ? true : nil })
            == nil
        {
            do throws(FileError) {
                if let done = state.withLock({ $0.failure == nil ? $0.doneByteCount : nil }) { try checkIn(done) }
            } catch {
                state.withLock { $0.failure = $0.failure ?? error }
            }
        }
        for thread in threads { thread.join() }
        let result = state.withLock { $0 }
        if let failure = result.failure { throw failure }
        return (result.objects, result.sentByteCount)
    }

    private func work(_ state: Monitor<State>) {
        defer { state.change { $0.threadCount -= 1 } }
        while true {
            let index = state.withLock { state in
                defer { state.nextIndex += 1 }
                return state.failure == nil ? state.nextIndex : files.count
            }
            guard index < files.count else { return }
            do throws(FileError) { try upload(index, state) } catch {
                state.withLock { $0.failure = $0.failure ?? error }
            }
        }
    }

    private func upload(_ index: Int, _ state: Monitor<State>) throws(FileError) {
        let byteCount = files[index].byteCount
        let file = try POSIXFileSystem().open(directory + "/" + files[index].name, .readOnly)
        let object = try bucket.envelope.name(ofContent: file)
        defer { state.withLock { $0.doneByteCount += byteCount } }
        state.withLock { $0.objects[index] = object }
        guard state.withLock({ $0.begun.insert(object).inserted }) else { return }
        if present[object] == bucket.envelope.storedByteCount(byteCount) {
            if trusted.contains(object) { return }
            if try isWhole(object, byteCount) { return }
        }
        let key = Bucket.filesPrefix + object
        func block(_ number: Int) throws(FileError) -> [UInt8] {
            let offset = number * Envelope.blockByteCount
            var bytes = [UInt8](repeating: 0, count: min(Envelope.blockByteCount, Int(byteCount) - offset))
            _ = try file.read(at: UInt64(offset), into: &bytes)
            state.withLock { [count = bytes.count] in $0.sentByteCount += UInt64(count) }
            return try bucket.envelope.seal(block: bytes[...], number, of: key)
        }
        let blockCount = bucket.envelope.blockCount(byteCount)
        for _ in 0..<Self.tryCount {
            do throws(FileError) {
                try blockCount == 1
                    ? bucket.client.put(key, block(0)) : bucket.client.put(key, blockCount: blockCount, block: block)
            } catch  where error.kind == .notFound {
                // The store has forgotten the upload, or has completed it and its answer was lost.
            }
            if try isWhole(object, byteCount) { return }
        }
        try bucket.client.remove(key)
        throw FileError(
            .other, operation: "put", path: "\(bucket.url)/\(key)",
            detail: "it was sent \(Self.tryCount) times, and came back damaged each time")
    }

    private func isWhole(_ object: String, _ byteCount: UInt64) throws(FileError) -> Bool {
        do throws(FileError) {
            return try bucket.envelope.name(ofContent: StoredFile(bucket, object: object, byteCount: byteCount))
                == object
        } catch  where error.kind == .io || error.kind == .notFound {
            return false
        }
    }
}
