internal import Coordination
package import GraphModel

/// How long a member may go by its catalog when it commits to a database that only some members hold.
///
/// All holders of such a database may be cut off from the members that drop it. They would still have their quorum, and
/// acknowledge writes to a database that is gone. So they stop when the lease ends, and a command waits for that long
/// for a member that is not heard.
///
/// This is a value without a clock, I/O or threads.
package struct CatalogLease: Sendable {
    private let leaseTime: Milliseconds
    package private(set) var end: Instant = Instant(nanoseconds: 0)
    /// The times of the first and the last of the latest looks, if they all found the member in touch.
    private var touch: (since: Instant, until: Instant)?
    /// Whether old heartbeats may be waiting to be read.
    private var mayHaveBacklog: Bool

    /// - Parameters:
    ///   - leaseTime: that of a master.
    ///   - isNewProcess: then its first touch counts at once. A mastership may be handed to it a moment after its start.
    package init(leaseTime: Milliseconds, isNewProcess: Bool = false) {
        self.leaseTime = leaseTime
        mayHaveBacklog = !isNewProcess
    }

    /// It outlasts several elections in `system`.
    private var duration: Milliseconds { leaseTime * 10 }

    /// After so much silence a member commits nothing by its old catalog.
    package var silenceMinimum: Milliseconds { duration + leaseTime * 2 }

    /// Call it once in a heartbeat interval.
    ///
    /// - Parameters:
    ///   - isInTouch: whether the member hears the master of `system`, or is that.
    ///   - isCurrent: whether it has acted on all that it knows to be committed there.
    package mutating func note(isInTouch: Bool, isCurrent: Bool, now: Instant) {
        guard isInTouch else { return touch = nil }
        let unbroken = touch.flatMap { now < $0.until + leaseTime * 2 ? $0.since : nil }
        let since = unbroken ?? now
        touch = (since, now)
        // A process that has stood still first reads old heartbeats, and only then the news.
        guard isCurrent, !mayHaveBacklog || now < end || now >= since + leaseTime / 2 else { return }
        end = now + duration
        mayHaveBacklog = true
    }
}
