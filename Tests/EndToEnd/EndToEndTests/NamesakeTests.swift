import FileSystem
import Glibc
import GraphModel
import TestSupport
import Testing
import Tools

extension EndToEnd {
    /// Real processes of which two have one `ha.server_id`, and of which too few are left.
    @Suite(.serialized) struct NamesakeTests {
        /// A copy of a member's configuration with addresses of its own, in a directory of its own.
        private func copyConfiguration(of member: LocalCluster.Member, to directory: String) throws -> String {
            let ports = try freePorts(3)
            let own = [
                "ha.server": "127.0.0.1:\(ports[0])", "online_backup_port": "\(ports[1])",
                "org.neo4j.server.webserver.port": "\(ports[2])", "server.bolt.listen_address": "127.0.0.1:0",
            ]
            let fileSystem = POSIXFileSystem()
            try fileSystem.createDirectory(directory)
            let lines = String(decoding: try fileSystem.readAll(member.configurationPath), as: UTF8.self).split(
                separator: "\n"
            )
            .map(String.init)
            .filter { line in !line.hasPrefix("ha.coordinator=") && !line.hasPrefix("ha.agent_check_port=") }
            .map { line in own.first { line.hasPrefix($0.key + "=") }.map { "\($0.key)=\($0.value)" } ?? line }
            let path = directory + "/martlet.properties"
            try fileSystem.replace(path, with: Array((lines.joined(separator: "\n") + "\n").utf8))
            return path
        }

        @Test func aServerWithACopiedIDIsRefusedAndNoWriteIsLost() async throws {
            let cluster = try await TestCluster("namesake")
            do {
                let master = try cluster.master()
                let slave = try #require(cluster.members.first { $0.id != master.id })
                let configuration = try copyConfiguration(of: slave, to: cluster.directory + "/new")
                let refused = try Program.run(["server", "console", "--config", configuration])
                #expect(refused.status != 0)
                #expect(refused.output.contains("member \(slave.id) is at work at"), "\(refused.output)")
                #expect(refused.output.contains("ha.server_id"), "\(refused.output)")
                #expect(cluster.logLines(slave).contains { $0.contains("has ha.server_id=\(slave.id), too") })
                for number in 0..<5 {
                    #expect(try cluster.client(master.httpPort).cypher("CREATE (n:Paid {i: \(number)})").status == 200)
                }
                try await cluster.stopAndCompareStores()
            } catch {
                await cluster.stop(keep: true)
                throw error
            }
            await cluster.stop()
        }

        /// The coordinators live on machines of their own; of three members the master and a slave are lost.
        @Test func theLastMemberTakesOverOnAnOperatorsWord() async throws {
            let cluster = try await TestCluster("last", memberCount: 3)
            do {
                let master = try cluster.master()
                let others = cluster.members.filter { $0.id != master.id }
                let (lost, survivor) = (others[0], others[1])
                #expect(try cluster.client(master.httpPort).cypher("CREATE (n:W {key: 1})").status == 200)
                try cluster.waitUntilEqual()
                // Their coordinators live on: only the members' part is lost, as with coordinators apart.
                for member in [master, lost] {
                    cluster.signal(member, SIGKILL)
                    try waitUntil("member \(member.id) has ended") { member.process == nil }
                }
                let coordinators = try [master, lost].map { member in
                    try ChildProcess.start(
                        TestCluster.program, ["coordinator", "console", "--config", member.configurationPath],
                        outputPath: member.directory + "/coordinator.log", detached: false)
                }
                defer { for process in coordinators { process.kill9() } }
                let command = ["cluster", "take-over", "--from", survivor.httpAddress]
                try waitUntil("the survivor says for whom it waits") {
                    cluster.logLines(survivor).contains { $0.contains("no master can be elected") }
                }
                let status = try cluster.client(survivor.httpPort).request("GET", "/hastatus")
                #expect(status.text.contains("no master can be elected"), "\(status.text)")
                let asked = try Program.run(command)
                #expect(asked.status != 0 && asked.output.contains("nothing was changed"), "\(asked.output)")
                #expect(!cluster.isMaster(survivor))
                let told = try Program.run(command + ["--yes"])
                #expect(told.status == 0 && told.output.contains("\(survivor.id)"), "\(told.output)")
                let client = cluster.client(survivor.httpPort)
                #expect(try client.cypher("CREATE (n:W {key: 2})").status == 200)
                #expect(try client.rows("MATCH (n:W) RETURN count(n)") == [[.integer(2)]])
            } catch {
                await cluster.stop(keep: true)
                throw error
            }
            await cluster.stop()
        }
    }
}
