import Coordination
import GraphModel
import RESTServer
import ServerRuntime
import Testing

/// The decisions behind a first restore, a rolling restart, and the warning of a store without a volume.
@Suite struct DeploymentTests {
    private func register(hosts: [UInt32], announced: [UInt32: UInt64]) -> ClusterRegister {
        var register = ClusterRegister()
        register.hosts = hosts.map { MemberID($0) }
        for (id, store) in announced {
            register.setMember(ClusterRegister.Member(id: MemberID(id), address: "m\(id):1", storeID: StoreID(store)))
        }
        return register
    }

    @Test func onlyTheWordOfAllMakesAClusterEmpty() {
        func verdict(_ register: ClusterRegister?, silent: [String] = []) -> FoundingProbe.Verdict {
            FoundingProbe.verdict(register, silent: silent, own: MemberID(1))
        }
        let empty = register(hosts: [1, 2, 3], announced: [2: 0, 3: 0])
        #expect(verdict(empty) == .isEmpty)
        #expect(verdict(empty, silent: ["c:1"]) == .waits(for: "the coordinator at c:1"))
        #expect(verdict(nil) == .waits(for: "a leader of the coordinators"))
        #expect(verdict(register(hosts: [1, 2, 3], announced: [2: 0])) == .waits(for: "member 3"))
        #expect(verdict(register(hosts: [1, 2, 3], announced: [4: 7]), silent: ["c:1"]) == .hasData)
        var founded = empty
        founded.storeID = StoreID(7)
        #expect(verdict(founded, silent: ["c:1"]) == .hasData)
    }

    @Test func aClaimKeepsOthersOutUntilItEnds() {
        let start = Instant(nanoseconds: 1_000_000_000)
        var claim = MaintenanceClaim()
        func take(_ token: String, for lifetime: Milliseconds, after time: Milliseconds) -> Bool {
            claim.take(token, description: "run " + token, for: lifetime, now: start + time)
        }
        #expect(take("a", for: 100, after: 0))
        #expect(!take("b", for: 100, after: 99) && !take("b", for: 0, after: 99))
        #expect(take("a", for: 100, after: 99) && !take("b", for: 100, after: 198))
        #expect(take("b", for: 100, after: 199))
        #expect(claim.holder(now: start + 200) == "run b")
        #expect(take("b", for: 0, after: 200))
        #expect(claim.holder(now: start + 200) == nil)
    }

    @Test(
        arguments: [
            ("/srv/graph /data", "/data/graph.db", nil),
            ("/volumes/graph/_data /data", "/data/graph.db", nil),
            ("/srv/graph /data", "/database/graph.db", "no volume"),
            ("/volumes/ID/_data /data", "/data/graph.db", "anonymous"),
            ("/volumes/ID/_data /data; /srv/graph /data/databases/a", "/data/graph.db", "anonymous"),
            ("/volumes/ID/_data /data; /srv/graph /data/graph.db", "/data/graph.db", nil),
            ("/srv/graph /my\\040data", "/my data/graph.db", nil),
        ] as [(String, String, String?)])
    func aStoreThatGoesWithItsContainerIsNamed(mounts: String, location: String, words: String?) {
        let lines = ["/ /"] + mounts.replacing("ID", with: String(repeating: "0f", count: 32)).split(separator: "; ")
        let risk = MountTable(lines.map { "1 2 0:3 \($0) rw - ext4 /dev/sda rw\n" }.joined()).risk(toStoreAt: location)
        #expect(words.map { risk?.contains($0) == true } ?? (risk == nil), "\(risk ?? "no risk")")
    }
}
