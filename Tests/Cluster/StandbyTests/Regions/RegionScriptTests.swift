import GraphModel
import Standby
import Storage
import TestSupport
import Testing

/// Two real clusters without faults by chance, at the moments that random schedules seldom meet.
@Suite struct RegionScriptTests {
    private static func begin(seed: UInt64, _ brokenRule: RegionWorld.BrokenRule? = nil) throws -> RegionOperator {
        var shape = RegionWorld.Shape(seed: seed, brokenRule: brokenRule, createdCount: 2)
        shape.topology = Allocation.Topology(primaryCount: 1, secondaryCount: 0)
        let world = try RegionWorld(shape)
        let user = RegionOperator(world)
        try #require(world.advance(60_000, untilEvery: 250) { world.masterStores(in: 0)?.count == 4 })
        // The standby gets its copies, and then all databases have had clients for half a second.
        world.advance(2000)
        world.advance(1000) { world.isLull }
        world.advance(1000) { !world.isLull }
        world.advance(500)
        return user
    }

    @Test func aSwitchAndTheWayBackReplaceNoStore() async throws {
        let user = try Self.begin(seed: 1)
        for _ in 0..<2 {
            #expect(await user.runSwitch())
            user.world.advance(3000)
        }
        user.world.finish(withPrimary: user.primary)
        user.world.expectNoViolation()
        #expect(user.world.counts.keys.sorted() == ["first copies", "switches"])
    }

    @Test func aSeedRepeatsItsRun() async throws {
        var histories: [[Int64]] = []
        for _ in 0..<2 {
            let user = try Self.begin(seed: 2)
            await user.switchSides()
            user.world.advance(2000)
            histories.append(user.world.history.acknowledged.map(\.mark))
        }
        #expect(histories[0] == histories[1] && !histories[0].isEmpty)
    }

    @Test(arguments: RegionWorld.BrokenRule.allCases)
    func aRuleHoldsAndItsBreachIsNoticed(_ rule: RegionWorld.BrokenRule) async throws {
        for seed: UInt64 in 1...40 {
            let broken = try await Self.provoke(rule, try Self.begin(seed: seed, rule))
            guard let violation = broken.violation else { continue }
            print("\(rule), seed \(seed): \(violation)")
            return try await Self.provoke(rule, try Self.begin(seed: seed)).expectNoViolation()
        }
        Issue.record("no seed has noticed \(rule)")
    }

    private static func provoke(_ rule: RegionWorld.BrokenRule, _ user: RegionOperator) async throws -> RegionWorld {
        let world = user.world
        switch rule {
        case .confirmsWithoutSync:
            // The primary loses power and its link as it steps down. The switch is undone without the standby.
            user.beforeRequest = { request in
                guard case .stepDown = request else { return }
                world.when({ world.regions[0].contains { $0.record != nil } }) {
                    user.killedAt = world.now
                    world.isSevered = true
                    world.inject(.powerFailure, at: world.regions[0][0])
                }
            }
            #expect(await !user.runSwitch())
            user.location = world.regions[0][0]
            world.advance(8000)
            _ = await user.runSwitch(undoes: true)
            world.isSevered = false
        case .cutsLogsAfterDisaster:
            // The last writes get to no standby. The only holder of a database returns after its cluster has stepped down.
            let catalog = try #require(world.regions[0][0].answering as? RegionMember).catalog
            let holder = try #require(
                world.regions[0].first { catalog[.firstCreated]?.allocation?.contains($0.id) == true })
            world.isSevered = true
            world.advance(300)
            await user.surviveDisaster(losesPower: true, outage: 1000)
            holder.isLost = true
            world.advance(20_000) { world.regions[0].contains { $0.record != nil } }
            holder.isLost = false
        case .forgetsLaterTimeline:
            // The new primary is lost too, as soon as it has fenced the former one.
            await user.surviveDisaster(losesPower: false, outage: 1000)
            world.advance(10_000) { world.regions[0].contains { $0.record != nil } }
            await user.surviveDisaster(losesPower: false, outage: 1000)
        }
        world.finish(withPrimary: user.primary)
        return world
    }
}

extension RegionWorld {
    fileprivate func when(_ holds: @escaping () -> Bool, _ work: @escaping () -> Void) {
        if holds() { work() } else { after(1) { [unowned self] in when(holds, work) } }
    }
}
