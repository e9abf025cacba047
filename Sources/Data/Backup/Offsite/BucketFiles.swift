internal import FileSystem
internal import S3
internal import Synchronization

/// What objects cannot do, and what they need not.
extension FileError {
    static func unsupported(_ operation: String, _ path: String) -> FileError {
        FileError(.permission, operation: operation, path: path, detail: "this cannot be done in a bucket")
    }
}

/// A file that is an object in a bucket. It only reads, unless it says otherwise.
protocol BucketFile: File {}

extension BucketFile {
    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError) {
        throw .unsupported("write", path)
    }
    func truncate(to byteCount: UInt64) throws(FileError) { throw .unsupported("truncate", path) }
    func preallocate(to byteCount: UInt64) throws(FileError) { throw .unsupported("preallocate", path) }
    func sync() throws(FileError) {}
    func beginSync(from offset: UInt64, byteCount: UInt64) {}
    func releaseCache() {}
    func close() {}
}

extension UnsafeMutableRawBufferPointer {
    /// Copies as many bytes as fit behind an offset, and returns their number.
    fileprivate func fill(from offset: Int = 0, with bytes: ArraySlice<UInt8>) -> Int {
        bytes.prefix(count - offset).withUnsafeBytes {
            UnsafeMutableRawBufferPointer(rebasing: self[offset...]).copyMemory(from: $0)
            return $0.count
        }
    }
}

/// A file of a generation. It is fetched block by block.
final class StoredFile: BucketFile {
    let path: String
    private let bucket: Bucket
    private let key: String
    private let length: UInt64
    private let last = Mutex<(number: Int, bytes: [UInt8])?>(nil)

    init(_ bucket: Bucket, object: String, byteCount: UInt64) {
        (self.bucket, key, length) = (bucket, Bucket.filesPrefix + object, byteCount)
        path = "\(bucket.url)/\(key)"
    }

    func byteCount() -> UInt64 { length }

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        var done = 0
        while done < buffer.count, offset + UInt64(done) < length {
            let (number, within) = (Int(offset) + done).quotientAndRemainder(dividingBy: Envelope.blockByteCount)
            done += buffer.fill(from: done, with: try block(number)[within...])
        }
        return done
    }

    private func block(_ number: Int) throws(FileError) -> [UInt8] {
        if let last = last.withLock({ $0 }), last.number == number { return last.bytes }
        let step = UInt64(bucket.envelope.storedBlockByteCount)
        let stored = try bucket.client.get(key, range: UInt64(number) * step..<UInt64(number + 1) * step)
        let bytes = try bucket.envelope.open(block: stored[...], number, of: key)
        guard bytes.count == min(Envelope.blockByteCount, Int(length) - number * Envelope.blockByteCount) else {
            throw FileError(
                .io, operation: "read", path: path, detail: "it does not have the \(length) bytes that were backed up")
        }
        last.withLock { $0 = (number, bytes) }
        return bytes
    }
}

/// A file that is held in memory as a whole. A sync replaces its object.
final class HeldFile: BucketFile {
    let path: String
    private let listedByteCount: UInt64
    private let load: @Sendable () throws(FileError) -> [UInt8]
    private let store: @Sendable ([UInt8]) throws(FileError) -> Void
    private let content = Mutex<[UInt8]?>(nil)

    /// - Parameter byteCount: what it tells until it has been loaded.
    init(
        _ path: String, byteCount: UInt64, load: @escaping @Sendable () throws(FileError) -> [UInt8],
        store: @escaping @Sendable ([UInt8]) throws(FileError) -> Void
    ) { (self.path, listedByteCount, self.load, self.store) = (path, byteCount, load, store) }

    private func withContent<R: Sendable>(_ body: (inout [UInt8]) -> R) throws(FileError) -> R {
        var bytes = if let held = content.withLock({ $0.take() }) { held } else { try load() }
        defer { content.withLock { [bytes] in $0 = bytes } }
        return body(&bytes)
    }

    func byteCount() -> UInt64 { content.withLock { $0.map { UInt64($0.count) } } ?? listedByteCount }

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        try withContent { buffer.fill(with: $0.dropFirst(Int(offset))) }
    }

    /// Only appends.
    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError) {
        try truncate(to: offset)
        try withContent { $0 += bytes }
    }

    func truncate(to byteCount: UInt64) throws(FileError) {
        try withContent { $0.removeLast(max(0, $0.count - Int(byteCount))) }
    }

    func sync() throws(FileError) { try store(withContent { $0 }) }
}
