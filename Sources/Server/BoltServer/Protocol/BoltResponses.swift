package import BoltProtocol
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
        } else {
            key("code")
            string(failure.code)
        }
        key("message")
        string(failure.message)
        endEntries()
        endMessage()
    }

    /// What is known when the last row was taken.
    package mutating func write(_ summary: ResultSummary, _ version: BoltVersion) {
        key("type")
        switch summary.kind {
        case .reads: string("r" as StaticString)
        case .writes: string("w" as StaticString)
        case .readsAndWrites: string("rw" as StaticString)
        case .changesSchema: string("s" as StaticString)
        }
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
            write(plan)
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
        let isSuccess = summary.columns.isEmpty || summary.hadRecords
        list(count: 1 + summary.notifications.count)
        if !isSuccess { writeOutcome(summary) }
        for warning in summary.notifications where warning.isWarning { write(warning, isStatus: true) }
        if isSuccess { writeOutcome(summary) }
        for note in summary.notifications where !note.isWarning { write(note, isStatus: true) }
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
        if summary.columns.isEmpty { return ("00001", "note: successful completion - omitted result") }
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

    /// As a tree: the operator that gives the rows has those before it inside.
    private mutating func write(_ plan: PlanDescription) { write(plan.operators[...], columns: plan.columns) }

    private mutating func write(_ operators: ArraySlice<PlanDescription.Operator>, columns: [String]) {
        // A plan begins with a row that nobody gives.
        let last = operators.last
        let counts = last.flatMap { step in
            step.rowCount.map { (rows: $0, hits: step.hitCount ?? 0, time: step.nanoseconds ?? 0) }
        }
        map(count: counts == nil ? 4 : 7)
        string("operatorType" as StaticString)
        string(last?.name ?? "Argument")
        string("identifiers" as StaticString)
        list(count: columns.count)
        for column in columns { string(column) }
        string("args" as StaticString)
        map(count: counts == nil ? 2 : 5)
        string("EstimatedRows" as StaticString)
        value(last?.estimatedRowCount ?? 1)
        string("Details" as StaticString)
        string(last?.details ?? "")
        if let counts {
            string("Rows" as StaticString)
            value(Int64(counts.rows))
            string("DbHits" as StaticString)
            value(Int64(counts.hits))
            string("Time" as StaticString)
            value(Int64(clamping: counts.time))
            string("rows" as StaticString)
            value(Int64(counts.rows))
            string("dbHits" as StaticString)
            value(Int64(counts.hits))
            string("time" as StaticString)
            value(Int64(clamping: counts.time))
        }
        string("children" as StaticString)
        let before = operators.dropLast()
        let inside = last?.inside.filter { !$0.isEmpty } ?? []
        list(count: inside.count + (before.isEmpty ? 0 : 1))
        if !before.isEmpty { write(before, columns: []) }
        for plan in inside { write(plan[...], columns: []) }
    }
}
