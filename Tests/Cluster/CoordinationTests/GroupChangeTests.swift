import Coordination
import GraphModel
import Testing

@Suite struct GroupChangeTests {
    private typealias Table = RaftCoreTests.Table

    /// Asks everybody again and again, as a member does. Returns the leader's last answer.
    private func ask(_ change: GroupChange, _ table: Table, down: Set<String> = []) -> RegisterReply.Outcome? {
        table.replies = []
        for _ in 0..<50 {
            for name in table.names where !down.contains(name) {
                table.step(name, .request(RegisterRequest(id: 1, operation: .change(change)), from: "m"))
            }
            table.run(milliseconds: 100, down: down)
        }
        return table.replies.map(\.outcome).last { if case .redirect = $0 { false } else { true } }
    }

    private func add(_ name: String, _ table: Table, down: Set<String> = []) -> RegisterReply.Outcome? {
        table.names.append(name)
        table.start(name)
        return ask(.add(name), table, down: down)
    }

    @Test func oneBecomesThreeOthersAndTheRegisterStays() throws {
        let table = Table(1)
        table.run(milliseconds: 3000)
        _ = table.compareAndSet(0, epoch: 7, at: "c1")
        #expect(table.disks["c1"]?.encode()[4] == 2)
        #expect(add("c2", table) == .group(["c1", "c2"]))
        #expect(ask(.remove("c1"), table) == .group(["c2"]))
        #expect(add("c3", table) == .group(["c2", "c3"]))
        #expect(add("c4", table) == .group(["c2", "c3", "c4"]))
        for name in table.names {
            table.disks[name] = try RaftHardState(decoding: #require(table.disks[name]).encode())
            table.start(name)
        }
        table.run(milliseconds: 5000, down: ["c1", "c2"])
        #expect(table.leaders.map { table.cores[$0]?.committed.epoch } == [Epoch(7)])
    }

    @Test func oneThatMissedTheChangesFollowsALeaderThatItDoesNotKnow() {
        let table = Table(3)
        table.run(milliseconds: 3000)
        #expect(add("c4", table, down: ["c3"]) == .group(["c1", "c2", "c3", "c4"]))
        #expect(ask(.remove("c1"), table, down: ["c3"]) == .group(["c2", "c3", "c4"]))
        table.run(milliseconds: 5000, down: ["c1", "c2"])
        #expect(table.cores["c3"]?.voters == ["c2", "c3", "c4"])
    }

    @Test func changesThatWouldDoHarmAreRefused() {
        let table = Table(3)
        table.run(milliseconds: 3000)
        table.run(milliseconds: 3000, down: ["c3"])
        #expect(ask(.remove("c2"), table, down: ["c3"]) == .notYet("no majority of the remaining coordinators answers"))
        #expect(ask(.add("c4"), table) == .notYet("c4 is not heard: start it with ha.coordinators=c1,c2,c3,c4"))
        table.disks["c4"] = RaftHardState()
        #expect(String(describing: add("c4", table)).contains("earlier state"))
        #expect(table.disks.values.allSatisfy { $0.entry.voters == nil })
    }

    @Test func oneWithAnotherListDoesNotCount() {
        let table = Table(3)
        table.run(milliseconds: 3000)
        table.names.append("c4")
        table.start("c3")
        table.run(milliseconds: 5000, down: ["c2"])
        #expect(table.leaders.allSatisfy { $0 == "c2" })
    }
}
