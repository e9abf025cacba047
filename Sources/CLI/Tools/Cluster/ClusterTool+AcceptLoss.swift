internal import FileSystem
package import GraphModel
internal import Replication
internal import Storage

extension ClusterTool {
    /// Says what a member that is stopped has lost of what it acknowledged; with `isConfirmed` lets it count all the same.
    ///
    /// - Parameters:
    ///   - database: nil for the default one. Then it also names the others that have lost transactions.
    ///   - location: the store of the member's default database.
    package static func acceptLoss(
        of database: String?, beside location: String, defaultName: String, isConfirmed: Bool, print: (String) -> Void
    ) throws(GraphError) {
        let installation = StoppedInstallation(location: location)
        guard let database else {
            let others = otherLosses(in: installation)
            defer { others.forEach(print) }
            let subject = others.isEmpty ? "this member" : "the default database"
            return try acceptLoss(at: location, of: subject, isConfirmed: isConfirmed, print: print)
        }
        let directory = try installation.directory(
            of: database, defaultNames: DefaultDatabaseNames(standard: defaultName))
        try acceptLoss(at: directory, of: "this member", isConfirmed: isConfirmed, print: print)
    }

    /// A line for each database beside the default one that lacks what it has acknowledged, or cannot tell.
    private static func otherLosses(in installation: StoppedInstallation) -> [String] {
        let stores: [(name: String, directory: String)]
        do throws(GraphError) { stores = try installation.otherStores() } catch {
            // With a member that runs, the default store says that too.
            return error.code == .storeLocked ? [] : ["The other databases are not examined: \(error.message)"]
        }
        return stores.compactMap { name, directory in
            do throws(GraphError) {
                return try loss(at: directory).lost.map {
                    "The database \(name) has LOST \($0.count) transactions, and is unchanged: repeat this with --database \(name)"
                }
            } catch {
                return "The database \(name) is not examined: \(error.message)"
            }
        }
    }

    private static func loss(at directory: String) throws(GraphError) -> AcceptedLoss {
        try AcceptedLoss(
            hardStatePath: directory + ".member", fileSystem: POSIXFileSystem(), end: try endOfLog(directory))
    }

    private static func acceptLoss(at directory: String, of subject: String, isConfirmed: Bool, print: (String) -> Void)
        throws(GraphError)
    {
        guard Store.exists(directory) else {
            throw GraphError(
                .foreignStore, "\(directory): there is no store here; a member without one copies the master's")
        }
        let loss = try loss(at: directory)
        print("acknowledged  \(loss.acknowledged)")
        print("log ends at   \(loss.end)")
        if loss.isWhole { return print("Nothing is missing: \(subject) counts as it is.") }
        if let lost = loss.lost {
            print(
                "LOST          \(lost.count) transactions that it acknowledged, tx \(lost.lowerBound) to \(lost.upperBound)"
            )
        } else {
            print("No transaction is known to be lost, but the member cannot tell that it has all it acknowledged.")
        }
        guard isConfirmed else {
            throw GraphError(
                .invalidRequest,
                "nothing was changed. A member that has what is missing brings this one up to date when both run. If there is none, --yes lets this one count with what it has: what is lost stays lost"
            )
        }
        try loss.accept()
        print("Accepted: this member may be elected again, with the log that it has.")
    }

    /// Opens the store as its member would, so that no other process has it.
    private static func endOfLog(_ directory: String) throws(GraphError) -> LogPosition {
        var options = Store.Options()
        options.usesLogThread = false
        options.isClustered = true
        options.appliesWholeLog = false
        let store = try Store.open(directory, options: options)
        defer { store.close() }
        return store.durable
    }
}
