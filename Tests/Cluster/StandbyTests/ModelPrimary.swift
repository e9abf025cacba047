import FileSystem
import GraphModel
import Security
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

    /// Like the first of a master.
    func appendEntry(of timeline: Timeline) throws(GraphError) {
        let entry = LogEntryHeader.encode(
            kind: .epochStart, epoch: timeline.baseEpoch.next, following: last, wallClockMilliseconds: 0,
            commitPoint: last.transactionID, commandCount: 0, commands: [])
        try take([entry])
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

    private let committer: LocalCommitter
    let store: Store
    /// The first is transaction 1.
    private(set) var commits: [Commit] = []

    /// - Parameter hasSimulatedTimes: whether its entries have the times of ``commit(nodeCount:now:users:)``.
    init(_ store: Store? = nil, hasSimulatedTimes: Bool = false) throws {
        committer = try LocalCommitter(store ?? Store.open("store", fileSystem: CrashableFileSystem(), options: .tiny))
        self.store =
            hasSimulatedTimes ? try committer.store.copy(to: "store", on: CrashableFileSystem()) : committer.store
    }

    var last: TransactionID { store.applied.transactionID }

    subscript(id: TransactionID) -> Commit? {
        commits.indices.contains(Int(id.rawValue) - 1) ? commits[Int(id.rawValue) - 1] : nil
    }

    func commit(nodeCount: Int = 1, now: Instant = Instant(nanoseconds: 0), users: TransactionID = .zero) throws {
        let transaction = committer.begin(nodes: nodeCount, relationships: 0)
        for _ in 0..<nodeCount { _ = try transaction.createNode() }
        try commit(transaction, now: now, users: users)
    }

    /// Gives the user ``Accounts/witness`` a password whose id is that of the transaction.
    func changePassword(now: Instant = Instant(nanoseconds: 0)) throws {
        let hash = PasswordHash(.standard, salt: Array(repeating: 1, count: 16), key: Array(repeating: 2, count: 32))
        var account = try Account(Accounts.witness, password: hash, mustChangePassword: false)
        account.passwordID = last.next.rawValue
        let transaction = committer.begin(nodes: 0, relationships: 0)
        try transaction.changeAccounts { $0.set(account) }
        try commit(transaction, now: now, users: last)
    }

    private func commit(_ transaction: Transaction, now: Instant, users: TransactionID) throws {
        let before = last
        try committer.commitAndWait(transaction)
        for var record in try committer.store.records(after: before, maximumByteCount: 1) ?? [] {
            if store !== committer.store {
                let header = try LogEntryHeader.decode(record.bytes[...])
                record = LogEntryHeader.encode(
                    kind: header.kind, epoch: header.position.epoch, following: store.last,
                    wallClockMilliseconds: now.wallClock, commitPoint: header.commitPoint,
                    commandCount: header.commandCount, commands: record.bytes.dropFirst(LogEntryHeader.byteCount))
                try store.take([record])
            }
            commits.append(Commit(record: record, time: now, users: users))
        }
    }
}

extension Instant {
    var wallClock: Int64 { Int64(nanoseconds / 1_000_000) }
}

extension Accounts {
    static let witness = "witness"

    /// The last transaction of ``History/changePassword(now:)`` that they have.
    var witnessed: TransactionID { TransactionID(self[Self.witness]?.passwordID ?? 0) }
}

/// A member of a primary. The test says how far its stores are, and what it knows of the users.
struct ModelMember: SourceSite {
    var now = Instant(nanoseconds: 1 << 40)
    var hasSimulatedClock = false
    var wallClock: Int64 { hasSimulatedClock ? now.wallClock : wallClockMilliseconds() }
    var profile = SourceProfile()
    var databases: [DatabaseID: SourceDatabase]
    var users = UsersState.inDefaultDatabase

    init(_ stores: [DatabaseID: Store]) {
        databases = stores.mapValues { SourceDatabase($0) }
        profile.storeID = stores[.default]?.storeID ?? .none
    }
}
