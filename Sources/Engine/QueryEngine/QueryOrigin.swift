internal import FileSystem
public import GraphModel
package import Security

/// Who runs a query, for whoever looks at what runs.
public final class QueryOrigin: Sendable {
    /// The name of the client's connection, such as `bolt-12`.
    public let connection: String
    /// The address of the client, `host:port`.
    public let clientAddress: String
    /// The address at which the client has reached this server; empty when it is unknown.
    package let serverAddress: String
    /// The name that the client has logged on with; empty when it gave none.
    public let user: String
    /// The database that the client has named.
    public let database: String
    private let noted: BriefMutex<MapValue?>
    /// What the client has noted about its transaction.
    public var metadata: MapValue? { noted.withLock { $0 } }
    /// What the client may do.
    package let access: Access

    public convenience init(
        connection: String, clientAddress: String, user: String, database: String, metadata: MapValue?
    ) {
        self.init(
            connection: connection, clientAddress: clientAddress, user: user, database: database, metadata: metadata,
            access: .unrestricted)
    }

    package init(
        connection: String, clientAddress: String, user: String, database: String, metadata: MapValue?, access: Access,
        serverAddress: String = ""
    ) {
        self.serverAddress = serverAddress
        self.access = access
        self.connection = connection
        self.clientAddress = clientAddress
        self.user = user
        self.database = database
        noted = BriefMutex(metadata)
    }

    /// The same client, with a note about its transaction.
    package func noting(_ metadata: MapValue) -> QueryOrigin {
        QueryOrigin(
            connection: connection, clientAddress: clientAddress, user: user, database: database, metadata: metadata,
            access: access, serverAddress: serverAddress)
    }

    /// Notes something else about the transaction.
    func note(_ metadata: MapValue) { noted.withLock { $0 = metadata } }
}
