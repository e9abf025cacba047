internal import BoltServer
internal import Database
internal import FileSystem
package import GraphModel
internal import QueryEngine
internal import Standby
internal import Storage

/// A store that only this process reaches, over Bolt but without a port.
package struct PrivateServer: Sendable {
    private let database: Database
    private let bolt: BoltService

    /// Opens the store of a configuration, or creates it. Throws `.storeLocked` while a server has it open, and
    /// `.configuration` for a member's store that is not opened read-only.
    package init(_ configuration: Configuration) async throws(GraphError) {
        var options = Store.Options(configuration)
        options.isReadOnly = configuration.value(Settings.readOnly)
        let directory = Configuration.normalized(configuration.path(Settings.location))
        if !options.isReadOnly { try Configuration.requireNoMember(at: directory) }
        let memory = MemoryBudget(limit: configuration.memoryBudget)
        options.memory = memory
        let store = try Store.open(directory, options: options)
        let spill: SpillDirectory?
        do throws(GraphError) { spill = try configuration.openSpillDirectory() } catch {
            store.close()
            throw error
        }
        let databaseOptions = Database.Options(configuration)
        let context = ServerContext(memory: memory, databaseOptions)
        database = Database(try SingleDatabase(store), options: databaseOptions, in: context)
        // The only client gets the error of a query that is ended, so it needs no notes.
        context.serve(budget: memory.limit, followsLimit: configuration.hasDefaultMemoryBudget, spill: spill) { _ in }
        bolt = BoltService(database)
        let indexing = AutoIndexSettings(configuration)
        if !indexing.isEmpty, !options.isReadOnly { try await indexing.apply(to: database) }
    }

    /// A connected socket, which the caller owns.
    package func connect() throws(GraphError) -> Int32 { try bolt.connectWithinProcess() }

    package func close() async { await database.close() }
}

extension Configuration {
    /// An absolute path that ends with the name of the store, so that the files beside it can be found.
    static func normalized(_ path: String) -> String {
        "/" + absolutePath(path).split(separator: "/").filter { $0 != "." }.joined(separator: "/")
    }

    /// Throws `.configuration` for the store of a member or a standby.
    static func requireNoMember(at directory: String) throws(GraphError) {
        if try SideFile.read(beside: directory)?.isPromoted == false {
            throw GraphError(
                .configuration,
                "\(directory) belongs to a standby, which could not follow after a change: open it read-only")
        }
        guard POSIXFileSystem().exists(directory + ".member") else { return }
        throw GraphError(
            .configuration, "\(directory) belongs to a cluster, which would not learn of changes: open it read-only")
    }
}
