internal import Cryptography
internal import FileSystem
internal import S3
internal import Synchronization

/// Keeps other writers of the same kind out of a bucket's path. It needs only a store whose lists show what was written
/// before.
///
/// A writer puts an object of its own and then lists those of the others. So of two that come together at least one sees the
/// other. An object that was not renewed for a minute is removed, and its writer stops when it finds that.
final class BucketLease: FileLock {
    static let prefix = "locks/"
    private static let lifetimeSeconds: Int64 = 60
    private static let renewalMilliseconds: Int64 = 10_000

    private let client: S3Client
    private let kind: String
    private let owner: String
    private let localLock: any FileLock
    /// By the wall clock, which goes on while the machine sleeps; nil before the lease is taken and after it has ended.
    private let renewedAt = Mutex<Int64?>(nil)

    /// Locks a work directory, whose next process then takes the lease over at once. Throws `.locked`.
    ///
    /// - Parameter kind: `backup` or `follower`.
    init(_ client: S3Client, kind: String, work: String) throws(FileError) {
        let fileSystem = POSIXFileSystem()
        (self.client, self.kind) = (client, kind)
        do throws(FileError) { localLock = try fileSystem.lock("\(work)/\(kind).lock") } catch
            where error.kind == .locked
        {
            throw Self.refusal(client, "another \(kind) on this machine writes there")
        }
        let path = "\(work)/\(kind).name"
        if !fileSystem.exists(path) { try fileSystem.replace(path, with: Crypto.randomBytes(12)) }
        // A copied machine has the same file.
        let boot = (try? readStream("/proc/sys/kernel/random/boot_id")) ?? []
        owner = Crypto.hexadecimal(Crypto.sha256(try fileSystem.readAll(path) + boot).prefix(12))
    }

    deinit { release() }

    private var start: String { "\(Self.prefix)\(kind)." }

    private static func refusal(_ client: S3Client, _ detail: String) -> FileError {
        FileError(.locked, operation: "lock", path: client.url, detail: detail)
    }

    /// Takes the lease, or renews it if that is due. Call it before each write that others must not meet. Throws `.locked`.
    func hold() throws(FileError) {
        let now = wallClockMilliseconds()
        if let last = renewedAt.withLock({ $0 }) {
            if abs(now - last) < Self.renewalMilliseconds { return }
            guard try client.list(start).contains(where: { $0.name == owner }) else {
                throw Self.refusal(client, "this \(kind) was silent for too long, and another one has taken over")
            }
        }
        try client.put(start + owner, [])
        renewedAt.withLock { $0 = now }
        let all = try client.list(start)
        guard let present = all.first(where: { $0.name == owner })?.modifiedSeconds else {
            throw Self.refusal(client, "the store does not list what was just written")
        }
        for other in all where other.name != owner {
            guard present - other.modifiedSeconds > Self.lifetimeSeconds else {
                release()
                throw Self.refusal(
                    client,
                    "another \(kind) writes there. If it has died, its lock ends after \(Self.lifetimeSeconds) s")
            }
            try client.remove(start + other.name)
        }
    }

    /// A lease that cannot be removed ends by itself.
    func release() { if renewedAt.withLock({ $0.take() }) != nil { try? client.remove(start + owner) } }
}
