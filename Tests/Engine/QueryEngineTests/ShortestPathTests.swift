import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

@Suite struct ShortestPathTests {
    @Test func shortestPathFindsOneAndAllShortestPathsEach() throws {
        let graph = try Graph(
            """
            CREATE (a:N {n: 'a'}), (b:N {n: 'b'}), (c:N {n: 'c'}), (d:N {n: 'd'}), (e:N {n: 'e'}),
                (a)-[:R]->(b), (a)-[:R]->(c), (b)-[:R]->(d), (c)-[:R]->(d), (c)-[:R]->(d), (d)-[:S]->(e), (e)-[:R]->(a)
            """)
        func lengths(_ pattern: String, _ from: String, _ to: String) throws -> [String] {
            try graph.sorted(
                "MATCH (x:N {n: '\(from)'}), (y:N {n: '\(to)'}) MATCH p = \(pattern) RETURN [n IN nodes(p) | n.n] AS way"
            )
        }
        #expect(try lengths("shortestPath((x)-[*]->(y))", "a", "d").count == 1)
        #expect(try lengths("allShortestPaths((x)-[*]->(y))", "a", "d") == ["[a, b, d]", "[a, c, d]", "[a, c, d]"])
        #expect(try lengths("shortestPath((x)-[*]->(y))", "b", "c") == ["[b, d, e, a, c]"])
        #expect(try lengths("shortestPath((x)-[*..3]->(y))", "b", "c").isEmpty)
        #expect(try lengths("shortestPath((x)-[:R*]->(y))", "a", "e").isEmpty)
        #expect(try lengths("shortestPath((x)<-[*]-(y))", "a", "b") == ["[a, e, d, b]"])
        #expect(try lengths("allShortestPaths((x)-[*]-(y))", "b", "c") == ["[b, a, c]", "[b, d, c]", "[b, d, c]"])
        #expect(try lengths("shortestPath((x)-[*0..]->(y))", "a", "a") == ["[a]"])
        #expect(try lengths("shortestPath((x)-[*]->(y))", "a", "a").isEmpty)
    }

    /// Lengths and numbers of shortest paths against a plain search, level by level.
    @Test(arguments: 1...60 as ClosedRange<UInt64>)
    func agreesWithAPlainSearch(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let graph = try Graph()
        let count = Int.random(in: 2...12, using: &generator)
        var edges: [(from: Int, to: Int, isR: Bool)] = []
        let transaction = graph.committer.begin()
        for _ in 0..<count { _ = try transaction.createNode(labels: [], properties: []) }
        for _ in 0..<Int.random(in: 0...30, using: &generator) {
            let edge = (
                Int.random(in: 0..<count, using: &generator), Int.random(in: 0..<count, using: &generator),
                Bool.random(using: &generator)
            )
            edges.append(edge)
            _ = try transaction.createRelationship(
                type: edge.2 ? "R" : "S", from: NodeID(UInt64(edge.0)), to: NodeID(UInt64(edge.1)), properties: [])
        }
        try graph.committer.commitAndWait(transaction)
        if Bool.random(using: &generator) { try graph.store.checkpoint() }
        for _ in 0..<10 {
            let (from, to) = (
                Int.random(in: 0..<count, using: &generator), Int.random(in: 0..<count, using: &generator)
            )
            if from == to { continue }
            let direction = Int.random(in: 0...2, using: &generator)
            let onlyR = Bool.random(using: &generator)
            let maximum = Int.random(in: 1...6, using: &generator)
            // How many shortest ways lead to each node.
            var ways = [from: 1]
            var seen: Set = [from]
            var length = 0
            while ways[to] == nil, !ways.isEmpty, length < maximum {
                length += 1
                var next: [Int: Int] = [:]
                for edge in edges where !onlyR || edge.isR {
                    if direction != 1, let known = ways[edge.from], !seen.contains(edge.to) {
                        next[edge.to, default: 0] += known
                    }
                    if direction != 0, let known = ways[edge.to], !seen.contains(edge.from) {
                        next[edge.from, default: 0] += known
                    }
                }
                seen.formUnion(next.keys)
                ways = next
            }
            let arrow = [
                "-[\(onlyR ? ":R" : "")*..\(maximum)]->", "<-[\(onlyR ? ":R" : "")*..\(maximum)]-",
                "-[\(onlyR ? ":R" : "")*..\(maximum)]-",
            ][direction]
            let start = "MATCH (x), (y) WHERE id(x) = \(from) AND id(y) = \(to) MATCH p = "
            let one = try graph.lines(start + "shortestPath((x)\(arrow)(y)) RETURN length(p)")
            let all = try graph.lines(
                start + "allShortestPaths((x)\(arrow)(y)) RETURN length(p), count(DISTINCT relationships(p)), count(*)")
            let found = ways[to]
            #expect(one == (found == nil ? [] : ["\(length)"]), "seed \(seed): \(from) \(arrow) \(to)")
            #expect(
                all == (found == nil ? [] : ["\(length) | \(found ?? 0) | \(found ?? 0)"]),
                "seed \(seed): \(from) \(arrow) \(to)")
        }
    }
}

/// Conditions on a shortest path. openCypher: the shortest of those that satisfy them.
@Suite struct TestedShortestPathTests {
    /// a leads to z straight by a closed road, over m by open ones, and over x, y by open ones that are dear.
    private func graph() throws -> Graph {
        try Graph(
            """
            CREATE (a:S {n: 'a'}), (z:S {n: 'z'}), (m:S {n: 'm', blocked: true}), (x:S {n: 'x'}), (y:S {n: 'y'}),
                (a)-[:ROAD {open: false, cost: 1}]->(z), (a)-[:ROAD {open: true, cost: 1}]->(m), (m)-[:ROAD {open: true, cost: 1}]->(z),
                (a)-[:ROAD {open: true, cost: 5}]->(x), (x)-[:ROAD {open: true, cost: 5}]->(y), (y)-[:ROAD {open: true, cost: 5}]->(z),
                (m)-[:ROAD {open: true, cost: 1}]->(m)
            """)
    }

    private static let start = "MATCH (a:S {n: 'a'}), (z:S {n: 'z'}) MATCH p = "

    @Test(
        arguments: [
            ("shortestPath((a)-[:ROAD*]->(z))", "", "a, z"),
            ("shortestPath((a)-[:ROAD*]->(z))", "WHERE all(r IN relationships(p) WHERE r.open)", "a, m, z"),
            ("shortestPath((a)-[r:ROAD*]->(z))", "WHERE all(x IN r WHERE x.open)", "a, m, z"),
            ("shortestPath((a)-[:ROAD* {open: true}]->(z))", "", "a, m, z"),
            (
                "shortestPath((a)-[:ROAD*]->(z))",
                "WHERE none(n IN nodes(p) WHERE n.blocked IS NOT NULL) AND length(p) > 1", "a, x, y, z"
            ),
            (
                "shortestPath((a)-[:ROAD*]->(z))",
                "WHERE NOT any(n IN nodes(p) WHERE n.blocked = true) AND all(r IN relationships(p) WHERE r.open)", nil
            ),
            ("shortestPath((a)-[:ROAD*]->(z))", "WHERE length(p) > 1", "a, m, z"),
            (
                "shortestPath((a)-[:ROAD*]->(z))", "WHERE length(p) = 3 AND NOT any(n IN nodes(p) WHERE n.n = 'm')",
                "a, x, y, z"
            ),
            (
                "shortestPath((a)-[:ROAD*]->(z))", "WHERE reduce(s = 0, r IN relationships(p) | s + r.cost) = 15",
                "a, x, y, z"
            ),
            ("shortestPath((a)-[:ROAD*..2]->(z))", "WHERE reduce(s = 0, r IN relationships(p) | s + r.cost) = 15", nil),
            ("shortestPath((a)-[:ROAD*]->(z))", "WHERE length(p) > 100", nil),
            ("shortestPath((z)<-[:ROAD*]-(a))", "WHERE length(p) > 1", "z, m, a"),
            ("shortestPath((a)-[:NONE* {open: true}]->(z))", "", nil),
            ("shortestPath((a)-[:ROAD*0..]->(a))", "WHERE all(r IN relationships(p) WHERE r.open)", "a"),
        ] as [(String, String, String?)])
    func theShortestIsChosenAmongThoseThatSatisfyWhere(pattern: String, condition: String, way: String?) throws {
        let graph = try graph()
        let wanted = way.map { ["[\($0)]"] } ?? []
        let query = Self.start + "\(pattern) \(condition) RETURN [n IN nodes(p) | n.n] AS way"
        #expect(try graph.lines(query) == wanted)
        // An optional one is null where there is none.
        let optional = query.replacing("MATCH p", with: "OPTIONAL MATCH p")
        #expect(try graph.lines(optional) == (wanted.isEmpty ? ["null"] : wanted))
    }

    @Test func allShortestPathsSatisfyWhere() throws {
        let graph = try graph()
        func ways(_ condition: String) throws -> [String] {
            try graph.sorted(
                Self.start + "allShortestPaths((a)-[:ROAD*]->(z)) \(condition) RETURN [n IN nodes(p) | n.n] AS way")
        }
        #expect(try ways("") == ["[a, z]"])
        #expect(try ways("WHERE all(r IN relationships(p) WHERE r.open)") == ["[a, m, z]"])
        #expect(try ways("WHERE length(p) > 2") == ["[a, m, m, z]", "[a, x, y, z]"])
        // A condition may read all the rest of its MATCH.
        #expect(
            try graph.lines(
                "MATCH p = shortestPath((a:S {n: 'a'})-[:ROAD*]->(z:S {n: 'z'})), q = (:S {n: 'm'})-->(:S {n: 'z'}) WHERE length(p) > length(q) RETURN length(p)"
            )
                == ["2"])
    }

    /// The graphs have parallel relationships, of which only some pass.
    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func agreesWithAllPathsThatSatisfyWhere(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let links = (0..<22).map { _ in
            Value.list([8, 8, 4].map { .integer(Int64.random(in: 0..<$0, using: &generator)) })
        }
        let graph = try Graph("UNWIND range(0, 7) AS k CREATE (:N {k: k})")
        try graph.run(
            "UNWIND $links AS l MATCH (a:N {k: l[0]}), (b:N {k: l[1]}) CREATE (a)-[:R {w: l[2]}]->(b)",
            ["links": .list(links)])
        if seed % 2 == 0 { try graph.store.checkpoint() }
        for condition in [
            "all(r IN relationships(p) WHERE r.w > a.k % 2)", "none(n IN nodes(p) WHERE n.k % 4 = 3)",
            "all(r IN relationships(p) WHERE r.w > 0) AND nodes(p)[1].k % 2 = 0",
        ] {
            for arrow in ["-[*..4]->", "<-[*..4]-", "-[*..3]-"] {
                func paths(_ function: String) throws -> [[Value]] {
                    try graph.run(
                        """
                        MATCH (a:N), (b:N) WHERE a <> b MATCH p = \(function)((a)\(arrow)(b)) WHERE \(condition)
                        RETURN 10 * a.k + b.k AS ends, length(p) AS l, [r IN relationships(p) | id(r)] AS ids
                        ORDER BY ends, l, ids
                        """
                    ).rows
                }
                let (all, one) = (try paths(""), try paths("shortestPath"))
                let least = Dictionary(all.map { ($0[0], $0[1]) }) { first, _ in first }
                let shortest = all.filter { $0[1] == least[$0[0]] }
                let comment: Comment = "seed \(seed): \(arrow) \(condition)"
                #expect(try paths("allShortestPaths") == shortest, comment)
                #expect(one.count == least.count && one.allSatisfy(shortest.contains), comment)
            }
        }
    }

    /// The manual's language chooses first, and the way from a node to itself is to stay there.
    @Test func theManualsLanguageTestsThePathThatWasFound() throws {
        let graph = try graph()
        let start = "START a=node(0), z=node(1) MATCH p = "
        #expect(
            try graph.lines(
                start + "shortestPath(a-[:ROAD*]->z) WHERE length(p) > 1 RETURN length(p)", dialect: .cypher18
            ).isEmpty)
        for function in ["shortestPath", "allShortestPaths"] {
            #expect(
                try graph.lines(
                    "START a=node(0), b=node(0,1) MATCH p = \(function)(a-[*..3]->b) RETURN b.n, length(p)",
                    dialect: .cypher18)
                    == ["a | 0", "z | 1"])
        }
    }
}
