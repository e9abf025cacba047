// Queries whose rows have the same nodes again and again, conditions on paths behind WITH, and hints.
extension QueryGenerator {
    /// A chain from a node of the rows: as a MATCH, an OPTIONAL MATCH or a subquery.
    mutating func chainForRepeatedNodes() -> [String] {
        let rows = pick([
            "MATCH (a)--(b)", "MATCH (a), (b)", "MATCH (a)-[q]->()--(b)", "MATCH (a) OPTIONAL MATCH (a)-[:T]-(b)",
            "MATCH (k:A) WITH collect(k) AS l MATCH (a)--(b)",
        ])
        let hops = (0..<3).map { _ in
            pick(["-->", "<--", "--", "-[:T]->", "<-[:T|U]-", "-[:T]-", "-[*0..2]->", "<-[:T*]-", "-[:T*1..2]-"])
        }
        let last = pick(["-[r]->", "<-[r]-", "-[r:T]-"])
        let pattern = pick([
            "(a)\(hops[0])(m\(pick(["", ":A"])))\(last)(b)", "(a)\(hops[0])()\(hops[1])(m)\(last)(b)",
            "(b)\(last)(m)", "(b)\(hops[2])(m:A)\(last)()",
        ])
        let tests = ["m.x > 0", "r.x IS NULL", "m.x <= a.x", "m <> b", "6 / (m.x + 1) > 2", "(m)-[:U]-()"]
        let chosen = tests.filter { _ in chance(25) } + (rows.contains("AS l") ? ["m IN l"] : [])
        let chain = pattern + (chosen.isEmpty ? "" : " WHERE " + chosen.joined(separator: " AND "))
        let result = pick([
            "a, b, m, r", "DISTINCT a, b", "count(*) AS c", "a, count(DISTINCT m) AS c",
            "b, sum(m.x) AS c, max(r.x) AS d",
        ])
        return pick([
            [rows, "MATCH " + chain, "RETURN " + result],
            [rows, "WITH * SKIP 0", "MATCH " + chain, "RETURN " + result],
            [rows, "OPTIONAL MATCH " + chain, "RETURN " + result],
            ["MATCH (a)-[q]-(b), \(pattern)", "RETURN q, \(pick(["r", "count(*) AS c"]))"],
            [rows, "RETURN a, b, COUNT { \(chain) } AS c"],
            [rows, "RETURN a, b, EXISTS { \(chain) } AS c"],
            [rows, "RETURN a, b, [\(chain) | m.x] AS c"],
            [rows, "CALL (*) { MATCH \(chain) RETURN sum(m.x) AS c }", "RETURN a, b, c"],
        ])
    }

    /// Walks without a greatest length. The rarer types often form a forest.
    mutating func walkUpwards() -> [String] {
        let rows = pick(["MATCH (a)", "MATCH (a)--()", "MATCH (z) OPTIONAL MATCH (z)-[:T]->(a)"])
        let hop = pick(["-[:U*]->", "<-[:U*0..]-", "-[:V*0..]->", "-[:U|V*]->", "<-[:T*]-"])
        let tests = ["b.x > 0", "b.s IS NULL", "b.x <= a.x", "6 / (b.x + 1) > 2"].filter { _ in chance(25) }
        let walk =
            "(a)\(hop)(b\(pick(["", ":A"])))" + (tests.isEmpty ? "" : " WHERE " + tests.joined(separator: " AND "))
        let results = pick([
            ["MATCH " + walk, "RETURN a, b"], ["OPTIONAL MATCH " + walk, "RETURN a, sum(b.x) AS c"],
            ["RETURN a, [\(walk) | b.x] AS c"], ["RETURN a, COUNT { \(walk) } AS c"],
        ])
        return [rows, "WITH * SKIP 0"] + results
    }

    mutating func joinBehindAnExpansion() -> [String] {
        let rows = pick(["MATCH (a)--(k)", "MATCH (k), (a)", "MATCH (k) OPTIONAL MATCH (k)-[:T]-(a)"])
        let pattern = "(b)\(pick(["-[:T]-", "<--", "-[:T*1..2]->"]))(a)\(pick(["-[:U]->", "<-[:U|V]-", "--"]))(c)"
        let tests = ["c.x > 0", "c.x = k.x", "b:A", "6 / (b.x + 1) > 2"].filter { _ in chance(25) }
        let match =
            "MATCH \(pattern) USING JOIN ON a" + (tests.isEmpty ? "" : " WHERE " + tests.joined(separator: " AND "))
        return [
            rows, "WITH * SKIP 0", pick(["", "OPTIONAL "]) + match,
            "RETURN " + pick(["k, a, b, c", "a, count(c) AS n"]),
        ]
    }

    mutating func pathConditionBehindWith() -> [String] {
        let match = pick([
            "MATCH p = (a)-[r*1..3]->(b)", "MATCH p = (a:A)-[r:T|U*0..3]-(b)", "MATCH p = (a)-->()-[r*..2]->(b)",
            "MATCH (a) OPTIONAL MATCH p = (a)-[r*1..2]->(b)", "MATCH p = ALL SHORTEST (a)-[r*1..3]->(b)",
            "MATCH (a), (b) WHERE a <> b MATCH p = allShortestPaths((a)-[r*..3]-(b))",
        ])
        let items = "a, b, p, r, nodes(p) AS ns, [e IN relationships(p) | e.x] AS xs"
        let with = pick(["WITH \(items)", "WITH DISTINCT \(items)", "WITH \(items), count(*) AS n"])
        let between = pick([
            [], [], ["MATCH (b)--(c)"], ["OPTIONAL MATCH (b)-[:U]->(c)"], ["WITH * ORDER BY p LIMIT 5"],
        ])
        let quantifier = pick(["all", "all", "none", "NOT any", "any"])
        let test = pick([
            "e IN r WHERE e.x > 0", "e IN relationships(p) WHERE e.x <= a.x", "e IN ns WHERE e:A OR e.x = $one",
            "e IN tail(ns) WHERE e.x <> b.x", "e IN xs WHERE e > 0",
            "i IN range(0, size(r) - 2) WHERE r[i].x <= r[i + 1].x",
            "i IN range(1, size(xs) - 1) WHERE xs[i - 1] < xs[i]",
            "i IN range(0, length(p) - 1) WHERE ns[i].x >= ns[i + 1].x",
        ])
        return [match, with] + between + ["WITH * WHERE \(quantifier)(\(test))", "RETURN p, xs"]
    }

    /// Mostly none. They need not fit the pattern.
    mutating func hints() -> String {
        guard chance(15) else { return "" }
        let relationships = names(.relationship)
        return (0..<number(1...3)).map { _ in
            let node = pick(names(.node))
            let forNodes = [
                "INDEX \(node):A(x)", "SCAN \(node):A", "SCAN \(node):B", "JOIN ON \(node)", "JOIN ON \(node)",
            ]
            let forRelationships = relationships.suffix(1).flatMap { ["INDEX \($0):T(x)", "SCAN \($0):T"] }
            return " USING " + pick(forNodes + forRelationships)
        }.joined()
    }
}
