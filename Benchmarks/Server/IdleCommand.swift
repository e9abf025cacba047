internal import ArgumentParser
internal import Database
internal import FileSystem
internal import Glibc
internal import GraphModel
internal import QueryEngine
internal import Storage

/// What databases cost that nobody uses. All are in this process, each with a few nodes and an index.
struct IdleCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "idle", abstract: "Threads, memory and processor time of many idle databases in one server.")

    @Option(help: "Directory to work in; empty or missing.")
    var dir: String

    @Option(help: "Databases beside the default one.")
    var databases: Int = 500

    @Option(help: "Seconds for which the processor time is measured.")
    var seconds: Int = 10

    private static let statements: [String] = [
        "CREATE INDEX FOR (n:Person) ON (n.id)",
        "UNWIND range(1, 10) AS id CREATE (:Person {id: id})",
        "CALL db.awaitIndexes()",
        "CALL db.checkpoint()",
    ]

    func run() async throws {
        try POSIXFileSystem().createDirectory(dir)
        let context = ServerContext(memory: MemoryBudget(), Database.Options())
        try await add(.default, number: 0, to: context)
        try await untilLogThreadsHaveEnded()
        let alone = ResourceUsage.now(directory: dir)
        let threadCountAlone = try threadCount()

        for number in 1...max(1, databases) {
            try await add(.other(DatabaseID(UInt64(number)), name: "tenant-\(number)"), number: number, to: context)
        }
        try await untilLogThreadsHaveEnded()
        let start = ResourceUsage.now(directory: dir)
        // The interval over which the processor time is measured.
        try await Task.sleep(for: .seconds(seconds))
        let end = ResourceUsage.now(directory: dir)

        let count = Double(max(1, databases))
        let ownKilobytes = (Double(end.ownByteCount) - Double(alone.ownByteCount)) / 1000 / count
        let openFiles = (Double(end.openFileCount) - Double(alone.openFileCount)) / count
        let percent = 100 * (end.processorSeconds - start.processorSeconds) / Double(seconds)
        print("threads: \(threadCountAlone) with one database, \(try threadCount()) with all")
        print("for each database: \(Int(ownKilobytes)) KB of own memory, \(openFiles) open files")
        print("all together: \((percent * 10).rounded() / 10) % of a core")
        for database in context.databases.all { await database.close() }
    }

    private func add(_ identity: DatabaseIdentity, number: Int, to context: ServerContext) async throws {
        var options = Store.Options()
        options.memory = context.memory
        let store = try Store.open("\(dir)/\(number)", options: options)
        let database = Database(try SingleDatabase(store), options: Database.Options(), in: context, as: identity)
        for text in Self.statements { _ = try await database.query(Statement(text)) { RowCollector() } }
    }

    /// The kernel tells nobody of the end of a thread, so this looks again and again.
    private func untilLogThreadsHaveEnded() async throws {
        while try POSIXFileSystem().list("/proc/self/task").contains(where: isLogThread) { await Task.yield() }
    }

    private func isLogThread(_ task: String) -> Bool {
        guard let file = fopen("/proc/self/task/\(task)/comm", "r") else { return false }
        defer { fclose(file) }
        var name = [UInt8](repeating: 0, count: 16)
        let count = fread(&name, 1, name.count, file)
        return name[..<count].elementsEqual("martlet-log\n".utf8)
    }

    private func threadCount() throws -> Int { try POSIXFileSystem().list("/proc/self/task").count }
}
