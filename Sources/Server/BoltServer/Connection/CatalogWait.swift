internal import Database
internal import GraphModel

/// Holds a transaction back at a standby until that knows the databases of its bookmark.
struct CatalogWait {
    private let connection: BoltConnection

    init(of connection: BoltConnection) { self.connection = connection }

    /// Returns whether the action has to wait. It is carried out afterwards then.
    func begin(before action: BoltSession.Action) -> Bool {
        let databases = connection.backend.context.databases
        guard databases.isStandby, let bookmark = action.beginning?.bookmark, !databases.hasCatalog(asOf: bookmark)
        else {
            return false
        }
        Task(executorPreference: connection.executor) { [connection] in
            do throws(GraphError) { try await databases.untilCatalog(asOf: bookmark) } catch {
                return connection.ended(.failed(error))
            }
            if connection.isClosing { return }
            if let ending = connection.perform(action) { connection.ended(ending) }
        }
        return true
    }
}
