internal import FileSystem
internal import GraphModel

/// Passes the outcome of an operation from one thread to another that waits for it.
final class OneResult: Sendable {
    private let monitor = Monitor<GraphError??>(nil)

    init() {}

    func set(_ error: GraphError?) {
        monitor.withLock { $0 = .some(error) }
        monitor.signal()
    }

    func wait() -> GraphError? {
        monitor.wait { outcome -> GraphError?? in outcome } ?? nil
    }
}
