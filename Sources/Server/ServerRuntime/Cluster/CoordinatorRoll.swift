package import Coordination
package import Database
package import GraphModel

/// Which coordinators answer this member, each asked for itself: a majority may hide that one is away, and the next loss then
/// leaves none.
///
/// This is a value without a clock or I/O.
package struct CoordinatorRoll: Sendable {
    /// The status shows an answer for so long. Coordinators are asked once a second.
    package static let freshness: Milliseconds = 2000
    /// A coordinator that is silent for so long is reported in the log.
    package static let patience: Milliseconds = 5000

    private struct Entry: Sendable {
        let address: String
        /// nil when it has never answered.
        var answeredAt: Instant?
        var isConnected = false
        /// As the log has it; nil before the first word.
        var isToldAway: Bool?
    }

    private var entries: [Entry]
    /// The last one that has answered as the leader.
    private var leader: String?
    private var startedAt: Instant
    /// The coordinators that were asked last, by the ids of the requests.
    private var asked: [UInt64: Int] = [:]

    package init(_ coordinators: [String], now: Instant) {
        entries = coordinators.map { Entry(address: $0) }
        startedAt = now
    }

    /// Goes on with the group that the coordinators have agreed on.
    package mutating func replace(_ coordinators: [String], now: Instant) {
        guard coordinators != entries.map(\.address) else { return }
        entries = coordinators.map { address in entries.first { $0.address == address } ?? Entry(address: address) }
        (asked, startedAt) = ([:], now)
    }

    /// A question for each coordinator. Earlier ones no longer count.
    ///
    /// - Parameter firstID: of ids that nobody else uses.
    package mutating func ask(firstID: UInt64) -> [(request: RegisterRequest, address: String)] {
        asked = [:]
        return entries.indices.map { index in
            let id = firstID &+ UInt64(index)
            asked[id] = index
            return (RegisterRequest(id: id, operation: .read), entries[index].address)
        }
    }

    /// Takes an answer; false when it is to somebody else's question.
    package mutating func take(_ reply: RegisterReply, now: Instant) -> Bool {
        guard let index = asked.removeValue(forKey: reply.id) else { return false }
        entries[index].answeredAt = now
        entries[index].isConnected = true
        // Only the leader says what the register holds.
        if case .redirect = reply.outcome {
            if leader == entries[index].address { leader = nil }
        } else {
            leader = entries[index].address
        }
        return true
    }

    /// The connection with a process has ended. If that is a coordinator, its last answer no longer counts.
    package mutating func disconnected(_ address: String) {
        for index in entries.indices where entries[index].address == address { entries[index].isConnected = false }
    }

    package func coordinators(now: Instant) -> [DatabaseStatus.Coordinator] {
        entries.map { entry in
            let silence = entry.answeredAt.map { now.milliseconds(since: $0) }
            let answers = entry.isConnected && silence.map { $0 <= Self.freshness } ?? false
            return DatabaseStatus.Coordinator(
                address: entry.address, answers: answers, isLeader: answers && entry.address == leader, silence: silence
            )
        }
    }

    private func isAway(_ entry: Entry, _ now: Instant) -> Bool {
        now.milliseconds(since: entry.answeredAt ?? startedAt) > Self.patience
    }

    /// What is new for the log since the last call.
    package mutating func news(now: Instant) -> [(level: NoteLevel, text: String)] {
        var news: [(level: NoteLevel, text: String)] = []
        for index in entries.indices {
            let isAway = self.isAway(entries[index], now)
            guard isAway || entries[index].answeredAt != nil, entries[index].isToldAway != isAway else { continue }
            // That one answers from the beginning on is no news.
            if isAway {
                news.append((.warning, "coordinator \(entries[index].address) does not answer"))
            } else if entries[index].isToldAway == true {
                news.append((.info, "coordinator \(entries[index].address) answers again"))
            }
            entries[index].isToldAway = isAway
        }
        return news
    }
}
