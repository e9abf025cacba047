import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Synchronization

/// A server that stands alone, without front ends, by default on a disk in memory.
final class TestInstallation: Sendable {
    static let keepTime: Milliseconds = 3_600_000

    let disk: any FileSystem
    let location: String
    let home: Database
    let others: StandaloneDatabases
    let notes = Notes()
    private let lead = Monitor<Int64>(0)

    var databases: DatabaseRegistry { home.context.databases }

    init(on disk: any FileSystem = CrashableFileSystem(), in directory: String = "data", defaultName: String = "neo4j")
        throws(GraphError)
    {
        self.disk = disk
        location = directory + "/graph.db"
        var storeOptions = Store.Options()
        storeOptions.logPreallocationByteCount = 4096
        storeOptions.createsReferenceNode = false
        var options = Database.Options()
        options.passwords = PlainHasher()
        options.queryThreadCount = 2
        options.retryTimeout = 120_000
        home = try Database(alone: Store.open(location, fileSystem: disk, options: storeOptions), options: options)
        home.context.databases.nameDefault(defaultName)
        home.context.databases.policy.refusal = nil
        home.context.databases.policy.keepTime = Self.keepTime
        var hosting = DatabaseHosting()
        hosting.note = { [notes] in notes.note($1) }
        hosting.clock = { [lead] in wallClockMilliseconds() + lead.withLock { $0 } }
        let directories = DatabaseDirectories(beside: location, fileSystem: disk, options: storeOptions)
        do throws(GraphError) { others = try StandaloneDatabases(beside: home, directories, hosting) } catch {
            home.closeBlocking()
            throw error
        }
    }

    func close() {
        others.close()
        home.closeBlocking()
    }

    /// Runs a statement in a session, as the front ends do. Returns a line for each row.
    @discardableResult
    func run(_ text: String, in name: String? = nil, _ parameters: [String: Value] = [:]) throws(GraphError) -> [String]
    {
        let database = databases.destination(of: text, parameters, in: try databases.resolve(name))
        let rows = try database.queryBlocking(Statement(text, parameters: parameters)) { RowCollector() }.consumer.rows
        return rows.map { $0.map(\.scalarText).joined(separator: " ") }
    }

    /// The code of the statement's error; nil when it succeeds.
    func failure(of text: String, in name: String? = nil) -> ErrorCode? {
        code { () throws(GraphError) in try run(text, in: name) }
    }

    /// Lets the time pass for which dropped databases are kept, and does all the work that is due.
    func passKeepTime() throws(GraphError) {
        lead.withLock { $0 += Int64(Self.keepTime.rawValue) + 60_000 }
        defer { lead.withLock { $0 = 0 } }
        try keepUp()
    }

    func keepUp() throws(GraphError) { while try others.keepUp() {} }

    /// The names within the directory of the other databases. Disks in memory list no directories.
    var directories: [String] {
        ((2..<40).map(String.init) + ["system"]).filter { disk.exists("\(location).databases/\($0)") }
    }

    /// Runs a body with a new installation, on a thread that may block.
    static func with(_ body: @escaping @Sendable (TestInstallation) throws -> Void) async throws {
        try await onOwnThread {
            let server = try TestInstallation()
            defer { server.close() }
            try body(server)
        }
    }
}

func onOwnThread(_ body: @escaping @Sendable () throws -> Void) async throws {
    try await withCheckedThrowingContinuation { continuation in
        _ = DedicatedThread(name: "test") { continuation.resume(with: Result(catching: body)) }
    }
}
