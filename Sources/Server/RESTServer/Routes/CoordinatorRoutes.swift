internal import GraphModel
internal import JSON
internal import Transport

/// Changes of the coordinators while the cluster runs.
struct CoordinatorRoutes: Sendable {
    /// nil for a server that stands alone.
    let change: CoordinatorChange?

    func add(to table: inout RouteTable) {
        for verb in ["add", "remove"] {
            let handler = Handler.own { call throws(GraphError) in try await answer(call, isAdded: verb == "add") }
            table.add("/db/manage/server/ha/\(verb)-coordinator", [(.post, .operate, handler)])
        }
    }

    private func answer(_ call: Call, isAdded: Bool) async throws(GraphError) -> Answer {
        guard case .string(let address)? = try await call.parsedMap()["address"], HostPort(address.text) != nil else {
            throw GraphError(.invalidRequest, "\"address\" must be the ha.coordinator of a coordinator: host:port")
        }
        guard let change else { throw GraphError(.notClustered, "this server stands alone: it has no coordinators") }
        let coordinators = try await change(address.text, isAdded)
        return call.json(.ok) { json in
            json.beginObject()
            json.field("coordinators", coordinators)
            json.endObject()
        }
    }
}
