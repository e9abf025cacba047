import Cypher
import GraphModel
import QueryEngine
import Security
import TestSupport
import Testing

/// Random queries of a user with random privileges: the engine, in all its ways, against the interpreter on a graph without the
/// hidden parts. `MARTLET_RESTRICTED_GRAPHS` is the number of graphs (default 120).
@Suite struct RestrictedDifferentialTests {
    private static let graphCount = environment("MARTLET_RESTRICTED_GRAPHS").flatMap { UInt64($0) } ?? 120
    private static let shareCount: UInt64 = 4
    private static let queriesPerGraph = 20

    /// For rules that random queries hardly ever meet.
    private static let rareReads = [
        "MATCH (n) WHERE EXISTS { (n)--()--(m) WHERE id(m) = 1 } RETURN n.x",
        "MATCH (n) WHERE NOT EXISTS { (n)-->(m:C) WHERE m.x = 1 AND m.s = 'a' } RETURN n.x",
    ]
    private static let rareWrites = [
        "MATCH (n:A) SET n.y = COUNT { (n)--() } RETURN n.y",
        "MATCH (:A)-[*1..2]->(n) SET n:C",
        "MATCH (a:A), (b:B) MERGE (a)-[:T]->(b) RETURN count(*)",
    ]
    /// With so many graphs, every rule must have been part of a comparison.
    private static let graphCountForAllRules: UInt64 = 1000

    private struct Outcome {
        var disagreements: [String] = []
        var countWithRows = 0
        var fired: Set<PlanRule> = []
    }

    private static func ask(seed: UInt64, omitting check: AccessCheck? = nil, into outcome: inout Outcome) throws {
        var generator = QueryGenerator(seed: seed)
        // A hidden property stays hidden when its user sets it, which a copy cannot show.
        let mayWrite = seed % 3 == 0
        let privileges = mayWrite ? RandomPrivileges(&generator, keys: []) : RandomPrivileges(&generator)
        let run = try DifferentialRun(seed: seed, &generator, privileges: privileges, omitting: check)
        var questions: [(text: String, dialect: Dialect, writes: Bool)] = rareReads.map { ($0, .cypher9, false) }
        for number in 0..<queriesPerGraph {
            let dialect: Dialect = number % 8 == 4 ? .cypher18 : .cypher9
            let writes = mayWrite && number % 3 == 2
            let clauses =
                dialect == .cypher18
                ? generator.manualQuery(writes: writes)
                : number % 2 == 1 ? generator.joinQuery(writes: writes) : generator.query(writes: writes)
            questions.append((clauses.joined(separator: " "), dialect, writes))
        }
        if mayWrite { questions += rareWrites.map { ($0, .cypher9, true) } }
        for (text, dialect, writes) in questions {
            switch run.check(text, dialect: dialect, writes: writes) {
            case .agree(let rowCount, let fired) where rowCount > 0 || rareWrites.contains(text):
                outcome.countWithRows += 1
                outcome.fired.formUnion(fired)
            case .disagree(let difference):
                let commands = privileges.commands.joined(separator: "\n")
                outcome.disagreements.append(
                    "seed \(seed): \(text)\n\(difference)\n\(commands)\nleave\n\(run.graphText)")
            default: break
            }
        }
    }

    @Test(arguments: 0..<shareCount) func aRestrictedUserGetsTheAnswersOfTheVisiblePart(share: UInt64) throws {
        var outcome = Outcome()
        let limit = RunLimit()
        for (index, seed) in stride(from: share, to: Self.graphCount, by: Int(Self.shareCount)).enumerated() {
            guard limit.allowsMore(after: index, atLeast: 5), outcome.disagreements.count < 3 else { break }
            try Self.ask(seed: seed, into: &outcome)
        }
        for disagreement in outcome.disagreements { Issue.record("\(disagreement)") }
        #expect(outcome.countWithRows > 10)
        if Self.graphCount >= Self.graphCountForAllRules {
            #expect(Set(PlanRule.allCases).subtracting(outcome.fired) == [])
        }
    }

    @Test func aSkippedFilterIsFound() throws {
        var outcome = Outcome()
        for seed in 0..<20 as Range<UInt64> where outcome.disagreements.isEmpty {
            try Self.ask(seed: seed, omitting: .filter, into: &outcome)
        }
        #expect(!outcome.disagreements.isEmpty)
    }
}
