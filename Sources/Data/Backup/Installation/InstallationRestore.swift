internal import FileSystem
package import GraphModel
internal import Storage

/// What `martlet restore --all-databases` does: restores what an ``InstallationBackup`` has made.
///
/// 1. `system` is restored into a directory beside the target, and so is each database that its catalog names.
/// 2. The default database is restored to the target.
/// 3. That directory takes the place of the target's other databases.
///
/// No server starts while the directory of step 1 is there. So none serves a mixture after a crash between 2 and 3.
package struct InstallationRestore {
    package struct Outcome {
        /// The default database comes last.
        package var summaries: [RestoreTool.Summary] = []
        /// Why some created databases are not restored. The server has them offline.
        package var omissions: [GraphError] = []
    }

    package typealias Restore = (RestoreTool.Options) throws(GraphError) -> RestoreTool.Summary

    private let options: RestoreTool.Options
    private let place: InstallationPlace
    private let layout: InstallationLayout
    private let fileSystem: POSIXFileSystem = POSIXFileSystem()

    package typealias Unpack = (_ report: (BackupTool.Event) -> Void) throws(GraphError) -> Void

    private init(_ options: RestoreTool.Options) throws(GraphError) {
        self.options = options
        place = try InstallationPlace(options.source, options.offsite)
        layout = InstallationLayout(location: options.target)
    }

    /// Blocks. Throws when `system` or the default database cannot be restored, or the disk fails. The target is as it was then.
    ///
    /// - Parameters:
    ///   - restore: restores one backup.
    ///   - showing: runs the unpacking of a pipe.
    package static func run(
        _ options: RestoreTool.Options, restore: Restore, showing: (Unpack) throws(GraphError) -> Void
    ) throws(GraphError) -> Outcome {
        guard options.source == OffsiteOptions.pipe else { return try InstallationRestore(options).run(restore) }
        try requireFree(options)
        let disk = POSIXFileSystem()
        var unpacked = options
        unpacked.source = InstallationLayout(location: options.target).location + ".unpacking"
        unpacked.offsite = OffsiteOptions()
        try translatingErrors(of: disk.removeTree(unpacked.source))
        // What is left after a failure here goes with the next restore.
        defer { try? disk.removeTree(unpacked.source) }
        try showing { [place = unpacked.source] report throws(GraphError) in
            var pipe = try PipeRestore(options.offsite, disk)
            try pipe.unpackAll(into: place, report)
        }
        var outcome = try InstallationRestore(unpacked).run(restore)
        for index in outcome.summaries.indices { outcome.summaries[index].source = OffsiteOptions.pipe }
        return outcome
    }

    private func run(_ restore: Restore) throws(GraphError) -> Outcome {
        try Self.requireFree(options(for: .default))
        // Then the target may be a mixture, and the directory has to stay until a restore succeeds.
        let wasInterrupted = fileSystem.exists(layout.restoringDirectory)
        if wasInterrupted { try emptyRestoringDirectory() }
        var outcome = Outcome()
        var ofDefault: RestoreTool.Summary
        do throws(GraphError) {
            // A server with one database has no store for `system`.
            let hasSystem = try InstallationPlace.holdsBackup(place.directory(of: .system), options.offsite)
            if hasSystem { outcome = try restoreOthers(restore) }
            ofDefault = try restoreWhole(.default, restore)
        } catch {
            if !wasInterrupted { try? fileSystem.removeTree(layout.restoringDirectory) }
            throw error
        }
        ofDefault.setAside += try putInPlace()
        if outcome.summaries.isEmpty, ofDefault.lacksUsers {
            let source = options(for: .system).source
            outcome.omissions = [
                GraphError(.configuration, "system, with the users and all others: \(source) holds no backup")
            ]
        }
        outcome.summaries.append(ofDefault)
        return outcome
    }

    private func emptyRestoringDirectory() throws(GraphError) {
        for name in try translatingErrors(of: fileSystem.list(layout.restoringDirectory)) {
            try translatingErrors(of: fileSystem.removeTree(layout.restoringDirectory + "/" + name))
        }
    }

    /// Throws `.corrupt` for a graph that is inconsistent.
    private func restoreWhole(_ database: ServedDatabase, _ restore: Restore) throws(GraphError) -> RestoreTool.Summary
    {
        var summary = try restore(options(for: database))
        if let problem = summary.check?.problems.first {
            throw GraphError(.corrupt, "the graph in \(summary.source) is inconsistent: \(problem)")
        }
        summary.target = layout.path(of: database.id)
        return summary
    }

    private func options(for database: ServedDatabase) -> RestoreTool.Options {
        var own = options
        own.mayBeIdle = true
        own.source = place.directory(of: database)
        if database.id != .default {
            own.restoresInstallation = false
            own.target = layout.restoringDirectory + "/" + InstallationLayout.name(of: database.id)
        }
        return own
    }

    /// Before any long work. A server that runs has the lock of the default store.
    private static func requireFree(_ ofDefault: RestoreTool.Options) throws(GraphError) {
        try RestoreTool.requireFree(ofDefault)
        let layout = InstallationLayout(location: ofDefault.target)
        guard POSIXFileSystem().exists(layout.directory), !ofDefault.replaces else { return }
        throw GraphError(
            .storageIO, "\(layout.directory) would be replaced: name another target, or say --force to set it aside")
    }

    /// Whether the server had only the default database at the moment to restore. Only its store of then can tell.
    private func wasAlone(_ restore: Restore) throws(GraphError) -> Bool {
        var probe = options(for: .default)
        probe.target = layout.restoringDirectory + "/" + ServedDatabase.default.backupName
        probe.restoresInstallation = false
        probe.checksResult = false
        _ = try restore(probe)
        let role = try catalog(in: probe.target).role
        try translatingErrors(of: fileSystem.removeTree(probe.target))
        return role == .standard
    }

    /// One tenant without a usable backup must not keep all others from being restored.
    private func restoreOthers(_ restore: Restore) throws(GraphError) -> Outcome {
        var outcome = Outcome()
        do throws(GraphError) {
            outcome.summaries = [try restoreWhole(.system, restore)]
        } catch  where error.code == .logPruned {
            guard try wasAlone(restore) else { throw error }
            return outcome
        }
        let entries = try catalog(in: options(for: .system).target).entries
        // One that was being created has no data yet, and the server creates it.
        for entry in entries where entry.holdsName && entry.state != .creating {
            do throws(GraphError) {
                outcome.summaries.append(try restoreWhole(ServedDatabase(entry.id, name: entry.name), restore))
            } catch  where [.configuration, .logPruned, .corrupt].contains(error.code) {
                outcome.omissions.append(GraphError(error.code, "\(entry.name): \(error.message)"))
            }
        }
        return outcome
    }

    private func catalog(in directory: String) throws(GraphError) -> Catalog {
        var storeOptions = Store.Options()
        storeOptions.usesLogThread = false
        let store = try Store.open(directory, fileSystem: fileSystem, options: storeOptions)
        defer { store.close() }
        return Catalog(of: store)
    }

    /// Returns what it has set aside.
    private func putInPlace() throws(GraphError) -> [(from: String, to: String)] {
        var setAside: [(from: String, to: String)] = []
        do throws(FileError) {
            if fileSystem.exists(layout.directory) {
                let aside = layout.directory + ".before-" + BackupTime.text(wallClockMilliseconds(), compact: true)
                try fileSystem.rename(layout.directory, to: aside)
                setAside.append((layout.directory, aside))
            }
            if fileSystem.exists(layout.restoringDirectory) {
                try fileSystem.rename(layout.restoringDirectory, to: layout.directory)
            }
            try fileSystem.syncDirectory(parentDirectory(layout.directory))
        } catch {
            throw GraphError(error)
        }
        return setAside
    }
}
