import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Components and truncations of dates and times for whole batches, against the same row by row.
@Suite struct TemporalVectorTests {
    private static let components = [
        "year", "quarter", "Month", "week", "weekYear", "day", "ordinalDay", "dayOfWeek", "dayOfQuarter", "hour",
        "minute",
        "second", "millisecond", "microsecond", "nanosecond", "epochSeconds", "epochMillis", "offset", "timezone",
    ]
    private static let expressions =
        components.map { "n.at.\($0)" } + [
            "n.at", "toString(n.at)", "date(n.at)", "date(n.at) = date('1970-01-01')", "n.at.year * 100 + n.at.month",
            "toString(n.at.day) + ':' + toString(n.at.hour)", "n.at.minute + id(n) % 2",
            "date.truncate('quarter', n.at)",
            "datetime.truncate('day', n.at)", "datetime.truncate('HOUR', n.at)",
            "localdatetime.truncate('minute', n.at)",
            "time.truncate('hour', n.at)", "localtime.truncate('second', n.at)", "datetime.truncate($unit, n.at)",
            "localdatetime.truncate('week', n.at, {minute: n.at.minute})", "date(n.at + duration('PT7H'))",
            "datetime.truncate('day', n.at, {timezone: 'Asia/Tokyo'})",
            "date(n.at) < date('1970-01-02') AND n.at.hour > 3",
        ]

    /// Within two days of 1970-01-01, so that periods have many values, and local days differ from those of UTC.
    private static func sample(_ sort: Temporal.Sort, _ generator: inout SeededGenerator) -> Value {
        let seconds = Int64.random(in: -200...200, using: &generator) * 863 + .random(in: 0..<2, using: &generator)
        let fraction: Int32 = Bool.random(using: &generator) ? 0 : 123_456_789
        let ofDay = (seconds + 4 * 86400) % 86400 * 1_000_000_000 + Int64(fraction)
        let zones: [(offset: Int32, name: String?)] = [
            (0, nil), (3600, nil), (3600, "Europe/Berlin"), (-34_200, nil), (61, nil),
        ]
        let zone = zones[Int.random(in: zones.indices, using: &generator)]
        let content: Temporal =
            switch sort {
            case .date: .date(days: seconds / 300)
            case .localTime: .localTime(nanoseconds: ofDay)
            case .time: .time(nanoseconds: ofDay, offsetSeconds: zone.offset)
            case .localDateTime: .localDateTime(seconds: seconds, nanoseconds: fraction)
            default: .dateTime(seconds: seconds, nanoseconds: fraction, offsetSeconds: zone.offset, zone: zone.name)
            }
        return TemporalValue(content).map(Value.temporal) ?? .null
    }

    /// 1,200 nodes with values in a full file, in a delta, and in memory.
    private static func makeGraph(_ sort: Temporal.Sort, stranger: Value?) throws -> Graph {
        var generator = SeededGenerator(seed: 1)
        let graph = try Graph("UNWIND range(0, 1199) AS i CREATE ()")
        for count in [3000, 100, 60] {
            try graph.store.checkpoint()
            let transaction = graph.committer.begin()
            for step in 0..<count {
                let id = NodeID(.random(in: 0..<1200, using: &generator))
                try transaction.setProperty("at", to: step % 9 == 0 ? .null : sample(sort, &generator), ofNode: id)
            }
            if let stranger {
                try transaction.setProperty("at", to: stranger, ofNode: NodeID(UInt64(count % 1200 + 500)))
            }
            try graph.committer.commitAndWait(transaction)
        }
        return graph
    }

    /// The rows, or the code of the error.
    private static func outcome(_ query: String, _ graph: Graph, usesVectors: Bool) throws -> [String] {
        var options = QueryEngine.Options()
        options.batchRowCount = 200
        options.vectorRowCountMinimum = usesVectors ? 1 : .max
        let read = graph.store.beginRead()
        let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: read)
        do { return try Graph.run(prepared, read, ["unit": .string("minute")]).lines } catch let error as GraphError {
            return ["\(error.code)"]
        }
    }

    private static func compareBothWays(_ graph: Graph) throws {
        var answeredCount = 0
        for expression in expressions {
            for query in [
                "MATCH (n) RETURN \(expression), count(*), sum(id(n))",
                "MATCH (n) WHERE id(n) % 3 > 0 RETURN \(expression)",
                "MATCH (n) WHERE toString(\(expression)) =~ '.*[13e]' RETURN id(n)",
            ] {
                let expected = try outcome(query, graph, usesVectors: false)
                let isSame = try outcome(query, graph, usesVectors: true) == expected
                #expect(isSame, "\(query)")
                if expected.count > 1 { answeredCount += 1 }
            }
        }
        #expect(answeredCount > 5)
    }

    @Test(arguments: Temporal.Sort.allCases.filter { $0 != .duration })
    func vectorsAgreeWithRows(sort: Temporal.Sort) throws {
        try Self.compareBothWays(Self.makeGraph(sort, stranger: nil))
    }

    @Test(arguments: ["date('2020-02-29')", "datetime('3000-01-01T23:30+01:00')", "'2020-02-29'"])
    func anotherKindOfValueChangesNoAnswer(text: String) throws {
        try Self.compareBothWays(Self.makeGraph(.dateTime, stranger: Graph().value("RETURN " + text)))
    }

    @Test func morePeriodsThanCodesAreAllGrouped() throws {
        let graph = try Graph(try makeSmallStore(nodeRangeBits: 14))
        try graph.run("UNWIND range(0, 69999) AS i CREATE ({at: datetime({epochSeconds: i * 60})})", reserve: 70000)
        try graph.store.checkpoint()
        let query = "MATCH (n) WITH datetime.truncate('minute', n.at) AS m, count(*) AS c RETURN count(m), max(c)"
        #expect(try graph.lines(query) == ["70000 | 1"])
    }

    /// Days that are 4,096 apart share their place in the memo.
    @Test func rememberedDaysAreToldApart() throws {
        let graph = try Graph(try makeSmallStore(nodeRangeBits: 12))
        try graph.run(
            "UNWIND range(0, 8999) AS i CREATE ({at: date('1950-01-01') + duration({days: i % 50 + i % 7 * 4096})})",
            reserve: 9000)
        try graph.store.checkpoint()
        let query = "MATCH (n) RETURN n.at.year, n.at.week, count(*), sum(n.at.day)"
        #expect(try Self.outcome(query, graph, usesVectors: true) == Self.outcome(query, graph, usesVectors: false))
    }

    @Test func aTransactionGroupsByItsOwnChanges() throws {
        let graph = try Graph("UNWIND range(1, 2000) AS i CREATE ({at: localdatetime('2024-12-31T23:00')})")
        try graph.store.checkpoint()
        let transaction = graph.committer.begin()
        _ = try graph.lines(in: transaction, "MATCH (n) WHERE id(n) % 4 = 1 SET n.at = n.at + duration('PT1H')")
        #expect(
            try graph.sorted(in: transaction, "MATCH (n) RETURN n.at.year, date(n.at), count(*)")
                == ["2024 | 2024-12-31 | 1500", "2025 | 2025-01-01 | 500"])
    }
}
