internal import BoltProtocol
internal import QueryEngine

extension QueryNotification {
    var isWarning: Bool { Wording(subject).severity == "WARNING" }
    /// Whether its status is a kind of successful completion.
    var isOfSuccess: Bool { Wording(subject).status.hasPrefix("00") }
}

extension PackStreamWriter {
    /// - Parameter isStatus: whether the client takes it as a GQL status.
    mutating func write(_ notification: QueryNotification, isStatus: Bool) {
        let wording = QueryNotification.Wording(notification.subject)
        map(count: 6)
        entry(isStatus ? "neo4j_code" : "code", wording.code)
        entry("title", wording.title)
        entry("description", wording.description)
        if isStatus {
            entry("gql_status", wording.status)
            entry("status_description", (wording.severity == "WARNING" ? "warn: " : "info: ") + wording.description)
            string("diagnostic_record")
            map(count: 3)
        }
        entry(isStatus ? "_severity" : "severity", wording.severity)
        entry(isStatus ? "_classification" : "category", wording.category)
        string(isStatus ? "_position" : "position")
        map(count: 3)
        let position = notification.position
        for (name, number) in [("offset", notification.offset), ("line", position.line), ("column", position.column)] {
            string(name)
            value(Int64(number))
        }
    }

    private mutating func entry(_ name: String, _ text: String) {
        string(name)
        string(text)
    }
}
