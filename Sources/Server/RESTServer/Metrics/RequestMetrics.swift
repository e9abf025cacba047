internal import Database
internal import GraphModel
internal import Synchronization

/// What the server counts about requests: by route and status, with the time they took.
final class RequestMetrics: Sendable {
    /// Status codes that have a counter of their own; all others share the last one.
    static let statuses = [200, 201, 204, 302, 303, 400, 403, 404, 405, 406, 409, 413, 415, 500, 501, 503, 504]

    final class Route: Sendable {
        let pattern: String
        let byStatus = (0...RequestMetrics.statuses.count).map { _ in SharedCounter() }
        let durations = DurationHistogram()

        init(_ pattern: String) { self.pattern = pattern }
    }

    /// In the order of the route table; the last one is for requests that have no route.
    let routes: [Route]
    let inFlight = SharedCounter()
    let committedWrites = SharedCounter()
    private let errors = Mutex<[String: UInt64]>([:])

    init(_ table: RouteTable) { routes = table.resources.map { Route($0.pattern) } + [Route("unknown")] }

    func record(route: Int?, status: Int, nanoseconds: UInt64) {
        let route = routes[route ?? routes.count - 1]
        route.byStatus[Self.statuses.firstIndex(of: status) ?? Self.statuses.count].add()
        route.durations.record(nanoseconds: nanoseconds)
    }

    func record(_ error: GraphError) {
        errors.withLock { $0[error.code.name, default: 0] += 1 }
    }

    var errorsByCode: [(code: String, count: UInt64)] {
        errors.withLock { $0.map { ($0.key, $0.value) } }.sorted { codeUnitOrder($0.code, $1.code) < 0 }
    }
}
