package import BoltClient
internal import FileSystem
package import GraphModel
internal import Storage

/// `martlet import --neo4j` and `--from-bolt`: makes a new store of a Neo4j database.
package enum Neo4jImportTool {
    package enum Source: Sendable {
        /// A store's directory, or a dump.
        case files(String)
        case server(Destination, user: String?, password: String?)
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
        /// nil where the settings are not known.
        package var automaticIndexes: (nodes: AutomaticIndex, relationships: AutomaticIndex)?
        /// As for ``ImportTool/Options/memory``.
        package var memory = "1G"

        package init(_ source: Source, into directory: String) { (self.source, self.directory) = (source, directory) }
    }

    /// The store is made in here and moved up at the end. So a server never opens one that lacks its indexes.
    private static let workName = "import.incomplete"

    /// Runs the import. The directory must be empty or missing, and is empty again after an error.
    package static func run(_ options: Options, progress: ProgressDisplay) throws(GraphError) -> Neo4jImportReport {
        var importOptions = BulkImporter.Options()
        // The rest is for the pages of Neo4j's files.
        importOptions.memoryByteCountMaximum = try ImportTool.memory(options.memory) / 4 * 3
        let fileSystem = POSIXFileSystem()
        let work = options.directory + "/" + workName
        try translatingErrors(of: fileSystem.createDirectory(options.directory))
        if let stranger = try translatingErrors(of: fileSystem.list(options.directory)).first {
            throw GraphError(.storageIO, "\(options.directory) is not empty (\(stranger)); name a new directory")
        }
        defer { progress.finish() }
        do throws(GraphError) {
            let importer = BulkImporter(
                into: work + "/store", options: importOptions,
                onProgress: { progress.update(stage: $0.stage, part: $0.part, rowCount: $0.rowCount) })
            let source: any Neo4jSource =
                switch options.source {
                case .files(let path): try FileSource(path, options, scratch: work + "/dump", progress)
                case .server(let server, let user, let password):
                    try BoltSource(server, user: user, password: password, database: options.database, progress)
                }
            var report = Neo4jImportReport(source: source.name, try source.copyGraph(into: importer))
            let store = try ImportedStore(work + "/store", progress)
            defer { store.close() }
            try source.copyRest(into: store)
            try store.finish(&report)
            try translatingErrors(of: moveUp(work + "/store", to: options.directory))
            try translatingErrors(of: fileSystem.removeTree(work))
            report.seconds = progress.seconds
            return report
        } catch {
            for name in (try? fileSystem.list(options.directory)) ?? [] where name == workName || Store.isOwn(name) {
                try? fileSystem.removeTree(options.directory + "/" + name)
            }
            throw error
        }
    }

    private static func moveUp(_ store: String, to directory: String) throws(FileError) {
        let fileSystem = POSIXFileSystem()
        let others = try fileSystem.list(store).filter { Store.isContent($0) && $0 != Store.manifestName }
        for names in [others, [Store.manifestName]] {
            for name in names { try fileSystem.rename(store + "/" + name, to: directory + "/" + name) }
            try fileSystem.syncDirectory(directory)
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
