internal import Database
internal import GraphModel

/// Changes of what the coordinators record for the whole cluster. Only the master takes them.
struct ModeRoutes: Sendable {
    let database: Database

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/ha/read-only", [(.post, .operate, .own(setReadOnly))])
        table.add("/db/manage/server/ha/hold-drain", [(.post, .operate, .own(holdDrain))])
    }

    /// `{"read_only": true}`
    private func setReadOnly(_ call: Call) async throws(GraphError) -> Answer {
        guard case .boolean(let isOn)? = try await call.parsedMap()["read_only"] else {
            throw GraphError(.invalidRequest, "\"read_only\" must be true or false")
        }
        try requireCluster()
        try await database.setClusterReadOnly(isOn)
        return .noContent()
    }

    /// `{"id": id, "held": true}`
    private func holdDrain(_ call: Call) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        guard case .integer(let id)? = body["id"], let raw = UInt32(exactly: id) else {
            throw GraphError(.invalidRequest, "\"id\" must be the ha.server_id of a member")
        }
        guard case .boolean(let isHeld)? = body["held"] else {
            throw GraphError(.invalidRequest, "\"held\" must be true or false")
        }
        try requireCluster()
        try await database.holdDrain(of: MemberID(raw), isHeld)
        return .noContent()
    }

    private func requireCluster() throws(GraphError) {
        if database.status.isStandby { throw .standbyHasNoMaster }
        guard database.status.mode == .single else { return }
        throw GraphError(.notClustered, "this server stands alone: change its setting read_only, or stop it")
    }
}
