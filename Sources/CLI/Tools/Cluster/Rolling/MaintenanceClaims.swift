internal import FileSystem
internal import GraphModel
internal import HTTPClient
internal import JSON

/// Keeps other rolling restarts out, by a claim at each member that expires unless it is renewed.
///
/// A run needs the claims of all members that answer, and restarts one at a time. So another run always meets one of them.
struct MaintenanceClaims: Sendable {
    private static let lifetimeSeconds: Int = 30
    private static let renewalInterval: Duration = .seconds(10)

    private let client: AdminClient
    private let token: String
    private let description: String

    init(_ client: AdminClient, token: String) {
        self.client = client
        self.token = token
        let host = String(decoding: (try? readStream("/proc/sys/kernel/hostname")) ?? [], as: UTF8.self)
        description = "a rolling restart from " + host.filter { !$0.isWhitespace }
    }

    /// Takes or renews them in the order of the ids, so that one of two runs gets all. Throws `.unavailable` for another run's.
    ///
    /// - Returns: the members of a release that has no claims.
    func take(at members: [ClusterTool.MemberView]) async throws(GraphError) -> [String] {
        var without: [String] = []
        for member in members.sorted(by: { $0.id ?? 0 < $1.id ?? 0 }) where member.status != nil {
            guard let answer = await ask(member, seconds: Self.lifetimeSeconds) else { continue }
            switch answer.status {
            case 404: without.append(member.name)
            case 401, 403, 409:
                let reason = ClusterTool.refusal(answer, by: member.address).message
                throw GraphError(.unavailable, "\(member.name): \(reason)")
            default: continue
            }
        }
        return without
    }

    /// Until its task is cancelled. The run's next step notices a claim that was lost.
    func renew() async {
        while (try? await Task.sleep(for: Self.renewalInterval)) != nil {
            _ = try? await take(at: try await ClusterTool.view(from: client))
        }
    }

    func release() async {
        for member in (try? await ClusterTool.view(from: client)) ?? [] where member.status != nil {
            _ = await ask(member, seconds: 0)
        }
    }

    private func ask(_ member: ClusterTool.MemberView, seconds: Int) async -> ClientResponse? {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("token", token)
        json.field("description", description)
        json.field("seconds", UInt64(seconds))
        json.endObject()
        return try? await client.request("POST", member.address, "/db/manage/server/ha/claim", body: json.bytes)
    }
}
