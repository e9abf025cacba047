package import GraphModel

/// What an operator lets one database take of its server. nil is no limit of its own.
package struct DatabaseLimits: Sendable, Equatable {
    /// Of the memory budget, for all of its queries, transactions, results and named graphs.
    package var byteCount: Int?
    /// The cores that its long queries may keep busy.
    package var coreCount: Int?
    package var queryTimeout: Milliseconds?

    package init() {}
}

extension Database {
    var limits: DatabaseLimits {
        let options = sharedOptions
        return options.all.limitsByName.isEmpty ? DatabaseLimits() : options.all.limitsByName[name] ?? DatabaseLimits()
    }

    /// Tells the memory budget and the query threads. Call it when the database has got its name.
    func imposeLimits() {
        let limits = limits
        memory.shareLimit = limits.byteCount ?? .max
        context.workers.limit(id, toCoreCount: limits.coreCount)
    }
}
