import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Filters and sorts by abbreviated keys, against the order of the values themselves.
@Suite struct TemporalColumnTests {
    @Test(arguments: Temporal.Sort.allCases.filter { $0 != .duration }, 1...3 as ClosedRange<UInt64>)
    func comparisonsAndSortsAgreeWithTheValues(sort: Temporal.Sort, seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        func sample() -> Value {
            while true {
                let content = SampleValues.temporal(using: &generator)
                if content.sort == sort, let value = TemporalValue(content) { return .temporal(value) }
            }
        }
        let graph = try Graph("UNWIND range(0, 2499) AS i CREATE ()")
        var values: [Int: Value] = [:]
        // A full file, a delta, and changes in memory.
        for count in [4000, 200, 100] {
            try graph.store.checkpoint()
            let transaction = graph.committer.begin()
            for step in 0..<count {
                let id = Int.random(in: 0..<2500, using: &generator)
                values[id] = step % 9 == 0 ? nil : sample()
                try transaction.setProperty("at", to: values[id] ?? .null, ofNode: NodeID(UInt64(id)))
            }
            try graph.committer.commitAndWait(transaction)
        }
        for (symbol, orders) in ["<": [-1], "<=": [-1, 0], "=": [0], "<>": [-1, 1], ">": [1]].sorted(by: {
            $0.key < $1.key
        }) {
            for step in [1, 1, 1, 3, 3] {
                let bound = sample()
                let expected = values.filter { $0.key % step == 0 && orders.contains($0.value.order(bound)) }.keys
                    .sorted()
                let found = try graph.lines(
                    "MATCH (n) WHERE id(n) % \(step) = 0 AND n.at \(symbol) $b RETURN id(n)", ["b": bound])
                #expect(found.elementsEqual(expected.map(String.init)), "\(symbol) \(bound.text)")
            }
        }
        let descending = values.values.sorted { $0.order($1) > 0 }.map(\.text)
        for limit in [10, 5000] {
            let found = try graph.lines(
                "MATCH (n) WHERE n.at IS NOT NULL RETURN n.at ORDER BY n.at DESC LIMIT \(limit)")
            #expect(found.elementsEqual(descending.prefix(limit)))
        }
    }
}
