internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import S3
internal import Storage

/// How to reach backups that are no directory: `s3://bucket/path`, or `-` for a pipe.
public struct OffsiteOptions: Sendable {
    /// The server of the bucket, as `https://host:port`. With nil it comes from the environment and the files of AWS's
    /// tools, and so do the region, the style and the credentials.
    public var endpoint: String?
    public var region: String?
    /// Whether the bucket is part of the path instead of the host's name.
    public var usesPathStyle: Bool?
    /// For how many seconds a request is tried again while the store fails.
    public var patienceSeconds = 120.0
    /// A file with 64 hexadecimal digits, by which backups are encrypted.
    public var keyPath: String?
    /// Where a backup is made and checked before it leaves. It stays there, not encrypted, for the next incremental one.
    /// With nil: below `~/.cache/martlet` for a bucket, a temporary directory for a pipe.
    public var workDirectory: String?

    public init() {}

    /// The name of the standard input or output.
    package static let pipe = "-"

    package static func isBucket(_ place: String) -> Bool { place.hasPrefix(S3Client.scheme) }

    /// Throws `.configuration` for a key, which a directory cannot have.
    func requireNoKey(for directory: String) throws(GraphError) {
        guard keyPath != nil else { return }
        throw GraphError(
            .configuration, "--encryption-key goes with s3:// and pipes; \(directory) is a store that a server can open"
        )
    }

    /// The work directory for a bucket.
    func workDirectory(for client: S3Client) throws(GraphError) -> String {
        let environment = processEnvironment()
        guard
            let parent = workDirectory
                ?? (environment["XDG_CACHE_HOME"] ?? environment["HOME"].map { $0 + "/.cache" }).map({ $0 + "/martlet" }
                )
        else { throw GraphError(.configuration, "HOME is not set: name a directory with --work-dir") }
        let directory = parent + "/backup-" + Crypto.hexadecimal(Crypto.sha256(Array(client.identity.utf8)).prefix(8))
        try translatingErrors(of: POSIXFileSystem().createDirectory(directory))
        return directory
    }
}
