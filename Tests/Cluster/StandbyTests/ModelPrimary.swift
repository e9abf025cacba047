import FileSystem
import GraphModel
import Standby
import Storage

extension Store.Options {
    /// Tiny logs, of which a checkpoint keeps nothing.
    static var tiny: Store.Options {
        var options = Store.Options()
        options.usesLogThread = false
        options.createsReferenceNode = false
        options.nodeRangeBits = 8
        options.logPreallocationByteCount = 512
        options.logRotationByteCount = 512
        options.logRetention = .none
        return options
    }
}

extension Store {
    func take(_ records: [LogRecord]) throws(GraphError) {
        try append(records)
        flush()
        try apply(upTo: last.transactionID)
    }

    func copy(to directory: String, on disk: any FileSystem, _ options: Options = .tiny) throws(GraphError) -> Store {
        try beginCopy().write(to: directory, on: disk)
        return try Store.open(directory, fileSystem: disk, options: options)
    }
}

/// The committed history of one database.
final class History {
    struct Commit {
        let record: LogRecord
        let time: Instant
        /// The last transaction of `system` that was committed before it.
        let users: TransactionID
    }

    let committer: LocalCommitter
    /// The first is transaction 1.
    private(set) var commits: [Commit] = []

    init(_ store: Store? = nil) throws {
        committer = try LocalCommitter(store ?? Store.open("store", fileSystem: CrashableFileSystem(), options: .tiny))
    }

    var store: Store { committer.store }
    var last: TransactionID { store.applied.transactionID }

    subscript(id: TransactionID) -> Commit? {
        commits.indices.contains(Int(id.rawValue) - 1) ? commits[Int(id.rawValue) - 1] : nil
    }

    func commit(nodeCount: Int = 1, now: Instant = Instant(nanoseconds: 0), users: TransactionID = .zero) throws {
        let before = last
        let transaction = committer.begin(nodes: nodeCount, relationships: 0)
        for _ in 0..<nodeCount { _ = try transaction.createNode() }
        try committer.commitAndWait(transaction)
        let records = try store.records(after: before, maximumByteCount: 1) ?? []
        commits += records.map { Commit(record: $0, time: now, users: users) }
    }
}

/// A member of a primary. The test says how far its stores are, and what it knows of the users.
struct ModelMember: SourceSite {
    var now = Instant(nanoseconds: 1 << 40)
    var wallClock: Int64 { wallClockMilliseconds() }
    var profile = SourceProfile()
    var databases: [DatabaseID: SourceDatabase]
    var users = UsersState.inDefaultDatabase

    init(_ stores: [DatabaseID: Store]) {
        databases = stores.mapValues { SourceDatabase($0) }
        profile.storeID = stores[.default]?.storeID ?? .none
    }
}
