package import Database
package import GraphModel
internal import NIOCore
internal import QueryEngine

/// What a client asks for in one message. The large cases are boxed, because a request is copied several times.
package enum BoltRequest: Sendable {
    indirect case hello(Greeting)
    indirect case logon(Credentials)
    case logoff
    case telemetry
    indirect case route(RouteRequest)
    indirect case begin(TransactionRequest)
    indirect case run(Query)
    case pull(Demand)
    case discard(Demand)
    case commit
    case rollBack
    case reset
    case goodbye

    /// The protocol's name for it.
    package var name: String {
        switch self {
        case .hello: "HELLO"
        case .logon: "LOGON"
        case .logoff: "LOGOFF"
        case .telemetry: "TELEMETRY"
        case .route: "ROUTE"
        case .begin: "BEGIN"
        case .run: "RUN"
        case .pull: "PULL"
        case .discard: "DISCARD"
        case .commit: "COMMIT"
        case .rollBack: "ROLLBACK"
        case .reset: "RESET"
        case .goodbye: "GOODBYE"
        }
    }
}

/// Who a client says it is; who asks for a check decides what it is worth.
package struct Credentials: Sendable, Equatable {
    package var scheme: String
    package var principal: String
    package var credentials: String

    package init(scheme: String, principal: String, credentials: String) {
        self.scheme = scheme
        self.principal = principal
        self.credentials = credentials
    }
}

/// The first message of a client.
package struct Greeting: Sendable {
    package var userAgent: String
    /// Before version 5.1 clients log on with it.
    package var credentials: Credentials?
    /// Whether an older client can take dates with a time zone as instants.
    package var wantsUTC: Bool
    var notifications = NotificationFilter()
    /// The driver's own name and version, from version 5.3 on. An application may replace the user agent, but not this.
    var driver: String?

    /// Whether the driver renews its routing table at another member than the one that it began with, whatever their order
    /// in the table.
    var renewsRoutesElsewhere: Bool { (driver ?? userAgent).hasPrefix("neo4j-python/") }

    package init(userAgent: String, credentials: Credentials?, wantsUTC: Bool) {
        self.userAgent = userAgent
        self.credentials = credentials
        self.wantsUTC = wantsUTC
    }
}

/// What a transaction is to be, be it a statement's own.
package struct TransactionRequest: Sendable {
    package var database: String?
    /// The user in whose name it runs.
    var impersonated: String?
    package var isReadOnly = false
    /// Covers all of the client's bookmarks.
    package var bookmark: Bookmark = Bookmark()
    /// nil: as long as the server lets it.
    package var timeout: Milliseconds?
    /// What the client notes about it, for whoever looks at what runs.
    package var metadata: MapValue?
    var notifications = NotificationFilter()
    /// The BEGIN that it came in, to be passed on.
    var message: ByteBuffer?

    package init() {}
}

package struct Query: Sendable {
    package var text: String
    package var parameters: [String: Value]
    /// Means nothing within a transaction.
    package var transaction: TransactionRequest
    /// What the parameters have of the budget.
    let memory: MemoryReservation?
    /// The RUN that it came in, to be passed on.
    var message: ByteBuffer?

    package init(
        text: String, parameters: [String: Value], transaction: TransactionRequest, memory: MemoryReservation? = nil
    ) {
        self.memory = memory
        self.text = text
        self.parameters = parameters
        self.transaction = transaction
    }
}

/// Rows that a client wants, or wants no more.
package struct Demand: Sendable, Equatable {
    /// nil: all.
    package var count: Int?
    /// The query within its transaction; nil: the latest.
    package var queryID: Int?

    package init(count: Int? = nil, queryID: Int? = nil) {
        self.count = count
        self.queryID = queryID
    }
}

package struct RouteRequest: Sendable {
    /// From the routing context, as in `neo4j://host?zone=west`.
    package var zone: String?
    package var database: String?
    /// The user whose home database is meant.
    var impersonated: String?
    /// The address that the client has reached this server by.
    package var address: String?
    package var bookmark: Bookmark = Bookmark()
    /// Whether the table is to expire at once, so that the driver connects to a second member while that is known to work.
    package var expiresAtOnce: Bool = false
}
