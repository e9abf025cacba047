import Database
import FileSystem
import GraphModel
import JSON
import RESTServer
import Storage
import TestSupport
import Testing

@Suite struct StatusTests {
    private static let paths = [
        "/hastatus/master", "/hastatus/slave", "/hastatus/read", "/hastatus/available", "/db/manage/server/ha/master",
        "/db/manage/server/ha/slave", "/db/manage/server/ha/available",
    ]

    /// Status and body of every path, and that HEAD and OPTIONS agree with GET.
    private func answers(_ client: HTTPClient) async throws -> [String] {
        var result: [String] = []
        for path in Self.paths {
            let reply = try await client.get(path)
            result.append("\(reply.status) \(reply.text)")
            for method in ["HEAD", "OPTIONS"] {
                #expect(try await client.send(method, path).status == reply.status, "\(method) \(path)")
            }
        }
        return result
    }

    @Test func aMasterTakesWritesAndReads() async throws {
        try await withServer(try FakePipeline(masterStatus())) { client async throws in
            #expect(
                try await answers(client) == [
                    "200 true", "404 false", "200 true", "200 true", "200 true", "404 false", "200 master",
                ])
        }
    }

    @Test func aSlaveTakesReads() async throws {
        try await withServer(try FakePipeline(slaveStatus())) { client async throws in
            #expect(
                try await answers(client) == [
                    "404 false", "200 true", "200 true", "200 true", "404 false", "200 true", "200 slave",
                ])
        }
    }

    @Test func memberWithoutMasterStillServesReads() async throws {
        let pipeline = try FakePipeline(slaveStatus())
        pipeline.set {
            $0.role = .pending; $0.masterID = nil
        }
        try await withServer(pipeline) { client async throws in
            #expect(
                try await answers(client) == [
                    "404 false", "200 true", "200 true", "200 true", "404 false", "200 true", "200 slave",
                ])
        }
    }

    @Test func masterWithoutQuorumIsNoMaster() async throws {
        let pipeline = try FakePipeline(masterStatus())
        pipeline.set { $0.isWritableMaster = false }
        try await withServer(pipeline) { client async throws in
            #expect(try await client.get("/hastatus/master").status == 404)
            #expect(try await client.get("/hastatus/read").status == 200)
        }
    }

    @Test func aMemberWithoutStoreRefusesEverything() async throws {
        let pipeline = try FakePipeline(DatabaseStatus(mode: .ha, role: .pending), hasStore: false)
        try await withServer(pipeline) { client async throws in
            #expect(
                try await answers(client) == [
                    "404 false", "404 false", "404 false", "503 false", "404 false", "404 false", "404 UNKNOWN",
                ])
            // What the status promises holds: requests fail, with a word on when to come back.
            let reply = try await client.get("/db/data/node/0")
            #expect(reply.status == 503)
            #expect(reply["retry-after"] == "1")
            #expect(reply["x-error-code"] == "Neo.TransientError.General.DatabaseUnavailable")
            #expect(try await client.send("POST", "/db/data/node").status == 503)
            // A member that copies a store is well: nobody should restart it.
            #expect(try await client.get("/health").status == 200)
        }
    }

    @Test func aDrainingMemberTakesNothingNew() async throws {
        let nothing = ["404 false", "404 false", "404 false", "503 false", "404 false", "404 false", "404 UNKNOWN"]
        let pipeline = try FakePipeline(masterStatus())
        pipeline.set { $0.isDraining = true }
        try await withService(pipeline) { client, _ async throws in
            #expect(try await answers(client) == nothing)
            #expect(try await client.get("/health").status == 503)
        }
        try await withService(try FakePipeline(slaveStatus())) { client, service async throws in
            service.drain()
            #expect(try await answers(client) == nothing)
            // What comes all the same is still answered.
            #expect(try await client.get("/db/data/node/0").status == 200)
        }
    }

    @Test func aSingleServerCountsAsMaster() async throws {
        try await withServer { client async throws in
            #expect(
                try await answers(client) == [
                    "200 true", "404 false", "200 true", "200 true", "200 true", "404 false", "200 master",
                ])
            #expect(try await client.get("/db/manage/server/ha/members").text == "[ ]")
            #expect(try await client.get("/hastatus/master")["x-ha-role"] == nil)
            let reply = try await client.send("POST", "/db/manage/server/ha/switch-master", body: #"{"to":1}"#)
            #expect(reply.status == 409)
            #expect(reply.text.contains("\"code\" : \"Neo.ClientError.Cluster.NotAMember\""))
        }
    }

    @Test func aMemberThatLagsTooFarIsLeftOut() async throws {
        let pipeline = try FakePipeline(slaveStatus())
        pipeline.set {
            $0.lag = 500; $0.lagTransactions = 20
        }
        try await withServer(pipeline) { client async throws in
            for path in ["/hastatus/slave", "/hastatus/read"] {
                for (query, status) in [
                    ("?max_lag_ms=500", 200), ("?max_lag_ms=499", 404), ("?max_lag_tx=20", 200),
                    ("?max_lag_tx=19", 404),
                    ("?max_lag_ms=500&max_lag_tx=0", 404), ("?other=1", 200), ("?max_lag_ms=soon", 400),
                ] {
                    #expect(try await client.get(path + query).status == status, "\(query)")
                }
            }
        }
    }

    @Test func theFullStatusHasEveryField() async throws {
        let pipeline = try FakePipeline(masterStatus())
        pipeline.set {
            $0.applied = LogPosition(epoch: Epoch(7), transactionID: TransactionID(41), checksum: 0xFFFF_FFFF_FFFF_FFFF)
            $0.problem = "a \"word\""
            $0.roleSince = 1_700_000_000_123
            $0.protocolVersion = 3
            $0.fetched = .init(logByteCount: 815, storeCopyByteCount: 4711)
        }
        try await withServer(pipeline) { client async throws in
            let reply = try await client.get("/hastatus")
            #expect(reply.status == 200)
            guard case .map(let map) = try JSONParser.parse(reply.body) else { Issue.record("no object"); return }
            #expect(map["role"] == .string("master"))
            #expect(map["mode"] == .string("HA"))
            #expect(map["epoch"] == .integer(7))
            #expect(map["server_id"] == .integer(1))
            #expect(map["problem"] == .string("a \"word\""))
            #expect(map["since"] == .string("2023-11-14T22:13:20.123Z"))
            #expect(map["last_update"] == .null)
            #expect(map["version"] == .string(martletVersion))
            let commit: Value = if let martletCommit { .string(martletCommit) } else { .null }
            #expect(map["commit"] == commit)
            #expect(map["protocol_version"] == .integer(3))
            guard case .map(let fetched)? = map["fetched"] else { Issue.record("no bytes"); return }
            #expect(fetched["log_bytes"] == .integer(815) && fetched["copy_bytes"] == .integer(4711))
            #expect(map["sync_set"] == .list([.integer(1), .integer(2)]))
            guard case .map(let applied)? = map["applied"] else { Issue.record("no position"); return }
            #expect(applied["checksum"] == .string("ffffffffffffffff"))
            guard case .list(let members)? = map["members"], case .map(let member)? = members.elements.first else {
                Issue.record("no members")
                return
            }
            #expect(member["acknowledged_tx"] == .integer(41))
            #expect(member["http_address"] == .string("127.0.0.1:7475"))
            #expect(try await client.get("/db/manage/server/ha/members").text.hasPrefix("[ {\n  \"id\" : 2,"))
        }
    }

    @Test func theAgentReportWeighsByLag() {
        func line(_ change: (inout DatabaseStatus) -> Void = { _ in }) -> String {
            var status = slaveStatus()
            change(&status)
            return AgentReport.line(status, isDraining: false)
        }
        #expect(AgentReport.line(masterStatus(), isDraining: false) == "ready up 100%\n")
        #expect(line() == "ready up 100%\n")
        for (lag, weight) in [(99, 100), (100, 90), (1000, 50), (9000, 10), (99_000, 1), (10_000_000, 1)] {
            #expect(line { $0.lag = Milliseconds(UInt64(lag)) } == "ready up \(weight)%\n", "\(lag) ms")
        }
        #expect(line { $0.lag = Milliseconds(.max) } == "ready up 1%\n")
        #expect(
            line {
                $0.role = .pending; $0.masterID = nil
            } == "ready up 100%\n")
        #expect(line { $0.isReadable = false } == "down\n")
        #expect(line { $0.isDraining = true } == "drain\n")
        #expect(AgentReport.line(masterStatus(), isDraining: true) == "drain\n")
        #expect(AgentReport.line(DatabaseStatus(mode: .ha, role: .pending), isDraining: true) == "drain\n")
    }

    @Test func answersCarryRoleEpochAndBookmark() async throws {
        var options = RESTService.Options()
        options.isClustered = true
        let pipeline = try FakePipeline(masterStatus())
        try await withServer(pipeline, options) { client async throws in
            let write = try await client.send("POST", "/db/data/node")
            #expect(write["x-ha-role"] == "master")
            #expect(write["x-ha-epoch"] == "7")
            #expect(write["x-ha-tx"] == "1")
            #expect(try await client.get("/nothing")["x-ha-role"] == "master")
            // Of the commit, whatever this member has heard since.
            pipeline.setCommitEpoch(Epoch(9))
            #expect(try await client.send("POST", "/db/data/node")["x-ha-epoch"] == "9")
            #expect(try await client.get("/db/data/node/0")["x-ha-epoch"] == "7")

            #expect(try await client.get("/db/data/node/0", ["X-HA-Tx: 1"]).status == 200)
            pipeline.setWaitsAnswer(false)
            let late = try await client.get("/db/data/node/0", ["X-HA-Tx: 99"])
            #expect(late.status == 503)
            #expect(late["x-error-code"] == "Neo.TransientError.Transaction.BookmarkTimeout")
            #expect(try await client.get("/db/data/node/0", ["X-HA-Tx: latest"]).status == 400)

            #expect(try await client.get("/db/data/node/0", ["X-HA-Read: linearizable"]).status == 200)
            pipeline.setLinearizable(false)
            #expect(try await client.get("/db/data/node/0", ["X-HA-Read: linearizable"]).status == 503)
            #expect(try await client.get("/db/data/node/0", ["X-HA-Read: sometimes"]).status == 400)
        }
    }

    @Test func faultsOfWritesHaveTheirStatus() async throws {
        let pipeline = try FakePipeline(masterStatus())
        try await withServer(pipeline) { client async throws in
            for (code, status) in [
                (ErrorCode.noQuorum, 503), (.noMaster, 503), (.outcomeUnknown, 504), (.storageIO, 500),
                (.readOnly, 403),
            ] {
                pipeline.failCommits(GraphError(code, "said the test"))
                let reply = try await client.send("POST", "/db/data/node")
                #expect(reply.status == status)
                #expect(reply["retry-after"] == (status == 503 ? "1" : nil))
                #expect(reply["x-error-code"] == code.name)
                #expect(reply["x-ha-tx"] == nil)
            }
        }
    }

    @Test func metricsTellWhatTheProcessUses() async throws {
        var options = RESTService.Options()
        options.resourceUsage = {
            var usage = ResourceUsage()
            (usage.processorSeconds, usage.openFileCount, usage.availableDiskByteCount) = (1.5, 7, 4096)
            return usage
        }
        try await withServer(options) { client async throws in
            let page = try await client.get("/metrics").text
            for line in ["process_cpu_seconds_total 1.5", "process_open_fds 7", "martlet_available_disk_bytes 4096"] {
                #expect(page.contains(line + "\n"), "\(line)")
            }
        }
    }

    @Test func metricsCountRequestsAndErrors() async throws {
        try await withServer { client async throws in
            _ = try await client.send("POST", "/db/data/node")
            _ = try await client.get("/db/data/node/0")
            _ = try await client.get("/db/data/node/77")
            _ = try await client.get("/nothing")
            let page = try await client.get("/metrics")
            #expect(page["content-type"]?.hasPrefix("text/plain; version=0.0.4") ?? false)
            for line in [
                "martlet_nodes 2", "martlet_applied_transaction 1", "martlet_role{role=\"master\"} 1",
                "martlet_http_writes_committed_total 1",
                "martlet_http_requests_total{route=\"/db/data/node/{id}\",status=\"200\"} 1",
                "martlet_http_requests_total{route=\"/db/data/node/{id}\",status=\"404\"} 1",
                "martlet_http_requests_total{route=\"unknown\",status=\"404\"} 1",
                "martlet_http_request_seconds_count{route=\"/db/data/node/{id}\"} 2",
                "martlet_http_errors_total{code=\"Neo.ClientError.Request.NotFound\"} 1",
            ] {
                #expect(page.text.contains(line + "\n"), "\(line)")
            }
        }
    }
}
