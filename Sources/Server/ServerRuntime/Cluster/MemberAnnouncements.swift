internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import NIOPosix
internal import Replication
internal import Synchronization

/// The role of each member, and where it serves Bolt. Each tells the others again and again, so that any of them can route
/// clients and show who is alive. A member of a release without Bolt says nothing and drops what it is told.
final class MemberAnnouncements: Sendable {
    /// A kind of frame beside those of ``ClusterFrame``.
    private static let mark: UInt8 = 5
    /// Asks for an announcement at once, over the same connection. Earlier releases drop it.
    static let question: [UInt8] = [9]
    /// By their numbers in a frame.
    private static let roles: [DatabaseStatus.Role] = [.pending, .slave, .master]
    private static let interval: Milliseconds = 250
    private static let silenceMaximum: Milliseconds = 1500

    private struct Announced {
        let address: String
        /// nil from a release that does not tell.
        let role: DatabaseStatus.Role?
        /// Of its program; nil from a release that does not tell.
        let version: String?
        let isFarBehind: Bool
        /// Whether it is master, and commits what the cluster allows; false from a release that does not tell.
        let isWorkingMaster: Bool
        let heardAt = Instant.now
        let heardAtTime = wallClockMilliseconds()
    }
    private struct State {
        /// Empty while this member serves none.
        var own = ""
        var others: [MemberID: Announced] = [:]
    }

    private let ownID: MemberID
    private let network: any FrameNetwork
    private let state = Mutex(State())

    init(of ownID: MemberID, _ network: any FrameNetwork) {
        self.ownID = ownID
        self.network = network
    }

    /// Takes a frame for the member; false when it is none of these.
    func received(_ frame: [UInt8], _ status: () -> DatabaseStatus) -> Bool {
        guard frame.first == Self.mark else { return false }
        // A driver whose first routing table has one member cannot fail over.
        if take(frame) { tell(status()) }
        return true
    }

    /// Notes an announcement. Returns whether it names a new address.
    @discardableResult
    func take(_ frame: [UInt8]) -> Bool {
        var reader = ByteReader(frame.dropFirst())
        guard frame.first == Self.mark, let id: UInt32 = try? reader.read(), let address = try? reader.readString()
        else { return false }
        let role = (try? reader.read(UInt8.self)).flatMap { Self.roles.dropFirst(Int($0)).first }
        let announced = Announced(
            address: address, role: role, version: try? reader.readString(),
            isFarBehind: (try? reader.readBool()) ?? false, isWorkingMaster: (try? reader.readBool()) ?? false)
        return state.withLock { $0.others.updateValue(announced, forKey: MemberID(id)) }?.address != address
    }

    var hasWorkingMaster: Bool { workingMaster != nil }

    /// Another member that has just said so.
    private var workingMaster: MemberID? {
        let now = Instant.now
        return state.withLock { $0.others }.first {
            $1.isWorkingMaster && now.milliseconds(since: $1.heardAt) <= Self.silenceMaximum
        }?.key
    }

    /// Says where this member serves Bolt from now on; empty: nowhere.
    func announce(_ address: String, _ status: DatabaseStatus) {
        state.withLock { $0.own = address }
        tell(status)
    }

    func tell(_ status: DatabaseStatus) {
        let frame = announcement(status)
        for member in status.members where member.id != ownID { network.send(frame, to: member.address) }
    }

    func announcement(_ status: DatabaseStatus) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(Self.mark)
        writer.write(ownID.rawValue)
        writer.write(string: status.isReadable ? state.withLock { $0.own } : "")
        writer.write(UInt8(Self.roles.firstIndex(of: status.servingRole) ?? 0))
        writer.write(string: martletVersion)
        writer.write(status.isFarBehind)
        writer.write(status.isWritableMaster && (status.obstacle == nil || status.isReadOnly))
        return writer.bytes
    }

    /// Tells the others until the task is cancelled.
    func start(_ status: @escaping @Sendable () -> DatabaseStatus) -> RepeatedTask {
        let interval = TimeAmount.milliseconds(Int64(Self.interval.rawValue))
        return MultiThreadedEventLoopGroup.singleton.next()
            .scheduleRepeatedTask(initialDelay: interval, delay: interval) { [self] _ in tell(status()) }
    }

    /// Adds what the members have announced to a status. A slave hears of other slaves in no other way.
    func complete(_ status: inout DatabaseStatus) {
        let (state, now) = (state.withLock { $0 }, Instant.now)
        if status.isStalled { status.masterID = workingMaster }
        let hearsMember = state.others.values.contains { now.milliseconds(since: $0.heardAt) <= Self.silenceMaximum }
        let hearsCoordinators = status.coordinators.count(where: \.answers) > status.coordinators.count / 2
        status.isIsolated = status.isCutOff && !status.isStalled && !hearsMember && !hearsCoordinators
        // With nobody else to name, a member that stands still at least serves reads.
        let namesItself = status.isReadable && (!status.isStalled || state.others.isEmpty)
        status.members = status.members.map { [status] member in
            var member = member
            if member.id == ownID, namesItself { member.boltAddress = state.own }
            guard member.id != ownID, let other = state.others[member.id] else { return member }
            member.version = other.version
            member.lastBoltAddress = other.address
            if status.isStalled {
                // Members of earlier releases do not answer it, and may work all the same.
                member.boltAddress = other.address
                member.role = member.id == status.masterID ? .master : .slave
            }
            if now.milliseconds(since: other.heardAt) <= Self.silenceMaximum {
                member.boltAddress = other.address
                member.isFarBehind = other.isFarBehind
                // Who is master is known by the protocol alone.
                if member.role != .master, other.role == .pending { member.role = .pending }
                if other.role != .master { member.isRoleKnown = true }
            } else if !member.isRoleKnown {
                member.unreachableSince = other.heardAtTime
            }
            return member
        }
    }
}
