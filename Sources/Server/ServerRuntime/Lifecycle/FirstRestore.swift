internal import Backup
internal import FileSystem
internal import GraphModel
internal import Storage

/// Restores `martlet.restore.from` at a start without data.
///
/// 1. In a cluster, the member that hosts the first of `ha.coordinators` asks ``FoundingProbe`` whether there is data elsewhere.
/// 2. All databases are restored and checked in a directory beside the store's place. That is renamed once it is complete.
/// 3. Its content moves into place, the default store last. The next start completes that, if it has to.
///
/// The other members wait for this one as for any host that has not announced itself, and with this setting none of them founds an
/// empty cluster. So after a failure there is neither a store nor a cluster.
struct FirstRestore: Sendable {
    private let configuration: Configuration
    private let logger: Logger
    private let source: String
    private let layout: InstallationLayout
    private let disk: POSIXFileSystem = POSIXFileSystem()

    private var storeName: String { lastPathComponent(of: layout.location) }
    private var unfinished: String { layout.location + ".first-restore" }
    private var finished: String { layout.location + ".first-restored" }

    /// nil where there is nothing to do.
    init?(_ configuration: Configuration, _ logger: Logger) {
        guard configuration.awaitsRestore, let named = configuration.value(Settings.restoreSource) else { return nil }
        self.configuration = configuration
        self.logger = logger
        source = named.contains("://") ? named : configuration.absolute(named)
        layout = InstallationLayout(location: configuration.path(Settings.location))
    }

    func run() async throws(GraphError) {
        let isFinished = Store.exists(finished + "/" + storeName)
        // Other databases are data too, where only the default store is lost.
        guard isFinished || !disk.exists(layout.directory), try await isOwnTask() else { return }
        let outcome = await withCheckedContinuation { continuation in
            _ = DedicatedThread(name: "martlet-restore") {
                let outcome = Result { () throws(GraphError) in
                    if !isFinished { try restore() }
                    try translatingErrors(of: putInPlace())
                }
                continuation.resume(returning: outcome)
            }
        }
        do throws(GraphError) { try outcome.get() } catch {
            let remedy = "Mend that and start again, or remove the setting to begin empty"
            throw GraphError(
                error.code, "\(Settings.restoreSource.name): nothing is restored: \(error.message). \(remedy)")
        }
    }

    private func isOwnTask() async throws(GraphError) -> Bool {
        guard configuration.value(Settings.mode) == .ha else { return true }
        guard configuration.value(Settings.coordination) != .etcd else {
            logger.warning(
                "\(Settings.restoreSource.name) restores nothing with etcd: use martlet restore at one member")
            return false
        }
        guard let first = configuration.value(Settings.coordinators)?.first else { return false }
        guard configuration.value(Settings.coordinator) == first else {
            logger.info("if the cluster has no data, the member that hosts the coordinator \(first) restores \(source)")
            return false
        }
        return try await FoundingProbe(configuration, logger).findsNoData()
    }

    private func restore() throws(GraphError) {
        logger.info("there is no data: restoring \(source)")
        try translatingErrors(of: disk.removeTree(unfinished))
        // What is left after a failure here goes with the next try.
        defer { try? disk.removeTree(unfinished) }
        var options = RestoreTool.Options(source: source, target: unfinished + "/" + storeName)
        options.offsite.keyPath = configuration.path(Settings.restoreKey)
        options.restoresInstallation = true
        let outcome = try InstallationRestore.run(options) { own throws(GraphError) in
            try RestoreTool.run(own, report: progressLog(of: Settings.restoreSource.name, from: own.source, logger))
        } showing: { unpack throws(GraphError) in
            try unpack { _ in }
        }
        if let omission = outcome.omissions.first { throw omission }
        for summary in outcome.summaries {
            logger.info("restored \(summary.source), up to \(summary.position.transactionID)")
        }
        try translatingErrors(of: disk.removeTree(finished))
        try translatingErrors(of: disk.rename(unfinished, to: finished))
    }

    private func putInPlace() throws(FileError) {
        let parent = parentDirectory(layout.location)
        // A member's promises and positions belong to the store that it had.
        for name in try disk.list(parent) where name.hasPrefix(storeName + ".member") {
            try disk.rename(
                "\(parent)/\(name)", to: layout.location + ".before-restore" + name.dropFirst(storeName.count))
        }
        for name in try disk.list(finished) where name != storeName {
            try disk.rename("\(finished)/\(name)", to: "\(parent)/\(name)")
        }
        try disk.syncDirectory(parent)
        try disk.rename("\(finished)/\(storeName)", to: layout.location)
        try disk.syncDirectory(parent)
        try disk.remove(finished)
    }
}

extension Configuration {
    /// Whether this server has no store, and is to begin with a backup unless its cluster has data.
    var awaitsRestore: Bool {
        value(Settings.restoreSource)?.isEmpty == false && !Store.exists(path(Settings.location))
    }
}
