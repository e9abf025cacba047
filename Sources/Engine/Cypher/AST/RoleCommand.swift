/// A command that changes roles or their privileges. It is the call of the procedure of this name. Each case says which
/// arguments that gets.
package enum RoleCommand: String, Sendable, CaseIterable {
    /// Name, IF NOT EXISTS, OR REPLACE, AS COPY OF.
    case create = "CREATE ROLE"
    /// Name, IF EXISTS.
    case drop = "DROP ROLE"
    /// Name, IF EXISTS, new name.
    case rename = "RENAME ROLE"
    /// These five get the ``PrivilegeArgument``s.
    case grant = "GRANT"
    case deny = "DENY"
    case revoke = "REVOKE"
    case revokeGrant = "REVOKE GRANT"
    case revokeDenial = "REVOKE DENY"
}

/// The arguments of GRANT, DENY and REVOKE, in their order. An empty list stands for `*`.
package enum PrivilegeArgument: Int, Sendable, CaseIterable {
    /// Its number.
    case action
    case isForHome
    case databases
    /// The numbers of the kinds of elements.
    case elements
    /// Labels, types, users or patterns.
    case names
    case keys
    /// Null, or a list of the key, the number of the test, whether it is negated, and the list of values.
    case rule
    case roles
}
