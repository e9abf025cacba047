package import GraphModel
internal import HTTPClient

/// What `martlet cluster checksums` does.
package enum ChecksumTool {
    /// Has the members' graphs compared and waits for the outcome.
    ///
    /// - Parameter database: nil for the default one.
    /// - Returns: a table for people, and whether all who answered agree.
    package static func compare(_ database: String?, from client: AdminClient) async throws(GraphError)
        -> (table: String, agree: Bool)
    {
        let master = try await DatabaseMaster(of: database, client)
        let started = try await master.post("checksums", body: "{}")
        guard case .map(let map)? = started.json, case .integer(let transaction)? = map["transaction"] else {
            throw ClusterTool.refusal(started, by: master.address)
        }
        while true {
            let answer = try await master.get("checksums?wait=true")
            // The master may have begun another one by itself meanwhile: as good as this one.
            guard case .map(let outcome)? = answer.json, case .integer(let latest)? = outcome["transaction"],
                latest >= transaction
            else {
                throw GraphError(
                    .masterChanged,
                    "\(master.address) knows no more of the comparison: it is not the master any more, try again")
            }
            if outcome["running"] == .boolean(false) { return (table(outcome), !differs(outcome)) }
        }
    }

    private static func members(_ outcome: MapValue) -> [MapValue] {
        guard case .list(let list)? = outcome["members"] else { return [] }
        return list.elements.compactMap { if case .map(let member) = $0 { member } else { nil } }
    }

    private static func differs(_ outcome: MapValue) -> Bool {
        members(outcome).contains { $0["differs"] == .boolean(true) || $0["failed"] == .boolean(true) }
    }

    private static func table(_ outcome: MapValue) -> String {
        let rows = members(outcome).map { member in
            let word =
                if member["failed"] == .boolean(true) {
                    "FAILED: its store is damaged, or was replaced or reopened; see its log, and compare again"
                } else if member["checksum"] == .null {
                    "no response"
                } else {
                    member["differs"] == .boolean(true) ? "DIFFERS" : "equal"
                }
            return [ClusterTool.text(member["id"]), ClusterTool.text(member["checksum"]), word]
        }
        return ClusterTool.aligned([["member", "checksum", ""]] + rows)
            + "\ntx \(ClusterTool.text(outcome["transaction"])), \(ClusterTool.text(outcome["duration_ms"])) ms"
    }
}
