import Coordination
import Database
import GraphModel
import ServerRuntime
import Testing

@Suite struct CoordinatorRollTests {
    private func time(_ milliseconds: UInt64) -> Instant {
        Instant(nanoseconds: (1_000_000 + milliseconds) * 1_000_000)
    }

    private func take(_ roll: inout CoordinatorRoll, _ reply: RegisterReply, now: Instant) -> Bool {
        roll.take(reply, now: now)
    }

    @Test func eachOneIsKnownByItsOwnAnswers() {
        var roll = CoordinatorRoll(["a:1", "b:1", "c:1"], now: time(0))
        #expect(roll.coordinators(now: time(0)).allSatisfy { !$0.answers && $0.silence == nil })
        let questions = roll.ask(firstID: .max)
        #expect(questions.map(\.address) == ["a:1", "b:1", "c:1"])
        #expect(Set(questions.map(\.request.id)).count == 3)

        #expect(take(&roll, RegisterReply(id: questions[0].request.id, outcome: .redirect("b:1")), now: time(10)))
        #expect(
            take(&roll, RegisterReply(id: questions[1].request.id, outcome: .value(ClusterRegister())), now: time(20)))
        // A member's own question, and an answer that comes twice.
        #expect(!take(&roll, RegisterReply(id: 77, outcome: .redirect(nil)), now: time(20)))
        #expect(!take(&roll, RegisterReply(id: questions[0].request.id, outcome: .redirect(nil)), now: time(20)))
        let found = roll.coordinators(now: time(30))
        #expect(found.map(\.answers) == [true, true, false])
        #expect(found.map(\.isLeader) == [false, true, false])
        #expect(found.map(\.silence) == [20, 10, nil])
    }

    @Test func silenceIsToldOnceAndItsEndToo() {
        var roll = CoordinatorRoll(["a:1", "b:1"], now: time(0))
        let first = roll.ask(firstID: 1)
        #expect(take(&roll, RegisterReply(id: first[0].request.id, outcome: .redirect(nil)), now: time(1)))
        #expect(roll.news(now: time(1000)).isEmpty)
        // The other one has never answered.
        #expect(
            roll.news(now: time(5002)).map(\.text) == [
                "coordinator a:1 does not answer", "coordinator b:1 does not answer",
            ])
        #expect(roll.news(now: time(6000)).isEmpty)
        let second = roll.ask(firstID: 10)
        #expect(take(&roll, RegisterReply(id: second[1].request.id, outcome: .redirect(nil)), now: time(7000)))
        #expect(roll.news(now: time(7001)).map(\.text) == ["coordinator b:1 answers again"])
    }
}
