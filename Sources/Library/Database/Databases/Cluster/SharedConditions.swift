internal import FileSystem
internal import GraphModel
internal import Replication
internal import Synchronization

/// What the databases of one member share, beside the default one. Each engine looks here before a round, so a change wakes
/// none that rests.
package final class SharedConditions: Sendable {
    /// Each grows when its part changes.
    struct Numbers: Equatable {
        var all: UInt64 = 0
        var membership: UInt64 = 0
    }

    let restWatch: SharedRestWatch
    let wakeGate: WakeGate
    private let state: BriefMutex<(conditions: ServerConditions, numbers: Numbers)>
    private let hasReadOnlyMode: Atomic<Bool> = Atomic(false)

    private let catalogLease: BriefMutex<CatalogLease>
    private let changes: Atomic<UInt64> = Atomic(0)

    init(_ options: ReplicationOptions) {
        let leaseTime = options.leaseTime
        wakeGate = WakeGate(options)
        restWatch = SharedRestWatch(RestWatch(leaseTime: leaseTime))
        state = BriefMutex((ServerConditions(), Numbers()))
        catalogLease = BriefMutex(CatalogLease(leaseTime: leaseTime, isNewProcess: true))
    }

    var conditions: ServerConditions { state.withLock { $0.conditions } }
    var membershipNumber: UInt64 { state.withLock { $0.numbers.membership } }
    var isReadOnly: Bool { hasReadOnlyMode.load(ordering: .relaxed) }

    var catalogLeaseEnd: Instant { catalogLease.withLock { $0.end } }

    /// Grows whenever anything changes that a presence or the member's status tells. While it stays, nobody has to look at
    /// each database.
    var changeCount: UInt64 { changes.load(ordering: .acquiring) }

    func noteChange() { changes.add(1, ordering: .releasing) }

    /// - Parameter followsCatalog: whether the databases here are as the latest catalog says.
    func update(to next: ServerConditions, followsCatalog: Bool) {
        catalogLease.withLock { $0.note(isInTouch: next.knowsCatalog, isCurrent: followsCatalog, now: .now) }
        state.withLock { state in
            guard next != state.conditions else { return }
            state.numbers.all += 1
            if next.membership != state.conditions.membership { state.numbers.membership += 1 }
            state.conditions = next
            hasReadOnlyMode.store(next.isReadOnly, ordering: .relaxed)
            noteChange()
        }
    }

    /// - Parameter adopted: what the engine has been told so far.
    func pass(to engine: MemberEngine, since adopted: inout Numbers) {
        engine.noteCatalogLease(until: catalogLeaseEnd)
        let known = adopted
        guard let news = state.withLock({ $0.numbers == known ? nil : $0 }) else { return }
        adopted = news.numbers
        engine.adopt(news.conditions)
    }
}
