public import FileSystem
public import GraphModel

/// Messages between coordinators. Every message carries the sender's term.
public enum RaftMessage: Sendable, Equatable {
    /// Asks whether the receiver would vote for the sender in this term. Changes nothing there.
    case preVote(term: UInt64, lastTerm: UInt64, lastIndex: UInt64)
    case preVoteReply(term: UInt64, granted: Bool)
    case vote(term: UInt64, lastTerm: UInt64, lastIndex: UInt64)
    case voteReply(term: UInt64, granted: Bool)
    /// The leader's entry (nil when the receiver has it), the index up to which entries are committed, and the number
    /// of this heartbeat. `nonce` is the receiver's nonce if the leader knew it when its election began, and else 0.
    case append(term: UInt64, entry: RaftEntry?, commitIndex: UInt64, heartbeat: UInt64, nonce: UInt64)
    /// `matchIndex` is the index of the receiver's entry if that is of this term, and else 0.
    case appendReply(term: UInt64, matchIndex: UInt64, heartbeat: UInt64)
    /// The sender has no state and does not count. `nonces` are its own, and those of other such coordinators of which
    /// it has heard. `host` is the member in whose process it runs.
    case newcomer(nonces: [String: UInt64], host: MemberID? = nil)
    /// All coordinators were newcomers at the same time, with these nonces. So nothing had been decided before.
    /// `hosts` are the members in whose processes they run.
    case founded(nonces: [String: UInt64], hosts: [MemberID] = [])
    /// Sent a few times a second. Earlier releases drop it.
    case group(GroupList)
    /// Asks whether the receiver can keep the registers of several databases. Earlier releases drop it.
    case tableQuestion
    case tableAnswer

    public var term: UInt64 {
        switch self {
        case .preVote(let term, _, _), .preVoteReply(let term, _), .vote(let term, _, _), .voteReply(let term, _),
            .append(let term, _, _, _, _), .appendReply(let term, _, _):
            term
        case .newcomer, .founded, .group, .tableQuestion, .tableAnswer: 0
        }
    }

    public func encode(into writer: inout ByteWriter) {
        func numbers(_ tag: UInt8, _ values: UInt64...) {
            writer.write(tag)
            for value in values { writer.write(value) }
        }
        switch self {
        case .preVote(let term, let lastTerm, let lastIndex): numbers(1, term, lastTerm, lastIndex)
        case .preVoteReply(let term, let granted): numbers(2, term, granted ? 1 : 0)
        case .vote(let term, let lastTerm, let lastIndex): numbers(3, term, lastTerm, lastIndex)
        case .voteReply(let term, let granted): numbers(4, term, granted ? 1 : 0)
        case .append(let term, let entry, let commitIndex, let heartbeat, let nonce):
            // Earlier releases must not take a part of an entry, so each layout has a tag of its own, which they drop.
            numbers((entry?.layout ?? .plain).appendTag, term, commitIndex, heartbeat, nonce)
            writer.write(entry != nil)
            entry?.encode(into: &writer)
        case .appendReply(let term, let matchIndex, let heartbeat): numbers(6, term, matchIndex, heartbeat)
        case .group(let list):
            numbers(10)
            writer.write(addresses: list.voters)
            writer.write(list.isAgreed)
            writer.write(list.isNewcomer)
        case .tableQuestion: numbers(12)
        case .tableAnswer: numbers(13)
        case .newcomer(let nonces, let host):
            numbers(7)
            writer.write(nonces: nonces, hosts: host.map { [$0] } ?? [])
        case .founded(let nonces, let hosts):
            numbers(8)
            writer.write(nonces: nonces, hosts: hosts)
        }
    }

    public init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let tag: UInt8 = try reader.read()
        switch tag {
        case 1: self = .preVote(term: try reader.read(), lastTerm: try reader.read(), lastIndex: try reader.read())
        case 2: self = .preVoteReply(term: try reader.read(), granted: try reader.read(UInt64.self) == 1)
        case 3: self = .vote(term: try reader.read(), lastTerm: try reader.read(), lastIndex: try reader.read())
        case 4: self = .voteReply(term: try reader.read(), granted: try reader.read(UInt64.self) == 1)
        case 5, 9, 11:
            let term: UInt64 = try reader.read()
            let commitIndex: UInt64 = try reader.read()
            let heartbeat: UInt64 = try reader.read()
            let nonce: UInt64 = try reader.read()
            let layout = RaftEntry.Layout.allCases.first { $0.appendTag == tag } ?? .plain
            let entry = try reader.readBool() ? try RaftEntry(&reader, layout) : nil
            self = .append(term: term, entry: entry, commitIndex: commitIndex, heartbeat: heartbeat, nonce: nonce)
        case 6:
            self = .appendReply(term: try reader.read(), matchIndex: try reader.read(), heartbeat: try reader.read())
        case 7:
            let (nonces, hosts) = try reader.readNonces()
            self = .newcomer(nonces: nonces, host: hosts.first)
        case 8:
            let (nonces, hosts) = try reader.readNonces()
            self = .founded(nonces: nonces, hosts: hosts)
        case 10:
            self = .group(
                try GroupList(
                    voters: reader.readAddresses(), isAgreed: reader.readBool(), isNewcomer: reader.readBool()))
        case 12: self = .tableQuestion
        case 13: self = .tableAnswer
        default: throw MalformedBytes(offset: reader.offset - 1, detail: "\(tag) is no coordinator message")
        }
    }
}

extension ByteWriter {
    /// Nonces by address, in the order of the addresses.
    ///
    /// The ids of `hosts` go first, each under the first address. Earlier releases keep only the last value of an address, so
    /// they read the nonces as ever. A message of its own could be lost, and the group would begin without its hosts.
    fileprivate mutating func write(nonces: [String: UInt64], hosts: [MemberID] = []) {
        let addresses = RaftCore.ordered(Array(nonces.keys))
        let ofHosts = addresses.first.map { first in hosts.map { (first, UInt64($0.rawValue)) } } ?? []
        let entries = ofHosts + addresses.map { ($0, nonces[$0] ?? 0) }
        write(UInt32(entries.count))
        for (address, value) in entries {
            write(string: address)
            write(value)
        }
    }
}

extension ByteReader {
    fileprivate mutating func readNonces() throws(MalformedBytes) -> (nonces: [String: UInt64], hosts: [MemberID]) {
        var nonces: [String: UInt64] = [:]
        var hosts: [MemberID] = []
        for _ in 0..<(try readCount(minimumByteCountOfElement: 12)) {
            let address = try readString()
            guard let earlier = nonces.updateValue(try read(), forKey: address) else { continue }
            guard let id = UInt32(exactly: earlier) else {
                throw MalformedBytes(offset: offset, detail: "\(earlier) is no id of a member")
            }
            hosts.append(MemberID(id))
        }
        return (nonces, hosts)
    }
}

/// The state that a coordinator must not forget: its term, its vote and its entry. All of it is made durable before
/// anything is sent that depends on it.
public struct RaftHardState: Sendable, Equatable {
    public var term: UInt64 = 0
    public var votedFor: String?
    public var entry = RaftEntry()
    /// When it is not 0, this coordinator began without a state and drew this number. Then it does not count yet.
    public var nonce: UInt64 = 0
    /// The nonces with which all coordinators began together. They are kept until the register is written for the first
    /// time.
    public var founders: [String: UInt64] = [:]

    static let magic: [UInt8] = Array("MCRD".utf8)
    /// The newest one. A state has the oldest version that holds its entry, so that earlier releases read it.
    static let formatVersion: UInt16 = RaftEntry.Layout.withTable.stateVersion

    public init() {}

    /// The state of a coordinator that finds no state file. `nonce` must be random.
    public init(newcomer nonce: UInt64) { self.nonce = max(nonce, 1) }

    /// Takes an entry. When the register has been written once, a majority counts, and how the group began does not
    /// matter any more.
    mutating func hold(_ entry: RaftEntry) {
        self.entry = entry
        if entry.register.revision > 0 || !entry.table.isEmpty { founders = [:] }
    }

    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: Self.magic)
        writer.write(entry.layout.stateVersion)
        writer.write(term)
        writer.write(string: votedFor ?? "")
        entry.encode(into: &writer)
        writer.write(nonce)
        writer.write(nonces: founders)
        writer.write(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }

    public init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        guard bytes.count > 10, Array(bytes[..<4]) == Self.magic else {
            throw MalformedBytes(offset: 0, detail: "not a coordinator's state")
        }
        var tail = ByteReader(bytes[(bytes.count - 4)...])
        guard try tail.read(UInt32.self) == CRC32C.checksum(Array(bytes[..<(bytes.count - 4)])) else {
            throw MalformedBytes(offset: bytes.count - 4, detail: "the checksum does not match")
        }
        var reader = ByteReader(bytes[4..<(bytes.count - 4)])
        let version: UInt16 = try reader.read()
        guard (1...Self.formatVersion).contains(version) else {
            throw MalformedBytes(offset: 4, detail: "expected format 1 to \(Self.formatVersion), found \(version)")
        }
        term = try reader.readCounter()
        let vote = try reader.readString()
        votedFor = vote.isEmpty ? nil : vote
        entry = try RaftEntry(&reader, RaftEntry.Layout.allCases.first { $0.stateVersion == version } ?? .plain)
        guard version >= 2 else { return }
        nonce = try reader.read()
        founders = try reader.readNonces().nonces
    }
}
