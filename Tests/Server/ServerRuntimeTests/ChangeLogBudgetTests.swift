import FileSystem
import ServerRuntime
import Storage
import Testing

@Suite struct ChangeLogBudgetTests {
    @Test func capturedChangesGiveWayToTheDiskAfterAWarning() {
        var budget = ChangeLogBudget()
        var usage = ResourceUsage()
        usage.diskByteCount = 100 << 30
        func decide(freeMiB: UInt64) -> (keptMiB: UInt64, warningCount: Int) {
            usage.availableDiskByteCount = freeMiB << 20
            let (retention, warnings) = budget.decide(keptByteCount: 500 << 20, ChangeRetention(), usage)
            return (retention.byteCount >> 20, warnings.count)
        }
        #expect(decide(freeMiB: 5000) == (2048, 0))
        #expect(decide(freeMiB: 2000) == (2048, 1))
        #expect(decide(freeMiB: 924) == (400, 0))
        #expect(decide(freeMiB: 10) == (0, 0))
        #expect(decide(freeMiB: 5000) == (2048, 0))
        #expect(decide(freeMiB: 2000) == (2048, 1))
    }
}
