package import BoltProtocol
internal import GraphModel
internal import NIOCore
internal import QueryEngine

/// What the server answers. Records are written by ``RecordEncoder``.
extension PackStreamWriter {
    /// - Parameter entries: writes what there is to say, each time a ``key(_:)`` and a value.
    package mutating func succeed(_ entries: (inout PackStreamWriter) -> Void = { _ in }) {
        beginMessage(0x70, fieldCount: 1)
        beginEntries()
        entries(&self)
        endEntries()
        endMessage()
    }

    package mutating func ignore() {
        beginMessage(0x7E, fieldCount: 0)
        endMessage()
    }

    package mutating func fail(_ failure: BoltFailure, _ version: BoltVersion) {
        beginMessage(0x7F, fieldCount: 1)
        beginEntries()
        if version.hasFailureStatus {
            key("neo4j_code")
            string(failure.code)
            key("gql_status")
            string(failure.status)
            key("description")
            string(failure.description)
            key("diagnostic_record")
            writeDiagnosticRecord(failure.classification)
            if let cause = failure.cause {
                key("cause")
                write(cause, of: failure)
            }
        } else {
            key("code")
            string(failure.code)
        }
        key("message")
        string(failure.message)
        endEntries()
        endMessage()
    }

    private mutating func writeDiagnosticRecord(_ classification: String) {
        map(count: 1)
        string("_classification" as StaticString)
        string(classification)
    }

    /// Each cause is something that the client has asked for.
    private mutating func write(_ cause: BoltFailure.Cause, of failure: BoltFailure) {
        map(count: 4)
        string("gql_status" as StaticString)
        string(cause.status)
        string("message" as StaticString)
        string(failure.message)
        string("description" as StaticString)
        string("error: \(cause.condition)")
        string("diagnostic_record" as StaticString)
        writeDiagnosticRecord("CLIENT_ERROR")
    }

    /// What is known when the last row was taken.
    package mutating func write(_ summary: ResultSummary, _ version: BoltVersion) {
        key("type")
        string(summary.queryType)
        if summary.statistics.containsUpdates {
            key("stats")
            write(summary.statistics)
        } else if summary.hasSystemUpdates {
            key("stats")
            map(count: 2)
            string("system-updates" as StaticString)
            value(1 as Int64)
            string("contains-system-updates" as StaticString)
            value(true)
        }
        if let plan = summary.statistics.plan {
            if summary.isProfiled { key("profile") } else { key("plan") }
            write(PlanTree(plan))
        }
        if version.hasStatuses {
            key("statuses")
            writeStatuses(summary)
        } else if !summary.notifications.isEmpty {
            key("notifications")
            list(count: summary.notifications.count)
            for notification in summary.notifications { write(notification, isStatus: false) }
        }
    }

    /// In GQL's order of precedence: no data, warnings, success, information.
    private mutating func writeStatuses(_ summary: ResultSummary) {
        let isSuccess = summary.omitsResult || summary.hadRecords
        list(count: 1 + summary.notifications.count)
        if !isSuccess { writeOutcome(summary) }
        for warning in summary.notifications where warning.isWarning { write(warning, isStatus: true) }
        for note in summary.notifications where note.isOfSuccess { write(note, isStatus: true) }
        if isSuccess { writeOutcome(summary) }
        for note in summary.notifications where !note.isWarning && !note.isOfSuccess { write(note, isStatus: true) }
    }

    private mutating func writeOutcome(_ summary: ResultSummary) {
        let (code, description) = Self.status(summary)
        map(count: 2)
        string("gql_status" as StaticString)
        string(code)
        string("status_description" as StaticString)
        string(description)
    }

    private static func status(_ summary: ResultSummary) -> (StaticString, StaticString) {
        if summary.omitsResult { return ("00001", "note: successful completion - omitted result") }
        return summary.hadRecords ? ("00000", "note: successful completion") : ("02000", "note: no data")
    }

    private mutating func write(_ statistics: QueryStatistics) {
        let counts: [(StaticString, Int)] = [
            ("nodes-created", statistics.nodesCreated), ("nodes-deleted", statistics.nodesDeleted),
            ("relationships-created", statistics.relationshipsCreated),
            ("relationships-deleted", statistics.relationshipsDeleted), ("properties-set", statistics.propertiesSet),
            ("labels-added", statistics.labelsAdded), ("labels-removed", statistics.labelsRemoved),
            ("indexes-added", statistics.indexesAdded), ("indexes-removed", statistics.indexesRemoved),
            ("constraints-added", statistics.constraintsAdded), ("constraints-removed", statistics.constraintsRemoved),
        ].filter { $0.1 > 0 }
        map(count: counts.count + 1)
        for (name, count) in counts {
            string(name)
            value(Int64(count))
        }
        string("contains-updates" as StaticString)
        value(true)
    }

    private mutating func write(_ plan: PlanTree) {
        let counts: [(key: String, value: Value)] =
            plan.counts.map {
                [
                    ("rows", .integer($0.rows)), ("dbHits", .integer($0.hits)), ("time", .integer($0.nanoseconds)),
                    // The system caches the pages, and tells no statement how often.
                    ("pageCacheHits", .integer(0)), ("pageCacheMisses", .integer(0)),
                ]
            } ?? []
        map(count: 4 + counts.count)
        string("operatorType" as StaticString)
        string(plan.operatorType)
        string("identifiers" as StaticString)
        list(count: plan.identifiers.count)
        for identifier in plan.identifiers { string(identifier) }
        string("args" as StaticString)
        let arguments = plan.arguments
        map(count: arguments.count)
        write(scalarEntries: arguments)
        write(scalarEntries: counts)
        string("children" as StaticString)
        let children = plan.children
        list(count: children.count)
        for child in children { write(child) }
    }

    private mutating func write(scalarEntries entries: [(key: String, value: Value)]) {
        for (name, scalar) in entries {
            string(name)
            switch scalar {
            case .integer(let number): value(number)
            case .float(let number): value(number)
            default: string(scalar.scalarText)
            }
        }
    }
}
