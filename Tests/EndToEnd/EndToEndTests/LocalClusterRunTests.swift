import FileSystem
import Glibc
import TestSupport
import Testing
import Tools

extension EndToEnd {
    /// `martlet cluster run` and `stop`, as people type them.
    @Suite(.serialized) struct LocalClusterRunTests {
        @Test func aMemberThatCannotStartLeavesTheOthersAlone() throws {
            let directory = try TestCluster.temporaryDirectory("run")
            func run() throws -> Program.Outcome {
                try Program.run(["cluster", "run", "--dir", directory, "--free-ports", "--detach", "--no-proxy"])
            }
            defer {
                _ = try? Program.run(["cluster", "stop", "--dir", directory])
                removeTree(directory)
            }
            let first = try run()
            #expect(first.status == 0, "\(first.output)")
            #expect(first.output.contains("HAProxy is not used (--no-proxy)"), "\(first.output)")
            let cluster = try LocalCluster(existing: directory)
            let before = cluster.members.map { $0.process?.processID }
            #expect(!before.contains(nil))
            func others() -> [Int32?] { cluster.members.dropFirst().map { $0.process?.processID } }

            // Member 1 dies, and somebody else has its port.
            cluster.members[0].process?.kill9()
            try waitUntil("member 1 has ended") { cluster.members[0].process == nil }
            let other = try MockMember(port: cluster.members[0].httpPort, agentPort: try freePorts(1)[0])
            let second = try run()
            #expect(second.status == 1)
            #expect(second.output.contains("member 1 has ended"), "\(second.output)")
            #expect(second.output.contains("What ran before goes on: member 2, 3"), "\(second.output)")
            #expect(cluster.members[0].process == nil)
            #expect(others() == Array(before.dropFirst()))

            other.close()
            let third = try run()
            #expect(third.status == 0, "\(third.output)")
            #expect(others() == Array(before.dropFirst()))
            #expect(cluster.members[0].process != nil)
            #expect(try Program.run(["cluster", "stop", "--dir", directory]).status == 0)
            #expect(cluster.members.allSatisfy { $0.process == nil })
        }
    }
}
