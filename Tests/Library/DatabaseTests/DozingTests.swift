import Database
import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// The chores of an idle store doze, and whatever can bring them work wakes them.
@Suite(.timeLimit(.minutes(5))) struct DozingTests {
    /// A chore that is never due, and dozes for good unless it is woken.
    private final class Sleeper: Sendable {
        private let chore = Chore(ChoreCrew(name: "test-doze", intervalNanoseconds: 1_000_000))
        private let lookCount = Monitor(0)

        init(_ store: Store, while quiet: QuietState) {
            var quiet = quiet
            quiet.dozeNanoseconds = 3_600_000_000_000
            chore.start(on: { store }, dozing: quiet) { [lookCount] _ in
                lookCount.withLock { $0 += 1 }
                return false
            } _: { _ in
                Chore.nextRound
            }
        }

        deinit { chore.stop() }

        /// A dozing chore is asked once.
        func expectToBeWoken(by event: () throws -> Void) async throws {
            try await eventually("it has been asked") { lookCount.withLock { $0 > 0 } }
            #expect(lookCount.withLock { $0 } == 1)
            try event()
            try await eventually("it is asked at every round") { lookCount.withLock { $0 > 3 } }
        }
    }

    @Test func aCommitWakesThem() async throws {
        let store = try makeSmallStore()
        let committer = try LocalCommitter(store)
        try await Sleeper(store, while: .atRest).expectToBeWoken {
            let transaction = committer.begin()
            _ = try transaction.createNode(labels: ["N"])
            try committer.commitAndWait(transaction)
        }
        try store.checkpoint()
        #expect(store.isAtRest)
    }

    @Test func aWaitForALockWakesThem() async throws {
        let test = try TestDatabase()
        let sleeper = Sleeper(test.store, while: .withoutLockWaits)
        let holder = try test.database.beginInteractive(.init())
        try await holder.run { transaction throws(GraphError) in try transaction.acquireWriteLock(on: NodeID(0)) }
        var waiter: Task<Void, any Error>?
        try await sleeper.expectToBeWoken {
            waiter = Task.detached { [database = test.database] in
                _ = try await database.write { transaction throws(GraphError) in
                    try transaction.acquireWriteLock(on: NodeID(0))
                }
            }
        }
        try holder.rollBack()
        try await waiter?.value
    }

    @Test(arguments: [false, true]) func closingTheStoreWakesThem(watchesLocks: Bool) async throws {
        let store = try makeSmallStore()
        try await Sleeper(store, while: watchesLocks ? .withoutLockWaits : .atRest).expectToBeWoken { store.close() }
    }
}
