import GraphModel
import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// Coordinators that are away are missed only when the master dies: somebody has to say so before.
    @Suite(.serialized) struct CoordinatorWatchTests {
        @Test func membersSayThatTheCoordinatorsAreAway() throws {
            let set = try ConfigurationSet("medium")
            defer { set.stop() }
            try set.startAll(members: 1...3, coordinators: 1...3)
            func problem(_ member: Int) -> String? {
                if case .string(let text)? = set.status(member)?["problem"] { return text.text }
                return nil
            }
            #expect((1...3).allSatisfy { problem($0) == nil })

            // One of three is no majority.
            for coordinator in 1...2 { set.signal("coordinator\(coordinator)", SIGKILL) }
            for member in 1...3 {
                try waitUntil("member \(member) says so") {
                    problem(member)?.hasPrefix("no majority of the coordinators has answered since ") ?? false
                }
            }
            #expect(try set.client(set.writePort).cypher("CREATE (n:Still)").status == 200)
            #expect(try set.client(set.httpPort(1)).request("GET", "/health").status == 200)

            // Each is shown for itself.
            try waitUntil("the status names those that are away") {
                guard case .list(let coordinators)? = set.status(1)?["coordinators"] else { return false }
                let answering = coordinators.elements.map { entry -> Bool in
                    if case .map(let map) = entry { map["answers"] == .boolean(true) } else { false }
                }
                return answering == [false, false, true]
            }

            try set.startCoordinator(1)
            for member in 1...3 { try waitUntil("member \(member) is content") { problem(member) == nil } }
        }
    }
}
