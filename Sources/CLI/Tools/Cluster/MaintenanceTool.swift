package import GraphModel
internal import HTTPClient
internal import JSON

/// Changes running members for maintenance. A restart undoes it.
package enum MaintenanceTool {
    /// Returns once the member is no longer master.
    package static func drain(_ id: Int64, isUndone: Bool, _ client: AdminClient) async throws(GraphError) {
        guard let member = try await ClusterTool.view(from: client).first(where: { $0.id == id }) else {
            throw GraphError(.configuration, "there is no member \(id): martlet cluster status lists them")
        }
        _ = try await client.query("CALL dbms.setConfigValue('ha.drained', '\(!isUndone)')", at: member.address)
        if isUndone { return }
        for _ in 0..<300 {
            let status = try? JSONParser.parse(await client.request("GET", member.address, "/hastatus").body)
            if case .map(let fields)? = status, fields["role"] == .string("slave"),
                fields["readable"] == .boolean(false)
            {
                return
            }
            try? await Task.sleep(for: .milliseconds(100))
        }
        throw GraphError(
            .unavailable,
            "member \(id) is drained, but no other member has become master: see martlet cluster status, or use --undo")
    }

    /// Tries every member, and throws if one could not be changed.
    package static func setReadOnly(_ isOn: Bool, _ client: AdminClient) async throws(GraphError) {
        var problems: [String] = []
        for member in try await ClusterTool.view(from: client) {
            do throws(GraphError) {
                _ = try await client.query("CALL dbms.setConfigValue('read_only', '\(isOn)')", at: member.address)
            } catch { problems.append(error.message) }
        }
        guard problems.isEmpty else {
            throw GraphError(.unavailable, "some members are unchanged: " + problems.joined(separator: "; "))
        }
    }
}

extension AdminClient {
    /// Runs a statement by the Query API, and returns its rows.
    func query(_ statement: String, at address: String) async throws(GraphError) -> [Value] {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("statement", statement)
        json.endObject()
        let response = try await request("POST", address, "/db/neo4j/query/v2", body: json.bytes, timeout: 30_000)
        guard response.status == 202, case .map(let body)? = try? JSONParser.parse(response.body) else {
            throw GraphError(
                .general, "\(address) answered \(response.status): \(String(decoding: response.body, as: UTF8.self))")
        }
        guard case .map(let data)? = body["data"], case .list(let rows)? = data["values"] else { return [] }
        return rows.elements
    }
}
