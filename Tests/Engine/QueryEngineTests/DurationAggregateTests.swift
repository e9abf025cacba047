import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

@Suite struct DurationAggregateTests {
    @Test(
        arguments: [
            ("UNWIND [duration('PT1H'), duration('PT30M')] AS d RETURN sum(d), avg(d)", ["PT1H30M | PT45M"]),
            ("UNWIND [duration('P1M1DT1S'), null, duration('P2M3DT-3S')] AS d RETURN sum(d)", ["P3M4DT-2S"]),
            ("UNWIND [duration('P1D'), duration('P1D'), duration('P3D')] AS d RETURN sum(DISTINCT d)", ["P4D"]),
            ("UNWIND [duration('P2D')] AS d WITH d, avg(d) AS a, sum(d) AS s RETURN a = d, s = d", ["true | true"]),
            // Each group has its own kind.
            (
                "UNWIND [['a', 1], ['b', duration('PT1M')], ['a', 2], ['b', duration('PT3M')]] AS p "
                    + "RETURN p[0] AS k, sum(p[1]), avg(p[1]) ORDER BY k",
                ["a | 3 | 1.5", "b | PT4M | PT2M"]
            ),
            ("UNWIND [] AS d RETURN sum(d), avg(d)", ["0 | null"]),
        ])
    func sumsAndAverages(query: String, wanted: [String]) throws {
        let graph = try Graph()
        // The second time the operators of the first serve again.
        for _ in 0..<2 { #expect(try graph.lines(query) == wanted, "\(query)") }
    }

    @Test(arguments: ["1", "0", "1.5"])
    func refusesNumbersTogetherWithDurations(number: String) throws {
        let graph = try Graph()
        for list in ["[\(number), duration('PT1H')]", "[duration('PT1H'), \(number)]"] {
            for function in ["sum", "avg"] {
                let error = graph.error("UNWIND \(list) AS x RETURN \(function)(x)")
                #expect(error?.code == .typeError && error?.message.contains("not both") == true, "\(function) \(list)")
            }
        }
        #expect(graph.error("UNWIND [date()] AS d RETURN sum(d)")?.code == .typeError)
    }

    /// No sum can trap, however long its durations are.
    @Test func refusesSumsThatAreTooLong() throws {
        let graph = try Graph()
        let query = "UNWIND range(1, 10) AS i RETURN sum(duration({seconds: 9000000000000000000}))"
        #expect(graph.error(query)?.code == .argumentError)
    }
}
