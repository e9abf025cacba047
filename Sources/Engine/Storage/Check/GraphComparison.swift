public import GraphModel

/// The result of comparing the members' graphs at one transaction. The master collects it: it asks all members for the
/// checksum of their graph right after that transaction. Members with other checksums than most hold another graph,
/// which must never happen.
public struct GraphComparison: Sendable, Equatable {
    /// The log entry that asked the members for their checksums.
    public let position: LogPosition
    /// When the comparison began: the master's wall clock, in ms since 1970.
    public let startedAt: Int64
    /// The members that were asked, in ascending order.
    public let members: [MemberID]
    public let master: MemberID
    public private(set) var checksums: [MemberID: GraphChecksum] = [:]
    /// The members that cannot compute their checksum: their store is damaged, or was replaced or reopened since.
    package var failed: Set<MemberID> = []
    /// How long the comparison took; nil while it goes on.
    public private(set) var duration: Milliseconds?

    public init(position: LogPosition, startedAt: Int64, members: [MemberID], master: MemberID) {
        self.position = position
        self.startedAt = startedAt
        self.members = members.sorted()
        self.master = master
    }

    /// Records a member's answer. Ignores answers of members that were not asked, and answers after the end.
    public mutating func note(_ checksum: GraphChecksum, of member: MemberID) {
        if duration == nil && members.contains(member) { checksums[member] = checksum }
    }

    public mutating func finish(after duration: Milliseconds) { self.duration = duration }

    /// The members that have not answered.
    public var missing: [MemberID] { members.filter { checksums[$0] == nil } }

    /// The checksum that most answers have. When several are equally frequent, the master's own wins.
    public var agreed: GraphChecksum? {
        let counts = Dictionary(checksums.values.map { ($0, 1) }, uniquingKeysWith: +)
        guard let most = counts.values.max() else { return nil }
        let first = counts.filter { $0.value == most }.keys
        if let own = checksums[master], first.contains(own) { return own }
        return first.min { $0.value < $1.value }
    }

    /// The checksum that more than half of all members have.
    package var majority: GraphChecksum? {
        agreed.flatMap { agreed in 2 * checksums.values.count { $0 == agreed } > members.count ? agreed : nil }
    }

    /// The members whose checksum is not the agreed one.
    public var differing: [MemberID] {
        let agreed = agreed
        return members.filter { checksums[$0].map { $0 != agreed } ?? false }
    }

    /// The result in one line, for the log.
    public var summary: String {
        func list(_ members: [MemberID]) -> String { members.map { "\($0.rawValue)" }.joined(separator: ", ") }
        let position = "at tx \(position.transactionID.rawValue)"
        let unheard = missing.isEmpty ? "" : "; no response from \(list(missing))"
        guard let agreed else { return "no member reported a graph checksum \(position)\(unheard)" }
        let time = duration.map { ", in \($0)" } ?? ""
        if differing.isEmpty {
            return
                "the graphs of members \(list(members.filter { checksums[$0] != nil })) are equal \(position): checksum \(agreed)\(time)\(unheard)"
        }
        let others = differing.map { "member \($0.rawValue) has checksum \(checksums[$0].map(\.description) ?? "")" }
        return "GRAPHS DIFFER \(position): \(others.joined(separator: ", ")), the others \(agreed)\(time)\(unheard)"
    }
}
