import GraphModel
import QueryTestSupport
import Storage
import Testing

/// Two transactions run on one snapshot without locks, as they do on two members.
@Suite struct ConcurrentMergeTests {
    private func conflicts(_ first: String, _ second: String) throws -> Bool {
        let graph = try Graph("CREATE (:A {v: 1})-[:OLD]->(:B), (:C {k: 1, nothing: 1})")
        let transactions = try [first, second].map { clause in
            let transaction = graph.committer.begin(nodes: 500, relationships: 500)
            _ = try graph.lines(in: transaction, "MATCH (a:A)-[old:OLD]->(b:B), (c:C) \(clause) RETURN 1")
            return transaction
        }
        try graph.committer.commitAndWait(transactions[0])
        do throws(GraphError) { try graph.committer.commitAndWait(transactions[1]) } catch {
            #expect(error.code == .conflict)
            return true
        }
        return false
    }

    @Test(arguments: [
        "MERGE (a)-[:R]->(b)", "MERGE (a)-[:OLD]->(a)", "MERGE (a)<-[:R {k: [1, 0.5]}]-(b)",
        "MERGE (a)-[:R]->(:Child {k: 1})", "MERGE (n:Child {k: 1})-[:R]->(a) ON CREATE SET n.id = randomUUID(), n:New",
        "MERGE (a)-[:R]->()-[:S]->(b)", "MERGE (a)-[:$('R')]->(:$('L'))", "FOREACH (x IN [b] | MERGE (a)-[:R]->(x))",
        "CREATE UNIQUE (a)-[:R]->(b)", "CREATE UNIQUE (a)<-[:R]-({k: 1})",
        "CREATE UNIQUE (a)-[:OLD]->()-[:R]->({k: 1})",
        "CALL apoc.merge.relationship(a, 'R', {}, {}, b) YIELD rel",
    ])
    func theSamePatternConflicts(_ clause: String) throws { #expect(try conflicts(clause, clause)) }

    @Test(arguments: [
        ("CREATE (a)-[:R]->(b)", "MERGE (a)-[:R]->(b)"), ("MERGE (a)-[:R]-(b)", "MERGE (b)-[:R]-(a)"),
        ("CREATE UNIQUE (a)-[:R]-(b)", "CREATE UNIQUE (b)-[:R]-(a)"),
        ("MERGE (a)-[:R {x: 1, y: 2}]->(b)", "MERGE (b)<-[:R {y: 2.0}]-(a)"),
        ("CREATE (a)-[r:R]->(b) SET r.k = 1", "MERGE (a)-[:R {k: 1}]->(b)"),
        ("MERGE (a)-[:R]->(c)", "MERGE (a)-[:R]->(:C {k: 1})"),
        ("CREATE (a)-[:R]->(n {x: 1, y: 2}) SET n:L", "MERGE (a)-[:R]->(:L {y: 2, x: 1})"),
        ("CREATE (a)-[:R]->(b), ({s: reduce(s = 'x', i IN range(1, 24) | s + s)})", "MERGE (a)-[:R]->(b)"),
    ])
    func aMatchInOtherWordsConflicts(_ first: String, _ second: String) throws { #expect(try conflicts(first, second)) }

    @Test(arguments: [
        ("CREATE (a)-[:R]->(b)", "CREATE (a)-[:R]->(b)"), ("MERGE (a)-[:R]->(b)", "CREATE (a)-[:R]->(b)"),
        ("MERGE (a)-[:R]->(b)", "MERGE (a)-[:R]->(c)"), ("MERGE (a)-[:R]->(b)", "MERGE (a)-[:S]->(b)"),
        ("MERGE (a)-[:R]->(b)", "MERGE (a)<-[:R]-(b)"), ("MERGE (a)-[:R {k: 1}]->(b)", "MERGE (a)-[:R {k: 2}]->(b)"),
        ("MERGE (a)-[:R]->(:L {x: 1, y: 1})", "MERGE (a)-[:R]->(:L {y: 2, x: 1})"),
        ("MERGE (a)-[:R]->(:L)", "MERGE (a)-[:R]->(:M)"), ("SET a.v = 2", "MERGE (a)-[:R]->(b)"),
        ("CREATE (n) MERGE (a)-[:R]->(n)", "CREATE (n) MERGE (a)-[:R]->(n)"),
        ("CREATE UNIQUE (a)-[:R]->({k: 1})", "CREATE UNIQUE (a)-[:R]->({k: 2})"),
    ])
    func differentRelationshipsAtAHubCommit(_ first: String, _ second: String) throws {
        #expect(try !conflicts(first, second))
    }

    @Test(arguments: [
        "REMOVE a.nothing", "REMOVE a.unknown", "SET a.nothing = null", "REMOVE a:C", "SET a:A", "SET a += {}",
        "REMOVE old.nothing", "SET old.nothing = null", "SET old = {}",
    ])
    func aWriteWithoutEffectActsAsALock(_ write: String) throws {
        let (booking, change) = ("\(write) CREATE (a)<-[:FOR]-()", "SET a.v = 2, old.v = 2")
        #expect(try conflicts(booking, booking) && conflicts(change, booking) && conflicts(booking, change))
    }
}
