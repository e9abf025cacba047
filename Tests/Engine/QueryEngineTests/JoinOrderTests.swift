import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Plans on a graph with several labels. They are judged by the rows that their operators make, not by time.
@Suite struct JoinOrderTests {
    /// Each of 400 customers has 10 orders of 2 of 200 products, knows 3 others, and lives in one of 40 towns of 2 regions.
    private static func makeGraph() throws -> Graph {
        let graph = try Graph(try makeSmallStore(nodeRangeBits: 10))
        for label in ["Region", "Town", "Customer", "Product", "Order"] {
            try graph.run("CREATE CONSTRAINT FOR (n:\(label)) REQUIRE n.id IS UNIQUE")
        }
        try graph.committer.finishSchemaWork()
        for statement in [
            "UNWIND range(1, 20000) AS i CREATE (:Other)", "CREATE (:Region {id: 0}), (:Region {id: 1})",
            "UNWIND range(0, 199) AS i CREATE (:Product {id: i})",
            "UNWIND range(0, 39) AS i MATCH (r:Region {id: i % 2}) CREATE (:Town {id: i})-[:PART_OF]->(r)",
            "UNWIND range(0, 399) AS i MATCH (t:Town {id: i % 40}) CREATE (:Customer {id: i})-[:LIVES_IN]->(t)",
            "MATCH (a:Customer) UNWIND [1, 2, 7] AS d MATCH (b:Customer {id: (a.id + d) % 400}) CREATE (a)-[:KNOWS]->(b)",
            "UNWIND range(0, 3999) AS i MATCH (c:Customer {id: i / 10}) CREATE (c)-[:PLACED]->(:Order {id: i})",
            "MATCH (o:Order) UNWIND [1, 7] AS f MATCH (p:Product {id: o.id * f % 200}) CREATE (o)-[:HAS]->(p)",
            "MATCH (o:Order) WHERE o.id % 2 = 1 MATCH (p:Order {id: o.id - 1}) CREATE (o)-[:REPEATS]->(p)",
        ] {
            try graph.run(statement, reserve: 20000)
        }
        try graph.store.checkpoint()
        return graph
    }

    private static func flattened(_ operators: [PlanDescription.Operator]) -> [PlanDescription.Operator] {
        operators.flatMap { [$0] + $0.inside.flatMap(flattened) }
    }

    @Test func noOperatorMakesManyRows() throws {
        let graph = try Self.makeGraph()
        let cases: [(query: String, rowCountMaximum: Int, rule: PlanRule?)] = [
            (
                """
                MATCH (r:Region) MATCH (a:Customer)-[:LIVES_IN]->(:Town)-[:PART_OF]->(r)
                MATCH (b:Customer)-[:LIVES_IN]->(:Town)-[:PART_OF]->(r) MATCH (a)-[:KNOWS]->(b) RETURN a.id, b.id
                """, 1200, .matchMerging
            ),
            (
                "MATCH (:Customer {id: 3})-[:PLACED]->(:Order)-[:REPEATS*]->(o:Order)-[:HAS]->(:Product {id: 30}) RETURN o.id",
                50, nil
            ),
            ("MATCH (:Product {id: 5})<-[:HAS]-(o:Order {id: 205}) RETURN o.id", 1, nil),
            (
                "MATCH (:Town)<-[:LIVES_IN]-(:Customer)-[:KNOWS]-(:Customer)-[:PLACED]->(:Order)-[:HAS]->(:Product) RETURN count(*)",
                400, .factorisedCounting
            ),
            (
                """
                MATCH (c:Customer) WITH c ORDER BY c.id LIMIT 300
                MATCH (c)-[:PLACED]->(o:Order)-[:HAS]->(:Product {id: 5}) RETURN c.id, o.id
                """, 400, .nodeHashJoin
            ),
            (
                """
                MATCH p = (:Customer {id: 1})-[:KNOWS*2]->() WITH relationships(p) AS hops
                RETURN [r IN hops | size([(a:Customer)-[:KNOWS]->(b:Customer)
                    WHERE a.id = startNode(r).id AND b.id = endNode(r).id OR b.id = startNode(r).id AND a.id = endNode(r).id | 1])]
                """, 120, .predicateInference
            ),
            (
                "MATCH (a:Customer)-[:KNOWS]-(:Customer)-[:KNOWS]-(c)-[:PLACED]->() WHERE a <> c AND NOT (a)-[:KNOWS]-(c) RETURN count(*)",
                2400, .factorisedCounting
            ),
            ("MATCH (:Order)-[r:HAS]->(:Product) RETURN count(r)", 1, .countFromStore),
        ]
        for (query, rowCountMaximum, rule) in cases {
            let answer = try graph.run("PROFILE " + query)
            let plan = try #require(answer.statistics.plan)
            #expect(try !answer.rows.isEmpty && answer.sorted == graph.plainLines(query).sorted(), "\(query)")
            #expect(Self.flattened(plan.operators).allSatisfy { $0.rowCount ?? 0 <= rowCountMaximum }, "\(plan.text)")
            if let rule { #expect(plan.rules[rule.rawValue] != nil, "\(plan.text)") }
        }
    }

    @Test func estimatesKnowLabelsTypesAndDirections() throws {
        let query =
            "PROFILE MATCH (:Region {id: 1})<-[:PART_OF]-(t)<-[:LIVES_IN]-(c)-[:PLACED]->(o)-[:HAS]->(p) RETURN p"
        let plan = try #require(try Self.makeGraph().run(query).statistics.plan)
        #expect(plan.operators.map(\.estimatedRowCount) == [1, 20, 200, 2000, 4000])
        #expect(plan.operators.map(\.rowCount) == [1, 20, 200, 2000, 4000])
    }

    @Test func aPlanWithoutLabelChecksNoticesOtherEnds() throws {
        let graph = try Self.makeGraph()
        let query = "MATCH (:Customer)-[:PLACED]->(:Order)-[:HAS]->(:Product) RETURN count(*)"
        #expect(try graph.run("EXPLAIN " + query).statistics.plan?.rules["labelCheckElimination"] == 1)
        #expect(try graph.value(query) == .integer(8000))
        let open = graph.committer.begin()
        _ = try graph.lines(in: open, "MATCH (o:Order {id: 1}) REMOVE o:Order")
        #expect(try graph.value(in: open, query) == .integer(7998))
        #expect(try graph.value(query) == .integer(8000))
        try graph.committer.commitAndWait(open)
        #expect(try graph.value(query) == .integer(7998))
    }

    @Test func aJoinWithoutRoomForItsTableRunsTheNestedLoop() throws {
        let graph = try Self.makeGraph()
        let query = "MATCH (c:Customer) WITH c SKIP 0 MATCH (c)-[:PLACED]->(o)-[:HAS]->(:Product {id: 5}) RETURN o.id"
        #expect(try graph.plan(query).contains("NodeHashJoin c"))
        #expect(
            try graph.run(query, control: ExecutionControl(byteCountMaximum: 2000)).sorted
                == graph.plainLines(query).sorted())
    }

    @Test func aCountThatDoesNotFitIsAnError() throws {
        let graph = try Graph("CREATE (h:Hub) WITH h UNWIND range(1, 1000) AS i CREATE (h)-[:T]->()")
        func query(_ count: Int) -> String {
            String(repeating: "MATCH (h:Hub)-->() ", count: count) + "RETURN count(*)"
        }
        #expect(try graph.value(query(6)) == .integer(1_000_000_000_000_000_000))
        #expect(graph.error(query(7))?.code == .arithmeticError)
    }

    @Test func aPatternBeyondTheSearchIsPlannedInParts() throws {
        let graph = try Graph("CREATE (:First)" + String(repeating: "-[:NEXT]->()", count: 120))
        #expect(
            try graph.value("MATCH ()" + String(repeating: "-[:NEXT]->()", count: 100) + " RETURN count(*)")
                == .integer(21))
    }

    @Test func explainShowsVariablesAndSubqueries() throws {
        let plan = try Graph().plan("MATCH (a:A) WITH a AS b RETURN [(b)-[r:T]->(a) | a.x + '#0'] AS l")
        #expect(plan.contains("NodeByLabelScan a:A") && plan.contains("\n  Expand(All) (a)-[r:T]->(a)"), "\(plan)")
        #expect(plan.contains("(a.x + '#0')] AS l"), "\(plan)")
        let anonymous = try Graph().plan("MATCH ({x: 7}) RETURN 1")
        #expect(anonymous.contains("anon_0.x = 7"), "\(anonymous)")
    }
}
