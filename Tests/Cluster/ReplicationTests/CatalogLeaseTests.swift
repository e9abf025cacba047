import Coordination
import GraphModel
import Replication
import Testing

@Suite struct CatalogLeaseTests {
    private func at(_ milliseconds: UInt64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    /// One that has been renewed until the second 2.
    private var held: CatalogLease {
        var lease = CatalogLease(leaseTime: 1000)
        for time in stride(from: 1000 as UInt64, through: 2000, by: 100) {
            lease.note(isInTouch: true, isCurrent: true, now: at(time))
        }
        return lease
    }

    @Test func itEndsBeforeACommandStopsWaiting() {
        #expect(held.end == at(12_000) && held.end < at(2000) + held.silenceMinimum)
    }

    @Test(arguments: [(false, true), (true, false)]) func onlyACurrentCatalogRenewsIt(isInTouch: Bool, isCurrent: Bool)
    {
        var lease = held
        lease.note(isInTouch: isInTouch, isCurrent: isCurrent, now: at(2100))
        #expect(lease.end == held.end)
    }

    @Test func aNewProcessGetsItAtOnceButOnlyTheFirstTime() {
        var lease = CatalogLease(leaseTime: 1000, isNewProcess: true)
        lease.note(isInTouch: true, isCurrent: true, now: at(1000))
        lease.note(isInTouch: true, isCurrent: true, now: at(30_000))
        #expect(lease.end == at(11_000))
    }

    @Test func aProcessThatHasStoodStillDoesNotGoByItsOldHeartbeats() {
        var lease = held
        lease.note(isInTouch: true, isCurrent: true, now: at(30_000))
        #expect(lease.end == held.end)
        lease.note(isInTouch: true, isCurrent: true, now: at(30_500))
        #expect(lease.end == at(40_500))
    }
}
