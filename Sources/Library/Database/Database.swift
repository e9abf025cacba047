public import Cypher
internal import FileSystem
public import GraphModel
public import QueryEngine
package import Security
internal import Standby
public import Storage
internal import Synchronization

/// A graph database as every front end sees it: alone or a member of a cluster, with the same calls.
public final class Database: Sendable {
    public struct Options: Sendable {
        /// Threads that run queries; 0 is as many as cores.
        public var queryThreadCount = 0
        /// The most threads that share one large query while they have nothing else to do; 0 is all.
        public var threadCountOfOneQuery = 0
        /// How much these threads let others of the process go first, 0 to 19: see `nice(2)`.
        public var queryNiceness = 0
        /// Longest time a query may run; 0 is no limit.
        public var queryTimeout: Milliseconds = 0
        /// Memory that one query may hold for rows it has to gather, in bytes, roughly; 0 is no limit.
        public var queryByteCountMaximum = 1 << 30
        /// The language of queries at the manual's endpoints; nil tells it by how a query begins.
        public var dialect: Dialect?
        /// Longest time a request waits for its bookmark.
        public var bookmarkTimeout: Milliseconds = 20_000
        /// Longest time a write is tried again after lost conflicts and averted deadlocks.
        public var retryTimeout: Milliseconds = 10_000
        /// Longest time a transaction waits for one lock.
        public var lockTimeout: Milliseconds = 20_000
        /// The level of transactions that ask for none.
        public var isolation = IsolationLevel.snapshot
        /// Longest write set of one transaction, in bytes, roughly.
        public var transactionByteCountMaximum = WriteOptions().writeSetByteCountMaximum
        /// Whether every write is refused with `.readOnly`.
        public var isReadOnly = false
        /// Makes the hashes of users' passwords; nil where none can be made.
        package var passwords: (any PasswordHasher)?
        /// Is told of each change of users or the schema, and of each statement that its sender may not run.
        package var audit: (@Sendable (AuditNote) -> Void)?
        /// Is told of every other statement, each time that it has run.
        package var noteDataStatement:
            (@Sendable (PreparedQuery, _ database: String, QueryOrigin?, GraphError?) -> Void)?
        /// Whether `apoc.periodic.*` commits its batches even within the explicit transaction of a client.
        package var commitsBatchesSeparately = false
        /// The directory below which LOAD CSV reads files; nil lets it read none.
        public var importDirectory: String?
        /// Fetches an HTTP address for LOAD CSV, and blocks meanwhile; nil lets it fetch none.
        package var download: (@Sendable (String, ExecutionControl) throws(GraphError) -> DocumentBytes)?
        package var operations = ServerOperations()
        package var admission = AdmissionLimits()
        package var limitsByName: [String: DatabaseLimits] = [:]
        /// What captured changes call this member; empty outside a cluster.
        package var serverName = ""
        /// What SHOW SETTINGS tells.
        public var settings: [SettingDescription] = []
        public init() {}
    }

    /// What a request asks of the database beside its work.
    public struct RequestOptions: Sendable {
        /// Wait until this transaction is readable here.
        public var bookmark: TransactionID? { didSet { bookmarkTimeline = nil } }
        /// That of the transaction; nil for a plain number, which counts in any.
        var bookmarkTimeline: Timeline?
        /// Only the master, under its lease, may answer.
        public var isLinearizable = false
        /// Read this instead of what is committed now.
        public var snapshot: Snapshot?
        /// Shorter than the configured limit.
        public var timeout: Milliseconds?
        /// The client's name for the request, if it writes: sent again under the same one it has no second effect.
        public var requestID: RequestID?
        /// nil for ``Options/isolation``.
        public var isolation: IsolationLevel?
        /// Who asks, for whoever looks at what runs.
        public var origin: QueryOrigin?
        /// Which form answers have, where there are two.
        public var form = AnswerForm.current
        public init() {}
    }

    /// Lets each request read a few options without copying all of them.
    final class SharedOptions: Sendable {
        let all: Options
        fileprivate init(_ all: Options) { self.all = all }
    }

    /// What the databases of a server have in common.
    private final class Common: Sendable {
        let options: BriefMutex<SharedOptions>
        let boltAddress: Mutex<String> = Mutex("")

        init(_ options: Options) { self.options = BriefMutex(SharedOptions(options)) }
    }

    public let pipeline: any CommitPipeline
    /// The same pipeline, by its kind.
    package let clusterMember: ClusterMember?
    let single: SingleDatabase?
    let standby: StandbyDatabase?
    private let common: Common
    public let engine: QueryEngine
    package let roles: RoleFeed
    package let context: ServerContext
    let identity: DatabaseIdentity
    let hasReadOnlyAccess: Atomic<Bool>
    /// The server's budget and threads, as this database uses them.
    package let memory: MemoryBudget
    var workers: DatabaseWorkers { DatabaseWorkers(pool: context.workers, database: id) }
    /// The commits of query threads whose outcome is not known yet.
    let openCommitCount = Atomic(0)
    let isPrefetchingIDs = Atomic(false)
    let events = TransactionEvents()
    let graphs: GraphKeeper
    package let writingTransactions = WritingTransactions()
    /// Steps of detached transactions that are under way.
    let detachedSteps = Atomic<Int>(0)
    /// Where clients reach a database that stands alone for Bolt, `host:port`; empty where that is nowhere.
    public var boltAddress: String {
        get { common.boltAddress.withLock { $0 } }
        set { common.boltAddress.withLock { $0 = newValue } }
    }

    public convenience init(_ pipeline: any CommitPipeline, options: Options = Options()) {
        let memory = (try? pipeline.readableStore())?.memory ?? MemoryBudget()
        self.init(pipeline, options: options, in: ServerContext(memory: memory, options))
    }

    /// The default database of a server.
    ///
    /// - Parameter context: has the budget with which the pipeline opens its stores.
    package convenience init(_ pipeline: any CommitPipeline, options: Options, in context: ServerContext) {
        self.init(pipeline, Common(options), in: context, as: .default, sharingWith: nil, isAccessReadOnly: false)
    }

    /// Another database of the same server. Both have the same ``options``, also after a ``change(_:)``.
    package convenience init(
        _ pipeline: any CommitPipeline, beside other: Database, as identity: DatabaseIdentity,
        isAccessReadOnly: Bool = false
    ) {
        self.init(
            pipeline, other.common, in: other.context, as: identity, sharingWith: other.engine,
            isAccessReadOnly: isAccessReadOnly)
    }

    private init(
        _ pipeline: any CommitPipeline, _ common: Common, in context: ServerContext, as identity: DatabaseIdentity,
        sharingWith otherEngine: QueryEngine?, isAccessReadOnly: Bool
    ) {
        self.pipeline = pipeline
        self.common = common
        hasReadOnlyAccess = Atomic(isAccessReadOnly)
        self.identity = identity
        self.context = context
        clusterMember = pipeline as? ClusterMember ?? (pipeline as? any MemberDecorator)?.member
        single = pipeline as? SingleDatabase
        standby = pipeline as? StandbyDatabase
        memory = context.memory.used(by: identity.id)
        graphs = GraphKeeper(of: clusterMember, memory, DatabaseWorkers(pool: context.workers, database: identity.id))
        var engineOptions = QueryEngine.Options()
        engineOptions.extensions = common.options.withLock { $0.all.operations.extensions }
        engineOptions.answersAsNeo4j = common.options.withLock { $0.all.operations.answersAsNeo4j }
        engineOptions.defaultsToCypher25 = common.options.withLock { $0.all.operations.defaultsToCypher25 }
        engineOptions.planCacheByteCountMaximum = min(
            engineOptions.planCacheByteCountMaximum, context.memory.limit / 16)
        engine = QueryEngine(engineOptions, beside: otherEngine)
        roles = clusterMember?.roles ?? RoleFeed(standby == nil ? .master : .slave)
        imposeLimits()
        context.databases.add(self)
    }

    package convenience init(alone store: Store, options: Options) throws(GraphError) {
        self.init(try SingleDatabase(store), options: options)
    }

    /// As they are now: see ``change(_:)``.
    public var options: Options { sharedOptions.all }

    var sharedOptions: SharedOptions { common.options.withLock { $0 } }

    package var defaultIsolation: IsolationLevel { sharedOptions.all.isolation }

    /// Changes limits while the database runs, for what begins from now on. Threads stay as they are.
    public func change(_ body: (inout Options) -> Void) {
        var options = options
        body(&options)
        common.options.withLock { $0 = SharedOptions(options) }
    }

    public var status: DatabaseStatus {
        var status = pipeline.status
        context.databases.ofServer?.complete(&status, of: id)
        if context.databases.awaitsFormerPrimary {
            let warning =
                "the former primary has not stepped down, and may take writes if it runs: keep clients from it"
            status.warning = status.warning.map { "\($0); \(warning)" } ?? warning
        }
        if isAccessReadOnly { status.isReadOnly = true }
        if sharedOptions.all.isReadOnly {
            status.isReadOnly = true
            status.obstacle = status.obstacle ?? .readOnlySetting
        }
        if status.obstacle == nil, !context.databases.hasCurrentAccounts { status.obstacle = .usersStale }
        return status
    }

    /// Whether somebody orders what is written now.
    package var hasMaster: Bool { clusterMember?.snapshot.withLock { $0.isMaster || $0.master != nil } ?? true }

    /// Whether this member serves nothing, because its disk hangs and the others work.
    package var isFenced: Bool { clusterMember?.findings.isFenced ?? false }

    /// Stops taking work, finishes what runs, and closes the store. A master of a cluster hands over first.
    public func close() async {
        await pipeline.close()
        graphs.close()
        context.remove(self)
        roles.finish()
        // They refer to this database.
        if id == .default { change { $0.operations = ServerOperations() } }
    }

    /// Runs `body`, which waits for somebody outside, on a query thread without making other queries wait with it.
    public func whileBlocked(_ body: () -> Void) { workers.whileBlocked(body) }

    /// Runs work within a query thread's job that may turn out to be long: then other jobs do not wait for it, but share
    /// the cores with it. The work must look at its control now and then.
    public func attending<R>(
        _ control: ExecutionControl, _ body: () throws(GraphError) -> R
    ) throws(GraphError) -> R { try workers.attending(control, body) }

    /// Runs work that may take a while, or wait for a disk, on a query thread.
    public func compute<R: Sendable>(_ body: @escaping @Sendable () -> R) async throws(GraphError) -> R {
        try await workers.run { .success(body()) }
    }

    // MARK: Reading

    /// Runs `body` over a snapshot, on a worker thread.
    public func read<R: Sendable>(
        _ request: RequestOptions = RequestOptions(),
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> R {
        try await waitUntilReady(for: request)
        return try await workers.run { [pipeline] in
            Result { () throws(GraphError) -> R in
                try Self.read(try pipeline.readableStore(), at: request.snapshot, body)
            }
        }
    }

    /// Runs `body` over a snapshot on the caller's thread. Only for work whose cost does not depend on the graph, such as
    /// looking up one entity by its id: changing threads twice would cost several times as much.
    public func readHere<R: Sendable>(
        _ request: RequestOptions = RequestOptions(), _ body: (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> R {
        try await waitUntilReady(for: request)
        return try Self.read(try pipeline.readableStore(), at: request.snapshot, body)
    }

    /// The same for a request that waits for nothing: see ``isReady(for:)``.
    package func readNow<R>(_ body: (Transaction) throws(GraphError) -> R) throws(GraphError) -> R {
        try Self.read(try pipeline.readableStore(), body)
    }

    static func read<R>(
        _ store: Store, at snapshot: Snapshot? = nil, _ body: (Transaction) throws(GraphError) -> R
    ) throws(GraphError) -> R {
        let transaction = snapshot?.beginRead() ?? store.beginRead()
        defer { transaction.close() }
        let result: R
        do throws(GraphError) { result = try body(transaction) } catch {
            // What is damaged reads as missing: name the cause, not the consequence.
            try transaction.requireIntact()
            throw error
        }
        try transaction.requireIntact()
        return result
    }

    /// What is committed now, for a client that reads it in several requests (``RequestOptions/snapshot``). Throws
    /// `.unavailable` while nothing can be read.
    public func snapshot() throws(GraphError) -> Snapshot { try pipeline.readableStore().snapshot() }

    /// Returns once a request can be begun that asks for a bookmark; throws `.bookmarkTimeout`, and `.noMaster` where only a
    /// master may answer.
    public func waitUntilReady(for request: RequestOptions) async throws(GraphError) {
        if request.isLinearizable {
            await clusterMember?.untilAwake()
            // In this order: the lease proves that no other master had committed anything when the index was read.
            let readIndex = clusterMember?.readIndex.transactionID
            try pipeline.requireLinearizable()
            if let readIndex { try await waitUntilApplied(readIndex) }
        }
        guard let bookmark = request.bookmark else { return }
        guard let timeline = request.bookmarkTimeline else { return try await waitUntilApplied(bookmark) }
        try await waitUntilApplied(bookmark, of: timeline)
    }

    /// Whether ``waitUntilReady(for:)`` would return at once.
    public func isReady(for request: RequestOptions) -> Bool {
        if request.isLinearizable { return false }
        guard let bookmark = request.bookmark else { return true }
        guard let applied = (try? pipeline.readableStore())?.applied else { return false }
        return applied.transactionID >= bookmark
            && request.bookmarkTimeline.map { $0 == Timeline(of: applied) } != false
    }

    /// Returns once what is written here has somebody to order it, or when that took too long.
    public func untilMaster(timeout: Milliseconds) async {
        await withCheckedContinuation { continuation in
            pipeline.waitForMaster(timeout: timeout) { continuation.resume() }
        }
    }

    func waitUntilApplied(_ transactionID: TransactionID) async throws(GraphError) {
        if let store = try? pipeline.readableStore(), store.applied.transactionID >= transactionID { return }
        let arrived = await withCheckedContinuation { continuation in
            pipeline.waitUntilApplied(transactionID, timeout: options.bookmarkTimeout) {
                continuation.resume(returning: $0)
            }
        }
        if !arrived { throw lateness(of: transactionID) }
    }

    /// The error after a wait for a transaction has ended in vain. A sick member ends such waits early.
    func lateness(of transactionID: TransactionID) -> GraphError {
        if let refusal = clusterMember?.refusal {
            return GraphError(.unavailable, "\(transactionID) is not readable here: \(refusal.message)")
        }
        let reason = status.isCutOff ? "while this member is out of touch" : "within \(options.bookmarkTimeout)"
        return GraphError(
            .bookmarkTimeout, "\(transactionID) did not become readable here \(reason): try again or ask another member"
        )
    }
}
