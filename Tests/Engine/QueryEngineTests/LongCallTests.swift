import GraphModel
import QueryEngine
import Testing

/// A query can be cancelled within one call of a function.
@Suite struct LongCallTests {
    private let parameters: [String: Value] = [
        "text": .string(String(repeating: "ab, Cé ", count: 10_000)),
        "list": .list((0..<20_000).map { .integer($0 * 7919 % 20_000) }),
    ]

    /// The query is cancelled at its first check. A call that runs to its end leads to a division by zero.
    private func errorCode(_ call: String) throws -> ErrorCode? {
        let graph = try Graph()
        let control = ExecutionControl()
        control.whenLong(afterNanoseconds: 1) { control.cancel() }
        let query = "RETURN 1 / (size(\(call)) * 0)"
        return #expect(throws: GraphError.self) { try graph.run(query, parameters, control: control) }?.code
    }

    @Test(arguments: [
        "toUpper($text)", "toLower($text)", "apoc.text.capitalizeAll($text)", "apoc.text.camelCase($text)",
        "apoc.text.snakeCase($text)", "apoc.text.toUpperCase($text)", "apoc.text.slug($text)",
        "apoc.text.format($text, [])", "apoc.coll.sort($list)", "apoc.coll.shuffle($list)",
    ])
    func aLongCallEnds(call: String) throws {
        #expect(try errorCode(call) == .executionLimit)
    }

    @Test func aShortCallComesToItsEnd() throws {
        #expect(try errorCode("apoc.text.slug(left($text, 5))") != .executionLimit)
    }

    @Test func piecesOfALongTextAreJoinedWhole() throws {
        let rows = try Graph().run("RETURN toUpper($text) = apoc.text.repeat('AB, CÉ ', 10000)", parameters).lines
        #expect(rows == ["true"])
    }
}
