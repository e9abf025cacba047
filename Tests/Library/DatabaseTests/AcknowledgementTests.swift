import Database
import GraphModel
import Replication
import Storage
import Testing

/// A commit that is known to have succeeded is not called unknown because a lease has only just begun.
@Suite(.serialized, .timeLimit(.minutes(5))) struct AcknowledgementTests {
    private func makeMembers() async throws -> TestMembers {
        try await TestMembers {
            $0.writeTimeout = 120_000
            $0.syncTimeout = 120_000
        }
    }

    /// Commits a node at `origin`, and returns once all have it in their logs. The master hears no acknowledgement.
    ///
    /// The stream gets the error for the client. It is asked for on the member's thread: no client can be faster.
    private func commitUnheard(at origin: TestMembers.Member, in members: TestMembers) async throws
        -> AsyncStream<GraphError?>
    {
        let master = try #require(members.master)
        let database = origin.database
        // Reserves ids.
        _ = try await database.write { tx throws(GraphError) in try tx.createNode() }
        let stores = try members.all.map { try $0.member.readableStore() }
        let mastersStore = try master.member.readableStore()
        let before = mastersStore.last.transactionID

        let own = try origin.member.readableStore()
        let transaction = own.beginWrite(origin.member.reserve)
        defer { transaction.close() }
        _ = try transaction.createNode()
        let writeSet = try transaction.finish()

        members.deafen(master) { mastersStore.last.transactionID > before }
        let (errors, continuation) = AsyncStream.makeStream(of: GraphError?.self)
        origin.member.commit(writeSet) { outcome in
            switch outcome {
            case .success(let transactionID): continuation.yield(database.refusalToAcknowledge(transactionID))
            case .failure(let error): continuation.yield(error)
            }
            continuation.finish()
        }
        await members.until { stores.allSatisfy { $0.last.transactionID > before } }
        return errors
    }

    @Test func aSlaveThatBecomesMasterAnswersWhatItHadForwarded() async throws {
        let members = try await makeMembers()
        let master = try #require(members.master)
        // Of equal logs, that of the highest id wins.
        let heir = try #require(members.slaves.last)
        let errors = try await commitUnheard(at: heir, in: members)
        let forwarded = try heir.member.readableStore().last.transactionID
        await members.kill(master)
        for await error in errors { #expect(error == nil) }

        // The same holds whenever the new master seems to have no lease, as it does until its first one is published.
        await members.until { heir.database.status.isWritableMaster }
        members.deafen(heir) { true }
        await members.until { !heir.member.mayAcknowledge() }
        #expect(heir.database.refusalToAcknowledge(forwarded) == nil)
        await members.close()
    }

    @Test func aMasterThatRegainsItsLeaseAnswersWhatHadWaited() async throws {
        let members = try await makeMembers()
        let master = try #require(members.master)
        let errors = try await commitUnheard(at: master, in: members)
        await members.until { !master.member.mayAcknowledge() }
        members.endDeafness()
        for await error in errors { #expect(error == nil) }
        await members.close()
    }

    @Test func aMasterWithoutALeaseDoesNotAnswerForItsOwnCommit() async throws {
        let members = try await makeMembers()
        let master = try #require(members.master)
        let written = try await master.database.write { tx throws(GraphError) in try tx.createNode() }
        let transactionID = try #require(written.transactionID)
        members.deafen(master) { true }
        await members.until { !master.member.mayAcknowledge() }
        #expect(master.database.refusalToAcknowledge(transactionID)?.code == .outcomeUnknown)
        await members.close()
    }
}
