internal import Coordination
package import GraphModel

/// Decides whether a member's thread stands still. It is told how much time has passed, so a pause of the whole process does
/// not count.
package struct StallWatch: Sendable {
    /// How often a watchdog looks.
    package static let interval: Milliseconds = 100

    private var round: UInt64?
    private var blockedFor: Milliseconds = 0

    package init() {}

    /// A thread that lacks a processor goes on soon, so it gets the time of a write. One that waits for a hung disk may not.
    ///
    /// - Parameters:
    ///   - round: the number of the round that is due or under way; nil if the thread has no work.
    ///   - diskHang: how long the slowest operation on the member's files has been under way.
    package mutating func isStalled(
        in round: UInt64?, diskHang: Milliseconds, after elapsed: Milliseconds, _ options: ReplicationOptions
    ) -> Bool {
        blockedFor = round != nil && round == self.round ? blockedFor + elapsed : 0
        self.round = round
        let hangTime = max(options.leaseTime * 2, DiskConditions.hangTimeMinimum / 2)
        if diskHang >= hangTime, isSuspect { return true }
        return blockedFor >= max(options.writeTimeout, hangTime)
    }

    /// Whether a round takes much longer than any should.
    package var isSuspect: Bool { blockedFor >= Self.interval * 2 }
}
