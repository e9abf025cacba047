internal import BoltServer
internal import Database
internal import FileSystem
package import GraphModel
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
        let directory =
            "/"
            + absolutePath(configuration.path(Settings.location)).split(separator: "/").filter { $0 != "." }.joined(
                separator: "/")
        if !options.isReadOnly, POSIXFileSystem().exists(directory + ".member") {
            throw GraphError(
                .configuration, "\(directory) belongs to a cluster, which would not learn of changes: open it read-only"
            )
        }
        database = Database(
            try SingleDatabase(try Store.open(directory, options: options)), options: .init(configuration))
        bolt = BoltService(database)
        let indexing = AutoIndexSettings(configuration)
        if !indexing.isEmpty, !options.isReadOnly { try await indexing.apply(to: database) }
    }

    /// A connected socket, which the caller owns.
    package func connect() throws(GraphError) -> Int32 { try bolt.connectWithinProcess() }

    package func close() async { await database.close() }
}
