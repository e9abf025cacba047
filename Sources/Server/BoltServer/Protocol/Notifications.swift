internal import BoltProtocol
internal import QueryEngine

/// Which notifications a client wants. It says so for its connection, and may say otherwise for a transaction.
package struct NotificationFilter: Sendable {
    /// `OFF`, `WARNING` or `INFORMATION`.
    var minimumSeverity: String?
    var disabledCategories: [String]?

    /// Takes from another filter what this one leaves open.
    func completed(by other: NotificationFilter) -> NotificationFilter {
        NotificationFilter(
            minimumSeverity: minimumSeverity ?? other.minimumSeverity,
            disabledCategories: disabledCategories ?? other.disabledCategories)
    }

    func admits(_ notification: QueryNotification) -> Bool {
        let wording = Wording(notification.subject)
        if minimumSeverity == "OFF" || minimumSeverity == "WARNING" && wording.severity != "WARNING" { return false }
        return !(disabledCategories ?? []).contains(wording.category)
    }
}

extension QueryNotification {
    var isWarning: Bool { Wording(subject).severity == "WARNING" }
}

/// A notification with the codes by which Neo4j's clients know it.
private struct Wording {
    let code: String
    let status: String
    let title: String
    let description: String
    let severity: String
    let category: String

    init(_ subject: QueryNotification.Subject) {
        let unknown: (kind: String, name: String)
        switch subject {
        case .unknownLabel(let name): (code, status, unknown) = ("UnknownLabelWarning", "01N50", ("label", name))
        case .unknownType(let name):
            (code, status, unknown) = ("UnknownRelationshipTypeWarning", "01N51", ("relationship type", name))
        case .unknownProperty(let name):
            (code, status, unknown) = ("UnknownPropertyKeyWarning", "01N52", ("property key", name))
        case .cartesianProduct:
            (code, status, severity, category) = ("CartesianProduct", "03N90", "INFORMATION", "PERFORMANCE")
            title = "The query builds a cartesian product."
            description = "Parts of this pattern are not connected. Each match of one is paired with all of the other."
            return
        }
        (severity, category) = ("WARNING", "UNRECOGNIZED")
        title = "The query names an unknown \(unknown.kind)."
        description = "The database has no \(unknown.kind) `\(unknown.name)`. Check its spelling."
    }
}

extension PackStreamWriter {
    /// - Parameter isStatus: whether the client takes it as a GQL status.
    mutating func write(_ notification: QueryNotification, isStatus: Bool) {
        let wording = Wording(notification.subject)
        map(count: 6)
        entry(isStatus ? "neo4j_code" : "code", "Neo.ClientNotification.Statement." + wording.code)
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
