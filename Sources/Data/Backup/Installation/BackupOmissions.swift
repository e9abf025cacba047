package import GraphModel

/// What a server has beside the one database that was backed up.
package struct BackupOmissions: Sendable {
    /// `system` is among them, if it has a store of its own and was not the one.
    package let databases: [ServedDatabase]

    /// Asks the member that was copied, or else another one. Call it after the backup: the users may leave the default store
    /// while that is copied.
    package init(of summary: BackupTool.Summary, _ options: BackupTool.Options) throws(GraphError) {
        let hosts = [summary.host] + options.source.hosts.filter { $0 != summary.host }
        databases = try BackupTool.databases(of: options, at: hosts).filter { $0.id != options.database }
    }

    package var includesUsers: Bool { databases.contains { $0.id == .system } }

    /// For the last line of the summary; nil if the backup has everything.
    package var text: String? {
        let otherCount = databases.count { $0.id != .system }
        let others: [String] = otherCount == 0 ? [] : ["\(otherCount) other database\(otherCount == 1 ? "" : "s")"]
        let parts = others + (includesUsers ? ["the users and roles"] : [])
        return parts.isEmpty ? nil : "left out: " + parts.joined(separator: ", and ")
    }
}
