internal import GraphModel
internal import QueryEngine
internal import Storage

/// A created database that clients can name, with the server's own work on it.
struct OfferedDatabase: Sendable {
    let database: Database
    private let endAttending: @Sendable () -> Void

    init(
        _ pipeline: any CommitPipeline, as entry: DatabaseEntry, beside defaultDatabase: Database,
        _ hosting: DatabaseHosting
    ) {
        database = Database(
            pipeline, beside: defaultDatabase, as: .other(entry.id, name: entry.name),
            isAccessReadOnly: hosting.isReadOnly(entry))
        endAttending = hosting.attend(pipeline)
    }

    /// Ends its queries, and closes its pipeline.
    func withdraw(because reason: GraphError) {
        database.context.databases.remove(database)
        database.engine.running.terminateAll(because: reason)
        endAttending()
        database.closeBlocking()
    }
}
