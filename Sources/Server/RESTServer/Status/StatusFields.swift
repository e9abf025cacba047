internal import Database
internal import FileSystem
internal import GraphModel
internal import Storage

/// Everything that `/hastatus` says, in its order. A new field is one line here: the answer, the API's description and the
/// manual's page are made from these tables.
enum StatusFields {
    struct Report: Sendable {
        let status: DatabaseStatus
        let readiness: Readiness
        let isDraining: Bool
        let asksForLogin: Bool
        /// Of all databases that are open here.
        let failedConstraints: [FailedConstraint]
        let masterless: [String]
        let accessWarning: String?
        let ageOfUsers: Milliseconds?
        let installation: String?
        let hasCaughtUp: Bool
        let claimant: String?
        let standby: StandbyFields.Own?
        let standbys: [StandbyService.Standby]
    }

    typealias Position = LogPosition
    typealias Member = DatabaseStatus.Member
    /// One member within a comparison of graphs.
    struct Compared: Sendable {
        let comparison: GraphComparison
        let id: MemberID
    }

    static let all: [JSONField<Report>] = [
        .text("mode", "`SINGLE` or `HA`, as configured") { $0.status.mode.rawValue },
        .text("role", "`master`, `slave`; `pending`: without a master, or a master without its quorum") {
            $0.status.role.rawValue
        },
        .text("since", "When the member took its role") { $0.status.roleSince.map(timestampText) },
        .flag("master", "Whether a write sent to this member now is ordered here") { $0.readiness.isMaster },
        .flag("slave", "Whether it serves reads and is not the master") { $0.readiness.isSlave },
        .flag("readable", "Whether it serves reads") { $0.readiness.isReadable },
        .flag("connected", "Whether it serves reads, and is in touch with a master that has its quorum") {
            $0.readiness.isConnected
        },
        .flag(
            "caught_up",
            "Whether, once since its start, it has counted in all its databases that have a master, and as a coordinator"
        ) { $0.hasCaughtUp },
        .flag("writable", "Whether it serves, and a write sent to it now can commit") { $0.readiness.isWritable },
        .object("obstacle", "Why a write sent to it now does not commit", obstacle) { $0.status.obstacle },
        .flag(
            "read_only", "Whether the cluster is in read-only mode, or this server has `read_only=true` or is a standby"
        ) {
            $0.status.isReadOnly
        },
        .flag("draining", "Whether it is about to stop and wants no new requests") {
            $0.status.isDraining || $0.isDraining
        },
        .number("server_id", "`ha.server_id`") { $0.status.serverID.map { UInt64($0.rawValue) } },
        .text("cluster_name", "`ha.cluster_name`") { $0.status.clusterName },
        .text("installation", "`martlet.installation`") { $0.installation },
        .text("claimed_by", "The rolling restart that is under way") { $0.claimant },
        .text("store_id", "The id that a store and all its copies share") { $0.status.storeID?.description },
        .number("epoch", "Number of the present mastership; it only grows") { $0.status.epoch.rawValue },
        .number("master_id", "`ha.server_id` of the master that this member knows") {
            $0.status.masterID.map { UInt64($0.rawValue) }
        },
        .object("last", "The last transaction in its log", position) { $0.status.last },
        .object("applied", "The last transaction that it shows to reads", position) { $0.status.applied },
        .number("lag_tx", "Committed transactions that it knows of and has not applied") { $0.status.lagTransactions },
        .number(
            "lag_ms", "For how long it has known of the oldest of them; without a master, the time since it heard one"
        ) {
            $0.status.lag.rawValue
        },
        .number("disk_wait_ms", "How long a member's log has lately waited for its disk, to within a heartbeat") {
            $0.status.mode == .ha ? $0.status.diskWait.rawValue : nil
        },
        .text("last_update", "When data last came from the master") { $0.status.lastUpdate.map(timestampText) },
        .object("fetched", "What came from other members since the start", fetched) { $0.status.fetched },
        .text("version", "Version of the program") { _ in martletVersion },
        .text("commit", "The commit that the program was built from, if that is known") { _ in martletCommit },
        .number("protocol_version", "The newest version of the members' messages that it speaks") {
            $0.status.protocolVersion.map { UInt64($0) }
        },
        .number("cluster_version", "The version that the cluster speaks") {
            $0.status.clusterVersion.map { UInt64($0) }
        },
        .numbers("sync_set", "Ids of the members whose acknowledgements count") {
            $0.status.syncSet.map { UInt64($0.rawValue) }
        },
        .list("members", "The members of the cluster", member) { $0.status.members },
        .list("coordinators", "The coordinators as this member hears them; none with etcd", coordinator) {
            $0.status.coordinators
        },
        .object("graph_comparison", "The latest comparison of the members' graphs", comparison) {
            $0.status.graphComparison
        },
        .flag("authentication", "Whether clients have to log in; otherwise whoever reaches a port may do everything") {
            $0.asksForLogin
        },
        .number("users_age_ms", "At a member whose clients log in: how old a change of users may be that it lacks") {
            $0.ageOfUsers?.rawValue
        },
        .text("problem", "What an operator should look at, such as coordinators that do not answer") {
            $0.status.problem
        },
        .text(
            "warning",
            "What works now, but needs an operator: too few zones or members, stores that belong to no database, or users and roles that do not fit the settings"
        ) { report in
            let warnings = [report.status.warning, report.accessWarning].compactMap(\.self)
            return warnings.isEmpty ? nil : warnings.joined(separator: "; ")
        },
        .list(
            "databases_without_master",
            "The other databases that should be online, and of which this server knows no master", masterlessDatabase
        ) { $0.masterless },
        .list(
            "failed_constraints",
            "Constraints of its databases that are [not in force](../operating/repair.md#a-constraint-is-not-in-force)",
            failedConstraint
        ) { $0.failedConstraints },
        .object("standby", "At a [standby](../operating/standby.md): how it follows its primary", StandbyFields.own) {
            $0.standby
        },
        .list("standbys", "The standbys that follow this server, or have", StandbyFields.ofPrimary) { $0.standbys },
    ]

    static let masterlessDatabase: [JSONField<String>] = [.text("name", "Its name") { $0 }]

    static let failedConstraint: [JSONField<FailedConstraint>] = [
        .text("database", "The name of its database") { $0.database },
        .text("name", "Its own name") { $0.name },
    ]

    static let obstacle: [JSONField<DatabaseStatus.Obstacle>] = [
        .text("code", "A [stable name](../operating/repair.md#writes-are-stopped) of the cause") { $0.code },
        .text("summary", "The cause in a few words") { $0.summary },
        .text("description", "The cause in a sentence") { $0.description },
        .text("next_step", "What an operator can do") { $0.nextStep },
    ]

    static let member: [JSONField<Member>] = [
        .number("id", "`ha.server_id`") { UInt64($0.id.rawValue) },
        .text("role", "`master`, `slave`, `pending`, `unreachable`, or `unknown` when nothing was heard of it") {
            $0.unreachableSince != nil ? "unreachable" : $0.isRoleKnown ? $0.role.rawValue : "unknown"
        },
        .text("unreachable_since", "When another member last heard from it") { $0.unreachableSince.map(timestampText) },
        .text("address", "`ha.server`") { $0.address },
        .text("http_address", "Where it answers HTTP") { $0.httpAddress },
        .text("bolt_address", "Where it serves Bolt") { $0.boltAddress.isEmpty ? nil : $0.boltAddress },
        .text("backup_address", "Where it serves backups") { $0.backupAddress },
        .flag("slave_only", "Whether it is never elected") { $0.isSlaveOnly },
        .text("zone", "`ha.zone`") { $0.zone.isEmpty ? nil : $0.zone },
        .number("priority", "`ha.priority`") { UInt64($0.priority) },
        .flag("drained", "Whether it is drained: by `ha.drained`, or by `martlet cluster drain`") { $0.isDrained },
        .flag("drain_held", "Whether its drain outlasts its restarts") { $0.isDrainHeld },
        .flag("chosen", "Whether an operator has made it master, so that no failback takes place") { $0.isChosen },
        .flag("far_behind", "Whether it lags by more than `ha.lag_limit`") { $0.isFarBehind },
        .flag("in_sync_set", "Whether its acknowledgements count") { $0.isInSyncSet },
        .number("acknowledged_tx", "The last transaction that it has on its disk; known to the master only") {
            $0.acknowledged?.rawValue
        },
        .number("silence_ms", "Time since the master last heard from it; known to the master only") {
            $0.silence?.rawValue
        },
        .number("protocol_version", "The newest version of the members' messages that it speaks") {
            UInt64($0.protocolVersion)
        },
    ]

    static let coordinator: [JSONField<DatabaseStatus.Coordinator>] = [
        .text("address", "Its address in `ha.coordinators`") { $0.address },
        .flag("answers", "Whether it is connected and has answered in the last 2 s") { $0.answers },
        .flag("leader", "Whether it leads the others") { $0.isLeader },
        .number("silence_ms", "Time since its last response") { $0.silence?.rawValue },
    ]

    static let position: [JSONField<Position>] = [
        .number("tx", "Transaction id") { $0.transactionID.rawValue },
        .number("epoch", "The mastership that ordered it") { $0.epoch.rawValue },
        // JSON readers round integers of this length.
        .text("checksum", "Checksum of the log up to here, in hexadecimal") { String($0.checksum, radix: 16) },
    ]

    static let fetched: [JSONField<DatabaseStatus.Fetched>] = [
        .number("log_bytes", "Bytes of log entries") { $0.logByteCount },
        .number("copy_bytes", "Bytes of store copies") { $0.storeCopyByteCount },
    ]

    static let comparison: [JSONField<GraphComparison>] = [
        .number("transaction", "The transaction at which the graphs are compared") {
            $0.position.transactionID.rawValue
        },
        .text("started", "When it began") { timestampText($0.startedAt) },
        .flag("running", "Whether members still work on it") { $0.duration == nil },
        .number("duration_ms", "How long it took") { $0.duration?.rawValue },
        .text("checksum", "The checksum that most members agree on") { $0.agreed?.description },
        .list("members", "The members that take part", compared) { comparison in
            comparison.members.map { Compared(comparison: comparison, id: $0) }
        },
    ]

    static let compared: [JSONField<Compared>] = [
        .number("id", "`ha.server_id`") { UInt64($0.id.rawValue) },
        .text("checksum", "Checksum of its graph") { $0.comparison.checksums[$0.id]?.description },
        .flag("differs", "Whether its graph is another one") { $0.comparison.differing.contains($0.id) },
        .flag("failed", "Whether it has no checksum because its store is damaged, or was replaced or reopened") {
            $0.comparison.failed.contains($0.id)
        },
    ]
}
