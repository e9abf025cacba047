internal import Coordination
package import GraphModel

/// How many databases of a member may be awake.
///
/// Each database that is awake has a thread and heartbeats. Too many of them would keep the member from the heartbeats of
/// `system` and the coordinators, and then all would lose their masters together. How many a machine can bear is not known,
/// so this finds it out as TCP finds its congestion window:
///
/// - While requests wait and all is on time, the window grows by a few places in each heartbeat interval.
/// - When a presence comes late, or a database waits long for the processor, the window shrinks to half of the databases that
///   are awake. For a few leases the member is then *congested*, and the window grows by one place at a time.
///
/// A database without a master cannot rest, so elections could keep a member congested for good. Therefore they take turns
/// while it is: see ``electionPause(electingCount:)``.
///
/// This is a value without a clock, I/O or threads.
package struct WakeWindow: Sendable {
    private static let sizeMinimum: Int = 4
    private static let usualSize: Int = 32
    private static let growth: Int = 8

    package private(set) var size: Int = Self.usualSize
    private let heartbeatInterval: Milliseconds
    /// A gap of this length between two presences of a member means overload.
    private let lateGap: Milliseconds
    /// So does a wait of this length for the processor.
    private let lateDelay: Milliseconds
    /// A longer gap or wait means that the member was away. Congestion lasts as long.
    private let absentGap: Milliseconds
    private var isLate: Bool = false
    private var congestionLeft: Milliseconds = 0

    package init(leaseTime: Milliseconds, heartbeatInterval: Milliseconds) {
        self.heartbeatInterval = heartbeatInterval
        lateGap = max(leaseTime / 3, heartbeatInterval * 2)
        lateDelay = leaseTime / 3
        absentGap = leaseTime * 5
    }

    private var isCongested: Bool { congestionLeft > 0 }

    /// Takes the time between two presences of a member, this one included.
    package mutating func note(gap: Milliseconds) { if gap >= lateGap, gap < absentGap { isLate = true } }

    /// Takes the time for which a database had work, and its thread did not run.
    package mutating func note(delay: Milliseconds) { if delay >= lateDelay, delay < absentGap { isLate = true } }

    /// Call it once in a heartbeat interval.
    package mutating func adjust(awakeCount: Int, hasWaiters: Bool) {
        congestionLeft = Milliseconds(congestionLeft.rawValue - min(congestionLeft, heartbeatInterval).rawValue)
        if exchange(&isLate, with: false) {
            size = max(Self.sizeMinimum, min(size, awakeCount) / 2)
            congestionLeft = absentGap
        } else if hasWaiters, !isCongested {
            // Also when others have woken more than the window has places: nobody waits for good.
            size = max(size, awakeCount) + Self.growth
        } else if hasWaiters || size < Self.usualSize {
            size += 1
        } else {
            // A window that is not used says nothing about what the machine can bear.
            size = max(Self.usualSize, min(size, awakeCount * 2))
        }
    }

    /// How many databases the ``RestWatch`` may wake in this heartbeat interval. Busy databases do not keep it from waking any.
    ///
    /// - Parameter electingCount: of the databases that are awake, those that know no master.
    package func wakeAllowance(awakeCount: Int, electingCount: Int) -> Int {
        guard isCongested else { return .max }
        return max(size - awakeCount, electingCount < size ? 1 : 0)
    }

    /// The least time between two ticks of a database that knows no master, so that all of them together cost as much as a
    /// full window. They still answer the other members. A late tick is safe, since every rule goes by the clock.
    package func electionPause(electingCount: Int) -> Milliseconds {
        guard isCongested, electingCount > size else { return 0 }
        return min(absentGap, Milliseconds(heartbeatInterval.rawValue * UInt64(electingCount) / UInt64(size)))
    }
}
