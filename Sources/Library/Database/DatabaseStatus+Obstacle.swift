internal import GraphModel
internal import Replication

extension DatabaseStatus {
    /// Why a write that is sent here now does not commit, in the words that every status page and command shows.
    package struct Obstacle: Sendable, Equatable {
        /// Stable, for programs.
        package let code: String
        /// A few words, to follow "writes: stopped, ".
        package let summary: String
        package let description: String
        package let nextStep: String

        package static let readOnlySetting = Self(
            code: "read_only_setting", summary: "read_only is set", description: "this server has read_only=true",
            nextStep: "set read_only=false, and send the server HUP or restart it")

        static let standby: Self = Self(
            code: "standby", summary: "this is a standby", description: "this server is a standby, and takes no writes",
            nextStep: "write to its primary. If that is lost: martlet cluster promote")

        static let storeFailed = Self(
            code: "store_failed", summary: "the store has failed", description: "the store cannot be written",
            nextStep: "read the server's log, and follow docs/operating/repair.md")

        static let diskFull: Self = Self(
            code: "disk_full", summary: "the disks are full",
            description: "the disks are full: writes that add data are refused, and deletions go on",
            nextStep: "delete data or enlarge the disks; writes resume by themselves")

        static let usersStale: Self = Self(
            code: "users_stale", summary: "the users are out of date",
            description: "this member takes no writes: its users are older than martlet.security.privileges_max_age",
            nextStep: "bring back the master of the database system, or mend the network")

        static let memberStalled = Self(
            code: "member_stalled", summary: "the member stands still",
            description: "this member takes no part in the cluster: it waits for its disk, or for a processor",
            nextStep: "look at the disk and the load of its machine")
    }
}

extension DatabaseStatus.Obstacle {
    init(_ wait: FoundingWait) {
        self.init(
            code: "not_founded", summary: "the founding waits for \(wait.members)", description: wait.description,
            nextStep: wait.nextStep)
    }

    /// - Parameter isMaster: whether the member that reports it is the master.
    init(_ obstacle: WriteObstacle, isMaster: Bool) {
        let master = isMaster ? "this master" : "the master"
        let stall = "nothing has been committed for \(MemberCore.stallTime.rawValue / 1000) s or more"
        switch obstacle {
        case .readOnly:
            self.init(
                code: "read_only", summary: "read-only mode", description: "the cluster is read-only",
                nextStep: "when the maintenance is over: martlet cluster read-only --undo")
        case .masterChanges:
            self.init(
                code: "master_changes", summary: "the master changes",
                description: "the master changes, and writes wait for the next one",
                nextStep: "ask again in a few seconds. If it lasts, look at the disks and links of the members")
        case .noQuorum:
            self.init(
                code: "no_quorum", summary: "no quorum",
                description: "\(master) takes no writes: it hears too few members of the sync set",
                nextStep: "start the members that are down, or mend the network")
        case .noSecondZone:
            self.init(
                code: "no_second_zone", summary: "no second zone",
                description: "\(master) takes no writes: no member in a second zone answers (ha.commit_zones=2)",
                nextStep: "bring a member of another zone back, or follow docs/operating/zones.md")
        case .slowMasterDisk:
            self.init(
                code: "slow_master_disk", summary: "the master's disk is slow",
                description: "\(stall): \(master)'s disk is slow",
                nextStep: "look at the master's disk. It hands over by itself if a quorum's disks are quicker")
        case .slowSlaves:
            self.init(
                code: "slow_slaves", summary: "the slaves do not acknowledge",
                description: "\(stall): too few members acknowledge what \(master) sends",
                nextStep: "look at the disks and links of the slaves")
        case .largeTransaction:
            self.init(
                code: "large_transaction", summary: "a large transaction is under way",
                description: "\(stall): writes wait for a large transaction",
                nextStep: "wait for it. CALL { … } IN TRANSACTIONS splits such work")
        case .longSwitchover:
            self.init(
                code: "long_switchover", summary: "a switchover does not end",
                description: "\(stall): a switchover waits for the next master, or for the coordinators",
                nextStep: "start the coordinators that are down")
        case .noStore:
            self.init(
                code: "no_store", summary: "no store yet", description: "this member has no store, or is copying one",
                nextStep: "wait until the member has copied the master's store")
        case .noMaster:
            self.init(
                code: "no_master", summary: "no master",
                description: "this member hears no master: its data may be stale, and it takes no writes",
                nextStep: "start the members and coordinators that are down, or mend the network")
        case .noVoters:
            self.init(
                code: "no_voters", summary: "no master can be elected",
                description:
                    "no master can be elected: too few members answer. Start the others; if they are gone for good: martlet cluster take-over",
                nextStep: "start the members that are down. If they are gone for good: martlet cluster take-over")
        case .unheard:
            self.init(
                code: "unheard", summary: "the master does not hear the member",
                description: "this member takes no writes: it hears the master, but the master does not hear it",
                nextStep: "mend the network from the member to the master")
        case .disksFull: self = .diskFull
        case .checkpointsFail:
            self.init(
                code: "checkpoints_fail", summary: "checkpoints fail",
                description:
                    "\(master) takes no writes: its checkpoints fail, and its changes have reached their limit",
                nextStep: "mend the disk of the master's store; its log names the error")
        case .ownDiskSlow:
            self.init(
                code: "member_disk_slow", summary: "the member's disk is slow",
                description: "this member takes no writes: its disk is slow, and the others commit without it",
                nextStep: "look at the member's disk. It takes writes again by itself")
        case .ownDiskFull:
            self.init(
                code: "member_disk_full", summary: "the member's disk is full",
                description: "this member takes no writes: its disk is full",
                nextStep: "enlarge the member's disk, or remove what else fills it")
        case .ownCheckpointsFail:
            self.init(
                code: "member_checkpoints_fail", summary: "the member's checkpoints fail",
                description: "this member takes no writes: its checkpoints fail",
                nextStep: "mend the disk of the member's store; its log names the error")
        case .farBehind:
            self.init(
                code: "far_behind", summary: "the member is far behind",
                description: "this member is further behind the master than ha.lag_limit",
                nextStep: "look at the member's disk and its link to the master")
        }
    }
}
