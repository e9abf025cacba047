internal import Database
internal import FileSystem
package import GraphModel
internal import Storage

extension ClusterTool {
    /// The stores that a member has set aside, of all its databases, one a line.
    ///
    /// - Parameter location: the store of its default database.
    package static func branches(beside location: String) throws(GraphError) -> String {
        let disk = POSIXFileSystem()
        let others = InstallationLayout(location: location).directory
        let names = disk.exists(others) ? try translatingErrors(of: disk.list(others)) : []
        let stores = Set(names.map { others + "/" + $0.prefix { $0 != "." } }).sorted()
        var branches: [BranchedStore] = []
        for store in [location] + stores { branches += try BranchedStore.list(beside: store) }
        if branches.isEmpty { return "no store was set aside" }
        let lines = branches.map { branch in
            [
                timestampText(branch.time), "tx \(branch.last.transactionID.rawValue)",
                "epoch \(branch.last.epoch.rawValue)",
                "store \(branch.storeID)", "master then \(branch.master.rawValue)", "\(branch.byteCount >> 20) MiB",
                branch.directory,
            ].joined(separator: "  ")
        }
        return lines.joined(separator: "\n")
    }
}
