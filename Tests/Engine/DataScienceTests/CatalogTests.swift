import DataScience
import GraphModel
import ProcedureAPI
import TestSupport
import Testing

/// Named graphs in a simulated cluster.
@Suite struct CatalogTests {
    /// The graph of one projection: a star whose ids and size tell its number. Every tenth needs several messages.
    private static func pairs(of number: Int) -> [[Int64]] {
        let centre = Int64(number) * 1_000_000
        return (1...Int64(number + (number % 10 == 0 ? 40_000 : 0))).map { [centre, centre + $0] }
    }

    /// What a name stands for.
    private struct State: Hashable {
        /// 0 for no graph.
        var number = 0
        var hasDegrees = false
    }

    private struct Client {
        let cluster: SimulatedCluster
        /// What the name may stand for, given all answers so far.
        var possible: Set<State> = [State()]
        /// What a request that is still under way may make of a state.
        var pending: [(State) -> State] = []
        var term: UInt64 = 1
        var readCount = 0

        mutating func change(_ effect: @escaping (State) -> State, _ body: () throws -> Void) {
            let delayedCount = cluster.delayed.count
            do {
                try body()
                // With an election meanwhile, it has been made in the old register or in the new one.
                let hasElected = cluster.term != term
                possible = Set((hasElected ? possible.union([State()]) : possible).map(effect))
                if hasElected { possible.insert(State()) }
            } catch {
                if cluster.term != term { possible.insert(State()) }
                if (error as? GraphError)?.isRetryable == true { possible.formUnion(possible.map(effect)) }
                if cluster.delayed.count > delayedCount { pending.append(effect) }
            }
            term = cluster.term
        }

        mutating func afterFault() {
            if exchange(&term, with: cluster.term) != cluster.term { possible = [State()] }
        }

        mutating func deliverDelayed() {
            cluster.deliverDelayed()
            for effect in exchange(&pending, with: []) { possible.formUnion(possible.map(effect)) }
        }

        mutating func read(at member: Int) {
            var seen = State()
            do throws(GraphError) {
                let rows = try cluster.run("gds.graph.relationships.stream", [.string("g")], at: member)
                guard case .integer(let centre) = rows[0][0] else { return }
                seen.number = Int(centre / 1_000_000)
                #expect(
                    rows.map { Array($0.prefix(2)) }
                        == CatalogTests.pairs(of: seen.number).map { $0.map(Value.integer) })
                readCount += 1
                let degrees = try cluster.run(
                    "gds.graph.nodeProperty.stream", [.string("g"), .string("degree")], at: member)
                #expect(degrees[0].prefix(2) == [.integer(centre), .float(Double(rows.count))])
                seen.hasDegrees = true
            } catch {
                guard !error.isRetryable, cluster.term == term else { return afterFault() }
                #expect(error.message.contains(seen.number == 0 ? "does not exist" : "has no node property"))
            }
            #expect(possible.contains(seen) || cluster.term != term, "\(seen) is none of \(possible)")
            possible = [seen]
            afterFault()
        }
    }

    @Test(arguments: 0..<12 as Range<UInt64>) func aNameStandsForItsLastGraphOrForNone(seed: UInt64) throws {
        let cluster = try SimulatedCluster(seed: seed)
        cluster.faultChance = seed % 3 == 0 ? 0 : 0.02
        var client = Client(cluster: cluster)
        for number in 1...150 {
            let member = Int.random(in: 0..<3, using: &cluster.random)
            switch Int.random(in: 0..<20, using: &cluster.random) {
            case 0..<4:
                client.change({ $0.number == 0 ? State(number: number) : $0 }) {
                    try cluster.project("g", Self.pairs(of: number), at: member)
                }
            case 4..<6:
                client.change({ State(number: $0.number, hasDegrees: $0.number != 0) }) {
                    try cluster.run(
                        "gds.degree.mutate", [.string("g"), .map(["mutateProperty": .string("degree")])], at: member)
                }
            case 6:
                client.change({ State(number: $0.number) }) {
                    try cluster.run("gds.graph.nodeProperties.drop", [.string("g"), .string("degree")], at: member)
                }
            case 7, 8: client.change({ _ in State() }) { try cluster.run("gds.graph.drop", [.string("g")], at: member) }
            case 9:
                if Bool.random(using: &cluster.random) { cluster.elect() } else { cluster.restart(member) }
                client.afterFault()
            case 10: cluster.tidy(afterSeconds: UInt64.random(in: 0..<600, using: &cluster.random))
            case 11: client.deliverDelayed()
            default: client.read(at: member)
            }
        }
        #expect(client.readCount >= 5)
        cluster.elect()
        cluster.tidy(afterSeconds: 600)
        #expect(cluster.catalogs.allSatisfy { !$0.holdsAnything })
        #expect(cluster.budgets.map(\.byteCount) == [0, 0, 0])
    }

    @Test func aGraphMayTakeHalfOfTheMastersBudget() throws {
        let cluster = try SimulatedCluster(seed: 1)
        cluster.budgets[0].limit = 3 << 20
        try cluster.project("first", Self.pairs(of: 10), at: 1)
        let error = #expect(throws: GraphError.self) { try cluster.project("second", Self.pairs(of: 20), at: 1) }
        #expect(error?.code == .queryMemory && error?.message.contains("drop one") == true)
        try cluster.run("gds.graph.drop", [.string("first")], at: 2)
        #expect(cluster.budgets[0].byteCount == 0)
        try cluster.project("second", Self.pairs(of: 20), at: 1)
    }

    @Test func noRequestTraps() throws {
        let cluster = try SimulatedCluster(seed: 2)
        for budget in cluster.budgets { budget.limit = 8 << 20 }
        var random = SeededGenerator(seed: 3)
        var codes: Set<ErrorCode> = []
        func note(_ body: () throws -> Void) {
            do { try body() } catch { codes.insert((error as? GraphError)?.code ?? .general) }
        }
        for _ in 0..<1500 {
            cluster.damage = { request in
                guard Int.random(in: 0..<8, using: &random) == 0 else { return }
                request[Int.random(in: request.indices, using: &random)] ^= 1 << Int.random(in: 0..<8, using: &random)
            }
            note { try cluster.project("g", Self.pairs(of: 7), at: (cluster.master + 1) % 3) }
            cluster.damage = nil
            for member in 0..<3 {
                note { try cluster.run("gds.graph.list", [], at: member) }
                note { try cluster.run("gds.wcc.stream", [.string("g")], at: member) }
            }
            cluster.elect()
        }
        #expect(codes.isSuperset(of: [.corrupt, .formatVersion, .conflict]))
    }
}
