package import Coordination
package import Database
package import GraphModel

/// Which coordinators answer this member, each asked for itself: a majority may hide that one is away, and the next loss then
/// leaves none.
///
/// This is a value without a clock or I/O.
package struct CoordinatorRoll: Sendable {
    /// A coordinator that is silent for so long counts as away.
    package static let patience: Milliseconds = 5000

    private struct Entry: Sendable {
        let address: String
        /// nil when it has never answered.
        var answeredAt: Instant?
        var isLeader = false
        /// As the log has it; nil before the first word.
        var isToldAway: Bool?
    }

    private var entries: [Entry]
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
        // Only the leader says what the register holds.
        if case .redirect = reply.outcome { entries[index].isLeader = false } else { entries[index].isLeader = true }
        return true
    }

    package func coordinators(now: Instant) -> [DatabaseStatus.Coordinator] {
        entries.map { entry in
            let isAway = self.isAway(entry, now)
            return DatabaseStatus.Coordinator(
                address: entry.address, answers: !isAway && entry.answeredAt != nil,
                isLeader: !isAway && entry.isLeader, silence: entry.answeredAt.map { now.milliseconds(since: $0) })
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
