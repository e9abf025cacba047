import GraphModel
import Replication
import Testing

@Suite struct WakeWindowTests {
    /// Clients always want more, and presences come late once more databases are awake than the machine bears.
    @Test(arguments: [10, 100, 400]) func itStaysNearWhatTheMachineBears(capacity: Int) {
        var window = WakeWindow(leaseTime: 1000, heartbeatInterval: 100)
        var sizes: [Int] = []
        for _ in 0..<300 {
            window.note(gap: window.size > capacity ? 400 : 100)
            window.adjust(awakeCount: window.size, hasWaiters: true)
            sizes.append(window.size)
        }
        #expect(sizes.suffix(200).allSatisfy { capacity / 2 <= $0 && $0 <= capacity + 8 })
    }

    @Test func electionsTakeTurnsOnlyWhileTheMemberIsCongested() {
        var window = WakeWindow(leaseTime: 1000, heartbeatInterval: 100)
        #expect(window.electionPause(electingCount: 300) == 0)
        #expect(window.wakeAllowance(awakeCount: 300, electingCount: 300) == .max)

        window.note(delay: 400)
        window.adjust(awakeCount: 300, hasWaiters: false)
        #expect(window.electionPause(electingCount: 10 * window.size) == 1000)
        #expect(window.wakeAllowance(awakeCount: 300, electingCount: 300) == 0)
        #expect(window.wakeAllowance(awakeCount: 300, electingCount: 0) == 1)

        for _ in 0..<50 { window.adjust(awakeCount: 300, hasWaiters: false) }
        #expect(window.electionPause(electingCount: 300) == 0)
    }

    @Test func aMemberThatReturnsIsNoSignOfOverload() {
        var window = WakeWindow(leaseTime: 1000, heartbeatInterval: 100)
        let before = window.size
        window.note(gap: 60_000)
        window.adjust(awakeCount: 0, hasWaiters: false)
        #expect(window.size == before)
    }

    @Test func databasesThatStayAwakeKeepNoOtherFromWaking() {
        var window = WakeWindow(leaseTime: 1000, heartbeatInterval: 100)
        window.adjust(awakeCount: 500, hasWaiters: true)
        #expect(window.size > 500)
    }
}
