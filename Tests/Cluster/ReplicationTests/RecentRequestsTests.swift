import GraphModel
import Replication
import Testing

@Suite struct RecentRequestsTests {
    private let member = MemberID(2)
    private let outcome = ReplicationMessage.CommitOutcome.committed(TransactionID(7), Epoch(1))

    /// A commit that is taken for new is ordered.
    @Test(arguments: [5, .max - 100, (1 << 40) - 100] as [UInt64])
    func aCommitThatHasComeIsNeverNewAgain(first: UInt64) {
        var requests = RecentRequests()
        let ids = (0..<3 * RecentRequests.rememberedCountMaximum).map { first &+ UInt64($0) }
        for id in ids {
            #expect(requests.knowledge(of: id, from: member) == .new)
            _ = requests.begin(id, from: member)
            if id != first { requests.answer(id, of: member, outcome) }
        }
        #expect(ids.allSatisfy { requests.knowledge(of: $0, from: member) != .new })
        #expect(requests.knowledge(of: first, from: member) == .underWay)
        #expect(requests.knowledge(of: ids[1], from: member) == .forgotten)
        #expect(requests.knowledge(of: ids[ids.count - 1], from: member) == .answered(outcome))
        #expect(requests.knowledge(of: first, from: MemberID(3)) == .new)
    }

    /// A large commit is still on its way, while thousands of later ones come and go.
    @Test(arguments: [5, .max - 100] as [UInt64]) func aCommitThatIsStillOpenIsNotForgotten(large: UInt64) {
        var requests = RecentRequests()
        let later = (1...3 * RecentRequests.rememberedCountMaximum).map { large &+ UInt64($0) }
        requests.keep(from: large, of: member)
        for id in later.dropLast() {
            _ = requests.begin(id, from: member)
            requests.answer(id, of: member, outcome)
        }
        #expect(requests.knowledge(of: large, from: member) == .new)

        let last = later[later.count - 1]
        requests.keep(from: last, of: member)
        _ = requests.begin(last, from: member)
        requests.answer(last, of: member, outcome)
        #expect(requests.knowledge(of: later[200], from: member) == .forgotten)
    }
}
