internal import FileSystem
package import GraphModel
internal import Storage

/// What `martlet backup --all-databases` does: an ordinary backup of each database, in an ``InstallationPlace`` or one
/// after the other through a pipe.
///
/// `system` comes first, and the others are listed after that. So every database of the copied catalog is tried.
package enum InstallationBackup {
    package typealias Outcome = (database: ServedDatabase, result: Result<BackupTool.Summary, GraphError>)
    package typealias Make = (BackupTool.Options) throws(GraphError) -> BackupTool.Summary

    /// A database that fails does not keep the others from their backups. A new one gets a full backup. Blocks.
    ///
    /// - Parameters:
    ///   - make: makes one backup.
    ///   - tell: is called for each one that is whole.
    /// - Throws: when the server does not list its databases, or the pipe breaks.
    package static func run(
        _ options: BackupTool.Options, make: Make, tell: (ServedDatabase, BackupTool.Summary) -> Void
    ) throws(GraphError) -> [Outcome] {
        guard options.directory == OffsiteOptions.pipe else {
            let place = try place(of: options)
            return try forEachDatabase(options, tell) { database throws(GraphError) in
                try make(options.of(database, in: place))
            }
        }
        let pipe = try PipeBackup(options)
        defer { pipe.removeScratch() }
        let outcomes = try forEachDatabase(options, tell) { database throws(GraphError) in
            try pipe.add(database, make)
        }
        try pipe.finish()
        return outcomes
    }

    private static func forEachDatabase(
        _ options: BackupTool.Options, _ tell: (ServedDatabase, BackupTool.Summary) -> Void,
        backUp: (ServedDatabase) throws(GraphError) -> BackupTool.Summary
    ) throws(GraphError) -> [Outcome] {
        func attempt(_ database: ServedDatabase) -> Outcome {
            let result = Result { () throws(GraphError) in try backUp(database) }
            if case .success(let summary) = result { tell(database, summary) }
            return (database, result)
        }
        let listed = try BackupTool.databases(of: options)
        guard let system = listed.first(where: { $0.id == .system }) else {
            let outcomes = listed.map(attempt)
            // The users may have left the default store before it was copied.
            guard try BackupTool.databases(of: options).contains(where: { $0.id == .system }) else { return outcomes }
            throw GraphError(.unavailable, "the second database was created during the backup: make it again")
        }
        let first = attempt(system)
        return [first] + (try BackupTool.databases(of: options)).filter { $0.id != .system }.map(attempt)
    }

    private static func place(of options: BackupTool.Options) throws(GraphError) -> InstallationPlace {
        if !OffsiteOptions.isBucket(options.directory) {
            // Before `system` is written into a directory that an interrupted run has moved aside.
            try translatingErrors(of: BackupDestination.recoverReplaced(options.directory, POSIXFileSystem()))
        }
        let place = try InstallationPlace(options.directory, options.offsite)
        guard place.hasDefaultOnTop, options.kind == .full, options.keep == nil else { return place }
        throw GraphError(
            .configuration,
            "\(options.directory) holds backups of one database: go on there with -incremental, or name another directory"
        )
    }
}
