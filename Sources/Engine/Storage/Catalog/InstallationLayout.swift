package import GraphModel

/// Where the stores of a server lie, beside that of its default database.
package struct InstallationLayout: Sendable {
    /// Follows the path of a created database's store in the name of the file that says whose that is. It begins like a
    /// member's state, so that 0.4.0 removes it, and sets it aside, with that.
    package static let identitySuffix: String = ".member.identity"

    /// The directory of the default database, such as `data/graph.db`.
    package let location: String

    package init(location: String) {
        var location = location
        while location.count > 1, location.hasSuffix("/") { location.removeLast() }
        self.location = location
    }

    /// Has the directories of `system` and of the created databases.
    package var directory: String { location + ".databases" }

    /// Takes the place of ``directory`` at the end of a restore of all databases.
    package var restoringDirectory: String { directory + ".restoring" }

    package func path(of id: DatabaseID) -> String { id == .default ? location : directory + "/" + Self.name(of: id) }

    /// The name within ``directory``.
    package static func name(of id: DatabaseID) -> String { id == .system ? DatabaseName.system : String(id.rawValue) }
}
