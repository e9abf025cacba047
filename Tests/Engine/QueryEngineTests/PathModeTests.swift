import GraphModel
import QueryTestSupport
import TestSupport
import Testing

/// ACYCLIC and REPEATABLE ELEMENTS, against a search that lists every walk.
struct PathModeTests {
    private struct Walk {
        var nodes: [Int]
        var edges: [Int] = []

        var isAcyclic: Bool { Set(nodes).count == nodes.count }
        var text: String { "\(nodes) | \(edges)" }
    }

    private static let columns = "RETURN [n IN nodes(p) | n.i], [r IN relationships(p) | r.i]"

    private func walks(_ edges: [(from: Int, to: Int)], nodeCount: Int, lengths: ClosedRange<Int>) -> [Walk] {
        var level = (0..<nodeCount).map { Walk(nodes: [$0]) }
        var all = level
        for _ in 0..<lengths.upperBound {
            level = level.flatMap { walk in
                edges.indices.filter { edges[$0].from == walk.nodes.last }.map {
                    Walk(nodes: walk.nodes + [edges[$0].to], edges: walk.edges + [$0])
                }
            }
            all += level
        }
        return all.filter { lengths.contains($0.edges.count) }
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func eachModeGivesItsWalks(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let nodeCount = 5
        let edges = (0..<9).map { _ in
            (
                from: Int.random(in: 0..<nodeCount, using: &generator),
                to: Int.random(in: 0..<nodeCount, using: &generator)
            )
        }
        let graph = try Graph("UNWIND range(0, \(nodeCount - 1)) AS i CREATE (:N {i: i})")
        for (index, edge) in edges.enumerated() {
            try graph.run("MATCH (a {i: \(edge.from)}), (b {i: \(edge.to)}) CREATE (a)-[:R {i: \(index)}]->(b)")
        }
        let patterns: [(String, ClosedRange<Int>, step: Int)] = [
            ("()-[*0..4]->()", 0...4, 1), ("()-->{2,4}()", 2...4, 1), ("()-->()-->{0,2}()-->()", 2...4, 1),
            ("()(()-->()-->()){1,2}()", 2...4, 2), ("()-->()-->()", 2...2, 1),
            ("()-[r WHERE r.i >= 0]->{1,3}()", 1...3, 1),
        ]
        for (pattern, lengths, step) in patterns {
            let all = walks(edges, nodeCount: nodeCount, lengths: lengths).filter {
                $0.edges.count.isMultiple(of: step)
            }
            let acyclic = all.filter(\.isAcyclic)
            let comment: Comment = "\(pattern), seed \(seed)"
            #expect(
                try graph.sorted("MATCH REPEATABLE ELEMENTS p = \(pattern) \(Self.columns)")
                    == all.map(\.text).sorted(), comment)
            #expect(
                try graph.sorted("MATCH p = ACYCLIC \(pattern) \(Self.columns)") == acyclic.map(\.text).sorted(),
                comment)
            #expect(
                try graph.lines("MATCH REPEATABLE ELEMENTS \(pattern) RETURN count(*)") == ["\(all.count)"], comment)
            #expect(try graph.lines("MATCH ACYCLIC \(pattern) RETURN count(*)") == ["\(acyclic.count)"], comment)
            #expect(try graph.lines("RETURN COUNT { ACYCLIC \(pattern) }") == ["\(acyclic.count)"], comment)
            #expect(try graph.lines("RETURN COUNT { REPEATABLE ELEMENTS \(pattern) }") == ["\(all.count)"], comment)
            let endCount = Set(acyclic.map { [$0.nodes.first, $0.nodes.last] }).count
            #expect(
                try graph.lines("MATCH SHORTEST 1 ACYCLIC PATH \(pattern) RETURN count(*)") == ["\(endCount)"], comment)
            #expect(try graph.lines("RETURN COUNT { ANY ACYCLIC \(pattern) }") == ["\(endCount)"], comment)
            let trails = try graph.sorted("MATCH p = \(pattern) \(Self.columns)")
            for mode in ["TRAIL", "WALK"] {
                #expect(try graph.sorted("MATCH p = \(mode) \(pattern) \(Self.columns)") == trails)
            }
        }
    }

    @Test func anUnnamedAcyclicPathIsNoColumn() throws {
        let graph = try Graph("CREATE (a:A)-[:R]->(b), (a)-[:R]->(b)")
        #expect(try graph.lines("MATCH ACYCLIC (a:A)-->+() WITH DISTINCT * RETURN count(*)") == ["1"])
        #expect(try graph.run("MATCH ACYCLIC (a:A)-->+() RETURN *").columns == ["a"])
    }

    @Test func anAcyclicSearchTurnsBackAtItsOwnNodes() throws {
        // There are 16 paths from one node, and millions of trails.
        let graph = try Graph("UNWIND range(1, 4) AS i CREATE (:N {i: i})")
        try graph.run("MATCH (a:N), (b:N) UNWIND CASE a WHEN b THEN range(1, 6) ELSE [1] END AS i CREATE (a)-[:R]->(b)")
        #expect(try graph.lines("MATCH ACYCLIC (:N {i: 1})-->*() RETURN count(*)") == ["16"])
    }

    @Test func aRepeatableRelationshipMayHaveItsNameTwice() throws {
        let graph = try Graph("CREATE (b), (:A {i: 1})-[:R]->(b), (:A {i: 2})-[:R]->(b)")
        #expect(
            try graph.sorted("MATCH REPEATABLE ELEMENTS (a)-[r]->()<-[r]-(c) RETURN a.i, c.i") == ["1 | 1", "2 | 2"])
    }

    @Test(
        arguments: [
            ("MATCH REPEATABLE ELEMENTS ()-->+() RETURN 1", "upper bound"),
            ("MATCH REPEATABLE ELEMENTS ACYCLIC ()-->() RETURN 1", "contradicts ACYCLIC"),
            ("MATCH REPEATABLE ELEMENTS shortestPath((a)-[*1..2]->(b)) RETURN 1", "no shortestPath"),
            ("CREATE ACYCLIC ()-[:R]->()", "is matched"),
        ])
    func contradictionsAreRefused(query: String, message: String) throws {
        #expect(try Graph().error(query)?.message.contains(message) == true)
    }
}
