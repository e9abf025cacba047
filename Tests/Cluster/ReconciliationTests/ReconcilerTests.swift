import FileSystem
import GraphModel
import Reconciliation
import Replication
import Storage
import Testing

/// Single passes, for what the simulator's members cannot have: files of earlier releases, failing actions, and many databases.
@Suite struct ReconcilerTests {
    private final class Site: DatabaseSite {
        var now = Instant(nanoseconds: 1 << 40)
        var reconciler = Reconciler()
        /// The actions that throw.
        var failing: Set<String> = []
        private var performed: [String] = []

        func perform(_ action: ReconcilerAction) throws(GraphError) {
            let name = String("\(action)".prefix { $0 != "(" })
            if !["confirmCatalog", "passOn", "note"].contains(name) { performed.append(name) }
            if failing.contains(name) { throw GraphError(.storageIO, "\(name) fails") }
        }

        /// The names of the actions of one pass.
        func pass(_ entries: [DatabaseEntry], isAlone: Bool = false, _ adjust: (inout SiteState) -> Void = { _ in })
            throws -> [String]
        {
            var catalog = Catalog()
            for entry in entries { try catalog.set(entry) }
            var state = SiteState(
                catalog, at: TransactionID(1), layout: .init(location: "graph.db"), now: now, wallClock: 0)
            if !isAlone {
                var cluster = ClusterState(ownID: MemberID(1), leaseTime: 1000)
                cluster.members = [1, 2].map { Allocator.Member(MemberID($0)) }
                cluster.joinedSince = now
                cluster.isCatalogCurrent = true
                state.cluster = cluster
            }
            adjust(&state)
            performed = []
            var reconciler = reconciler
            _ = runPass(of: &reconciler, on: state, .all)
            self.reconciler = reconciler
            return performed
        }
    }

    private static let id = DatabaseID.firstCreated

    private static func entry(_ state: DatabaseEntry.State, number: UInt64 = 0) -> DatabaseEntry {
        var entry = DatabaseEntry(DatabaseID(id.rawValue + number), name: "tenant\(number)", state)
        entry.createdAt = 7
        entry.keptUntil = .max
        return entry
    }

    private static func store(_ owner: DatabaseFiles.Owner, hasMemberState: Bool = true) -> DatabaseFiles {
        var files = DatabaseFiles()
        files.owner = owner
        files.hasStore = true
        files.hasMemberState = hasMemberState
        return files
    }

    @Test(
        arguments: [
            (.online, true, ["adopt", "open", "start", "offer"]),
            (.online, false, ["adopt", "open", "start", "offer"]),
            (.stopped, false, ["adopt"]), (.creating, true, ["adopt", "open", "start"]),
            (.creating, false, ["setAside"]),
            (.destroyed, true, ["condemn"]), (.destroyed, false, ["setAside"]),
        ] as [(DatabaseEntry.State, Bool, [String])])
    func aStoreWithoutAnIdentity(state: DatabaseEntry.State, hasMemberState: Bool, expected: [String]) throws {
        let files = Self.store(.unrecorded, hasMemberState: hasMemberState)
        #expect(try Site().pass([Self.entry(state)]) { $0.files[Self.id] = files } == expected)
    }

    @Test(arguments: [DatabaseEntry.State.creating, .online, .stopped, .dropped, .destroyed])
    func aStandbyOpensOnlyWhatIsOnlineAndCommitsNothing(state: DatabaseEntry.State) throws {
        let actions = try Site().pass([Self.entry(state)], isAlone: true) { site in
            site.isStandby = true
            site.mayChangeCatalog = false
        }
        #expect(actions == (state == .online ? ["claim", "open", "start", "offer"] : []))
    }

    @Test(arguments: [DatabaseEntry.State.creating, .online, .stopped, .dropped, .destroyed], [false, true])
    func anotherDatabasesStoreIsSetAsideOnlyByACurrentCatalog(state: DatabaseEntry.State, isCurrent: Bool) throws {
        let actions = try Site().pass([Self.entry(state)]) { site in
            site.files[Self.id] = Self.store(.recorded(StoreIdentity(Self.id, createdAt: 6)))
            site.cluster?.isCatalogCurrent = isCurrent
        }
        #expect(actions == (isCurrent ? ["setAside"] : []))
    }

    @Test(arguments: [DatabaseEntry.State.online, .destroyed])
    func aStoreWhoseIdentityCannotBeReadIsLeftAlone(state: DatabaseEntry.State) throws {
        let (site, error) = (Site(), GraphError(.corrupt, "torn"))
        #expect(
            try site.pass([Self.entry(state)], isAlone: true) { $0.files[Self.id] = Self.store(.unreadable(error)) }
                == [])
        #expect(site.reconciler.errors[Self.id] == (state == .online ? error : nil))
    }

    @Test func aStoreOfAnEarlierReleaseIsServedFromAFullDisk() throws {
        let site = Site()
        site.failing = ["adopt"]
        let actions = try site.pass([Self.entry(.online)]) { $0.files[Self.id] = Self.store(.unrecorded) }
        #expect(actions.last == "offer" && site.reconciler.errors.isEmpty)
    }

    @Test func noStoreIsMadeBeforeItsIdentityIsOnTheDisk() throws {
        let site = Site()
        site.failing = ["claim"]
        #expect(try site.pass([Self.entry(.creating)]) == ["claim", "close"])
    }

    @Test func aDiskThatCannotBeListedStillLetsDatabasesClose() throws {
        let entries = [Self.entry(.destroyed), Self.entry(.online, number: 1)]
        let actions = try Site().pass(entries, isAlone: true) { site in
            site.open[Self.id] = OpenDatabase(entries[0], openedAt: site.now)
            site.filesError = GraphError(.storageIO, "no list")
        }
        #expect(actions == ["close"])
    }

    @Test(arguments: [false, true]) func onlyAMemberTriesAgainByItself(isAlone: Bool) throws {
        let (site, entry) = (Site(), Self.entry(.online))
        site.failing = ["open"]
        func tries() throws -> Bool {
            try site.pass([entry], isAlone: isAlone) { $0.files[Self.id] = Self.store(.recorded(entry.identity)) }
                .contains("open")
        }
        #expect(try tries() && !tries())
        site.now = site.now + 1000
        #expect(try tries() == !isAlone)
        site.reconciler.retry(Self.id)
        #expect(try tries())
    }

    @Test func aMemberCopiesThreeStoresAtATime() throws {
        let actions = try Site().pass((0..<10).map { Self.entry(.online, number: $0) })
        #expect(actions.count { $0 == "open" } == 3)
    }

    @Test(arguments: [1000, 1003]) func theCatalogKeepsAThousandEndsForAMemberThatIsAway(count: UInt64) throws {
        let entries = (0..<count).map { Self.entry(.destroyed, number: $0) }
        let actions = try Site().pass(entries) { site in
            site.cluster?.isCatalogMaster = true
            site.cluster?.retired = Set(entries.map(\.id))
        }
        #expect(actions.count == count - 1000)
    }

    @Test func everyChangeOfAnIdentityFileIsNoticed() throws {
        let identity = StoreIdentity(DatabaseID(3), createdAt: 1_800_000_000_000)
        let bytes = identity.encode()
        #expect(try StoreIdentity(decoding: bytes) == identity)
        for index in bytes.indices {
            var changed = bytes
            changed[index] ^= 1
            #expect(throws: MalformedBytes.self) { try StoreIdentity(decoding: changed) }
            #expect(throws: MalformedBytes.self) { try StoreIdentity(decoding: Array(bytes[..<index])) }
        }
    }
}
