import GraphModel
import QueryEngine
import QueryTestSupport
import Synchronization
import Testing

/// A query can be cancelled within one call of a function.
@Suite struct LongCallTests {
    private let parameters: [String: Value] = [
        "text": .string(String(repeating: "ab, Cé ", count: 50_000)),
        "list": .list((0..<100_000).map { .integer($0 * 7919 % 100_000) }),
    ]

    /// Counts how often a query asks whether it must end.
    private final class Checks: Sendable {
        let control = ExecutionControl()
        let count = Mutex(0)

        func awaitNext() {
            control.whenLong(afterNanoseconds: 0) { [unowned self] in
                count.withLock { $0 += 1 }
                awaitNext()
            }
        }
    }

    private func checkCount(_ call: String) throws -> Int {
        let checks = Checks()
        checks.awaitNext()
        try Graph().run("RETURN size(\(call))", parameters, control: checks.control)
        return checks.count.withLock { $0 }
    }

    @Test(arguments: [
        "toUpper($text)", "toLower($text)", "apoc.text.capitalizeAll($text)", "apoc.text.camelCase($text)",
        "apoc.text.snakeCase($text)", "apoc.text.toUpperCase($text)", "apoc.text.slug($text)",
        "apoc.text.format($text, [])", "apoc.coll.sort($list)", "apoc.coll.shuffle($list)",
    ])
    func aLongCallAsksManyTimes(call: String) throws {
        #expect(try checkCount(call) >= checkCount("apoc.text.slug('a b')") + 10)
    }

    @Test func piecesOfALongTextAreJoinedWhole() throws {
        let rows = try Graph().run("RETURN toUpper($text) = apoc.text.repeat('AB, CÉ ', 50000)", parameters).lines
        #expect(rows == ["true"])
    }
}
