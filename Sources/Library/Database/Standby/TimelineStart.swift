package import FileSystem
package import GraphModel
package import Standby
package import Storage

/// Has the stores of a single server begin a new timeline, before they open for good. In a cluster the founding does that.
package struct TimelineStart {
    private let directories: DatabaseDirectories
    private let defaultOptions: Store.Options

    /// - Parameter options: those of the default store.
    package init(beside location: String, _ fileSystem: any FileSystem, _ options: Store.Options) {
        directories = DatabaseDirectories(beside: location, fileSystem: fileSystem, options: options)
        defaultOptions = options
    }

    /// Appends an empty entry to each log that has none of that timeline.
    package func begin(_ timeline: Timeline) throws(GraphError) {
        for id in try directories.layout.databasesWithStores(directories.fileSystem) {
            do throws(GraphError) { try begin(timeline, in: id) } catch
                where id >= .firstCreated && error.code == .corrupt
            {
                // The server names it when it fails to open it, and serves the others.
            }
        }
    }

    private func begin(_ timeline: Timeline, in id: DatabaseID) throws(GraphError) {
        var options = id == .default ? defaultOptions : directories.options(of: id)
        options.usesLogThread = false
        let store = try Store.open(directories.path(of: id), fileSystem: directories.fileSystem, options: options)
        defer { store.close() }
        guard Timeline(of: store.last) < timeline else { return }
        let entry = LogEntryHeader.encode(
            kind: .epochStart, epoch: timeline.baseEpoch.next, following: store.last,
            wallClockMilliseconds: wallClockMilliseconds(), commitPoint: store.last.transactionID, commandCount: 0,
            commands: [])
        try store.append([entry])
        store.flush()
        if let failure = store.failure { throw failure }
    }
}
