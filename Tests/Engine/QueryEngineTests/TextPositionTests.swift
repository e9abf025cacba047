import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

/// Positions and lengths of texts with characters beyond U+FFFF.
@Suite struct TextPositionTests {
    /// A vector counts eight bytes at a time, so the texts have every length and alignment.
    @Test func sizesOfManyTextsAreTheirCodePoints() throws {
        let texts = (0..<20).flatMap { count in
            ["", "ä", "€x", "😀😀😀", "ääääää"].map { String(repeating: "a", count: count) + $0 }
        }
        let graph = try Graph()
        try graph.run("UNWIND $texts AS t CREATE (:P {t: t})", ["texts": .list(texts.map { .string($0) })])
        try graph.store.checkpoint()
        #expect(try graph.lines("MATCH (n:P) RETURN size(n.t)") == texts.map { "\($0.unicodeScalars.count)" })
    }

    @Test(
        arguments: [
            ("left('Hi 👋', 4)", "Hi 👋"), ("left('Hi 👋', 3)", "Hi "), ("left('👋👋', 1)", "👋"), ("left('👋', 9)", "👋"),
            ("right('👋 Hi', 4)", "👋 Hi"), ("right('a𠮷野', 2)", "𠮷野"), ("right('a👋', 0)", ""), ("right('👋', 9)", "👋"),
            ("substring('a😀b', 2)", "b"), ("substring('a😀b', 1, 1)", "😀"), ("substring('a😀b', 3)", ""),
            ("substring('é😀ü', 0, 2)", "é😀"), ("substring('a😀', 1, 9223372036854775807)", "😀"),
            ("size('😀')", "1"), ("size('')", "0"), ("size('aé€😀')", "4"), ("length('😀a')", "2"),
            ("char_length('😀é')", "2"), ("character_length('𠮷')", "1"),
            ("[i IN range(0, size('a😀b') - 1) | substring('a😀b', i, 1)]", "[a, 😀, b]"),
            ("size('😀') = size(split('😀', ''))", "true"),
        ])
    func countsCharacters(expression: String, wanted: String) throws {
        #expect(try Graph().value("RETURN " + expression).text == wanted, "\(expression)")
    }

    @Test(
        arguments: [
            ("length('😀a')", "3"), ("left('a😀', 3)", "a😀"), ("substring('😀b', 2)", "b"),
            // A position inside of a character stands for the one before it.
            ("left('a😀', 2)", "a"), ("right('😀b', 2)", "😀b"), ("substring('a😀b', 2)", "😀b"),
            ("substring('a😀b', 1, 1)", ""),
        ])
    func countsUnitsInTheManualsLanguage(expression: String, wanted: String) throws {
        let graph = try Graph("CREATE ()")
        let value = try graph.value("START n=node(0) RETURN " + expression, dialect: .cypher18)
        #expect(value.text == wanted, "\(expression)")
    }

    /// Whatever the positions are, the parts make up the text, and nothing in them is a replacement character.
    @Test(arguments: 0..<40)
    func partsMakeUpTheText(seed: Int) throws {
        var generator = SeededGenerator(seed: UInt64(seed))
        let alphabet = ["a", "é", "€", "😀", "𠮷", "\u{E000}", "\u{308}"]
        let count = Int.random(in: 0...12, using: &generator)
        let text = (0..<count).map { _ in alphabet.randomElement(using: &generator) ?? "a" }.joined()
        let graph = try Graph("CREATE ()")
        let query = """
            START n=node(0)
            RETURN left({t}, {k}) + substring({t}, {k}),
                   left({t}, {k}) + substring({t}, {k}, {m}) + substring({t}, {k} + {m})
            """
        for dialect in [Dialect.cypher9, .cypher18] {
            for k in 0...14 {
                let m = Int64.random(in: 0...5, using: &generator)
                let parameters: [String: Value] = ["t": .string(text), "k": .integer(Int64(k)), "m": .integer(m)]
                let rows = try graph.run(query, parameters, dialect: dialect).rows
                #expect(
                    rows == [[.string(text), .string(text)]],
                    "seed \(seed), \(dialect), \(text) at \(k) and \(m) on")
            }
        }
    }

    /// What a query cuts off is stored as the text that it is.
    @Test func keepsWhatItCutsOff() throws {
        let graph = try Graph("CREATE (:N {bio: 'Hi 👋 all'})")
        try graph.run("MATCH (n:N) SET n.short = left(n.bio, 4)")
        #expect(try graph.lines("MATCH (n:N {short: 'Hi 👋'}) RETURN size(n.short)") == ["4"])
    }
}
