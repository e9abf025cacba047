package import Coordination
package import GraphModel
package import Replication
package import Storage
package import TestSupport

/// What one simulated run looks like. Everything follows from the seed.
package struct Schedule: Sendable {
    package var seed: UInt64
    package var memberCount = 3
    /// How many of the members, the last ones, are slave-only.
    package var slaveOnlyCount = 0
    /// Coordinators that run in the members' processes, the first ones.
    package var embeddedCoordinatorCount = 3
    /// Coordinators on machines of their own.
    package var arbiterCount = 0
    /// How long each sync of those takes at least, until faults end.
    package var arbiterSyncMilliseconds: UInt64 = 0
    /// Virtual time with faults, then without.
    package var faultyMilliseconds: UInt64 = 7_000
    package var calmMilliseconds: UInt64 = 9_000
    /// Mean time between two faults.
    package var faultIntervalMilliseconds: UInt64 = 700
    package var faults: Set<FaultKind> = Set(FaultKind.usual)
    /// Whether a member hangs up when it is not the one that was dialled.
    package var checksAddressees = true
    package var clientCount = 4
    /// Longest time that a cut or a pause lasts.
    package var outageMilliseconds: UInt64 = 4000
    /// Longest time that a crashed machine stays down.
    package var downMilliseconds: UInt64 = 3000
    package var brokenRules: Set<BrokenRule> = []
    package var commitMode = ClusterRegister.CommitMode.quorum
    package var pushFactor = 1
    package var pushStrategy = PushStrategy.fixed
    package var branchedDataPolicy = BranchedDataPolicy.keepAll
    /// How many members, the last ones, ask for entries instead of getting them.
    package var pollingCount = 0
    package var pullInterval: Milliseconds = 300
    /// How many members, the first ones, speak the protocol of one version before until they start again in the second half
    /// of the time with faults.
    package var oldVersionCount = 0
    /// The version of the protocol that those speak.
    package var oldVersion: UInt16 = 1
    /// Whether the other members run without `ha.protocol_version`. Otherwise it is set to the newest.
    package var leavesVersionUnset = false
    /// What such a member agrees to in a cluster that it has not founded on empty stores.
    package static let defaultVersion: UInt16 = 4
    /// How many members, the last ones, start some time after the others.
    package var lateCount = 0
    /// Whether clients create nodes with names that a constraint keeps unique, instead of others.
    package var createsNamedNodes = false
    /// Whether most increments of the counter are made under an explicit lock.
    package var locksCounter = false
    /// Whether clients name their requests, and send those whose outcome they do not know again. Not together with the two
    /// above.
    package var retriesRequests = false
    /// Whether each client also runs explicit transactions with several statements: `SimulatedCluster+Bank.swift`.
    package var runsBank = false

    /// Members treat anything larger as a large transaction. nil: they talk as the releases without capabilities.
    package var bulkByteCount: Int? = 128 << 10
    /// From this size on, a large transaction is prepared and staged before it is ordered.
    package var preparedByteCount = 4 << 20
    /// Longest time that work takes on another thread, such as applying a large transaction.
    package var offloadMilliseconds: UInt64 = 5
    /// What each machine can send in a second, in bytes; nil for no limit.
    package var bandwidth: UInt64?

    /// Below the default, so that sync sets change within the few seconds of a run.
    package var syncTimeout: Milliseconds = 3000
    package var syncSetMinimum = 1
    package static let defaultSyncTimeout: Milliseconds = 5000
    /// Whether checkpoints write deltas, as they do in all but small stores.
    package var writesDeltas = false

    /// For each member; with these, commits need two zones.
    package var zones: [String] = []
    package var priorities: [UInt16] = []
    /// How often masters have graphs compared; 0 is never.
    package var comparisonInterval: Milliseconds = 0

    /// The database that the members replicate. Any but the default one rests when it is idle: `SimulatedCluster+Rest.swift`.
    package var database = DatabaseID.default
    /// Whether members never wake a database by themselves, which tests must notice.
    package var breaksRestWatch = false
    /// With it, only some members hold the database at first, and there is a catalog: `SimulatedCluster+Catalog.swift`.
    package var topology: Allocation.Topology?
    /// Mean time between two commands on the catalog; 0 is none.
    package var commandIntervalMilliseconds: UInt64 = 0
    /// Whether take-overs cut the end off the catalog now and then.
    package var losesCatalogEnds = false

    /// With it, users are dropped, and members watch the age of theirs: `SimulatedCluster+Users.swift`.
    package var usersAgeMaximum: Milliseconds?
    /// Whether the members hear nothing of each other's users, as from earlier releases.
    package var dropsAccountFrames = false

    package init(seed: UInt64) { self.seed = seed }

    /// Draws the shape of the cluster and the mix of faults from the seed.
    package static func random(_ seed: UInt64, brokenRules: Set<BrokenRule> = []) -> Schedule {
        var generator = SeededGenerator(seed: seed ^ 0x5CED_0001)
        var schedule = Schedule(seed: seed)
        schedule.brokenRules = brokenRules
        switch generator.below(20) {
        case 0, 1: schedule.memberCount = 1
        case 2, 3: schedule.memberCount = 2
        case 4, 5, 6: schedule.memberCount = 5
        case 7, 8: schedule.memberCount = 4
        case 9: schedule.memberCount = 6
        case 10: schedule.memberCount = 7
        default: schedule.memberCount = 3
        }
        if schedule.memberCount > 2 && generator.below(3) == 0 { schedule.slaveOnlyCount = 1 }
        schedule.embeddedCoordinatorCount = min(3, schedule.memberCount)
        if generator.below(4) == 0 {
            schedule.arbiterCount = 3
            schedule.embeddedCoordinatorCount = 0
        } else if schedule.memberCount == 2 {
            schedule.arbiterCount = 1
        }
        schedule.faultIntervalMilliseconds = 120 + generator.below(500)
        schedule.faults = Set(FaultKind.usual.filter { !FaultKind.drawnLast.contains($0) && generator.below(4) > 0 })
        schedule.clientCount = 1 + Int(generator.below(6))
        let members = UInt64(schedule.memberCount)
        if generator.below(5) == 0 { schedule.beOptimistic(&generator) }
        if generator.below(5) == 0 {
            schedule.pollingCount = 1 + Int(generator.below(members))
            schedule.pullInterval = Milliseconds(50 + generator.below(700))
        }
        if generator.below(6) == 0 { schedule.oldVersionCount = 1 + Int(generator.below(members)) }
        if generator.below(6) == 0 && members > 1 { schedule.lateCount = 1 + Int(generator.below(members - 1)) }
        schedule.retriesRequests = generator.below(2) == 0
        if generator.below(3) == 0 { schedule.comparisonInterval = Milliseconds(200 + generator.below(2000)) }
        for kind in FaultKind.drawnLast where generator.below(4) == 0 { schedule.faults.insert(kind) }
        // Who takes a place without asking loses what only its former disk had: as with disks that are wiped.
        if schedule.commitMode == .optimistic { schedule.faults.remove(.namesake) }
        schedule.leavesVersionUnset = generator.below(2) == 0
        switch generator.below(10) {
        case 0: schedule.bulkByteCount = nil
        // About half of all transactions are large then.
        case 1: schedule.bulkByteCount = 100
        case 2:
            schedule.bulkByteCount = 100
            schedule.preparedByteCount = 100
        default: break
        }
        if generator.below(5) == 0 { schedule.priorities = [1] }
        if generator.below(2) == 0 { schedule.syncTimeout = defaultSyncTimeout }
        schedule.writesDeltas = generator.below(4) > 0
        if generator.below(4) == 0 { schedule.faults.insert(.maintenance) }
        schedule.runsBank = generator.below(4) == 0
        return schedule
    }

    /// Commits that wait for nobody for long. What is lost with a disk was perhaps nowhere else: disks stay whole.
    private mutating func beOptimistic(_ generator: inout SeededGenerator) {
        commitMode = .optimistic
        pushFactor = Int(generator.below(UInt64(memberCount)))
        pushStrategy = generator.below(2) == 0 ? .fixed : .roundRobin
        branchedDataPolicy = [.keepAll, .keepAll, .keepLast, .keepNone][Int(generator.below(4))]
        faults.remove(.wipe)
    }
}

extension Schedule {
    /// A schedule that gives a member that breaks a rule the chance to do harm.
    package static func provoking(_ rule: BrokenRule, seed: UInt64) -> Schedule {
        var schedule = Schedule(seed: seed)
        schedule.brokenRules = [rule]
        schedule.clientCount = 6
        schedule.faultIntervalMilliseconds = 250
        schedule.faults = [.crash, .partition, .oneWayPartition, .pause]
        switch rule {
        case .electionIgnoresPositions, .acknowledgesBeforeQuorum, .appliesBeforeCommitPoint:
            schedule.faults.insert(.badNetwork)
        case .ignoresLease: schedule.faults = [.partition]
        case .forgetsPromise: schedule.downMilliseconds = 50
        case .countsSlaveOnlyMembers:
            schedule.slaveOnlyCount = 1
            schedule.faults.insert(.slowDisk)
        case .acknowledgesBeforeSync:
            schedule.faults = [.powerFailure, .crash, .slowDisk]
            schedule.downMilliseconds = 300
        case .acceptsOlderEpoch:
            schedule.faults = [.partition, .oneWayPartition, .badNetwork, .pause]
            schedule.faultIntervalMilliseconds = 150
            schedule.faultyMilliseconds = 15_000
            schedule.embeddedCoordinatorCount = 0
            schedule.arbiterCount = 3
        case .changesSyncSetAtOnce:
            schedule.memberCount = 2
            schedule.embeddedCoordinatorCount = 0
            schedule.arbiterCount = 3
            schedule.faults = [.partition, .oneWayPartition]
            schedule.faultIntervalMilliseconds = 3000
            schedule.outageMilliseconds = 8000
            schedule.faultyMilliseconds = 20_000
        case .votesWithoutCatchingUp:
            schedule.faults = [.wipe, .partition, .crash, .slowDisk]
            schedule.downMilliseconds = 400
        case .electsWithoutQuorum, .ordersWithoutLease: schedule.faults = [.partition, .crash, .pause]
        case .ignoresDeposition: schedule.faults = [.partition, .pause, .switchover]
        case .resumesMastership:
            schedule.faults = [.crash, .slowDisk, .badNetwork]
            schedule.downMilliseconds = 30
        case .skipsLogCheck: schedule.faults = [.crash, .partition, .badNetwork, .slowDisk]
        case .appliesBeforeSync:
            schedule.faults = [.powerFailure, .crash, .slowDisk, .checkpoint]
            schedule.faultIntervalMilliseconds = 120
        // Scripts bring these about.
        case .ignoresJointQuorum, .proposesUnsafeSyncSet, .forgetsFencing, .admitsNamesakes, .ignoresZones,
            .ordersDuringHandover, .votesFromSnapshot, .waitsForOwnDisk, .keepsSlowPartner, .keepsFullMaster:
            break
        case .handsOverTooEarly:
            schedule.faults = [.switchover, .slowDisk, .badNetwork]
            schedule.faultIntervalMilliseconds = 150
        case .countsWithoutState:
            schedule.faults = [.coordinatorLoss, .crash, .partition]
            schedule.embeddedCoordinatorCount = 0
            schedule.arbiterCount = 3
            schedule.faultIntervalMilliseconds = 150
            schedule.faultyMilliseconds = 15_000
            schedule.downMilliseconds = 300
        case .forwardsLockedCommits:
            schedule.faults = [.switchover]
            schedule.faultIntervalMilliseconds = 20
            schedule.locksCounter = true
            schedule.clientCount = 12
        case .answersBeforeSync:
            schedule.faults = [.powerFailure, .switchover]
            schedule.faultIntervalMilliseconds = 1000
            schedule.faultyMilliseconds = 15_000
            schedule.embeddedCoordinatorCount = 0
            schedule.arbiterCount = 3
            schedule.arbiterSyncMilliseconds = 50
        // These do harm only while a fault lasts, or in a script.
        case .electsInFixedTime, .keepsSlowMaster, .rulesWithoutQuorum, .failsBackBlindly, .sendsCommitsOnce,
            .waitsForEveryMember, .keepsFarMaster, .forwardsUnheard, .hidesStalls, .undoesSwitchover,
            .leavesWinnerUntold, .winsAgainWithoutQuorum, .commitsWithoutCatalog, .leavesSyncSet, .foundsWithoutCatalog,
            .copiesWithoutCatalog, .ignoresIdentity, .removesUnknownStores, .takesIDFromCatalog, .foundsWithoutHosts:
            break
        case .ordersWhileReadOnly: schedule.faults = [.maintenance, .crash]
        case .overtakesLockHolders:
            schedule.faults = [.reset]
            schedule.runsBank = true
            schedule.locksCounter = seed.isMultiple(of: 2)
        case .readsBehindCommits: schedule.faults = [.slowDisk]
        case .ordersTwice: schedule.faults = [.badNetwork]
        case .forgetsOrders:
            // Who is paused does not hear that a connection broke, and waits on for the answer.
            schedule.faults = [.crash, .badNetwork, .pause]
            schedule.embeddedCoordinatorCount = 0
            schedule.arbiterCount = 3
            schedule.clientCount = 12
            schedule.faultIntervalMilliseconds = 100
            schedule.faultyMilliseconds = 15_000
            schedule.downMilliseconds = 1
        case .forgetsRequests: schedule.retriesRequests = true
        case .callsUnknownNotApplied: schedule.faults = [.partition, .oneWayPartition, .pause, .slowDisk]
        case .keepsBranchedData:
            schedule.commitMode = .optimistic
            schedule.pushFactor = 0
            schedule.faults = [.partition, .crash, .pause]
        }
        return schedule
    }
}

/// What goes wrong.
package enum FaultKind: String, CaseIterable, Sendable {
    /// The machine stops, unsynced data is lost in part or whole; it starts again later.
    case crash
    /// Machines are cut into two groups.
    case partition
    /// All machines stop at once and start again.
    case powerFailure
    /// Messages get lost in one direction only.
    case oneWayPartition
    /// A process is stopped for a while (SIGSTOP, a long garbage collection, a suspended machine).
    case pause
    /// Messages get lost, doubled and late.
    case badNetwork
    /// A machine's disk takes long to sync.
    case slowDisk
    /// A member loses its store and everything beside it.
    case wipe
    /// A master is asked to hand over.
    case switchover
    /// A clock runs a little fast or slow.
    case clockDrift
    /// Somebody sets a machine's wall clock, forward or back.
    case clockJump
    /// The log is checkpointed and pruned, so that late members need a store copy.
    case checkpoint
    /// An operator takes a member out of the cluster, and starts it again later.
    case removal
    /// A coordinator loses its state file, half of the time while its group elects a leader.
    case coordinatorLoss
    /// A virtual machine stands still for a while, and its clocks with it.
    case suspension
    /// A new machine is started with a copy of a member's configuration, `ha.server_id` included.
    case namesake
    /// A sync fails once, and pages that were not written look clean afterwards.
    case failedSync
    /// The directory of a store cannot be listed for a while.
    case unreadableDirectory
    /// A byte of a segment changes after its first read. It needs a `comparisonInterval` to be found for certain.
    case bitRot
    /// Two members restart at each other's address, and their names follow later.
    case swappedAddresses
    /// A process is killed and started again. Its machine goes on.
    case kill
    /// The connection between two living members is reset: what was under way is lost, and both are told.
    case reset
    /// A machine's disk finishes no sync for a while.
    case stalledDisk
    /// An operator makes the cluster read-only, drains a member, or undoes that.
    case maintenance

    /// The others happen only in schedules that name them.
    static let usual = allCases.filter { ![.bitRot, .swappedAddresses, .kill, .maintenance].contains($0) }

    /// Those that came later are drawn last, so that the seeds of before keep their meaning where they can.
    static let drawnLast: [FaultKind] = [
        .suspension, .namesake, .failedSync, .unreadableDirectory, .reset, .stalledDisk,
    ]
}

extension SeededGenerator {
    /// 0 up to `limit`, exclusive.
    package mutating func below(_ limit: UInt64) -> UInt64 { limit == 0 ? 0 : next() % limit }
    package mutating func pick<T>(_ list: [T]) -> T { list[Int(below(UInt64(list.count)))] }
}
