/// Surroundings whose idle threads help a query.
package protocol QueryHelping: QuerySurroundings {
    /// The most threads that may help one query.
    var helperCountMaximum: Int { get }
    /// Whether a core has nothing to do.
    var hasIdleCore: Bool { get }
    /// Calls `work` on another thread again and again, until it returns false or other queries need the core.
    func help(_ work: @escaping @Sendable () -> Bool)
}
