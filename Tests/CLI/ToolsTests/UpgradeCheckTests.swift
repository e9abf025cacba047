import GraphModel
import JSON
import Testing
import Tools

@Suite struct UpgradeCheckTests {
    private func view(_ id: Int64, _ status: String?) throws -> ClusterTool.MemberView {
        ClusterTool.MemberView(
            httpAddress: "10.0.0.\(id):7474", id: id, status: try status.map { try JSONParser.parse(Array($0.utf8)) },
            problem: status == nil ? "refused" : nil)
    }

    private func status(_ id: Int, isMaster: Bool = false, protocolVersion: Int = 2, problem: String = "null") -> String
    {
        """
        {"mode": "HA", "server_id": \(id), "master": \(isMaster), "version": "0.1.0", "commit": "1d91f95a0c3e",
         "protocol_version": \(protocolVersion), "cluster_version": 1, "sync_set": [1, 2, 3], "problem": \(problem),
         "members": [{"id": 4, "slave_only": true}]}
        """
    }

    @Test func theMasterComesLast() throws {
        let report = UpgradeCheck.report([
            try view(1, status(1, isMaster: true)), try view(2, status(2)), try view(3, status(3)),
            try view(4, status(4)),
        ])
        #expect(report.isReady, "\(report.lines)")
        #expect(report.lines.contains("member 1: 0.1.0 (1d91f95a0c3e)"))
        #expect(report.lines.contains { $0.contains("of member 2, 3, 4, one after the other") }, "\(report.lines)")
        #expect(report.lines.contains { $0.contains("switch-master --to 2, and replace that of 1") })
    }

    /// The cluster's version is 1 here. To advise that would switch off what the members use.
    @Test(arguments: [2, 4]) func theWayBackKeepsTheVersionOfTheMembers(version: Int) throws {
        let views = try (1...3).map { try view(Int64($0), status($0, isMaster: $0 == 1, protocolVersion: version)) }
        let lines = UpgradeCheck.report(views).lines
        #expect(lines.contains { $0.contains("ha.protocol_version=\(version)") }, "\(lines)")
        #expect(lines.contains { $0.hasPrefix("below 4") } == (version < 4))
    }

    @Test func whatStandsInTheWayIsNamed() throws {
        let report = UpgradeCheck.report([
            try view(1, status(1, isMaster: true, problem: "\"no majority\"")), try view(2, nil),
            try view(3, status(3, protocolVersion: 0)), try view(5, status(5)),
        ])
        #expect(!report.isReady)
        let problems = report.lines.filter { $0.hasPrefix("NO ") }
        #expect(problems.count == 4, "\(report.lines)")
        #expect(problems[0].contains("member 2 does not answer"))
        #expect(problems[1].contains("member 5 is behind"))
        #expect(problems[2].contains("member 1: no majority"))
        #expect(problems[3].contains("member 3 speaks older messages"))
    }

    @Test func aSingleServerNeedsNoOrder() throws {
        let report = UpgradeCheck.report([try view(1, #"{"mode": "SINGLE"}"#)])
        #expect(report.isReady && report.lines.last?.hasPrefix("a single server: ") == true)
    }
}
