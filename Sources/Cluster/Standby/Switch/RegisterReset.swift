internal import Coordination
internal import GraphModel

/// Empties the registers that the databases of a former primary have left, so that its promotion founds them anew.
///
/// A leader may stand still for any time, while another one completes the promotion. It must not empty a register that is in use
/// again. So it
///
/// 1. reads the register of each database,
/// 2. then reads that of the default database, and goes on only if that still says that the cluster has stepped down, and
/// 3. replaces the values of step 1, each by a compare-and-set.
///
/// Every leader empties the default database's register last. So the values of step 1 are from before any new founding.
struct RegisterReset: Sendable {
    private let coordinators: [String]
    private let clusterName: String
    private let databases: [DatabaseID]
    private var seed: UInt64
    private var clients: RegisterClients = RegisterClients()
    /// Those of step 1.
    private var read: [DatabaseID: ClusterRegister] = [:]
    private var hasWritten: Bool = false

    init(of databases: [DatabaseID], clusterName: String, coordinators: [String], seed: UInt64, now: Instant) {
        self.databases = databases
        self.clusterName = clusterName
        self.coordinators = coordinators
        self.seed = seed
        begin(now: now)
    }

    var isDone: Bool { databases.allSatisfy { clients[$0].map(Self.isEmpty) == true } }

    private static func isEmpty(_ register: ClusterRegister) -> Bool {
        register.isRetired || register.storeID == .none && register.members.isEmpty
    }

    private mutating func begin(now: Instant) {
        // No answer to an earlier question may pass for one to a new one.
        seed &+= 1 << 32
        clients = RegisterClients()
        for database in databases { clients.add(database, coordinators: coordinators, seed: seed, now: now) }
        read = [:]
        hasWritten = false
    }

    mutating func receive(_ reply: RegisterReply, now: Instant, into actions: inout [StandbyGroup.Action]) {
        clients.receive(reply, now: now, into: &actions)
    }

    mutating func plan(now: Instant, into actions: inout [StandbyGroup.Action]) {
        if hasWritten {
            // Somebody else has changed one meanwhile.
            if !clients.isWriting, !isDone { begin(now: now) }
        } else if let ofDefault = clients[.default] {
            if ofDefault.modes.hasSteppedDown { writeAll(now: now, &actions) }
        } else if read.isEmpty, databases.allSatisfy({ clients[$0] != nil }) {
            for database in databases { read[database] = clients[database] }
            clients.add(.default, coordinators: coordinators, seed: seed, now: now)
        }
        clients.tick(now: now, into: &actions)
    }

    private mutating func writeAll(now: Instant, _ actions: inout [StandbyGroup.Action]) {
        for (database, former) in read.sorted(by: { $0.key < $1.key }) where !Self.isEmpty(former) {
            clients.write(former.emptied(forCluster: clusterName), of: database, now: now, into: &actions)
        }
        hasWritten = true
    }
}

extension ClusterRegister {
    /// As before any founding. It keeps the revision that a compare-and-set expects.
    func emptied(forCluster name: String) -> ClusterRegister {
        var empty = ClusterRegister()
        empty.revision = revision
        empty.clusterName = name
        return empty
    }
}
