public import Coordination
public import GraphModel
internal import Storage

/// How a member takes part in its cluster.
public struct ReplicationOptions: Sendable {
    /// This member as the others will know it; store and position are filled in when it starts.
    public var member: ClusterRegister.Member
    public var clusterName: String
    /// Time between two heartbeats of the master.
    public var heartbeatInterval: Milliseconds = 100
    /// Lease of the master: who acknowledged a heartbeat answers no election for so long.
    public var leaseTime: Milliseconds = 1000
    /// A member silent for so long leaves the sync set.
    public var syncTimeout: Milliseconds = 5000
    /// The sync set never gets smaller than this.
    public var syncSetMinimum = 1
    /// Bytes of entries that may be under way to one slave; a slow one costs this much and no more.
    public var windowByteCount = 16 << 20
    /// Longest time that commits wait while a planned switchover is under way.
    public var handoverTimeout: Milliseconds = 5000
    /// Longest time that a commit waits for its quorum before its outcome is called unknown, and that a request waits for the
    /// master's answer or for a mastership to begin.
    public var writeTimeout: Milliseconds = 5000
    /// When this member, as master, acknowledges writes; in force once the register says so.
    public var commitMode = ClusterRegister.CommitMode.quorum
    /// Optimistic commits wait for the push to so many slaves, as long as that takes no longer than ``pushTimeout``.
    public var pushFactor = 1
    public var pushStrategy = PushStrategy.fixed
    public var pushTimeout: Milliseconds = 1000
    /// Above 0 this member, as a slave, asks for entries so often instead of getting them as they come. Only where its
    /// acknowledgements do not count: in optimistic mode, or slave-only.
    public var pullInterval: Milliseconds = 0
    public var branchedDataPolicy = BranchedDataPolicy.keepAll
    /// The master has the members' graphs compared so often; 0 is never.
    public var comparisonInterval: Milliseconds = 0
    /// Members that talk, and have not worked out a checksum after so long, are not waited for any longer.
    public var comparisonTimeout: Milliseconds = 3_600_000
    /// A member without data lets others with data come first for so long before it founds a cluster.
    public var foundingDelay: Milliseconds = 2000
    /// Whether the register names all members that may have data, as after a promotion. Then no delay is needed for others.
    package var areFoundersNamed: Bool = false
    /// Whether this member founds a cluster when that falls to it. Otherwise none is founded.
    public var mayFound = true
    /// If not, this member has the cluster founded without the missing ones after ``foundingDelay``, as a take-over does.
    package var waitsForFounders: Bool = true
    /// The newest version of the protocol, for a member whose operator has set none. It founds a new cluster with that
    /// version, and speaks it in a cluster that does. In any other it agrees only to that of ``member``.
    package var foundingVersion: UInt16?
    package var profile = MemberProfile()
    /// Whether this member, as master, commits only what two zones have.
    package var needsTwoZones = false
    /// How long a member with a higher priority must have answered before it gets the mastership.
    package var failbackDelay: Milliseconds = 10_000
    /// A member that lags by more than this, and its ``pullInterval``, turns drivers and proxies away.
    package var lagLimit: Milliseconds = 10_000
    /// Anything larger is validated, applied and encoded on other threads, and travels in chunks of half this size.
    package var bulkByteCount = 128 << 10
    /// Without it, a simulated member talks as the releases that do not know ``ReplicationMessage/capabilities(isBusy:)``.
    package var announcesCapabilities = true
    package var database: DatabaseID = .default
    /// Whether a database beside the default one may be founded on an empty store: only while it is being created.
    package var mayBeginEmpty: Bool = false
    /// A master lets its database rest after it has had nothing to do for so long; nil is never.
    package var restDelay: Milliseconds?
    /// Whether a cluster that this member founds on empty stores is marked as one that allows CREATE DATABASE.
    package var foundsWithDatabases: Bool = false
    /// A store that is from an installation which allowed CREATE DATABASE. A cluster that is founded on it does so too.
    package var storeThatAllowsDatabases: StoreID?
    /// A cluster or a database that this member founds begins with a later epoch than this, whatever its log has.
    package var epochBeforeFounding: Epoch = .zero
    /// Rules that this member breaks on purpose: how the simulator proves that it would notice.
    package var brokenRules: Set<BrokenRule> = []

    public init(member: ClusterRegister.Member, clusterName: String) {
        self.member = member
        self.clusterName = clusterName
    }

    /// One heartbeat without work is enough: to wake a database costs less than its next few heartbeats.
    package var usualRestDelay: Milliseconds { leaseTime / 5 }

    /// Turns those of the default database into those of another one.
    package mutating func serve(_ database: DatabaseID, mayBeginEmpty: Bool) {
        self.database = database
        self.mayBeginEmpty = mayBeginEmpty
        member.protocolVersion = max(member.protocolVersion, LogContent.databases.protocolVersion)
        foundsWithDatabases = false
        storeThatAllowsDatabases = nil
        // The setting is about founding a cluster.
        mayFound = true
        // Logins and the sync sets of all others depend on `system` being in touch.
        restDelay = database == .system ? nil : usualRestDelay
    }

    /// The newest version of the protocol that this member understands.
    var understoodVersion: UInt16 { foundingVersion ?? member.protocolVersion }
}

/// To which slaves optimistic commits are pushed.
public enum PushStrategy: String, Sendable {
    /// Those with the highest ids: they are the likely next masters, because of two that have the same the higher id wins.
    case fixed
    /// Each commit to the next ones.
    case roundRobin = "round_robin"
}

/// What becomes of a store that has applied what the cluster has not, before it is replaced by a copy.
public enum BranchedDataPolicy: String, Sendable {
    case keepAll = "keep_all"
    /// Only the latest one is kept.
    case keepLast = "keep_last"
    case keepNone = "keep_none"
    /// The member stops; nothing is replaced.
    case shutdown
}
