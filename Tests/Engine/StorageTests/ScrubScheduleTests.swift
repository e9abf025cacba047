import GraphModel
import Storage
import Testing

@Suite struct ScrubScheduleTests {
    private let minute: UInt64 = 60_000
    private let day: Milliseconds = 86_400_000

    @Test func aServerThatRestartsDailyStillScrubs() {
        var schedule = ScrubSchedule(now: 5)
        #expect(!schedule.isDue(interval: day, now: 9 * minute))
        #expect(schedule.isDue(interval: day, now: 11 * minute))
        #expect(!schedule.isDue(interval: 0, now: 11 * minute))
        schedule.endPass(now: 20 * minute)
        #expect(!schedule.isDue(interval: day, now: day.rawValue))
        #expect(schedule.isDue(interval: day, now: day.rawValue + 20 * minute))
    }
}
