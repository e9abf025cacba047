internal import Database
internal import GraphModel
internal import HTTPServer
internal import JSON

/// What load balancers, monitors and operators ask. All but a change of master is answered from memory, on the event
/// loop: a busy database does not slow it down.
struct StatusRoutes: Sendable {
    let database: Database
    let control: (any ClusterControl)?
    let isDraining: @Sendable () -> Bool
    let isStarting: @Sendable () -> Bool
    let asksForLogin: Bool
    /// `martlet.installation`.
    let installation: String?
    let progress: StartupProgress
    let claims: ClaimRoutes
    let standbys: StandbyService?

    func add(to table: inout RouteTable) {
        table.add("/hastatus", isStatus: true, [(.get, .anyUser, .own(everything))])
        table.add("/hastatus/master", isStatus: true, [(.get, .anybody, check(master))])
        table.add("/hastatus/slave", isStatus: true, [(.get, .anybody, check(slave))])
        table.add("/hastatus/read", isStatus: true, [(.get, .anybody, check(read))])
        table.add("/hastatus/available", isStatus: true, [(.get, .anybody, check(available))])
        table.add("/hastatus/connected", isStatus: true, [(.get, .anybody, check(connected))])
        table.add("/hastatus/ready", isStatus: true, [(.get, .anybody, check(ready))])
        table.add("/db/manage/server/ha/master", isStatus: true, [(.get, .anybody, check(master))])
        table.add("/db/manage/server/ha/slave", isStatus: true, [(.get, .anybody, check(slave))])
        table.add("/db/manage/server/ha/available", isStatus: true, [(.get, .anybody, check(laterAvailable))])
        table.add("/db/manage/server/ha/members", [(.get, .anyUser, .own(members))])
        table.add("/db/manage/server/ha/switch-master", [(.post, .operate, .own(switchMaster))])
        table.add("/db/manage/server/ha/remove-member", [(.post, .operate, .own(removeMember))])
        table.add("/db/manage/server/ha/take-over", [(.post, .operate, .own(takeOver))])
        table.add("/db/manage/server/ha/update", [(.post, .operate, .own(pullUpdates))])
        table.add(
            "/db/manage/server/ha/checksums",
            [(.get, .operate, .own(checksums)), (.post, .operate, .own(compareGraphs))])
        table.add("/db/manage/server/ha/branched-stores", [(.get, .operate, .own(branchedStores))])
        addClusterCheck("writable", to: &table) { $0.isMaster }
        addClusterCheck("read-only", to: &table) { $0.isSlave }
        addClusterCheck("available", to: &table) { $0.isReadable }
        table.add("/db/{name}/cluster/status", isStatus: true, [(.get, .anyUser, .own(clusterStatus))])
        table.add("/db/{name}/cluster/switch-master", [(.post, .operate, .own(switchMaster))])
        table.add(
            "/db/{name}/cluster/checksums", [(.get, .operate, .own(checksums)), (.post, .operate, .own(compareGraphs))])
        table.add("/dbms/cluster/status", isStatus: true, [(.get, .anyUser, .own(statusOfDatabases))])
        table.add("/health", isStatus: true, [(.get, .anybody, .own(health))])
    }

    /// A load balancer's check, which may name the installation that it expects. An address can pass to another cluster's server.
    ///
    /// That one says 421 and not 404, with which proxies would let open connections go on.
    private func check(_ answer: @escaping @Sendable (Call) throws(GraphError) -> Answer) -> Handler {
        .own { call throws(GraphError) in
            if let expected = try call.target.parameter("installation"), !expected.isEmpty, expected != installation {
                let misdirected = HTTPResponse.Status(code: 421)
                return .text(misdirected, "martlet.installation is another one here")
            }
            return try answer(call)
        }
    }

    /// A check of Neo4j 5.
    private func addClusterCheck(
        _ name: String, to table: inout RouteTable, _ holds: @escaping @Sendable (Readiness) -> Bool
    ) {
        let handler = check { call throws(GraphError) in
            yes(holds(readiness(try call.database.get().status)))
        }
        table.add("/db/{name}/cluster/" + name, isStatus: true, [(.get, .anybody, handler)])
    }

    private func clusterStatus(_ call: Call) throws(GraphError) -> Answer {
        var json = JSONWriter(.compact)
        writeClusterStatus(try call.database.get().status, to: &json)
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    private func statusOfDatabases(_ call: Call) -> Answer {
        let databases = database.context.databases
        var statuses = databases.all.map { (name: $0.name, status: $0.status) }
        if statuses.last?.name != DatabaseName.system { statuses.append((DatabaseName.system, database.status)) }
        var json = JSONWriter(.compact)
        json.beginList()
        for (name, status) in statuses {
            json.beginObject()
            json.field("databaseName", name)
            json.field("databaseUuid", status.storeID?.description ?? "")
            json.key("databaseStatus")
            writeClusterStatus(status, to: &json)
            json.endObject()
        }
        json.endList()
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    private func writeClusterStatus(_ status: DatabaseStatus, to json: inout JSONWriter) {
        let own = status.members.first { $0.id == status.serverID }
        json.beginObject()
        json.field("core", own?.isSlaveOnly != true)
        json.field("lastAppliedRaftIndex", status.applied.transactionID.rawValue)
        json.field("participatingInRaftGroup", own?.isInSyncSet ?? false)
        json.field("votingMembers", status.syncSet.map { String($0.rawValue) })
        json.field("healthy", status.isReadable)
        if let id = status.serverID { json.field("memberId", String(id.rawValue)) }
        if let id = status.masterID { json.field("leader", String(id.rawValue)) }
        json.field("millisSinceLastLeaderMessage", status.lag.rawValue)
        json.endObject()
    }

    private func yes(_ isYes: Bool, otherwise: HTTPResponse.Status = .notFound) -> Answer {
        .text(isYes ? .ok : otherwise, isYes ? "true" : "false")
    }

    private var current: (status: DatabaseStatus, readiness: Readiness) {
        let status = database.status
        return (status, readiness(status))
    }

    private func readiness(_ status: DatabaseStatus) -> Readiness {
        Readiness(status, isDraining: isDraining() || isStarting())
    }

    private func master(_ call: Call) -> Answer { yes(current.readiness.isMaster) }

    private func slave(_ call: Call) throws(GraphError) -> Answer {
        let limit = try LagLimit(call.target)
        let (status, readiness) = current
        return yes(readiness.isSlave && limit.allows(status))
    }

    private func read(_ call: Call) throws(GraphError) -> Answer {
        let limit = try LagLimit(call.target)
        let (status, readiness) = current
        return yes(readiness.isReadable && limit.allows(status))
    }

    private func available(_ call: Call) -> Answer {
        yes(current.readiness.isReadable, otherwise: .serviceUnavailable)
    }

    private func connected(_ call: Call) -> Answer { yes(current.readiness.isConnected) }

    private func ready(_ call: Call) -> Answer { yes(progress.hasCaughtUp && current.readiness.isConnected) }

    private func laterAvailable(_ call: Call) -> Answer {
        let readiness = current.readiness
        return .text(readiness.isReadable ? .ok : .notFound, readiness.word)
    }

    private func everything(_ call: Call) -> Answer {
        let (status, readiness) = current
        var json = JSONWriter(.manual, capacity: 1024)
        let report = StatusFields.Report(
            status: status, readiness: readiness, isDraining: isDraining(), asksForLogin: asksForLogin,
            failedConstraints: database.context.databases.all.flatMap(\.failedConstraints),
            masterless: database.context.databases.masterless,
            accessWarning: database.context.databases.accessWarning,
            ageOfUsers: database.context.databases.ageOfAccounts, installation: installation,
            hasCaughtUp: progress.hasCaughtUp, claimant: claims.holder,
            standby: StandbyFields.Own(database.context.databases),
            standbys: standbys?.standbys(of: database.context.databases) ?? [])
        json.object(report, StatusFields.all)
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    private func members(_ call: Call) -> Answer {
        var json = JSONWriter(.manual, capacity: 512)
        json.list(database.status.members, StatusFields.member)
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    /// Whether the process is well, for supervisors that restart what is not: a member that waits for a master or
    /// copies a store is well.
    private func health(_ call: Call) -> Answer {
        let (status, readiness) = current
        let isDraining = status.isDraining || isDraining()
        let dependsOnOthers = status.mode == .ha || status.isStandby
        let isBroken = status.isFenced || !dependsOnOthers && (!status.isReadable || isStarting())
        var json = JSONWriter(.manual)
        json.beginObject()
        json.key("status")
        json.string(
            isDraining
                ? "draining" : (readiness.isReadable ? (status.problem == nil ? "up" : "degraded") : "unavailable"))
        if let problem = status.problem {
            json.field("problem", problem)
        }
        json.endObject()
        return Answer(isDraining || isBroken ? .serviceUnavailable : .ok, .json, .bytes(json.bytes))
    }

    /// `{"to": id}`; without `to` the cluster chooses.
    private func switchMaster(_ call: Call) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        let member: MemberID?
        switch body["to"] {
        case nil, .null?: member = nil
        case .integer(let id)?:
            guard let raw = UInt32(exactly: id) else {
                throw GraphError(.invalidRequest, "\"to\" is \(id); it must be the ha.server_id of a member")
            }
            member = MemberID(raw)
        default: throw GraphError(.invalidRequest, "\"to\" must be the ha.server_id of a member")
        }
        return masterAnswer(try await requireControl(of: call).switchMaster(to: member))
    }

    /// `{"accept_loss": true}`: no accident should do this.
    private func takeOver(_ call: Call) async throws(GraphError) -> Answer {
        guard case .boolean(true)? = try await call.parsedMap()["accept_loss"] else {
            throw GraphError(
                .invalidRequest,
                "what only the members that do not answer have is lost by this: say so with {\"accept_loss\": true}")
        }
        return masterAnswer(try await requireControl().takeOver())
    }

    private func masterAnswer(_ master: MemberID) -> Answer {
        var json = JSONWriter(.manual)
        json.beginObject()
        json.field("master", UInt64(master.rawValue))
        json.endObject()
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    /// For the database of the request's path.
    private func requireControl(of call: Call) throws(GraphError) -> any ClusterControl {
        let named = try call.database.get()
        guard named.id != .default, let member = named.clusterMember else { return try requireControl() }
        return member
    }

    private func requireControl() throws(GraphError) -> any ClusterControl {
        if let control { return control }
        if database.status.mode == .single {
            throw GraphError(.notClustered, "this server stands alone: it is no member of a cluster")
        }
        if database.status.isStandby { throw .standbyHasNoMaster }
        throw GraphError(.notImplemented, "this server cannot be asked to change its cluster")
    }

    /// `{"id": id}`
    private func removeMember(_ call: Call) async throws(GraphError) -> Answer {
        guard case .integer(let id)? = try await call.parsedMap()["id"], let raw = UInt32(exactly: id) else {
            throw GraphError(.invalidRequest, "\"id\" must be the ha.server_id of a member")
        }
        if let standby = database.context.databases.ofStandby {
            try await standby.remove(MemberID(raw))
        } else {
            try await requireControl().removeMember(MemberID(raw))
        }
        return .noContent()
    }

    private func pullUpdates(_ call: Call) async throws(GraphError) -> Answer {
        try await requireControl().pullUpdates(timeout: database.options.bookmarkTimeout)
        return .noContent()
    }

    /// What the last comparison of graphs came to, as far as it has got; with `?wait=true`, once it has ended or 10 s later.
    private func checksums(_ call: Call) async throws(GraphError) -> Answer {
        if try call.target.parameter("wait") == "true" {
            await (try requireControl(of: call)).untilCompared(limit: 10_000)
        }
        var json = JSONWriter(.manual)
        if let comparison = try call.database.get().status.graphComparison {
            json.object(comparison, StatusFields.comparison)
        } else {
            json.null()
        }
        return Answer(.ok, .json, .bytes(json.bytes))
    }

    private func compareGraphs(_ call: Call) async throws(GraphError) -> Answer {
        let transaction = try await requireControl(of: call).compareGraphs()
        var json = JSONWriter(.manual)
        json.beginObject()
        json.field("transaction", transaction.rawValue)
        json.endObject()
        return Answer(.accepted, .json, .bytes(json.bytes))
    }

    private func branchedStores(_ call: Call) async throws(GraphError) -> Answer {
        var json = JSONWriter(.manual)
        json.beginList()
        for branch in try requireControl().branchedStores() {
            json.beginObject()
            json.field("directory", branch.directory)
            json.field("creation_time", branch.time)
            json.field("store_id", branch.storeID.description)
            json.field("largest_tx", branch.last.transactionID.rawValue)
            json.field("epoch", branch.last.epoch.rawValue)
            json.field("master_id", UInt64(branch.master.rawValue))
            json.field("bytes", branch.byteCount)
            json.endObject()
        }
        json.endList()
        return Answer(.ok, .json, .bytes(json.bytes))
    }
}
