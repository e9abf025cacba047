public import GraphModel
public import Storage

/// What is around an engine. Commands such as SHOW DATABASES tell of it. The owner of the engine provides it.
public protocol QuerySurroundings: AnyObject, Sendable {
    var settings: [SettingDescription] { get }
    /// The servers that serve the database: one, or the members of a cluster. This one is always among them.
    var servers: [ServerDescription] { get }
    /// Lets the calling thread wait until the schema, as it is committed and populated here, meets a condition.
    ///
    /// - Throws: what `isMet` throws, and `.executionLimit` when `control` ends the wait.
    func wait(
        _ control: ExecutionControl, untilSchema isMet: (Transaction) throws(GraphError) -> Bool
    ) throws(GraphError)
}

/// One configuration key with its value.
public struct SettingDescription: Sendable, Equatable {
    public var name: String
    public var meaning: String
    /// nil when there is none, or when it is a secret.
    public var value: String?
    public var defaultValue: String?
    /// What is allowed, for people.
    public var allowed: String
    /// Whether somebody has set it.
    public var isSet: Bool
    /// Whether it can change while the server runs.
    public var isDynamic = false
    /// The value with which it was made.
    public let startupValue: String?

    public init(
        name: String, meaning: String, value: String?, defaultValue: String?, allowed: String, isSet: Bool
    ) {
        self.name = name
        self.meaning = meaning
        self.value = value
        startupValue = value
        self.defaultValue = defaultValue
        self.allowed = allowed
        self.isSet = isSet
    }
}

/// One server as clients see it.
public struct ServerDescription: Sendable, Equatable {
    public var id = ""
    public var databaseID = ""
    /// `host:port` for Bolt; empty when it serves none.
    public var address = ""
    public var isWriter = true
    public var isOnline = true
    public var isReadOnly = false
    /// Why it is read-only or not online, for people.
    public var problem = ""
    /// Transactions that it lacks.
    public var lag: Int64 = 0
    package var zone = ""
    package var httpAddress = ""
    /// nil for another member, and without HTTPS.
    package var httpsAddress: String?
    /// The release of its program; nil if it has not told.
    package var version: String?
    package var isDrained = false
    package var isSlaveOnly = false
    /// Whether its copy of the database is still being made.
    package var isCopying: Bool = false
    /// Whether it is to give up its copy.
    package var isLeaving: Bool = false
    /// Whether it is the server that answers.
    package var isLocal = true

    public init() {}
}

/// Which form some answers have. The first release had names of its own where Neo4j's clients know others, and programs
/// rely on both.
public enum AnswerForm: Sendable {
    case current
    case firstRelease
}
