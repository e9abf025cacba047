package import Security
package import Storage
internal import ProcedureAPI
package import GraphModel

/// What an operator can ask of the server around a database. A part is nil where no server offers it.
package struct ServerOperations: Sendable {
    package var extensions = ExtensionCatalog.empty
    /// The name, description and attributes of the management beans that fit a pattern.
    package var beans: (@Sendable (_ pattern: String) -> [[Value]])?
    /// Blocks until this member has what the master has committed.
    package var pullUpdates: (@Sendable () throws(GraphError) -> Void)?
    package var changeSetting: (@Sendable (_ key: String, _ text: String, QueryOrigin?) throws(GraphError) -> Void)?
    /// The table of a database that Bolt gives to a client in a zone that has used an address.
    package var routingTable:
        (@Sendable (_ database: String, _ address: String?, _ zone: String?) throws(GraphError) -> RoutingTable?)?
    /// Has the directory asked again about each of its users.
    package var forgetLogins: (@Sendable () -> Void)?
    /// The open connections of Bolt, in any order.
    package var connections: (@Sendable () -> [ListedConnection])?
    /// `host:port` of this server's HTTPS.
    package var httpsAddress: String?
    /// Whether SHOW INDEXES has rows for the two LOOKUP indexes of a new Neo4j database.
    package var listsLookupIndexes = false
    /// Whether `\"` and `\\` are escapes in the quoted fields of LOAD CSV.
    package var csvHasBackslashEscapes = false
    /// `martlet.compatibility=neo4j`, for the differences that have no setting of their own.
    package var answersAsNeo4j: Bool = false
    /// Whether openCypher without a prefix is Cypher 25.
    package var defaultsToCypher25: Bool = false

    package init() {}
}

/// Surroundings that may be part of a server.
package protocol OperatedSurroundings: QuerySurroundings {
    /// The one that clients are told.
    var name: String { get }
    var administration: any ServerAdministration { get }
    /// What a user may do in this database.
    func access(of user: Access) -> Access
    /// Whether this database has the users and the catalog of its server.
    var holdsAdministration: Bool { get }
    /// A database of the same server. Throws `.databaseNotFound`, and `.unavailable` for one that is not open.
    func database(named name: String) throws(GraphError) -> any OperatedSurroundings
    /// What is committed now.
    func snapshot() throws(GraphError) -> Snapshot
    var operations: ServerOperations { get }
    /// Blocks until this member has merged its recent changes into its files.
    func checkpoint() throws(GraphError)
    var engine: QueryEngine { get }
    /// The table of a database of the same server, for a client in a zone that has used an address.
    func routingTable(of name: String, reachedAt address: String?, zone: String?) throws(GraphError) -> RoutingTable
    /// From 0 to 1.
    func populatedShare(of index: SchemaRuleID) -> Double
    /// Sleeps, and lets others use the processor.
    func pause(nanoseconds: UInt64)
}

extension Procedure {
    static let operationProcedures = [
        Procedure(
            "db.checkpoint", gives: ["success": .boolean, "message": .string], mode: .dbms, needs: .operate,
            "Merges the recent changes of this member into its store files, and waits for that."
        ) { frame, arguments throws(GraphError) in
            try offered(frame.control.surroundings as? any OperatedSurroundings, by: "a database", arguments)
                .checkpoint()
            return [[.boolean(true), .string("Checkpoint completed.")]]
        },
        Procedure(
            "dbms.queryJmx", [Parameter("query", .string)],
            gives: ["name": .string, "description": .string, "attributes": .map], mode: .dbms, needs: .operate,
            "The management beans whose names fit a pattern, such as *:*."
        ) { frame, arguments throws(GraphError) in
            try offered(frame.operations?.beans, by: "a server", arguments)(try arguments.string(0))
        },
        Procedure(
            "dbms.setConfigValue", [Parameter("setting", .string), Parameter("value", .string)], gives: [:],
            mode: .dbms,
            needs: .operate, "Changes a setting of this server until it reads its configuration again."
        ) { frame, arguments throws(GraphError) in
            let change = try offered(frame.operations?.changeSetting, by: "a server", arguments)
            try change(try arguments.string(0), try arguments.string(1), frame.control.origin)
            return []
        },
        Procedure(
            "martlet.pullUpdates", gives: [:], mode: .dbms, needs: .operate,
            "Waits until this member has what the master has committed."
        ) { frame, arguments throws(GraphError) in
            try offered(frame.operations?.pullUpdates, by: "a member of a cluster", arguments)()
            return []
        },
    ]

    private static func offered<Part>(_ part: Part?, by owner: String, _ arguments: Arguments) throws(GraphError)
        -> Part
    {
        guard let part else { throw GraphError(.invalidRequest, "only \(owner) can run \(arguments.name)") }
        return part
    }
}

extension Frame {
    var operations: ServerOperations? { (control.surroundings as? any OperatedSurroundings)?.operations }
}
