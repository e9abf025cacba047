import GraphModel
import QueryTestSupport
import Storage
import TestSupport
import Testing

struct SchemaVariantTests {
    /// Each node has its value twice, and only `v` is indexed. The rounds read the index from its layers, its files, and both.
    private func compare(_ kind: String, _ conditions: [String], value: () -> Value, parameters: () -> [String: Value])
        throws
    {
        let graph = try Graph("CREATE \(kind) INDEX FOR (n:A) ON (n.v)")
        try graph.committer.finishSchemaWork()
        var foundCount = 0
        for round in 0..<3 {
            try graph.run("MATCH (n:A) WHERE id(n) % 5 = \(round) DELETE n")
            try graph.run("UNWIND $all AS v CREATE (:A {v: v, w: v})", ["all": .list((0..<800).map { _ in value() })])
            if round == 1 { try graph.store.checkpoint() }
            for condition in conditions {
                let query = "MATCH (n:A) WHERE \(condition) RETURN id(n)"
                #expect(try graph.plan(query).contains("NodeIndexSeek"), "\(query)")
                for _ in 0..<60 {
                    let parameters = parameters()
                    let expected = try graph.sorted(query.replacing("n.v", with: "n.w"), parameters)
                    try #require(
                        try graph.sorted(query, parameters) == expected, "\(query) \(parameters.mapValues(\.text))")
                    foundCount += expected.count
                }
            }
        }
        #expect(foundCount > 1000)
    }

    @Test func aTextIndexFindsWhatAScanFinds() throws {
        var random = SeededGenerator(seed: 1)
        let letters = ["a", "b", "_", "\0", "é", "\u{E000}", "😀"]
        func text(_ length: UInt64) -> Value {
            random.next() % 20 == 0
                ? .integer(1)
                : .string(
                    (0..<random.next() % length).compactMap { _ in letters.randomElement(using: &random) }.joined())
        }
        try compare(
            "TEXT", ["n.v CONTAINS $p", "n.v ENDS WITH $p", "n.v STARTS WITH $p"], value: { text(7) },
            parameters: { ["p": text(4)] })
    }

    @Test(arguments: PointValue.System.allCases) func aPointIndexFindsWhatAScanFinds(system: PointValue.System) throws {
        var random = SeededGenerator(seed: 2)
        func number(_ range: ClosedRange<Int>) -> Double { Double(Int.random(in: range, using: &random)) * 10 }
        func point() -> Value {
            PointValue(system, Array([number(-18...18), number(-9...9), number(-3...3)].prefix(system.dimensionCount)))
                .map(Value.point) ?? .null
        }
        let conditions = [
            "point.withinBBox(n.v, $a, $b)", "point.distance(n.v, $a) <= $d",
            "point.distance($a, $b) >= point.distance($a, n.v)",
        ]
        try compare("POINT", conditions, value: point) {
            ["a": point(), "b": point(), "d": .float(number(-1...9) * (system.isGeographic ? 111_319 : 1))]
        }
    }

    @Test func variantsShareAProperty() throws {
        let graph = try Graph()
        try graph.run(
            "CREATE TEXT INDEX $name FOR (n:A) ON n.v OPTIONS {indexProvider: 'text-2.0'}", ["name": .string("words")])
        for requirement in ["IS NODE UNIQUE", "IS :: LIST<INT NOT NULL> | STRING", "IS NOT NULL"] {
            try graph.run("CREATE CONSTRAINT FOR (n:A) REQUIRE n.v \(requirement)")
        }
        try graph.run("CREATE LOOKUP INDEX IF NOT EXISTS FOR (n) ON EACH labels(n)")
        try graph.committer.finishSchemaWork()
        #expect(try graph.sorted("SHOW INDEXES YIELD type") == ["RANGE", "TEXT"])
        #expect(
            try graph.lines("SHOW PROPERTY TYPE CONSTRAINTS YIELD propertyType") == ["STRING | LIST<INTEGER NOT NULL>"])
        #expect(
            graph.error("CREATE CONSTRAINT IF NOT EXISTS FOR (n:A) REQUIRE n.v IS :: FLOAT")?.code == .constraintExists)
        try graph.run("CREATE (:A {v: 'a'}), (:A {v: [1]}), (:A {v: []})")
        for value in ["'a'", "1", "['a']", "null"] {
            #expect(graph.error("CREATE (:A {v: \(value)})")?.code == .constraintViolation)
        }
        #expect(try graph.run("DROP INDEX $name", ["name": .string("words")]).statistics.indexesRemoved == 1)
    }

    @Test func aTypeConstraintChecksExistingValues() throws {
        let graph = try Graph("CREATE ()-[:R {v: 1}]->()-[:R {w: 'a'}]->()")
        for key in ["v", "w"] { try graph.run("CREATE CONSTRAINT FOR ()-[r:R]-() REQUIRE r.\(key) IS TYPED STRING") }
        try graph.committer.finishSchemaWork()
        #expect(graph.store.schemaStatus().map(\.state) == [.failed, .online])
    }
}
