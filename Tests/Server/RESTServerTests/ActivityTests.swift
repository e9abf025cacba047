import FileSystem
import JSON
import RESTServer
import TestSupport
import Testing

/// The history that the charts of the web administration show.
@Suite struct ActivityTests {
    private func moment(_ time: Int64) -> ActivityHistory.Moment {
        ActivityHistory.Moment(time: time, values: [UInt64(time), nil, 3, 4, 5, nil])
    }

    private func history(_ times: some Sequence<Int64>) -> ActivityHistory {
        var history = ActivityHistory()
        for time in times { history.add(moment(time)) }
        return history
    }

    @Test func everySpanHasItsInterval() {
        let history = history(stride(from: 1_000_000, to: 4_000_000, by: 10))
        for span in ActivityHistory.Span.allCases {
            let times = history.moments(of: span).map(\.time)
            #expect(times.count == ActivityHistory.momentCountMaximum, "\(span)")
            #expect(zip(times, times.dropFirst()).allSatisfy { $1 - $0 == span.interval }, "\(span)")
            #expect(3_999_990 - (times.last ?? 0) < span.interval, "\(span)")
        }
    }

    @Test func whatTheClockTakesBackIsForgotten() {
        let history = history([100, 200, 300, 150])
        #expect(history.moments(of: .hour).map(\.time) == [100, 150])
    }

    @Test func whatIsTooOldIsForgotten() {
        let history = history([100, 110, 1_000_000])
        #expect(history.moments(of: .hour).map(\.time) == [1_000_000])
        #expect(history.moments(of: .month).map(\.time) == [100, 1_000_000])
    }

    @Test func textGivesTheSameHistory() {
        let history = history(stride(from: 1_766_000_000, to: 1_766_010_000, by: 10))
        let text = history.encode()
        #expect(ActivityHistory(decoding: text) == history)
        #expect(ActivityHistory(decoding: ActivityHistory().encode()) == ActivityHistory())
        for index in [0, 20, text.count / 2, text.count - 2] {
            var damaged = text
            damaged[index] ^= 1
            #expect(ActivityHistory(decoding: damaged) == nil, "byte \(index)")
        }
        for count in [0, 1, text.count - 1] {
            #expect(ActivityHistory(decoding: Array(text[..<count])) == nil, "\(count) bytes")
        }
    }

    private func times(_ client: HTTPClient) async throws -> Int {
        let reply = try await client.get("/db/manage/server/monitor/fetch?span=month")
        guard reply.status == 200, case .map(let map) = try JSONParser.parse(reply.body),
            case .list(let times)? = map["timestamps"], case .map(let data)? = map["data"],
            case .list(let nodes)? = data["node_count"], nodes.elements.count == times.elements.count
        else {
            Issue.record("\(reply.text)")
            return 0
        }
        return times.elements.count
    }

    @Test func historyOutlastsARestart() async throws {
        let fileSystem = CrashableFileSystem()
        var options = RESTService.Options()
        options.activityFile = RESTService.ActivityFile("/statistics/activity", fileSystem: fileSystem)
        try await withServer(options) { client async throws in
            while try await times(client) == 0 {}
            let wrong = try await client.get("/db/manage/server/monitor/fetch?span=year")
            #expect(wrong.status == 400 && wrong.text.contains("hour, day or month"))
        }
        let saved = try #require(ActivityHistory(decoding: try fileSystem.readAll("/statistics/activity")))
        #expect(saved.moments(of: .month).count == 1)
        try await withServer(options) { client async throws in #expect(try await times(client) == 1) }
    }
}
