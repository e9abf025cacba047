import FileSystem
import GraphModel
import Standby
import Storage
import Testing

/// What the simulation's single history cannot have: other histories, other installations, other releases.
@Suite struct FollowerTests {
    /// A standby with one database, and one member whose messages arrive at once.
    private final class Pair {
        var member: ModelMember
        var store: Store
        var isBusy = false
        var source = LinkSource()
        var follower: Follower
        private(set) var status = FollowerStatus()
        /// Without messages and notes.
        private(set) var done: [FollowerAction] = []

        init(_ store: Store, following primary: Store, unproven: Set<DatabaseID> = [], mayFollowLogins: Bool = true) {
            self.store = store
            member = ModelMember([.default: primary])
            var options = Follower.Options(name: "far", addresses: ["a:1"], protocolVersion: 7)
            options.mayFollowLogins = mayFollowLogins
            follower = Follower(options, unproven: unproven)
            follower.connected(to: 0)
        }

        var problem: String { status.databases[.default]?.problem ?? "" }

        func run(steps: Int = 5) throws {
            for _ in 0..<steps {
                member.now = member.now + 100
                for message in source.step(at: member) {
                    try act { follower.receive(message, from: 0, now: member.now, into: &$0) }
                }
                var held = HeldDatabase(name: "neo4j")
                held.storeID = store.storeID
                held.position = store.applied
                held.isBusy = isBusy
                try act { status = follower.plan([.default: held], now: member.now, wallClock: 0, into: &$0) }
            }
        }

        private func act(_ decide: (inout [FollowerAction]) -> Void) throws {
            var actions: [FollowerAction] = []
            decide(&actions)
            for action in actions {
                switch action {
                case .send(let message, _): _ = try source.receive(message)
                case .append(let records, _): try store.take(records)
                case .note: break
                case .copy(let id, _):
                    done.append(action)
                    follower.copied(id, upTo: member.databases[id]?.store.applied.transactionID ?? .zero)
                case .install(let id, _):
                    done.append(action)
                    store = try #require(member.databases[id]).store.copy(to: "copy", on: CrashableFileSystem())
                    try act { follower.installed(id, into: &$0) }
                case .recordUnproven: done.append(action)
                }
            }
        }
    }

    private let primary: History
    private let copy: Store

    init() throws {
        primary = try History()
        try primary.commit()
        copy = try primary.store.copy(to: "standby", on: CrashableFileSystem())
    }

    private func outgrowTheLog() throws {
        for _ in 0..<30 { try primary.commit() }
        try primary.store.checkpoint()
    }

    @Test func aStoreOfAnotherHistoryIsKeptAsItIs() throws {
        try History(copy).commit(nodeCount: 2)
        let end = copy.applied
        for _ in 0..<2 { try primary.commit() }
        let pair = Pair(copy, following: primary.store)
        try pair.run()
        #expect(pair.done == [.recordUnproven([.default])])
        #expect(pair.store.applied == end)
        #expect(pair.problem.contains("another history"))

        // Once the primary cannot tell any more, the store is copied, and the former one set aside.
        try outgrowTheLog()
        try pair.run(steps: 320)
        #expect(
            pair.done.dropFirst() == [
                .copy(.default, source: 0), .install(.default, keepsFormer: true), .recordUnproven([]),
            ])
        #expect(pair.store.applied == primary.store.applied)
        #expect(pair.problem == "")
    }

    @Test(arguments: [0, 1, 5], [0, 2])
    func aLaterTimelineReplacesOnlyAStoreThatHasMore(ownCount: Int, laterCount: Int) throws {
        let own = try History(copy)
        for _ in 0..<ownCount { try own.commit() }
        for _ in 0...laterCount { try primary.store.appendEntry(of: Timeline(1)) }
        let pair = Pair(copy, following: primary.store)
        try pair.run(steps: 10)
        let replacement: [FollowerAction] = [
            .recordUnproven([.default]), .copy(.default, source: 0), .install(.default, keepsFormer: true),
            .recordUnproven([]),
        ]
        #expect(pair.done == (ownCount == 0 ? [] : replacement))
        #expect(pair.store.applied == primary.store.applied)
    }

    /// As the leader of a former primary does, between two looks of its link.
    @Test(arguments: [1, 3]) func aMemberThatTakesAnotherHistoryIsFollowedIntoIt(formerCount: Int) throws {
        let later = try primary.store.copy(to: "later", on: CrashableFileSystem())
        try later.appendEntry(of: Timeline(1))
        for _ in 0..<formerCount { try primary.commit() }
        let pair = Pair(copy, following: primary.store)
        try pair.run()
        #expect(pair.store.applied == primary.store.applied)
        pair.member.databases[.default] = SourceDatabase(later)
        try pair.run(steps: 50)
        #expect(pair.store.applied == later.applied)
    }

    @Test func aMemberOfAnEarlierTimelineIsNotAsked() throws {
        try copy.appendEntry(of: Timeline(1))
        for _ in 0..<3 { try primary.commit() }
        let pair = Pair(copy, following: primary.store)
        try pair.run()
        #expect(pair.done.isEmpty)
    }

    @Test(arguments: [false, true]) func aStoreBehindTheLogIsCopiedAgain(wasThereBefore: Bool) throws {
        try outgrowTheLog()
        let pair = Pair(copy, following: primary.store, unproven: wasThereBefore ? [.default] : [])
        try pair.run()
        #expect(pair.done.prefix(2) == [.copy(.default, source: 0), .install(.default, keepsFormer: wasThereBefore)])
        #expect(pair.status.databases[.default]?.state == .following)
    }

    @Test func aStandbyThatIsAheadWaitsAndItsLagGrows() throws {
        try History(copy).commit()
        let pair = Pair(copy, following: primary.store)
        try pair.run(steps: 50)
        #expect(pair.done.isEmpty)
        #expect(pair.problem.contains("as far as the standby, to tx 2"))
        #expect(pair.status.lag(at: pair.member.now) > 4000)
    }

    @Test(arguments: ["another installation", "upgrade the standby", "auth_enabled"])
    func aMemberThatMustNotBeFollowedIsNamed(remedy: String) throws {
        try primary.commit()
        let pair = Pair(copy, following: primary.store, mayFollowLogins: false)
        switch remedy {
        case "another installation": pair.member.profile.storeID = StoreID(7)
        case "upgrade the standby": pair.member.profile.protocolVersion = 8
        default: pair.member.profile.asksForLogin = true
        }
        try pair.run()
        #expect(pair.problem.contains(remedy))
        #expect(pair.done.isEmpty)
        #expect(pair.store.applied.transactionID == TransactionID(1))
    }

    @Test func aFormerPrimaryThatMayUndoFollowsNoLaterTimeline() throws {
        let promoted = try copy.copy(to: "promoted", on: CrashableFileSystem())
        try promoted.appendEntry(of: Timeline(1))
        let pair = Pair(copy, following: promoted)
        var choice = SourceChoice(.primary)
        choice.mayUndo = true
        pair.follower.choose(choice)
        try pair.run()
        #expect(Timeline(of: pair.store.applied) == .first)
        #expect(pair.problem.contains("promoted after a disaster"))

        pair.follower.choose(SourceChoice(.primary))
        try pair.run(steps: 20)
        #expect(pair.store.applied == promoted.applied)
    }

    @Test func aFirstCopyFromThePrimaryIsServedThoughAnotherMemberHasLess() {
        var options = Follower.Options(name: "far", addresses: ["a:1"], protocolVersion: 7)
        options.memberID = MemberID(1)
        var follower = Follower(options, unproven: [])
        var choice = SourceChoice(.primary)
        choice.members = [MemberID(2): "b:1"]
        follower.choose(choice)
        let now = Instant(nanoseconds: 1 << 40)
        var actions: [FollowerAction] = []
        func plan(after source: Int, offers last: TransactionID) {
            var profile = SourceProfile()
            profile.storeID = StoreID(1)
            let offer = Offer(committed: last, applied: last, released: last, age: 0)
            follower.connected(to: source)
            for message in [
                SourceMessage.profile(profile), .progress(wallClock: 0, changed: [.default: offer], gone: []),
            ] {
                follower.receive(message, from: source, now: now, into: &actions)
            }
            _ = follower.plan([.default: HeldDatabase(name: "neo4j")], now: now, wallClock: 0, into: &actions)
        }
        plan(after: 0, offers: TransactionID(9))
        #expect(actions.contains(.copy(.default, source: 0)))
        follower.copied(.default, upTo: TransactionID(9))
        plan(after: 1, offers: TransactionID(3))
        #expect(actions.contains(.install(.default, keepsFormer: false)))
    }

    @Test func aLinkThatFailsInEverNewWaysIsNotedOnceAMinute() {
        var follower = Follower(Follower.Options(name: "far", addresses: ["a:1"], protocolVersion: 7), unproven: [])
        var actions: [FollowerAction] = []
        for second in UInt64(0)..<150 {
            follower.disconnected(from: 0, reason: "failure \(second)")
            _ = follower.plan([:], now: Instant(nanoseconds: second * 1_000_000_000), wallClock: 0, into: &actions)
        }
        #expect(actions == [0, 60, 120].map { .note(.warning, "the primary at a:1: failure \($0)") })
    }

    @Test func aBusyStoreGetsNoMoreThanTheWindow() throws {
        for _ in 0..<20 { try primary.commit() }
        let pair = Pair(copy, following: primary.store)
        pair.source.windowByteCount = 1
        pair.source.batchByteCount = 1
        pair.isBusy = true
        try pair.run(steps: 30)
        #expect(pair.store.applied.transactionID == TransactionID(2))
        #expect(pair.status.lagTransactions == 19)
        pair.isBusy = false
        try pair.run(steps: 30)
        #expect(pair.store.applied == primary.store.applied)
    }
}
