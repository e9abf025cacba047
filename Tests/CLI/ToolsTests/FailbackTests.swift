import JSON
import Testing
import Tools

@Suite struct FailbackTests {
    /// A member that is not master, with the priorities that it has heard of.
    private func view(priorities: [Int]) throws -> ClusterTool.MemberView {
        let members = zip(1..., priorities).map { #"{"id": \#($0), "priority": \#($1)}"# }
        let status = #"{"master": false, "members": [\#(members.joined(separator: ", "))]}"#
        return ClusterTool.MemberView(
            httpAddress: "", id: nil, status: try JSONParser.parse(Array(status.utf8)), problem: nil)
    }

    @Test func theWarningDoesNotWaitUntilTheNewMasterSaysThatItIsOne() throws {
        let views = [try view(priorities: [0, 0, 0]), try view(priorities: [1, 0, 0])]
        let warning = ClusterTool.warningOfFailback(after: #"{"master": 2}"#, views)
        #expect(warning?.hasSuffix("martlet cluster drain 1") == true)
        #expect(ClusterTool.warningOfFailback(after: #"{"master": 1}"#, views) == nil)
    }
}
