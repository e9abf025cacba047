internal import FileSystem
package import GraphModel
internal import JSON
internal import Storage

/// `martlet check`: looks through a store that no server has open, and changes nothing in it.
package enum CheckTool {
    /// Prints the report. Throws when the directory holds no store or the store cannot be opened at all.
    package static func run(
        _ directory: String, asJSON: Bool, progress: ProgressDisplay? = nil, print: (String) -> Void
    ) throws(GraphError) -> ExitStatus {
        guard Store.exists(directory) else {
            throw GraphError(.foreignStore, "\(directory): there is no Martlet store here")
        }
        var options = Store.Options()
        options.usesLogThread = false
        let store = try Store.open(directory, options: options)
        defer { store.close() }
        let report = store.check { progress?.update(stage: "checking", part: $0, rowCount: nil) }
        progress?.finish()
        print(asJSON ? json(report, directory) : text(report))
        return report.isConsistent ? .success : .inconsistent
    }

    private static func text(_ report: CheckReport) -> String {
        var lines = [
            "store           \(report.storeID)",
            "position        \(report.position)",
            "nodes           \(report.nodeCount)",
            "relationships   \(report.relationshipCount)",
            "segments        \(report.segmentCount)",
            "log entries     \(report.logEntryCount)",
            "graph checksum  \(report.checksum)",
        ]
        for rule in report.failedConstraints {
            lines.append("warning: constraint \"\(rule.name)\" is not in force: \(rule.failure)")
        }
        if !report.failedConstraints.isEmpty { lines.append("Mend the graph, and create these constraints again.") }
        if report.isConsistent {
            lines.append("consistent")
        } else {
            lines.append(contentsOf: report.problems.map { "problem: " + $0 })
            let isCut = report.problems.count >= CheckReport.problemCountMaximum
            lines.append("INCONSISTENT: \(isCut ? "at least " : "")\(report.problems.count) problem(s)")
        }
        return lines.joined(separator: "\n")
    }

    private static func json(_ report: CheckReport, _ directory: String) -> String {
        var json = JSONWriter(.manual)
        json.beginObject()
        json.field("directory", directory)
        json.field("store_id", report.storeID.description)
        json.key("position")
        json.beginObject()
        json.field("tx", report.position.transactionID.rawValue)
        json.field("epoch", report.position.epoch.rawValue)
        json.field("checksum", String(report.position.checksum, radix: 16))
        json.endObject()
        for (key, count) in [
            ("nodes", report.nodeCount), ("relationships", report.relationshipCount), ("segments", report.segmentCount),
            ("log_entries", report.logEntryCount),
        ] {
            json.field(key, count)
        }
        json.field("graph_checksum", report.checksum.description)
        json.field("consistent", report.isConsistent)
        json.field("problems", report.problems)
        json.field("failed_constraints", report.failedConstraints.map(\.name))
        json.endObject()
        return json.text
    }
}
