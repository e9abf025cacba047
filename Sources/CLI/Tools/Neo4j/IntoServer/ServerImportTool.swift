internal import FileSystem
package import GraphModel

/// `martlet import --to`: takes a Neo4j over into a Martlet server or cluster that runs.
package enum ServerImportTool {
    package enum Task: Sendable {
        /// With the directory of Neo4j's files.
        case follow(String)
        case finish(String)
        /// Asks a running Neo4j, once.
        case copy(BoltLogin)
    }

    package struct Options: Sendable {
        let target: BoltLogin
        /// Which of Neo4j's databases, and which of Martlet's; nil for the usual ones.
        package var database: String?
        package var targetDatabase: String?
        package var withUsers: Bool = false
        package var withAllDatabases: Bool = false
        /// Whether to delete what an earlier copy has brought.
        package var beginsAgain: Bool = false
        /// The Neo4j that has the files open, if it is to be asked whether it is read-only.
        package var runningSource: BoltLogin?
        /// How long to go on trying when no member can write. Following itself goes on for ever.
        package var patience: Milliseconds = 120_000

        package init(to target: BoltLogin) { self.target = target }
    }

    package static func run(_ task: Task, _ options: Options, progress: ProgressDisplay) throws(GraphError)
        -> ServerImportReport
    {
        defer { progress.finish() }
        switch task {
        case .follow(let path): return try LiveImport(path, options, progress).follow()
        case .finish(let path): return try LiveImport(path, options, progress).finish()
        case .copy(let source): return try ServerCopy(source, options, progress).run()
        }
    }
}
