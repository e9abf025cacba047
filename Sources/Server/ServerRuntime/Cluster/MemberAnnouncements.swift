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
        var reader = ByteReader(frame[1...])
        if let id: UInt32 = try? reader.read(), let address = try? reader.readString() {
            let role = (try? reader.read(UInt8.self)).flatMap { Self.roles.dropFirst(Int($0)).first }
            let announced = Announced(
                address: address, role: role, version: try? reader.readString(),
                isFarBehind: (try? reader.readBool()) ?? false)
            let before = state.withLock { $0.others.updateValue(announced, forKey: MemberID(id)) }
            // A driver whose first routing table has one member cannot fail over.
            if before?.address != address { tell(status()) }
        }
        return true
    }

    /// Says where this member serves Bolt from now on; empty: nowhere.
    func announce(_ address: String, _ status: DatabaseStatus) {
        state.withLock { $0.own = address }
        tell(status)
    }

    func tell(_ status: DatabaseStatus) {
        var writer = ByteWriter()
        writer.write(Self.mark)
        writer.write(ownID.rawValue)
        writer.write(string: status.isReadable ? state.withLock { $0.own } : "")
        writer.write(UInt8(Self.roles.firstIndex(of: status.servingRole) ?? 0))
        writer.write(string: martletVersion)
        writer.write(status.isFarBehind)
        for member in status.members where member.id != ownID { network.send(writer.bytes, to: member.address) }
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
        status.members = status.members.map { [status] member in
            var member = member
            if member.id == ownID, status.isReadable { member.boltAddress = state.own }
            guard member.id != ownID, let other = state.others[member.id] else { return member }
            member.version = other.version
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
