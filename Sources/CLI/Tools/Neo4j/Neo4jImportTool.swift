internal import FileSystem
package import GraphModel
internal import Storage

/// `martlet import --neo4j` and `--from-bolt`: makes a new store of a Neo4j database.
package enum Neo4jImportTool {
    package enum Source: Sendable {
        /// A store's directory, or a dump.
        case files(String)
        case server(BoltLogin)
    }

    /// What the settings of Neo4j say of an automatic index.
    package struct AutomaticIndex: Sendable {
        let isEnabled: Bool
        let keys: [String]

        package init(isEnabled: Bool, keys: [String]) { (self.isEnabled, self.keys) = (isEnabled, keys) }
    }

    package struct Options: Sendable {
        let source: Source
        let directory: String
        /// Which of several databases; nil for the usual one.
        package var database: String?
        /// Whether to read the files of a Neo4j that runs.
        package var whileRunning: Bool = false
        /// Whether to take the users along that lie beside the files.
        package var withUsers: Bool = false
        /// nil where the settings are not known.
        package var automaticIndexes: (nodes: AutomaticIndex, relationships: AutomaticIndex)?
        /// As for ``ImportTool/Options/memory``.
        package var memory = "1G"

        package init(_ source: Source, into directory: String) { (self.source, self.directory) = (source, directory) }
    }

    /// Runs the import. The directory must be empty or missing, and is empty again after an error.
    package static func run(_ options: Options, progress: ProgressDisplay) throws(GraphError) -> Neo4jImportReport {
        var importOptions = BulkImporter.Options()
        // The rest is for the pages of Neo4j's files.
        importOptions.memoryByteCountMaximum = try ImportTool.memory(options.memory) / 4 * 3
        defer { progress.finish() }
        return try StagingDirectory.build(options.directory) { work throws(GraphError) in
            let importer = BulkImporter(
                into: work + "/store", options: importOptions,
                onProgress: { progress.update(stage: $0.stage, part: $0.part, rowCount: $0.rowCount) })
            let source: any Neo4jSource =
                switch options.source {
                case .files(let path): try FileSource(path, options, scratch: work + "/neo4j", progress)
                case .server(let login): try BoltSource(login, database: options.database, progress)
                }
            var report = Neo4jImportReport(source: source.name, try source.copyGraph(into: importer))
            let store = try ImportedStore(work + "/store", progress)
            defer { store.close() }
            try source.copyRest(into: store)
            try store.finish(&report)
            report.seconds = progress.seconds
            return report
        }
    }
}

/// A Neo4j database, in files or running.
protocol Neo4jSource {
    /// For people.
    var name: String { get }
    /// Imports nodes and relationships.
    func copyGraph(into importer: BulkImporter) throws(GraphError) -> BulkImporter.Statistics
    /// Adds schema, named indexes and users, and tells the store what is left out.
    func copyRest(into store: ImportedStore) throws(GraphError)
}
