package import GraphModel
import Replication
package import Storage

/// Looks at the cluster at regular times, from outside. It draws none of the cluster's random numbers.
struct SimulationObserver {
    let intervalNanoseconds: UInt64
    var dueAt: UInt64
    let look: () -> Void
}

// What a standby gets to see of the cluster.
extension SimulatedCluster {
    package struct SourceView {
        /// It changes with each start of the process.
        package let incarnation: Int
        package let isUp: Bool
        package let isPaused: Bool
        /// nil while the member serves no reads.
        package let store: Store?
        package let isInTouch: Bool
    }

    package func observe(every interval: Milliseconds, _ look: @escaping () -> Void) {
        observer = SimulationObserver(intervalNanoseconds: interval.rawValue * 1_000_000, dueAt: now, look: look)
    }

    func letObserverLook(until time: UInt64) {
        while let due = observer, due.dueAt <= time {
            observer?.dueAt += due.intervalNanoseconds
            due.look()
        }
    }

    /// One for each address of a member.
    package var sourceViews: [SourceView] {
        nodes.prefix(schedule.memberCount).map { node in
            let engine = node.engine.flatMap { $0.hasFailed ? nil : $0 }
            let store = engine?.store.flatMap { $0.isBelowReadFloor || $0.foundDamage != nil ? nil : $0 }
            return SourceView(
                incarnation: node.incarnation, isUp: engine != nil, isPaused: node.isPaused, store: store,
                isInTouch: engine?.core.knownMaster(now: node.now) != nil)
        }
    }

    package func hasMadeReadable(_ position: LogPosition) -> Bool {
        invariants.hasSeenApplied(position)
    }
}
