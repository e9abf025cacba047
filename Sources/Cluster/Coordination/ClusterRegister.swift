public import FileSystem
public import GraphModel

/// The one small value on which the coordinators agree. It says who is master of which epoch, whose acknowledgements
/// count, and who belongs to the cluster. It is only changed by a compare-and-set on its revision.
public struct ClusterRegister: Sendable, Equatable, CustomStringConvertible {
    /// The newest format. A register is written in the format of its ``clusterVersion``, so that every member can read
    /// it.
    public static let formatVersion: UInt16 = 2

    /// When the master of the cluster acknowledges a write.
    public enum CommitMode: UInt8, Sendable {
        /// When a quorum of the sync set has it on disk. An election then needs a member that has it.
        case quorum
        /// When the master has it on disk and has tried to push it to others. Any member that answers may then be
        /// elected.
        case optimistic
    }

    /// The place in the log where an epoch begins. If a member has applied something behind it under an older epoch,
    /// the member has something that the cluster does not have.
    public struct Beginning: Sendable, Equatable {
        public var epoch: Epoch
        public var position: LogPosition

        public init(epoch: Epoch, position: LogPosition) {
            self.epoch = epoch
            self.position = position
        }
    }

    /// A member, as it has announced itself.
    public struct Member: Sendable, Equatable {
        public var id: MemberID
        /// The address at which the other members reach it: `ha.server`.
        public var address: String
        public var httpAddress: String
        public var backupAddress: String
        public var isSlaveOnly: Bool
        public var protocolVersion: UInt16
        /// The store that it had when it announced itself; `.none` when it had none. Once the cluster is
        /// founded, the field holds the member's part of ``ClusterRegister/modes``.
        public var storeID: StoreID
        /// Until the cluster is founded: the end of the member's log when it announced itself. After that its checksum
        /// is the ``identity``.
        public var position: LogPosition

        /// Identifies the files in which the member keeps its promises. nil until the cluster is founded, and for a
        /// member whose program has no identity.
        ///
        /// It is stored in a field that is otherwise only used to found a cluster. So members and coordinators of every
        /// release keep it.
        public var identity: UInt64? {
            get {
                position.epoch == .zero && position.transactionID == .zero && position.checksum != 0
                    ? position.checksum : nil
            }
            set { position = LogPosition(epoch: .zero, transactionID: .zero, checksum: newValue ?? 0) }
        }

        public init(
            id: MemberID, address: String, httpAddress: String = "", backupAddress: String = "",
            isSlaveOnly: Bool = false, protocolVersion: UInt16 = 1, storeID: StoreID = .none,
            position: LogPosition = .zero
        ) {
            self.id = id
            self.address = address
            self.httpAddress = httpAddress
            self.backupAddress = backupAddress
            self.isSlaveOnly = isSlaveOnly
            self.protocolVersion = protocolVersion
            self.storeID = storeID
            self.position = position
        }
    }

    /// Grows by one with every change. 0 is the empty register.
    public var revision: UInt64 = 0
    public var clusterName = ""
    /// The store that every member must have a copy of; `.none` until the cluster is founded.
    public var storeID = StoreID.none
    public var epoch = Epoch.zero
    public var master: MemberID?
    /// The least that the master's log must contain: the highest position that the election has seen.
    public var startPosition = LogPosition.zero
    /// The members whose acknowledgements count, in ascending order. Until the cluster is founded, it has the ``hosts``.
    public var syncSet: [MemberID] = []
    /// Sorted by id.
    public var members: [Member] = []
    /// The protocol version that every member speaks. Messages, log entries and this register are in its format.
    public var clusterVersion: UInt16 = 1
    /// Only stored from version 2 on. In version 1 it is always `.quorum`.
    public var commitMode = CommitMode.quorum
    /// The beginnings of the latest epochs, in ascending order. Only stored from version 2 on.
    public var history: [Beginning] = []
    /// Members that an operator has removed, in ascending order. If such a member is started again, it joins anew. Only
    /// stored from version 2 on.
    public var removed: [MemberID] = []

    static let historyCountMaximum = 64

    public init() {}

    /// Until the cluster is founded: the members that host a coordinator, in ascending order.
    ///
    /// They are stored in a field that is otherwise empty until then. So members and coordinators of every release keep them.
    package var hosts: [MemberID] {
        get { storeID == .none ? syncSet : [] }
        set {
            invariant(storeID == .none, "hosts are named in \(self), which is founded")
            syncSet = newValue
        }
    }

    /// The ``hosts`` that have not said what they hold.
    package var unannouncedHosts: [MemberID] { hosts.filter { member($0) == nil } }

    /// The lowest protocol version of all members.
    public var commonVersion: UInt16 { members.map(\.protocolVersion).min() ?? 1 }

    /// Begins a new epoch with its master.
    public mutating func begin(_ epoch: Epoch, master: MemberID, at position: LogPosition) {
        self.epoch = epoch
        self.master = master
        startPosition = position
        modes.chosenMaster = nil
        // Drops the epochs whose masters have left nothing in the log that continues.
        history.removeAll { $0.epoch > position.epoch }
        history.append(Beginning(epoch: epoch, position: position))
        if history.count > Self.historyCountMaximum { history.removeFirst(history.count - Self.historyCountMaximum) }
    }

    /// Whether a member that has applied this has something that the cluster does not have. That is so when a later
    /// epoch began before it.
    public func leavesBehind(_ applied: LogPosition) -> Bool {
        guard let next = history.first(where: { $0.epoch > applied.epoch }) else { return false }
        return applied.transactionID > next.position.transactionID
    }

    public func member(_ id: MemberID) -> Member? { members.first { $0.id == id } }

    public mutating func setMember(_ member: Member) {
        members.removeAll { $0.id == member.id }
        members.append(member)
        members.sort { $0.id < $1.id }
        removed.removeAll { $0 == member.id }
    }

    /// Removes a member from the table and from the sync set.
    public mutating func remove(_ id: MemberID) {
        // Members that joined after a change of the modes do not have them in their entries yet.
        let kept = modes
        members.removeAll { $0.id == id }
        modes = kept
        syncSet.removeAll { $0 == id }
        if !removed.contains(id) { removed = (removed + [id]).sorted() }
    }

    public var description: String {
        "register \(revision): \(epoch), master \(master.map { "\($0.rawValue)" } ?? "none"), sync set \(syncSet.map(\.rawValue))"
    }

    // MARK: Bytes

    public func encode(into writer: inout ByteWriter) {
        let version = min(max(clusterVersion, 1), Self.formatVersion)
        writer.write(version)
        writer.write(revision)
        writer.write(string: clusterName)
        writer.write(storeID.rawValue)
        writer.write(epoch.rawValue)
        writer.write(master != nil)
        writer.write(master?.rawValue ?? 0)
        startPosition.encode(into: &writer)
        writer.write(UInt32(syncSet.count))
        for id in syncSet { writer.write(id.rawValue) }
        writer.write(UInt32(members.count))
        for member in members {
            writer.write(member.id.rawValue)
            writer.write(string: member.address)
            writer.write(string: member.httpAddress)
            writer.write(string: member.backupAddress)
            writer.write(member.isSlaveOnly)
            writer.write(member.protocolVersion)
            writer.write(member.storeID.rawValue)
            member.position.encode(into: &writer)
        }
        guard version >= 2 else { return }
        writer.write(clusterVersion)
        writer.write(commitMode.rawValue)
        writer.write(UInt32(history.count))
        for beginning in history {
            writer.write(beginning.epoch.rawValue)
            beginning.position.encode(into: &writer)
        }
        writer.write(UInt32(removed.count))
        for id in removed { writer.write(id.rawValue) }
    }

    public init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let version: UInt16 = try reader.read()
        guard (1...Self.formatVersion).contains(version) else {
            throw MalformedBytes(
                offset: 0, detail: "expected register format 1 to \(Self.formatVersion), found \(version)")
        }
        revision = try reader.readCounter()
        clusterName = try reader.readString()
        storeID = StoreID(try reader.read())
        epoch = Epoch(try reader.readCounter())
        let hasMaster = try reader.readBool()
        let masterID = MemberID(try reader.read())
        master = hasMaster ? masterID : nil
        startPosition = try LogPosition(&reader)
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
            syncSet.append(MemberID(try reader.read()))
        }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 40)) {
            members.append(
                Member(
                    id: MemberID(try reader.read()), address: try reader.readString(),
                    httpAddress: try reader.readString(), backupAddress: try reader.readString(),
                    isSlaveOnly: try reader.readBool(), protocolVersion: try reader.read(),
                    storeID: StoreID(try reader.read()), position: try LogPosition(&reader)))
        }
        guard version >= 2 else { return }
        clusterVersion = try reader.read()
        let mode: UInt8 = try reader.read()
        guard let known = CommitMode(rawValue: mode) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(mode) is no commit mode")
        }
        commitMode = known
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 32)) {
            history.append(Beginning(epoch: Epoch(try reader.read()), position: try LogPosition(&reader)))
        }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
            removed.append(MemberID(try reader.read()))
        }
    }
}

extension LogPosition {
    /// 24 bytes: epoch, transaction id, checksum.
    public func encode(into writer: inout ByteWriter) {
        writer.write(epoch.rawValue)
        writer.write(transactionID.rawValue)
        writer.write(checksum)
    }

    public init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init(
            epoch: Epoch(try reader.readCounter()), transactionID: TransactionID(try reader.readCounter()),
            checksum: try reader.read())
    }
}
