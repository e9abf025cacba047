internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// The last steps of a migration, in their order.
struct MigrationEnd {
    let link: MigrationLink
    let progress: ProgressDisplay

    private static let pauseNanoseconds: UInt64 = 50_000_000

    /// Throws unless the database has exactly the nodes and relationships of the graph.
    func requireEqual(to graph: some WholeGraph) throws(GraphError) -> EntityCounts {
        var differences = MigrationLink.Differences()
        let wanted = try graph.readBatches { batch throws(GraphError) in
            try link.compare(batch, addingTo: &differences)
        }
        let found = try link.counts()
        if found == wanted, differences.count == 0 { return wanted }
        let examples = differences.examples.isEmpty ? "" : " (\(differences.examples.joined(separator: "; ")))"
        throw GraphError(
            .corrupt,
            "the two sides differ, and the database stays closed to writers. Neo4j has \(wanted.nodes) nodes and \(wanted.relationships) relationships, Martlet \(found.nodes) and \(found.relationships); \(differences.count) are not the same\(examples.printable). Copy the graph anew with --begin-again"
        )
    }

    /// Waits until the constraints are in force, and notes which indexes and constraints the database has.
    func settle(_ schema: [SchemaEntry], in report: inout ServerImportReport.Database) throws(GraphError) {
        try link.refresh()
        let total = link.pendingConstraints.count
        while !link.pendingConstraints.isEmpty {
            let part = 1 - Double(link.pendingConstraints.count) / Double(max(1, total))
            progress.update(stage: "constraints", part: part, rowCount: nil)
            pauseThread(nanoseconds: Self.pauseNanoseconds)
            try link.refresh()
        }
        var differences = MigrationLink.Differences()
        try link.compare(MigrationBatch(creating: schema), addingTo: &differences)
        for entry in schema {
            let names = entry.rules.map(\.name)
            if names.isEmpty {
                report.omissions.append(Omission(ofKindThatIsLacking: entry))
            } else if let missing = names.first(where: differences.missingRules.contains) {
                let refusal = link.refusedRules.last { $0.hasPrefix(missing + ": ") }
                let why =
                    refusal ?? "it has failed or was dropped here: CREATE it again, which tells what is in its way"
                report.omissions.append(Omission(entry.description, why: why))
            } else {
                report.schema.append(entry.description)
            }
        }
    }

    func openToWriters() throws(GraphError) {
        guard var finished = link.state, finished.phase == .following else { throw FirstCopy.takenOver }
        finished.phase = .finished
        guard try link.send([MigrationBatch()], leaving: finished), link.state?.phase == .finished else {
            throw FirstCopy.takenOver
        }
    }
}
