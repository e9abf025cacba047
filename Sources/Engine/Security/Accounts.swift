package import GraphModel

/// All users and roles of a database as of one transaction. They are the same on every member of a cluster.
package struct Accounts: Sendable, Equatable {
    // The names of active users are ASCII, so that Swift's comparison of strings is exact.
    private var byName: [String: Account] = [:]
    package var roles: CustomRoles = CustomRoles()

    package init() {}

    package init(_ accounts: [Account]) { for account in accounts { byName[account.name] = account } }

    /// Whether there is no user.
    package var isEmpty: Bool { byName.isEmpty }
    package var count: Int { byName.count }
    /// Sorted by name.
    package var all: [Account] { byName.values.sorted { $0.name < $1.name } }
    package subscript(name: String) -> Account? { byName[name] }
    /// Whether somebody can manage users.
    package var hasAdministrator: Bool { byName.values.contains(where: isAdministrator) }
    /// Whether somebody who has come from Neo4j has not logged on yet.
    package var hasPasswordsOfNeo4j: Bool { byName.values.contains { $0.password.isOfNeo4j } }

    package mutating func set(_ account: Account) { byName[account.name] = account }
    package mutating func remove(_ name: String) { byName[name] = nil }

    /// What someone who has logged on may do now. Nil when he has to log on again: the account is gone or suspended, or
    /// has another password.
    ///
    /// The name of an account belongs to its owner alone. Whoever can choose a name at a provider must not get that account's
    /// transactions, tokens or password, unless the operator has said that its users are the owners.
    package func access(of login: Login) -> Access? {
        if let voucher = login.voucher {
            guard isActive(login) else { return nil }
            return byName[login.name].map { Access(of: $0, voucher, roles) } ?? Access(of: login.name, voucher, roles)
        }
        guard let account = byName[login.name], account.passwordID == login.passwordID, !account.isSuspended else {
            return nil
        }
        return Access(of: account, roles)
    }

    /// Whether the account of someone who has logged on is still there and not suspended, whatever its password is now.
    package func isActive(_ login: Login) -> Bool {
        let needsAccount = login.voucher?.isForAccount ?? true
        guard let account = byName[login.name] else { return !needsAccount }
        // Swift takes some other strings for equal to one in ASCII.
        return needsAccount && !account.isSuspended && codeUnitsEqual(account.name, login.name)
    }

    // MARK: Changes by commands

    /// Adds an account.
    ///
    /// - Throws: `.argumentError` when there is one of this name.
    package mutating func create(_ account: Account) throws(GraphError) {
        guard byName[account.name] == nil else {
            throw GraphError(
                .argumentError, "Failed to create the specified user '\(account.name)': User already exists.")
        }
        byName[account.name] = account
    }

    /// Changes an account.
    ///
    /// - Throws: `.argumentError` when there is none of this name, and when nobody would be left who can manage users.
    package mutating func change(_ name: String, _ body: (inout Account) -> Void) throws(GraphError) {
        guard var account = byName[name] else {
            throw GraphError(.argumentError, "Failed to alter the specified user '\(name)': User does not exist.")
        }
        body(&account)
        try account.requireValidName()
        try replace(name, by: account)
    }

    /// Removes an account. Throws as ``change(_:_:)`` does.
    package mutating func drop(_ name: String) throws(GraphError) {
        guard byName[name] != nil else {
            throw GraphError(.argumentError, "Failed to delete the specified user '\(name)': User does not exist.")
        }
        try replace(name, by: nil)
    }

    private mutating func replace(_ name: String, by account: Account?) throws(GraphError) {
        var next = self
        next.byName[name] = account
        guard !hasAdministrator || next.hasAdministrator else {
            throw GraphError(
                .argumentError,
                "'\(name)' is the last user who is active and has the role admin: give that role to another one first")
        }
        self = next
    }

    private func isAdministrator(_ account: Account) -> Bool {
        account.roles.contains(.admin) && Access(of: account, roles).isAdministrator
    }

    // MARK: Changes of roles by commands. All throw `.argumentError`.

    package mutating func createRole(_ name: String, with grants: [Grant]) throws(GraphError) {
        try roles.create(name, with: grants)
    }

    /// Also takes it from its users.
    package mutating func dropRole(_ name: String) throws(GraphError) {
        _ = try roles.remove(name)
        for user in byName.keys { byName[user]?.customRoles.remove(name) }
    }

    package mutating func renameRole(_ name: String, to newName: String) throws(GraphError) {
        var next = self
        let grants = try next.roles.remove(name)
        try next.roles.create(newName, with: grants)
        for user in byName.keys where next.byName[user]?.customRoles.remove(name) != nil {
            next.byName[user]?.customRoles.insert(newName)
        }
        self = next
    }

    /// Gives each role for one database what it has for another.
    ///
    /// - Parameter exists: the privileges for other databases are removed, so that they do not pile up.
    package mutating func copyGrants(from source: DatabaseID, to target: DatabaseID, exists: (DatabaseID) -> Bool)
        throws(GraphError)
    {
        for (name, grants) in roles.stored where grants.contains(where: { $0.scope == .database(source) }) {
            let kept = grants.filter { if case .database(let id) = $0.scope { exists(id) } else { true } }
            let copies = grants.filter { $0.scope == .database(source) }.map { grant in
                var copy = grant
                copy.scope = .database(target)
                return copy
            }
            try changeRole(name) { $0 = kept + copies }
        }
    }

    package mutating func changeRole(_ name: String, _ body: (inout [Grant]) -> Void) throws(GraphError) {
        var next = self
        try next.roles.change(name, body)
        guard !hasAdministrator || next.hasAdministrator else {
            throw GraphError(
                .argumentError,
                "no user with the role admin could revoke this again: take the role '\(name)' from one of them first")
        }
        self = next
    }
}
