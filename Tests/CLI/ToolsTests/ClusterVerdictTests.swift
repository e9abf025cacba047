import JSON
import Testing
import Tools

@Suite struct ClusterVerdictTests {
    /// - Parameter statuses: the fields of each member beside the common ones; nil for one that does not answer.
    private func verdict(host: String = "10.0.0.1", _ statuses: String?...) throws -> ClusterVerdict {
        let members = (1...3).map { #"{"id": \#($0), "zone": "z\#($0)", "bolt_address": "\#(host):7687"}"# }
        let common = """
            "mode": "HA", "readable": true, "lag_ms": 0, "version": "0.4.0", "sync_set": [1, 2, 3],
            "members": [\(members.joined(separator: ", "))]
            """
        return ClusterVerdict(
            try zip(1..., statuses).map { id, fields in
                ClusterTool.MemberView(
                    httpAddress: "\(host):7474", id: id,
                    status: try fields.map { try JSONParser.parse(Array("{\(common), \($0)}".utf8)) },
                    problem: fields == nil ? "refused" : nil)
            })
    }

    private let master = #""role": "master", "master": true, "master_id": 1, "writable": true"#
    private let slave = #""role": "slave", "master": false, "master_id": 1, "writable": true"#

    private func stopped(_ summary: String, masterID: String) -> String {
        """
        "role": "pending", "master_id": \(masterID), "writable": false, "problem": "\(summary)!",
        "obstacle": {"summary": "\(summary)", "next_step": "mend \(summary)"}
        """
    }

    @Test func aClusterThatIsWell() throws {
        let verdict = try verdict(master, slave, slave)
        #expect(verdict.isWell)
        #expect(
            verdict.text == """
                writes: accepted, member 1 is master
                reads: served by 3 of 3 members

                member  role    zone  mode  in sync set  lag ms  version  HTTP           Bolt
                1       master  z1    -     yes          0       0.4.0    10.0.0.1:7474  10.0.0.1:7687
                2       slave   z2    -     yes          0       0.4.0    10.0.0.1:7474  10.0.0.1:7687
                3       slave   z3    -     yes          0       0.4.0    10.0.0.1:7474  10.0.0.1:7687
                """)
    }

    @Test func aDatabaseIsStoppedIfNoMemberKnowsItsMaster() throws {
        func lacking(_ names: String...) -> String {
            #", "databases_without_master": [\#(names.map { #"{"name": "\#($0)"}"# }.joined(separator: ", "))]"#
        }
        #expect(try verdict(master + lacking(), slave + lacking("sales"), slave).isWell)
        let verdict = try verdict(master + lacking("sales"), slave + lacking("sales", "staff"), slave)
        #expect(!verdict.isWell && verdict.text.hasPrefix("writes: stopped in sales; accepted in the rest\n"))
        #expect(verdict.text.contains("next: start the members that are down"))
    }

    @Test func aWarningOfOneMemberIsShownAndOneOfAllOnce() throws {
        let (common, own) = (#", "warning": "one zone""#, #", "warning": "one zone; a stray store""#)
        let verdict = try verdict(master + common, slave + common, slave + own)
        #expect(verdict.isWell)
        #expect(verdict.text.hasSuffix("\n\nwarning: one zone\nwarning: member 3: a stray store"))
    }

    @Test func aMemberThatIsAwayFailsTheCheckWhileWritesGoOn() throws {
        let verdict = try verdict(master, slave, nil)
        #expect(!verdict.isWell && verdict.text.hasPrefix("writes: accepted"))
        #expect(verdict.text.hasSuffix("next: start member 3, or mend the network to it"))
    }

    @Test func theMasterKnowsBestWhyWritesAreStopped() throws {
        let text = try verdict(stopped("no master", masterID: "null"), stopped("no quorum", masterID: "2"), nil).text
        #expect(text.hasPrefix("writes: stopped, no quorum\n") && text.hasSuffix("next: mend no quorum"), "\(text)")
    }

    @Test(arguments: [
        ("no_master", 2, "next: ask again in a few seconds"), ("no_master", 1, "next: its own advice"),
        ("no_store", 2, "next: start the coordinator at c3:"), ("no_store", 3, "next: its own advice"),
    ])
    func theNextStepDependsOnTheCoordinators(code: String, answeringCount: Int, expected: String) throws {
        let coordinators = (1...3).map { #"{"address": "c\#($0)", "answers": \#($0 <= answeringCount)}"# }
        let pending = """
            "role": "pending", "writable": false, "coordinators": [\(coordinators.joined(separator: ", "))],
            "obstacle": {"code": "\(code)", "summary": "stopped", "next_step": "its own advice"}
            """
        let text = try verdict(pending, pending, nil).text
        #expect(text.contains(expected), "\(text)")
    }

    @Test func membersOfAnEarlierReleaseAreJudgedByTheirRoles() throws {
        let slave = #""role": "slave", "master": false"#
        #expect(try verdict(#""role": "master", "master": true"#, slave, slave).isWell)
        #expect(try verdict(nil, slave, slave).text.hasPrefix("writes: stopped, no master\n"))
    }

    @Test func longNamesAndProblemsFitAHundredColumns() throws {
        let problem = slave + #", "problem": "\#(String(repeating: "a long story ", count: 30))""#
        let text = try verdict(host: "martlet-0.martlet-members.default.svc.cluster.local", master, problem, nil).text
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 100 } && text.contains("local:7687"), "\(text)")
    }
}
