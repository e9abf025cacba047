internal import FileSystem
package import GraphModel
internal import Storage

/// `martlet import --upsert`: brings a running graph up to date with files. Adds what is missing, updates what differs,
/// deletes nothing; doing it twice changes nothing the second time.
///
/// Nodes are told apart by a label and a property, relationships by their type and both nodes. An import that was ended may
/// be started again: what it did already is found unchanged.
package enum UpsertTool {
    package struct Options: Sendable {
        /// HTTP addresses of the server, or of members of the cluster.
        package var addresses: [String] = []
        package var database: DatabasePath = .default
        /// A file with the CA certificates to trust.
        package var caPath: String?
        package var files = SourceFiles()
        /// The property that keeps the ids of :ID columns without a name, and of JSON; or labels with their keys.
        package var key: String?
        /// Whether ids are integers in the graph.
        package var idsAreIntegers = false
        /// Rows in one transaction, 1 or more.
        package var batchRowCount = 20_000
        /// How long to go on trying when no member can write.
        package var patience: Milliseconds = 120_000
        package var badRowsPath: String?
        package var badRowCountMaximum = 1000
        /// A larger part than this of ten or more rows being bad is a failure, too: nothing is written when it shows in the
        /// first mebibyte of a file. 0 to 1.
        package var badRowShareMaximum = 0.1
        package var asJSON = false
        package init() {}
    }

    /// Runs the import, reports bad rows as they come, and prints the summary.
    ///
    /// - Throws: `.configuration`, `.argumentError` for what was asked for; `.unavailable` when no member could write for a
    ///   while; `.general` when more rows were bad than may be.
    package static func run(
        _ options: Options, progress: ProgressDisplay, print: (String) -> Void
    ) async throws(GraphError) {
        let badRows = try options.badRowsPath.map { path throws(GraphError) in try BadRowReport(path) }
        let start = monotonicNanoseconds()
        let queue: UpsertQueue
        let notes: [String]
        do throws(GraphError) { (queue, notes) = try await upsert(options, progress, badRows) } catch {
            progress.finish()
            if let failure = badRows?.close() { progress.note("bad rows could not be reported: \(failure)") }
            throw error
        }
        progress.finish()
        let failure = badRows?.close()
        let seconds = Double(monotonicNanoseconds() - start) / 1e9
        let counts = queue.counts
        print(
            options.asJSON
                ? json(counts.nodes, counts.relationships, seconds, notes)
                : text(counts.nodes, counts.relationships, seconds, notes))
        if let failure { throw GraphError(failure) }
        if let problem = queue.problem(badRowShareMaximum: options.badRowShareMaximum) {
            throw GraphError(
                .general,
                "\(problem). What could be taken is in the graph; --bad-tolerance takes files with many bad rows")
        }
    }

    private static func upsert(
        _ options: Options, _ progress: ProgressDisplay, _ badRows: BadRowReport?
    ) async throws(GraphError) -> (queue: UpsertQueue, notes: [String]) {
        // Every header, and what comes below it, is looked at before anything is written.
        var source = try UpsertSource(options.files, key: options.key, idsAreIntegers: options.idsAreIntegers)
        try source.checkBeginnings(badRowShareMaximum: options.badRowShareMaximum)
        let client = UpsertClient(
            try AdminClient(options.addresses, caPath: options.caPath), options.database, patience: options.patience)
        var queue = UpsertQueue(
            client, batchRowCount: options.batchRowCount, badRowCountMaximum: options.badRowCountMaximum,
            progress: progress,
            badRows: badRows)
        for key in source.keys { try await queue.requireIndex(key) }
        try await source.read(into: &queue)
        try await queue.finish()
        return (queue, source.notes)
    }

    // MARK: Summary

    private static func text(
        _ nodes: UpsertCounts, _ relationships: UpsertCounts, _ seconds: Double, _ notes: [String]
    ) -> String {
        func line(_ name: String, _ counts: UpsertCounts) -> String {
            "\(name): \(counts.created) created, \(counts.updated) updated, \(counts.unchanged) unchanged, \(counts.repeated) repeated, \(counts.failed) failed"
        }
        let total = nodes.rowCount + relationships.rowCount
        let rate = Int(Double(total) / max(seconds, 0.001))
        let lines = [
            line("nodes", nodes), line("relationships", relationships),
            "\(total) rows in \(ProgressDisplay.oneDecimal(seconds)) s, \(rate) rows/s",
        ]
        return (lines + notes.map { "note: \($0)" }).joined(separator: "\n")
    }

    private static func json(
        _ nodes: UpsertCounts, _ relationships: UpsertCounts, _ seconds: Double, _ notes: [String]
    ) -> String {
        func object(_ counts: UpsertCounts) -> String {
            #"{"created": \#(counts.created), "updated": \#(counts.updated), "unchanged": \#(counts.unchanged), "repeated": \#(counts.repeated), "failed": \#(counts.failed)}"#
        }
        let texts = notes.map { String(decoding: UpsertClient.json($0), as: UTF8.self) }.joined(separator: ", ")
        return
            #"{"nodes": \#(object(nodes)), "relationships": \#(object(relationships)), "seconds": \#(seconds), "notes": [\#(texts)]}"#
    }
}
