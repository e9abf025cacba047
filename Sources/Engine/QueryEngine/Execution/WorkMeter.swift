internal import GraphModel

/// Counts the rows that the operators of a frame make. Unlike time, that is the same in each execution.
struct WorkMeter {
    private(set) var count = 0
    /// A trial ends when the count passes this.
    var limit = Int.max

    /// Whoever has set the limit catches it.
    private static let limitPassed = GraphError(.general, "a trial has taken more than its share of the work")

    @inline(__always)
    mutating func add(_ rowCount: Int) throws(GraphError) {
        count &+= rowCount
        if count > limit { throw Self.limitPassed }
    }
}
