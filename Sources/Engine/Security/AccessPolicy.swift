/// What the settings of a server say about its users and roles.
package struct AccessPolicy: Sendable {
    /// nil for a database without a server.
    package var asksForLogin: Bool?
    /// Whether to create or delete a node takes the privilege for each of its labels, and not for one.
    package var writesNeedEveryLabel: Bool = false
    /// Those that mappings give to groups.
    package var mappedRoles: Set<String> = []
    /// Whether some provider's groups give the roles of the same names.
    package var mapsEveryName: Bool = false
    package var limitedRoles: Set<String> = []

    package init() {}

    /// Whether users without an account may have a role just because it has this name.
    package func assigns(_ role: String) -> Bool { mapsEveryName || mappedRoles.contains(role) }

    package func names(_ role: String) -> Bool { mappedRoles.contains(role) || limitedRoles.contains(role) }

    /// Why the server protects less than its users or its settings suggest; nil if it does not.
    package func warning(about accounts: Accounts) -> String? {
        if asksForLogin == false, !accounts.isEmpty {
            return
                "the store has \(accounts.count) user(s), but nobody is asked for a password, and no privilege is checked: set dbms.security.auth_enabled=true"
        }
        let missing = mappedRoles.union(limitedRoles).filter { accounts.roles[$0] == nil }.sorted()
        if missing.isEmpty || asksForLogin != true { return nil }
        return
            "the settings name roles that do not exist, and so grant, deny and limit nothing: \(missing.joined(separator: ", ")). Create them, or correct the settings"
    }
}
