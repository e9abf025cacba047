import Database
import GraphModel
import JSON
import RESTServer
import Storage
import Synchronization
import TestSupport
import Testing

/// What operators ask of a cluster over HTTP.
@Suite struct ClusterControlTests {
    private final class Control: ClusterControl {
        let asked = Mutex<[MemberID?]>([])
        func switchMaster(to member: MemberID?) async throws(GraphError) -> MemberID {
            asked.withLock { $0.append(member) }
            if member == MemberID(9) { throw GraphError(.argumentError, "there is no member 9") }
            return member ?? MemberID(2)
        }

        let removed = Mutex<[MemberID]>([])
        func takeOver() async throws(GraphError) -> MemberID { MemberID(3) }

        func removeMember(_ member: MemberID) async throws(GraphError) {
            if member == MemberID(9) { throw GraphError(.invalidRequest, "there is no member 9") }
            removed.withLock { $0.append(member) }
        }

        func compareGraphs() async throws(GraphError) -> TransactionID { TransactionID(42) }

        let comparisonWaits = Mutex(0)
        func untilCompared(limit: Milliseconds) async { comparisonWaits.withLock { $0 += 1 } }

        let updates = Mutex(0)
        func pullUpdates(timeout: Milliseconds) async throws(GraphError) { updates.withLock { $0 += 1 } }

        func branchedStores() throws(GraphError) -> [BranchedStore] {
            let last = LogPosition(epoch: Epoch(3), transactionID: TransactionID(77), checksum: 5)
            return [
                BranchedStore(
                    beside: "/data/graph.db", time: 99, storeID: StoreID(7), last: last, master: MemberID(2),
                    byteCount: 12)
            ]
        }
    }

    /// A POST without a body is one that browsers send without asking first.
    @Test func pagesOfOthersDoNotManageTheCluster() async throws {
        let control = Control()
        try await withServer(try FakePipeline(masterStatus()), control: control) { client async throws in
            let requests: [(name: String, body: String?)] = [
                ("switch-master", nil), ("remove-member", #"{"id": 3}"#), ("update", nil), ("checksums", nil),
            ]
            for (name, body) in requests {
                let path = "/db/manage/server/ha/" + name
                let reply = try await client.send(
                    "POST", path, ["Origin: https://evil.example"], body: body, contentType: "text/plain")
                #expect(reply.status == 403, "\(name)")
            }
            #expect(control.asked.withLock { $0.isEmpty } && control.removed.withLock { $0.isEmpty })
            #expect(control.updates.withLock { $0 } == 0)
            #expect(try await client.send("POST", "/db/manage/server/ha/switch-master").status == 200)
        }
    }

    @Test func operatorsRemoveMembersFetchUpdatesAndSeeBranches() async throws {
        let control = Control()
        try await withServer(try FakePipeline(masterStatus()), control: control) { client async throws in
            func remove(_ body: String) async throws -> Int {
                try await client.send("POST", "/db/manage/server/ha/remove-member", body: body).status
            }
            #expect(try await remove(#"{"id":3}"#) == 204)
            #expect(try await remove(#"{"id":9}"#) == 400)
            #expect(try await remove(#"{"id":"3"}"#) == 400)
            #expect(try await remove("{}") == 400)
            let takeOver = "/db/manage/server/ha/take-over"
            #expect(try await client.send("POST", takeOver, body: "{}").status == 400)
            #expect(try await client.send("POST", takeOver, body: #"{"accept_loss":true}"#).text.contains("3"))
            #expect(try await client.send("POST", "/db/manage/server/ha/update").status == 204)
            let branches = try await client.get("/db/manage/server/ha/branched-stores")
            guard case .list(let list) = try JSONParser.parse(branches.body),
                case .map(let branch)? = list.elements.first
            else {
                Issue.record("no list: \(branches.text)")
                return
            }
            #expect(branch["directory"] == .string("/data/graph.db.branched-99"))
            #expect(branch["largest_tx"] == .integer(77))
            #expect(branch["creation_time"] == .integer(99))
            #expect(branch["bytes"] == .integer(12))
        }
        #expect(control.removed.withLock { $0 } == [MemberID(3)])
        #expect(control.updates.withLock { $0 } == 1)
    }

    @Test func comparisonsOfGraphsAreStartedAndShown() async throws {
        let pipeline = try FakePipeline(masterStatus())
        let path = "/db/manage/server/ha/checksums"
        let control = Control()
        try await withServer(pipeline, control: control) { client async throws in
            #expect(try await client.get(path).text == "null")
            #expect(control.comparisonWaits.withLock { $0 } == 0)
            #expect(try await client.get(path + "?wait=true").text == "null")
            #expect(control.comparisonWaits.withLock { $0 } == 1)
            let started = try await client.send("POST", path)
            #expect(started.status == 202 && started.text == "{\n  \"transaction\" : 42\n}")
            var comparison = GraphComparison(
                position: LogPosition(epoch: Epoch(7), transactionID: TransactionID(42), checksum: 1),
                startedAt: 1_700_000_000_123, members: (1...3).map { MemberID($0) }, master: MemberID(1))
            comparison.note(GraphChecksum(0xAB), of: MemberID(1))
            pipeline.set { [comparison] in $0.graphComparison = comparison }
            guard case .map(let running) = try JSONParser.parse(try await client.get(path).body) else {
                Issue.record("no object"); return
            }
            #expect(running["running"] == .boolean(true) && running["duration_ms"] == .null)
            comparison.note(GraphChecksum(0xCD), of: MemberID(3))
            comparison.finish(after: 12)
            pipeline.set { [comparison] in $0.graphComparison = comparison }
            guard case .map(let ended) = try JSONParser.parse(try await client.get(path).body),
                case .list(let list)? = ended["members"]
            else {
                Issue.record("no object")
                return
            }
            #expect(ended["running"] == .boolean(false) && ended["duration_ms"] == .integer(12))
            #expect(ended["transaction"] == .integer(42) && ended["checksum"] == .string("00000000000000ab"))
            let members = list.elements.compactMap { if case .map(let map) = $0 { map } else { nil } }
            #expect(members.map { $0["differs"] } == [.boolean(false), .boolean(false), .boolean(true)])
            #expect(
                members.map { $0["checksum"] } == [.string("00000000000000ab"), .null, .string("00000000000000cd")])
        }
        try await withServer(try FakePipeline(masterStatus())) { client async throws in
            #expect(try await client.send("POST", path).status == 501)
        }
    }

    @Test func switchMasterNamesTheNewMaster() async throws {
        let control = Control()
        try await withServer(try FakePipeline(masterStatus()), control: control) { client async throws in
            func ask(_ body: String) async throws -> Reply {
                try await client.send("POST", "/db/manage/server/ha/switch-master", body: body)
            }
            #expect(try await ask(#"{"to":2}"#).text == "{\n  \"master\" : 2\n}")
            #expect(try await ask("").status == 200)
            #expect(try await ask(#"{"to":9}"#).status == 400)
            #expect(try await ask(#"{"to":"x"}"#).status == 400)
            #expect(try await ask(#"{"to":-1}"#).status == 400)
        }
        #expect(control.asked.withLock { $0 } == [MemberID(2), nil, MemberID(9)])
        try await withServer(try FakePipeline(masterStatus())) { client async throws in
            #expect(try await client.send("POST", "/db/manage/server/ha/switch-master").status == 501)
        }
    }
}
