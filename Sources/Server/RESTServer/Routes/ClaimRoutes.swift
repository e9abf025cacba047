internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Synchronization

/// This member's ``MaintenanceClaim``.
final class ClaimRoutes: Sendable {
    private static let secondsMaximum: Int64 = 3600
    private static let textByteCountMaximum: Int = 256

    private let claim: Mutex<MaintenanceClaim> = Mutex(MaintenanceClaim())
    private var now: Instant { Instant(nanoseconds: monotonicNanoseconds()) }

    var holder: String? { claim.withLock { $0.holder(now: now) } }

    func add(to table: inout RouteTable) { table.add("/db/manage/server/ha/claim", [(.post, .operate, .own(take))]) }

    /// `{"token": "…", "description": "…", "seconds": 30}`
    private func take(_ call: Call) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        func text(_ key: String) throws(GraphError) -> String {
            guard case .string(let text)? = body[key], text.text.utf8.count <= Self.textByteCountMaximum else {
                throw GraphError(
                    .invalidRequest, "\"\(key)\" must be a string of up to \(Self.textByteCountMaximum) bytes")
            }
            return text.text
        }
        let (token, description) = (try text("token"), try text("description"))
        guard case .integer(let seconds)? = body["seconds"], (0...Self.secondsMaximum).contains(seconds) else {
            throw GraphError(.invalidRequest, "\"seconds\" must be 0 to \(Self.secondsMaximum)")
        }
        let lifetime = Milliseconds(UInt64(seconds) * 1000)
        let other = claim.withLock { [now] claim in
            claim.take(token, description: description, for: lifetime, now: now) ? nil : claim.holder(now: now)
        }
        guard let other else { return .noContent() }
        var json = JSONWriter(.manual)
        json.beginObject()
        json.field("message", "\(other) is under way. If that was killed, its claim ends within a minute")
        json.endObject()
        return Answer(.conflict, .json, .bytes(json.bytes))
    }
}
