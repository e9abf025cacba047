internal import FileSystem
internal import S3
internal import Synchronization

/// The files of a followed log in a bucket.
///
/// A PUT that got no response may take effect at any later time, and the last writer wins. So no key is written with two
/// contents: each length of a file has its own key, and readers take the longest. A late PUT leaves a needless object at worst.
final class BucketLog: Sendable {
    private struct Version {
        let key: String
        let byteCount: UInt64
    }

    private static let prefix = BackupGeneration.logName + "/"
    /// Stands between a file's name and its length. Keys of bucket format 1 have no length.
    private static let separator: Character = "_"
    private static let digitCount = 12

    private let bucket: Bucket
    /// The versions of each file, shortest first. They are listed once: the one follower knows what it has written since.
    private let cache = Mutex<[String: [Version]]?>(nil)

    init(_ bucket: Bucket) { self.bucket = bucket }

    func names() throws(FileError) -> [String] { try files().keys.sorted() }

    /// nil for a missing file.
    func byteCount(of name: String) throws(FileError) -> UInt64? { try files()[name]?.last?.byteCount }

    func read(_ name: String) throws(FileError) -> [UInt8] {
        var key = try files()[name]?.last?.key ?? Self.prefix + name
        while true {
            do throws(FileError) { return try bucket.get(key) } catch {
                // The follower has appended since the listing. This ends at the latest when the file is full.
                guard error.kind == .notFound, let newer = try list(name)[name]?.last?.key, newer != key else {
                    throw error
                }
                key = newer
            }
        }
    }

    func write(_ name: String, _ bytes: [UInt8]) throws(FileError) {
        // Padded, so that a listing in pages cannot pass the new key before it reaches the old one.
        let length = String(repeating: "0", count: max(0, Self.digitCount - "\(bytes.count)".count)) + "\(bytes.count)"
        let version = Version(key: "\(Self.prefix)\(name)\(Self.separator)\(length)", byteCount: UInt64(bytes.count))
        let replaced = try files()[name] ?? []
        try bucket.put(version.key, bytes)
        cache.withLock { $0?[name] = [version] }
        for old in replaced where old.key != version.key { try bucket.client.remove(old.key) }
    }

    /// Also removes what late PUTs have left.
    func remove(_ name: String) throws(FileError) {
        for version in try list(name)[name] ?? [] { try bucket.client.remove(version.key) }
        cache.withLock { $0?[name] = nil }
    }

    private func files() throws(FileError) -> [String: [Version]] {
        if let known = cache.withLock({ $0 }) { return known }
        let files = try list("")
        cache.withLock { $0 = files }
        return files
    }

    /// The versions of the files whose names have a prefix.
    private func list(_ start: String) throws(FileError) -> [String: [Version]] {
        let overhead = bucket.envelope.storedByteCount(0)
        var files: [String: [Version]] = [:]
        for object in try bucket.client.list(Self.prefix + start).sorted(by: { $0.byteCount < $1.byteCount }) {
            let name = start + object.name
            files[String(name.prefix { $0 != Self.separator }), default: []].append(
                Version(key: Self.prefix + name, byteCount: max(object.byteCount, overhead) - overhead))
        }
        return files
    }
}
