internal import GraphModel
internal import HTTPClient

/// The member that takes an operator's requests about one database.
struct DatabaseMaster {
    private static let timeout: Milliseconds = 20_000

    let address: String
    private let client: AdminClient
    /// What the paths of the requests begin with. A named database has routes of its own, which 0.4.0 lacks: it would ignore a
    /// parameter, and act on the default database.
    private let prefix: String
    private let isNamed: Bool

    /// Asks the members who is master. Throws `.noMaster`.
    ///
    /// - Parameter database: nil for the default one.
    init(of database: String?, _ client: AdminClient) async throws(GraphError) {
        self.client = client
        isNamed = database != nil
        guard let database else {
            prefix = "/db/manage/server/ha/"
            address = try await ClusterTool.requireMaster(from: client)
            return
        }
        prefix = try DatabasePath(database).text + "/cluster/"
        var isKnown = false
        var refusal: GraphError?
        for member in try await ClusterTool.view(from: client) where member.status != nil {
            guard let answer = try? await client.request("GET", member.address, prefix + "status") else { continue }
            guard answer.status == 200 else {
                refusal = ClusterTool.refusal(answer, by: member.address)
                continue
            }
            isKnown = true
            if ClusterTool.member(answer.json, "leader") == ClusterTool.member(answer.json, "memberId") {
                address = member.address
                return
            }
        }
        if let refusal, !isKnown { throw refusal }
        throw GraphError(.noMaster, "no member says that it is master of \"\(database)\": try again when there is one")
    }

    /// Throws the reason of a refusal.
    func post(_ action: String, body: String) async throws(GraphError) -> ClientResponse {
        let answer = try await client.request(
            "POST", address, prefix + action, body: Array(body.utf8), timeout: Self.timeout)
        if answer.status < 300 { return answer }
        guard isNamed, answer.status == 404 else { throw ClusterTool.refusal(answer, by: address) }
        throw GraphError(
            .invalidRequest, "nothing was changed: \(address) does not take --database. Upgrade it to 0.5.0 or later")
    }

    func get(_ action: String) async throws(GraphError) -> ClientResponse {
        try await client.request("GET", address, prefix + action, timeout: Self.timeout)
    }
}
