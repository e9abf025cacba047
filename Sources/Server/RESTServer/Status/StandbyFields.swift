internal import Database
internal import FileSystem
internal import GraphModel
internal import Standby

/// What `/hastatus` says at a standby, and of its standbys at a primary.
enum StandbyFields {
    /// A standby at one moment.
    struct Own: Sendable {
        let name: String
        let backupAddress: String?
        let status: FollowerStatus
        let now: Instant = Instant(nanoseconds: monotonicNanoseconds())

        init?(_ databases: DatabaseRegistry) {
            guard let standby = databases.ofStandby else { return nil }
            name = standby.name
            backupAddress = standby.backupAddress
            status = standby.status
        }

        var lag: Milliseconds { status.lag(at: now) }

        /// How old the oldest transaction is that waits for the delay.
        var waitingTime: Milliseconds {
            let wallClock = wallClockMilliseconds()
            return status.databases.values.map { $0.waitingTime(wallClock: wallClock) }.max() ?? 0
        }
    }

    private typealias Followed = (id: DatabaseID, database: FollowerStatus.Database, now: Instant)

    private static let meaningOfLag: String = "How old a commit of the primary may be that it lacks"

    static let own: [JSONField<Own>] = [
        .text("name", "What its primary calls it") { $0.name },
        .text("id", "What a planned switch calls it. It gets a new one whenever it becomes a standby") {
            $0.status.id == .none ? nil : $0.status.id.description
        },
        .text("backup_address", "Where a former primary follows this server") { $0.backupAddress },
        .text("successor", "At a former primary: the `id` of the standby for which it has stepped down") {
            $0.status.succession?.successor.description
        },
        .flag("has_given_way", "Whether that one may take writes, so that the switch cannot be undone") {
            $0.status.succession?.isGiven == true
        },
        .number("lag_tx", "Transactions of all databases that it knows of and lacks") { $0.status.lagTransactions },
        .number("lag_ms", meaningOfLag + ", in any database") { $0.lag.rawValue },
        .number("delay_ms", "Its `ha.standby_delay`") { $0.status.delay.length.rawValue },
        .flag("paused", "Whether `martlet cluster pause` or a target holds it") { $0.status.delay.isPaused },
        .flag("applying", "Whether some transaction that waits is due, or before the target") { $0.status.isApplying },
        .number("waiting_tx", "Transactions of all databases that it has and delays") { $0.status.waitingCount },
        .number("leader", "In a cluster: the member that follows the primary for all") {
            $0.status.leader.map { UInt64($0.rawValue) }
        },
        .list("primary", "The members in `ha.standby_of`; in a cluster only at the leader", source) {
            $0.status.sources
        },
        .list("databases", "Those that are online at the primary, or as of the delay", followed) { own in
            own.status.databases.sorted { $0.key < $1.key }.map { ($0.key, $0.value, own.now) }
        },
    ]

    static let ofPrimary: [JSONField<StandbyService.Standby>] = [
        .text("name", "Its `ha.standby_name`") { $0.name },
        .number("lag_tx", "Transactions that it has not reported, of the databases that this server holds") {
            $0.lagTransactions
        },
        .number("lag_ms", meaningOfLag) { $0.lag.rawValue },
        .number("silence_ms", "Time since its last report") { $0.silence.rawValue },
    ]

    private static let source: [JSONField<FollowerStatus.Source>] = [
        .text("address", "That of its backup service") { $0.address },
        .text("problem", "Why it cannot be followed; null while it can") { $0.problem },
    ]

    private static let followed: [JSONField<Followed>] = [
        .text("name", "The name of the database") { $0.database.name },
        .number("id", "Its id, which is the same on both sides") { $0.id.rawValue },
        .text("state", "`following`, `copying`, `waiting`, or `closed` at the primary") { $0.database.state.rawValue },
        .text("source", "The member from which it comes") { $0.database.source },
        .number("applied_tx", "The last transaction that clients see; null while it has no store") {
            $0.database.applied?.rawValue
        },
        .number("received_tx", "The last one on the disk; later than that only with a delay") {
            $0.database.received?.rawValue
        },
        .text("next_time", "When the primary ordered the first transaction that waits") {
            $0.database.waiting.map { timestampText($0.firstOrderedAt) }
        },
        .number("lag_tx", "Transactions that it knows of and lacks") { $0.database.lagTransactions },
        .number("lag_ms", meaningOfLag) { $0.database.lag.value(at: $0.now).rawValue },
        .text("problem", "Why it does not keep up") { $0.database.problem },
    ]
}
