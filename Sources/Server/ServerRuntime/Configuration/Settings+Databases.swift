internal import GraphModel
internal import QueryEngine

/// Which created databases Neo4j's keys `server.databases.…` close to writes.
struct ReadOnlyDatabases: Sendable {
    var isTheRule: Bool = false
    var named: Set<String> = []
    /// The exceptions to the rule.
    var writable: Set<String> = []

    func contains(_ name: String) -> Bool { named.contains(name) || isTheRule && !writable.contains(name) }
}

// Several databases in one server.
extension Settings {
    static let databaseCommands: OptionalSetting<Bool> = OptionalSetting<Bool>(
        "martlet.databases.allow_commands", allowed: "true or false",
        "Whether CREATE DATABASE and its kin are allowed; absent: only in an installation that has begun with them, or has several databases",
        parse: Parse.boolean)
    static let databaseLimit: Setting<Int> = Setting<Int>(
        "dbms.max_databases", default: "1000", allowed: "2 to 10000",
        "The most databases, with the default one and system", parse: Parse.integer(2...10_000))
    static let primaryCount: OptionalSetting<Int> = OptionalSetting<Int>(
        "initial.dbms.default_primaries_count", allowed: "1 to 100",
        "In a cluster, the primaries of a database whose CREATE DATABASE names none; absent: all members that can be",
        parse: Parse.integer(1...100))
    static let secondaryCount: OptionalSetting<Int> = OptionalSetting<Int>(
        "initial.dbms.default_secondaries_count", allowed: "0 to 100",
        "The same for its secondaries. With neither setting, every member holds a database that has no TOPOLOGY",
        parse: Parse.integer(0...100))
    static let droppedKeepTime: Setting<Milliseconds> = Setting<Milliseconds>(
        "martlet.databases.keep_dropped", default: "1d", allowed: "a duration; 0 keeps nothing",
        "How long the files of a dropped database stay, so that UNDROP DATABASE can bring it back",
        parse: Parse.duration)
    static let edition: Setting<DatabasePolicy.Edition> = Setting<DatabasePolicy.Edition>(
        "martlet.edition", default: "community", allowed: "community or enterprise",
        "The edition of Neo4j that clients are told; with enterprise, some applications use databases of their own in place of the default one",
        parse: { DatabasePolicy.Edition(rawValue: $0.lowercased()) })
}
