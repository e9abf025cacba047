package import GraphModel

/// How much work the query threads take on. Beyond it requests wait, and then get `.overloaded`.
package struct AdmissionLimits: Sendable {
    /// Requests that may wait for a thread.
    package var waitingCountMaximum = 4096
    /// Long queries that may share the cores. As many more may wait for a place among them.
    package var longCountMaximum = 64
    /// The longest wait of either kind; 0 is no limit.
    package var timeout: Milliseconds = 60_000

    package init() {}

    func isOver(waitSince start: UInt64, now: UInt64) -> Bool {
        timeout.rawValue > 0 && (now - start) / 1_000_000 >= timeout.rawValue
    }

    var tooManyWaiting: GraphError {
        GraphError(
            .overloaded, "\(waitingCountMaximum) requests wait already, or the server is stopping: try again later")
    }

    var waitedTooLong: GraphError {
        GraphError(
            .overloaded, "no thread was free within \(timeout) (martlet.query.queue_timeout): try again later")
    }

    var tooManyLong: GraphError {
        GraphError(
            .overloaded,
            "\(longCountMaximum) long queries run already, and none has made room within \(timeout) (martlet.query.queue_timeout) or as many wait: try again later"
        )
    }
}
