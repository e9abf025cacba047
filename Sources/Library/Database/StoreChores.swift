package import FileSystem
package import Storage
internal import Synchronization

// The crews belong to the process, because a store may be opened before its server, or without one. They have no settings.
extension ChoreCrew {
    private static let millisecond: UInt64 = 1_000_000

    static let checkpoints: ChoreCrew = ChoreCrew(name: "martlet-chkpt", intervalNanoseconds: 100 * millisecond)
    static let lockWaits: ChoreCrew = ChoreCrew(name: "martlet-locks", intervalNanoseconds: 100 * millisecond)
    static let schemaSteps: ChoreCrew = ChoreCrew(name: "martlet-schema", intervalNanoseconds: 50 * millisecond)
    static let searchMerges: ChoreCrew = ChoreCrew(name: "martlet-search", intervalNanoseconds: 500 * millisecond)

    static let diskSpace: ChoreCrew = ChoreCrew(name: "martlet-space", intervalNanoseconds: 200 * millisecond)

    static let scrubs: ChoreCrew = {
        var limits = Limits()
        limits.runningCountMaximum = 1
        return ChoreCrew(name: "martlet-scrub", intervalNanoseconds: 1000 * millisecond, limits: limits)
    }()
}

/// A state of a store in which a chore cannot become due, with the event that ends it.
package struct QuietState: Sendable {
    fileprivate let holds: @Sendable (Store) -> Bool
    fileprivate let end: @Sendable (Store) -> StoreWatch
    /// The longest doze. A checkpoint that somebody asks for can bring other work without a commit.
    package var dozeNanoseconds: UInt64 = 10_000_000_000

    package static let atRest: QuietState = QuietState(holds: { $0.isAtRest }, end: { $0.commitWatch })
    package static let withoutLockWaits: QuietState = QuietState(
        holds: { !$0.locks.hasWaits }, end: { $0.locks.waitWatch })
}

extension Chore {
    /// Starts a chore for whichever store a database has at the time. A member may have none, or replace its own.
    ///
    /// - Parameter quiet: in this state the chore dozes. To look at 500 stores at every round takes 6 % of a core.
    package func start(
        on currentStore: @escaping @Sendable () -> Store?, dozing quiet: QuietState? = nil,
        when isDue: @escaping @Sendable (Store) -> Bool, _ work: @escaping @Sendable (Store) -> UInt64
    ) {
        let alarm = Alarm()
        start { [self] in
            guard let store = currentStore() else { return false }
            if isDue(store) { return true }
            if let quiet, quiet.holds(store) { alarm.letDoze(self, while: quiet, in: store) }
            return false
        } _: {
            currentStore().map(work) ?? Self.nextRound
        }
    }
}

/// Wakes a dozing chore. It has at most one entry in a watch.
private final class Alarm: Sendable {
    private let entry: Mutex<(watch: StoreWatch, number: Int)?> = Mutex(nil)

    func letDoze(_ chore: Chore, while quiet: QuietState, in store: Store) {
        chore.doze(nanoseconds: quiet.dozeNanoseconds)
        let watch = quiet.end(store)
        entry.withLock { entry in
            if let earlier = entry { earlier.watch.remove(earlier.number) }
            entry = (watch: watch, number: watch.add { chore.wake() })
        }
        // The event may have come before the entry. A store that closes gives way to another one.
        if !quiet.holds(store) || store.isClosing { chore.wake() }
    }
}
