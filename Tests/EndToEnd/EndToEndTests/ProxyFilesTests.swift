import FileSystem
import TestSupport
import Testing
import Tools

extension EndToEnd {
    /// HAProxy with the files of `cluster-configs`, that of `docker` and that of `martlet cluster run`, in front of members that
    /// fail as a test wants it.
    @Suite(.serialized) struct ProxyFilesTests {
        /// Names of directories, and `run` for what `martlet cluster run` writes.
        static let files = ["small", "medium", "large", "docker", "run"]
        private static let master = "/hastatus/master"

        /// HAProxy before mock members, the first of them master.
        private final class Stage {
            let members: [MockMember]
            let writePort: Int
            let readPorts: [Int]
            /// Whether members are asked for their weight.
            let hasAgent: Bool
            private let stopProxy: () -> Void

            init(_ name: String) throws {
                if name == "run" {
                    var options = LocalCluster.Options()
                    options.directory = try TestCluster.temporaryDirectory("proxy")
                    options.usesFreePorts = true
                    let cluster = try LocalCluster(options)
                    members = try cluster.members.map {
                        try MockMember(port: $0.httpPort, agentPort: try freePorts(1)[0])
                    }
                    writePort = cluster.writePort
                    readPorts = [cluster.readPort]
                    hasAgent = false
                    stopProxy = {
                        cluster.kill()
                        try? waitUntil("HAProxy has ended") { cluster.proxy == nil }
                        removeTree(cluster.options.directory)
                    }
                    try #require(try cluster.startProxy(), "HAProxy is not installed")
                } else {
                    let set = try ConfigurationSet(name)
                    members = try (1...(name == "medium" ? 5 : 3)).map {
                        let agentPort = name == "docker" ? try freePorts(1)[0] : set.port(7490 + $0)
                        return try MockMember(port: set.httpPort($0), agentPort: agentPort)
                    }
                    writePort = set.writePort
                    readPorts = name == "docker" ? [set.readPort] : [set.readPort, set.shardedPort]
                    hasAgent = name != "docker"
                    stopProxy = { set.stop() }
                    try set.startProxy()
                }
                for (index, member) in members.enumerated() {
                    member.state.withLock { $0.statuses[index == 0 ? ProxyFilesTests.master : "/hastatus/slave"] = 200 }
                }
            }

            func stop() {
                stopProxy()
                for member in members { member.close() }
            }

            /// Returns once HAProxy knows what members answer now. A check is taken in before the next one of its backend
            /// begins, and two backends may ask for the same.
            func waitForChecks() throws {
                let before = members.map { member in member.state.withLock { ($0.checks, $0.agentChecks) } }
                for (member, (checks, agentChecks)) in zip(members, before) {
                    try waitUntil("HAProxy has looked at every member") {
                        member.state.withLock { state in
                            let hasAsked = [ProxyFilesTests.master, "/hastatus/slave", "/hastatus/read"].allSatisfy {
                                (state.checks[$0] ?? 0) >= (checks[$0] ?? 0) + 4
                            }
                            return hasAsked && (!hasAgent || state.agentChecks >= agentChecks + 2)
                        }
                    }
                }
            }

            /// The `X-Request-Id` of all requests that came.
            var requestIDs: [String] { members.flatMap { member in member.state.withLock { $0.requestIDs } } }
        }

        private func onStage(_ name: String, _ body: (Stage) throws -> Void) throws {
            let stage = try Stage(name)
            defer { stage.stop() }
            try stage.waitForChecks()
            try body(stage)
        }

        /// What becomes of a request at the address for writes that is under way while something happens to the master.
        private func outcome(_ stage: Stage, while change: (inout MockMember.State) -> Void) throws -> Int {
            let master = stage.members[0]
            let port = stage.writePort
            let status = Monitor(Int?.none)
            let client = DedicatedThread(name: "test-client") {
                let answer = try? BlockingHTTPClient(port: port).request("POST", "/held", body: "{}")
                status.withLock { $0 = answer?.status ?? 0 }
                status.signal()
            }
            defer {
                master.release()
                client.join()
            }
            try waitUntil("the request has reached the master") { master.state.withLock { !$0.requestIDs.isEmpty } }
            master.state.withLock { change(&$0) }
            try stage.waitForChecks()
            master.release()
            return status.wait { (status: inout Int?) -> Int? in status } ?? 0
        }

        @Test(arguments: files) func aRequestForAReadIsSentAgainUnderTheSameID(_ name: String) throws {
            try onStage(name) { stage in
                for port in stage.readPorts {
                    for own in ["", "mine"] {
                        // Slaves take turns: one of the next requests goes to the one that leaves it without an answer.
                        stage.members[1].state.withLock { $0.silentRequests = 1 }
                        var ids: [String] = []
                        for _ in 0..<20 where ids.count < 2 {
                            for member in stage.members { member.state.withLock { $0.requestIDs = [] } }
                            let headers = own.isEmpty ? [:] : ["X-Request-Id": own]
                            let client = BlockingHTTPClient(port: port)
                            let answer = try client.request("POST", "/db/data/node", body: "{}", headers: headers)
                            #expect(answer.status == 200)
                            ids = stage.requestIDs
                        }
                        #expect(ids.count == 2, "it was not sent again")
                        #expect(Set(ids).count == 1 && ids.first != "", "\(ids)")
                        #expect(own.isEmpty || ids.first == own, "\(ids)")
                    }
                }
            }
        }

        @Test(arguments: files) func aWriteAtItsAddressIsNotSentAgain(_ name: String) throws {
            try onStage(name) { stage in
                stage.members[0].state.withLock { $0.silentRequests = 1 }
                let client = BlockingHTTPClient(port: stage.writePort)
                let answer = try client.request("POST", "/db/data/node", body: "{}")
                #expect(answer.status == 502)
                #expect(stage.requestIDs == [""])
            }
        }

        @Test(arguments: files) func oneLostCheckCutsNoRequest(_ name: String) throws {
            try onStage(name) { stage in
                let status = try outcome(stage) { $0.silentChecks[Self.master] = 1 }
                #expect(status == 200)
            }
        }

        @Test(arguments: files) func whoIsNoLongerMasterFinishesItsRequests(_ name: String) throws {
            try onStage(name) { stage in
                let status = try outcome(stage) { $0.statuses[Self.master] = 404 }
                #expect(status == 200)
            }
        }

        @Test(arguments: files) func aSilentMemberIsCutOff(_ name: String) throws {
            try onStage(name) { stage in
                let status = try outcome(stage) { $0.silentChecks[Self.master] = .max }
                #expect(status == 502)
            }
        }

        @Test(arguments: files) func membersThatLagBehindStillServe(_ name: String) throws {
            try onStage(name) { stage in
                // Neither master nor slave: all that is left is the backend with the agent's weights.
                for member in stage.members {
                    member.state.withLock {
                        $0.agentLine = "ready up 1%\n"
                        $0.statuses = [Self.master: 404, "/hastatus/slave": 404, "/hastatus/read": 200]
                    }
                }
                try stage.waitForChecks()
                for port in [stage.writePort] + stage.readPorts {
                    #expect(try BlockingHTTPClient(port: port).request("GET", "/anything").status == 200)
                }
            }
        }
    }
}
