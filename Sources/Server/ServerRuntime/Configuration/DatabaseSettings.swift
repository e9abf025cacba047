internal import Database
internal import GraphModel

/// The limits of one database.
enum DatabaseSettings {
    static let all: [SettingKey] = [memory.key, cores.key, queryTimeout.key]

    private static let byteCountMinimum: UInt64 = 1 << 20

    static let memory: OptionalSetting<Int> = OptionalSetting(
        "martlet.database.<name>.memory", allowed: "bytes, or with k, M, G, at least 1M",
        "Part of martlet.memory.budget that the queries, transactions, results and named graphs of this database may hold together",
        parse: { text in Parse.byteCount(text).flatMap { $0 >= byteCountMinimum ? Int(clamping: $0) : nil } })
    static let cores: OptionalSetting<Int> = OptionalSetting(
        "martlet.database.<name>.cores", allowed: "1 to 1024",
        "Cores that the long queries of this database may keep busy together", parse: Parse.integer(1...1024))
    static let queryTimeout: OptionalSetting<Milliseconds> = OptionalSetting(
        "martlet.database.<name>.query_timeout", allowed: "a duration above 0",
        "Longest time that a query in this database may run", parse: Parse.positiveDuration)
}

extension Configuration {
    /// By the names of the databases, in lower case.
    var databaseLimits: [String: DatabaseLimits] {
        var byName: [String: DatabaseLimits] = [:]
        for name in members(of: DatabaseSettings.all).sorted() {
            var limits = byName[name.lowercased()] ?? DatabaseLimits()
            limits.byteCount = value(DatabaseSettings.memory.named(name)) ?? limits.byteCount
            limits.coreCount = value(DatabaseSettings.cores.named(name)) ?? limits.coreCount
            limits.queryTimeout = value(DatabaseSettings.queryTimeout.named(name)) ?? limits.queryTimeout
            byName[name.lowercased()] = limits
        }
        return byName
    }
}
