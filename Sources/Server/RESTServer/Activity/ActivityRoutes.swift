internal import GraphModel
internal import HTTPServer
internal import JSON

/// What the server did over time, for charts. The address and the names of most fields are those of Neo4j 1.8.
struct ActivityRoutes: Sendable {
    let recorder: ActivityRecorder

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/monitor/fetch", [(.get, .anyUser, .own(fetch))])
    }

    /// `?span=hour`, `day` or `month`.
    private func fetch(_ call: Call) throws(GraphError) -> Answer {
        let text = try call.target.parameter("span") ?? ActivityHistory.Span.hour.rawValue
        guard let span = ActivityHistory.Span(rawValue: text) else {
            throw GraphError(.invalidRequest, "span is \"\(text)\"; it must be hour, day or month")
        }
        let moments = recorder.moments(of: span)
        return call.json(.ok) { json in
            json.beginObject()
            json.field("start_time", moments.first?.time ?? 0)
            json.field("end_time", moments.last?.time ?? 0)
            json.key("timestamps")
            json.beginList()
            for moment in moments { json.value(moment.time) }
            json.endList()
            json.key("data")
            json.beginObject()
            for (index, name) in ActivityHistory.names.enumerated() {
                json.key(name)
                json.beginList()
                for moment in moments {
                    if let value = moment.values[index] { json.value(value) } else { json.null() }
                }
                json.endList()
            }
            json.endObject()
            json.endObject()
        }
    }
}
