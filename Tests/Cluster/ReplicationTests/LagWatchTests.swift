import GraphModel
import Replication
import Testing

@Suite struct LagWatchTests {
    /// One commit each millisecond, applied so much later; nil: never.
    @Test(arguments: [0, 20, 700, 30_000, nil] as [UInt64?]) func theLagIsTheAgeOfTheOldestCommit(delay: UInt64?) {
        var watch = LagWatch()
        for time in 1...100_000 as ClosedRange<UInt64> {
            let now = Instant(nanoseconds: time * 1_000_000)
            let applied = time - min(time, delay ?? time)
            watch.note(committed: TransactionID(time), applied: TransactionID(applied), now: now)
            let truth = max(time - applied, 1) - 1
            let lag = now.milliseconds(since: watch.behindSince ?? now).rawValue
            guard (truth...truth + max(50, lag / 15)).contains(lag), watch.markCount < 150 else {
                Issue.record("at \(time) ms the lag is \(truth) ms, not \(lag) ms; \(watch.markCount) marks")
                return
            }
        }
    }
}
