import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Optional relationships of the manual's language, in every place where the grammar has them.
@Suite struct OptionalRelationshipTests {
    /// a -K-> b -L-> c, alone d.
    private func graph() throws -> Graph {
        try Graph(
            "CREATE (a {name: 'a', n: 1}), (b {name: 'b', n: 7}), (c {name: 'c'}), (d {name: 'd'}), (a)-[:K]->(b), (b)-[:L]->(c)"
        )
    }

    private func rows(_ graph: Graph, _ query: String) throws -> [String] {
        try graph.sorted(query, dialect: .cypher18)
    }

    /// What stands between is found as a whole, from either side, and once.
    @Test func aHopBetweenTwoOptionalRelationshipsIsFoundFromBothSides() throws {
        let graph = try Graph("CREATE (n {v: 0})")
        #expect(try rows(graph, "START n=node(0) MATCH n-[?]->a-->b-[?]->n RETURN n") == ["(0)"])
        let line = try Graph("CREATE (a)-[:T]->(b)-[:T]->(c)-[:T]->(d), (e)")
        let pattern = "MATCH p = m-[r?]->x-[s]->y-[t?]->n RETURN x, y, r, s, t, p"
        #expect(
            try rows(line, "START m=node(0), n=node(3) \(pattern)") == [
                "(1) | (2) | [0] | [1] | [2] | <(0)-[0]-(1)-[1]-(2)-[2]-(3)>"
            ])
        #expect(try rows(line, "START m=node(0), n=node(4) \(pattern)") == ["(1) | (2) | [0] | [1] | null | null"])
        #expect(try rows(line, "START m=node(4), n=node(3) \(pattern)") == ["(1) | (2) | null | [1] | [2] | null"])
        #expect(try rows(line, "START m=node(4), n=node(4) \(pattern)") == ["null | null | null | null | null | null"])
    }

    /// Whatever stands in a pattern has a column, also where nothing leads to it.
    @Test(
        arguments: [
            "START a=node(3), b=node(3) MATCH a-[?]->x-->y-->z-[?]->b RETURN a, x, y, z",
            "START a=node(3) MATCH a-[?]->x-[?]->y-[?]->a RETURN a, x, y", "START a=node(3) MATCH a-[?]->a RETURN a",
            "START a=node(3) MATCH p = shortestPath(a-[?*..3]->x) WHERE x.name = 'a' RETURN a, p",
            "START a=node(3) MATCH a-[?]->x, p = allShortestPaths(a-[?*..3]->x) RETURN a, p, x",
            "START a=node(3), b=node(3) MATCH a-[?*1..2]->x<-[?*1..2]-b RETURN a, x",
            "START a=node(3), b=node(3) MATCH a-[r?:K|L]->x-->y, y-[s?]->b, x-[t?]->z RETURN a, r, s, t, x, y, z",
            "START a=node(3) MATCH p = a-[?]->()-->()-[?]->a, q = a-[?]->z RETURN a, p, q",
        ]) func nothingFoundIsOneRowOfNulls(query: String) throws
    {
        let answer = try graph().run(query, dialect: .cypher18)
        #expect(
            answer.rows.map { $0.map { $0 == .null || $0 == .node(NodeID(3)) } } == [answer.columns.map { _ in true }])
    }

    /// A condition helps to find what is optional; what does not satisfy it is not there.
    @Test func whereIsTestedWhileWhatIsOptionalIsLookedFor() throws {
        let graph = try graph()
        #expect(
            try rows(graph, "START a=node(0) MATCH a-[?:K]->x WHERE x.name? = 'z' RETURN a.name, x") == ["a | null"])
        #expect(try rows(graph, "START a=node(0) MATCH a-[?:K]->x WHERE x.name? = 'b' RETURN a.name, x") == ["a | (1)"])
        // Once more with null: ! and a plain property say no.
        #expect(try rows(graph, "START a=node(0) MATCH a-[?:K]->x WHERE x.name! = 'z' RETURN a.name, x").isEmpty)
        #expect(try rows(graph, "START a=node(0) MATCH a-[?:K]->x WHERE x.name = 'z' RETURN a.name, x").isEmpty)
        // Who asks for a null does not look for it.
        #expect(try rows(graph, "START a=node(0,3) MATCH a-[r?]->x WHERE r is null RETURN a.name") == ["d"])
        #expect(
            try rows(graph, "START a=node(0), c=node(2) MATCH a-[?]->x-[?]->c WHERE x.n? = 8 RETURN a.name, x") == [
                "a | null"
            ])
        // What is missing is an error as ever.
        #expect(
            graph.error("START b=node(1) MATCH b-[?:L]->x WHERE x.n = 8 RETURN x", dialect: .cypher18)?.code
                == .propertyNotFound)
    }

    /// A relationship is used once in a run: from a known node over others to the next known, optional or variable part.
    @Test func relationshipsDifferWithinARun() throws {
        let graph = try Graph("CREATE (d {name: 'd'})-[:M]->(e {name: 'e'}), (e)-[:N]->(f {name: 'f'})")
        #expect(try rows(graph, "START d=node(0) MATCH d-[r]->x, d-[:M]->x RETURN x.name") == ["e"])
        #expect(try rows(graph, "START d=node(0) MATCH x<--d-->y RETURN x.name, y.name") == ["e | e"])
        #expect(try rows(graph, "START d=node(0) MATCH d--x--y RETURN x.name, y.name") == ["e | f"])
        #expect(try rows(graph, "START d=node(0) MATCH x--y, d--x RETURN x.name, y.name") == ["e | f"])
        #expect(try rows(graph, "START d=node(0), e=node(1) MATCH d--e--y RETURN y.name") == ["d", "f"])
        #expect(
            try rows(graph, "START d=node(0) MATCH d-[*1..2]-x--y RETURN x.name, y.name") == [
                "e | d", "e | f", "f | e",
            ])
        // openCypher: once in a MATCH.
        #expect(try graph.sorted("MATCH (d {name: 'd'})-[r]->(x), (d)-[:M]->(x) RETURN x.name").isEmpty)
    }
}
