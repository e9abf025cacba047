internal import BoltProtocol
internal import Database
internal import GraphModel

extension BoltConnection {
    /// Answers ROUTE.
    func route(_ request: RouteRequest) -> BoltSession.Ending {
        do throws(GraphError) {
            let name = request.database ?? identity.access.home
            let database = try backend.context.databases.routingStatus(of: name)
            let table = backend.routes(database.status, request)
            succeed { writer in
                writer.key("rt")
                writer.write(table, database: name ?? database.name)
            }
            return .done
        } catch {
            return .failed(error)
        }
    }
}
