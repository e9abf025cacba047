package import GraphModel

/// What `martlet backup --all-databases` does: an ordinary backup of each database, in a directory of its own.
///
/// `system` comes first, and the others are listed after that. So every database of the copied catalog is tried.
package enum InstallationBackup {
    package typealias Outcome = (database: ServedDatabase, result: Result<BackupTool.Summary, GraphError>)

    /// A database that fails does not keep the others from their backups. A new one gets a full backup. Blocks.
    ///
    /// - Parameter backUp: makes one backup.
    /// - Throws: when the server does not list its databases.
    package static func run(
        _ options: BackupTool.Options,
        backUp: (ServedDatabase, BackupTool.Options) throws(GraphError) -> BackupTool.Summary
    ) throws(GraphError) -> [Outcome] {
        func attempt(_ database: ServedDatabase) -> Outcome {
            (database, Result { () throws(GraphError) in try backUp(database, options.of(database)) })
        }
        let listed = try BackupTool.databases(of: options)
        try requireNoSingleBackup(in: options.directory)
        guard let system = listed.first(where: { $0.id == .system }) else {
            let outcomes = listed.map(attempt)
            // The users may have left the default store before it was copied.
            guard try BackupTool.databases(of: options).contains(where: { $0.id == .system }) else { return outcomes }
            throw GraphError(.unavailable, "the second database was created during the backup: make it again")
        }
        let first = attempt(system)
        return [first] + (try BackupTool.databases(of: options)).filter { $0.id != .system }.map(attempt)
    }

    private static func requireNoSingleBackup(in directory: String) throws(GraphError) {
        guard !OffsiteOptions.isBucket(directory), RestoreTool.holdsBackup(directory) else { return }
        throw GraphError(.configuration, "\(directory) holds backups of one database: name another directory for all")
    }
}

extension BackupTool.Options {
    /// The options for one database in a backup of all.
    func of(_ database: ServedDatabase) -> BackupTool.Options {
        var own = self
        own.database = database.id
        own.directory = directory.appendingName(database.backupName)
        own.beginsWithFull = true
        return own
    }
}

extension String {
    /// The path of something within this directory or bucket.
    func appendingName(_ name: String) -> String { hasSuffix("/") ? self + name : self + "/" + name }
}
