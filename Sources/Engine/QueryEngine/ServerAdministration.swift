package import GraphModel
package import Security
package import Storage

/// What the operator has decided about the databases of a server.
package struct DatabasePolicy: Sendable {
    /// What clients are told. Some choose by it whether they create databases.
    package enum Edition: String, Sendable {
        case community, enterprise
    }

    package var edition: Edition = .community
    /// Why the commands that change the catalog are refused, with the remedy; nil where they are allowed.
    package var refusal: String? = "only a server has several databases"
    /// With the default database and `system`.
    package var countMaximum: Int = 1000
    /// How long the files of a dropped database stay.
    package var keepTime: Milliseconds = 0
    /// What CREATE DATABASE goes by in a cluster where it says no number. With neither, every member holds the database.
    package var primaryCount: Int?
    package var secondaryCount: Int?
    /// With fewer, commits would be less safe than other settings promise.
    package var primaryCountMinimum: Int = 1

    package init() {}

    /// Throws `.unsupportedAdministration`, on which some applications fall back to the default database.
    package func requireCommands() throws(GraphError) {
        if let refusal {
            throw GraphError(.unsupportedAdministration, "Unsupported administration command: \(refusal)")
        }
    }
}

/// One database of a server, whether or not it is open.
package struct ListedDatabase: Sendable {
    /// With the name that clients are told.
    package let entry: DatabaseEntry
    /// nil unless it is open. While `system` is a name of the default database, it has that one.
    package let database: (any OperatedSurroundings)?
    /// Why it could not be opened; nil if nothing has failed.
    package let problem: String?
    /// nil for a database that a program has opened by itself.
    package let directory: String?

    package init(_ entry: DatabaseEntry, _ database: (any OperatedSurroundings)?, problem: String?, directory: String?)
    {
        self.entry = entry
        self.database = database
        self.problem = problem
        self.directory = directory
    }
}

/// What belongs to a server, and not to one of its databases.
package protocol ServerAdministration: AnyObject, Sendable {
    var policy: DatabasePolicy { get }
    var accessPolicy: AccessPolicy { get }
    var defaultNames: DefaultDatabaseNames { get }
    /// Whether it follows a primary. Then no transaction changes users, and its stores may not have those that are in force.
    var isStandby: Bool { get }
    /// The users, as they are committed now. Throws `.unavailable` while there is no store to ask.
    func accounts() throws(GraphError) -> Accounts
    /// The default database, the others by name, `system`, and then those that are dropped.
    var listed: [ListedDatabase] { get }
    /// Empty for a server that stands alone. Throws `.unavailable` at a member that does not know the others yet.
    func clusterMembers() throws(GraphError) -> [Allocator.Member]
    /// The members that have a copy of a database, or are to have one; nil where every member holds it.
    func holders(of entry: DatabaseEntry) -> [ServerDescription]?
    var openDatabases: [any OperatedSurroundings] { get }
    /// What a user may do in a database, which need not be open.
    func access(of user: Access, in id: DatabaseID, named name: String) -> Access
    /// Whether the server has done what an entry of the catalog asks for.
    func isInForce(_ entry: DatabaseEntry) -> Bool
    /// An id that no database has had, also none that the catalog has lost in a restore or a take-over. May block.
    func firstUnusedID(from lowest: DatabaseID) throws(GraphError) -> DatabaseID
    /// Throws `.argumentError` unless a database can begin as a copy of what is at this address.
    func requireSeed(_ address: String) throws(GraphError)
    /// Reads all of such a seed, and throws what is wrong with it. Blocks.
    func verifySeed(_ address: String) throws(GraphError)
}
