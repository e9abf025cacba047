import Coordination
import FileSystem
import GraphModel
import Replication
import Testing

@Suite struct ClientWaitsTests {
    private let waits = ClientWaits()
    private let codes = Monitor<[ErrorCode?]>([])

    private func beginCommit() -> ClientWaits.Wait<Result<TransactionID, GraphError>>? {
        waits.beginCommit { [codes] result in
            let code: ErrorCode? = if case .failure(let error) = result { error.code } else { nil }
            codes.withLock { $0.append(code) }
        }
    }

    @Test func onlyACommitThatTheEngineHasTakenIsInDoubt() throws {
        let (taken, queued) = (try #require(beginCommit()), try #require(beginCommit()))
        #expect(taken.take())
        waits.stall()
        #expect(beginCommit() == nil)
        // The engine's thread goes on.
        #expect(!queued.take())
        taken.end(.success(TransactionID(7)))
        #expect(codes.withLock { $0 } == [.outcomeUnknown, .noMaster, .noMaster])

        waits.resume()
        try #require(beginCommit()).end(.success(TransactionID(8)))
        #expect(codes.withLock { $0.count == 4 && $0[3] == nil })
    }

    @Test(arguments: [(Milliseconds(0), 5000), (2000, 200)] as [(Milliseconds, UInt64)])
    func aThreadGetsLessTimeWhenTheDiskHangs(diskHang: Milliseconds, expected: UInt64) {
        let options = ReplicationOptions(member: .init(id: MemberID(1), address: "a:1"), clusterName: "c")
        var watch = StallWatch()
        let stalledAfter = stride(from: 0, to: 10_000 as UInt64, by: 100).first { _ in
            watch.isStalled(in: 1, diskHang: diskHang, after: 100, options)
        }
        #expect(stalledAfter == expected)
        let isStillStalled = watch.isStalled(in: 2, diskHang: diskHang, after: 100, options)
        #expect(!isStillStalled)
    }
}
