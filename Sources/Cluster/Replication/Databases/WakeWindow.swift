internal import Coordination
package import GraphModel

/// How many databases of a member its clients may keep awake.
///
/// Each database that is awake has a thread and heartbeats. Too many of them would keep the member from the heartbeats of
/// `system` and the coordinators, and then all would lose their masters together. How many a machine can bear is not known,
/// so this finds it out as TCP finds its congestion window:
///
/// - While requests wait and the members' presences come on time, the window grows by a few places in each heartbeat interval.
/// - When a presence comes late, the window shrinks to half of the databases that are awake.
///
/// This is a value without a clock, I/O or threads.
package struct WakeWindow: Sendable {
    private static let sizeMinimum: Int = 4
    private static let usualSize: Int = 32
    private static let growth: Int = 8

    package private(set) var size: Int = Self.usualSize
    /// A gap of this length between two presences of a member means overload.
    private let lateGap: Milliseconds
    /// A longer one means that the member was away.
    private let absentGap: Milliseconds
    private var isLate: Bool = false

    package init(leaseTime: Milliseconds, heartbeatInterval: Milliseconds) {
        lateGap = max(leaseTime / 3, heartbeatInterval * 2)
        absentGap = leaseTime * 5
    }

    /// Takes the time between two presences of a member, this one included.
    package mutating func note(gap: Milliseconds) { if gap >= lateGap, gap < absentGap { isLate = true } }

    /// Call it once in a heartbeat interval.
    package mutating func adjust(awakeCount: Int, hasWaiters: Bool) {
        if exchange(&isLate, with: false) {
            size = max(Self.sizeMinimum, min(size, awakeCount) / 2)
        } else if hasWaiters {
            // Also when others have woken more than the window has places: nobody waits for good.
            size = max(size, awakeCount) + Self.growth
        } else if size < Self.usualSize {
            size += 1
        } else {
            // A window that is not used says nothing about what the machine can bear.
            size = max(Self.usualSize, min(size, awakeCount * 2))
        }
    }
}
