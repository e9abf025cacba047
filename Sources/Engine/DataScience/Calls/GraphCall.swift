internal import FileSystem
internal import GraphAlgorithms
package import GraphModel
package import ProcedureAPI
package import Security
internal import Storage

/// One call of a procedure or function of this module, with what the statement around it may use.
package struct GraphCall {
    /// The threads that may help the statement.
    package struct Helpers: Sendable {
        fileprivate let countMaximum: Int
        fileprivate let start: Job.Helper

        /// - Parameter start: runs work on another thread if a core is free.
        package init(countMaximum: Int, start: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void) {
            self.countMaximum = countMaximum
            self.start = start
        }
    }

    /// The statement that makes the call.
    package struct Statement {
        /// 0 where it has none.
        let number: UInt64
        let database: String
        let access: Access
        let control: any Interruptible
        let text: () -> String

        package init(
            number: UInt64, database: String, access: Access, control: any Interruptible, text: @escaping () -> String
        ) {
            self.number = number
            self.database = database
            self.access = access
            self.control = control
            self.text = text
        }
    }

    /// Scratch memory grows with the concurrency.
    private static let concurrencyMaximum: Int = 1024

    let context: any ProcedureContext
    let catalog: GraphCatalog
    let statement: Statement
    private let helpers: Helpers

    package init(_ context: any ProcedureContext, _ statement: Statement, _ catalog: GraphCatalog, _ helpers: Helpers) {
        self.context = context
        self.statement = statement
        self.catalog = catalog
        self.helpers = helpers
    }

    var control: any Interruptible { statement.control }
    var user: String { statement.access.user }

    // MARK: Jobs

    func makeJob(concurrency: Int = 1) -> Job {
        let limit = statement.access.limits?.queryByteCount ?? 0
        let account = BufferAccount(within: catalog.account, byteCountMaximum: limit > 0 ? limit : .max)
        return Job(
            in: account, control: control, concurrency: concurrency, helper: helpers.start,
            helperCountMaximum: helpers.countMaximum)
    }

    /// Reads the options that all long calls have. The job is listed for as long as the listing exists.
    func beginJob(_ options: Configuration, concurrencyKey: String = "concurrency") throws(GraphError) -> (
        job: Job, listing: JobList.Listing?
    ) {
        let concurrency = try options.integer(concurrencyKey, helpers.countMaximum + 1, in: 1...Self.concurrencyMaximum)
        let id = try options.string("jobId") ?? options.note("jobId", "jid-\(UInt64.random(in: 0 ... .max))")
        let isListed = try options.boolean("logProgress", true)
        // It turns off a check of the estimate, and here only real use is checked.
        _ = try options.boolean("sudo", false)
        let job = makeJob(concurrency: concurrency)
        return (job, isListed ? catalog.jobs.add(JobList.Entry(id: id, user: user, progress: job.progress)) : nil)
    }

    // MARK: Finding graphs

    /// - Parameter owner: another user than the caller, for an administrator.
    func key(_ name: String, of owner: String? = nil) throws(GraphError) -> GraphKey {
        guard let owner, !owner.isEmpty, !codeUnitsEqual(owner, user) else { return GraphKey(user: user, name: name) }
        guard statement.access.isAdministrator else {
            throw GraphError(
                .forbidden, "user '\(user)' cannot use the graphs of '\(owner)': only an administrator can")
        }
        return GraphKey(user: owner, name: name)
    }

    /// Applications look for the first sentence.
    func missing(_ name: String) -> GraphError {
        let loss = catalog.isClustered ? "a change of master" : "a restart"
        return GraphError(
            .argumentError,
            "Graph with name `\(name.prefix(1024))` does not exist on database `\(statement.database)`. A graph belongs to its user, and ends with \(loss): project it again"
        )
    }

    func manifest(_ name: String, of owner: String? = nil) throws(GraphError) -> GraphManifest {
        guard let manifest = try catalog.find(try key(name, of: owner), control) else { throw missing(name) }
        return manifest
    }

    func exists(_ name: String) throws(GraphError) -> Bool { try catalog.find(try key(name), control) != nil }

    /// The privileges that hide something from the caller.
    private var filter: [UInt8] {
        var writer = ByteWriter()
        statement.access.filter?.readingGrants.encode(into: &writer)
        return writer.bytes
    }

    /// Whether the graph has nothing that the caller may no longer read.
    func maySee(_ manifest: GraphManifest) -> Bool { statement.access.filter == nil || filter == manifest.filter }

    func requireVisible(_ manifest: GraphManifest) throws(GraphError) {
        if maySee(manifest) { return }
        throw GraphError(
            .forbidden,
            "what user '\(user)' may read has changed since the graph `\(manifest.key.name)` was projected: drop it, and project it again"
        )
    }

    /// With its data.
    func graph(_ manifest: GraphManifest, _ job: Job) throws(GraphError) -> NamedGraph {
        try requireVisible(manifest)
        let seen = context.transaction.snapshotTransactionID
        // Its nodes would not be found.
        guard seen >= manifest.transaction || !manifest.hasStoredNodes else {
            throw GraphError(
                .bookmarkTimeout,
                "the graph `\(manifest.key.name)` was projected at \(manifest.transaction), and this transaction sees only \(seen): try again"
            )
        }
        return try catalog.graph(manifest, for: statement.number, job, control)
    }

    // MARK: Making graphs

    /// Throws `.argumentError` unless the caller can make a graph of this name.
    func requireFree(_ name: String) throws(GraphError) {
        try GraphManifest.requireRoom(forName: name)
        let key = try key(name)
        if try catalog.list(control).contains(where: { $0.key == key }) { throw .graphExists(name) }
    }

    /// - Parameter parts: the nodes come first.
    func create(_ name: String, of parts: [Part], hasStoredNodes: Bool = true, configuration: Value, _ job: Job)
        throws(GraphError) -> GraphManifest
    {
        // What is damaged reads as missing.
        try context.transaction.requireIntact()
        let now = wallClockMilliseconds()
        let manifest = GraphManifest(
            id: .random(in: 0 ... .max), key: try key(name), createdAt: now, modifiedAt: now,
            transaction: context.transaction.snapshotTransactionID, hasStoredNodes: hasStoredNodes, filter: filter,
            configuration: configuration, parts: parts.map(\.form))
        try requireRoom(for: parts)
        try catalog.create(manifest, of: parts, job, control)
        return manifest
    }

    func add(_ part: Part, to manifest: GraphManifest, _ job: Job) throws(GraphError) {
        try requireRoom(for: [part])
        try catalog.add(part, to: manifest, job, control)
    }

    /// A user whose queries are limited must leave room for the graphs of others.
    private func requireRoom(for parts: [Part]) throws(GraphError) {
        guard let limits = statement.access.limits else { return }
        let halfOfRoom = catalog.account.budget.limit / 4
        guard let limit = limits.graphByteCount ?? limits.queryByteCount.map({ max($0, halfOfRoom) }) else { return }
        let own = try catalog.list(control).filter { codeUnitsEqual($0.key.user, user) }
        let byteCount = own.reduce(0) { $0 + $1.byteCount } + parts.reduce(0) { $0 + $1.form.byteCount }
        guard byteCount > limit else { return }
        throw GraphError(
            .queryMemory,
            "the graphs of user '\(user)' would take \(byteCount) bytes, and may have \(limit): drop one, or raise martlet.security.role.<role>.graph_memory"
        )
    }
}

package typealias GraphProcedure = ProcedureDefinition<GraphCall>

/// Takes a row of a result, and returns whether more are wanted.
typealias Emit = ([Value]) throws(GraphError) -> Bool

/// Measures the times that results tell.
struct Stopwatch {
    private let start: UInt64 = monotonicNanoseconds()

    var milliseconds: Int { Int((monotonicNanoseconds() - start) / 1_000_000) }
}
