public import GraphModel

/// Limits a traversal or a path search while it runs.
public struct TraversalControl: Sendable {
    /// Called every few thousand steps. An error that it throws ends the work.
    let check: (@Sendable () throws(GraphError) -> Void)?
    /// The most memory for branches, waiting relationships and visited entities, in bytes. It is estimated.
    let byteCountMaximum: Int
    /// It has the most that was held, until the control ends.
    private var reservation: MemoryReservation?

    /// - Parameters:
    ///   - byteCountMaximum: the most memory that the traversal may use, in bytes; 0 for no limit. It is estimated.
    ///   - check: called every few thousand steps. It throws to end the traversal.
    public init(
        byteCountMaximum: Int = 0, check: (@Sendable () throws(GraphError) -> Void)? = nil
    ) {
        self.byteCountMaximum = byteCountMaximum > 0 ? byteCountMaximum : .max
        self.check = check
    }

    /// The same for a traversal whose memory counts in a budget.
    package init(byteCountMaximum: Int, in budget: MemoryBudget, check: (@Sendable () throws(GraphError) -> Void)?) {
        self.init(byteCountMaximum: byteCountMaximum, check: check)
        reservation = MemoryReservation(.queries, in: budget)
    }

    /// Calls the check. Throws `.queryMemory` when the traversal uses too much memory.
    func require(_ heldByteCount: @autoclosure () -> Int) throws(GraphError) {
        try check?()
        if byteCountMaximum == .max { return }
        let byteCount = heldByteCount()
        if byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the traversal needs more memory than one may hold, \(byteCountMaximum) bytes: limit its depth, choose depth_first, or a uniqueness that remembers less"
            )
        }
        if let reservation, byteCount > reservation.byteCount { try reservation.resize(to: byteCount) }
    }
}

/// Counts steps, so that the control is only called every few thousand.
struct StepCounter: Sendable {
    private var left = Self.interval
    private static let interval = 4096

    /// Counts steps. Returns true when the control should be called.
    @inline(__always)
    mutating func step(_ count: Int = 1) -> Bool {
        left -= count
        if left > 0 { return false }
        left = Self.interval
        return true
    }
}
