internal import Cypher
package import GraphModel
internal import Security
package import Storage

/// What a transaction has changed of users and roles, as commands with the names that it has resolved. They have no passwords.
package struct AccountChangeList {
    package private(set) var commands: [String] = []

    package init(of transaction: Transaction, _ defaultNames: @autoclosure () -> DefaultDatabaseNames) {
        let (before, after) = (transaction.accountsOfSnapshot, transaction.accounts)
        if before == after { return }
        let catalog = Catalog(of: transaction)
        let names: [DatabaseID: String] = [.default: defaultNames().standard, .system: DatabaseName.system]
        for role in Set(before.roles.stored.keys).union(after.roles.stored.keys).sorted() {
            compare(before.roles[role], after.roles[role], of: role) { names[$0] ?? catalog[$0]?.name }
        }
        for account in before.all where after[account.name] == nil {
            commands.append("DROP USER \(account.name.cypherName)")
        }
        for account in after.all where before[account.name] != account { compare(before[account.name], account) }
    }

    /// - Parameter name: nil for a database that is gone for good.
    private mutating func compare(_ old: [Grant]?, _ new: [Grant]?, of role: String, name: (DatabaseID) -> String?) {
        guard let new else { return commands.append("DROP ROLE \(role.cypherName)") }
        if old == new { return }
        if old == nil { commands.append("CREATE ROLE \(role.cypherName)") }
        func command(_ grant: Grant, revokes: Bool) -> String? {
            guard case .database(let id) = grant.scope else {
                return ShownGrant(role: role, grant: grant, database: nil).command(revokes: revokes)
            }
            return name(id).map { ShownGrant(role: role, grant: grant, database: $0).command(revokes: revokes) }
        }
        // Most commands append or remove a few of up to thousands.
        let sameCount = zip(old ?? [], new).prefix { $0 == $1 }.count { _ in true }
        let (former, present) = ((old ?? []).dropFirst(sameCount), new.dropFirst(sameCount))
        commands += former.filter { !present.contains($0) }.compactMap { command($0, revokes: true) }
        commands += present.filter { !former.contains($0) }.compactMap { command($0, revokes: false) }
    }

    private mutating func compare(_ old: Account?, _ new: Account) {
        let user = new.name.cypherName
        var settings: [String] = []
        if let old, old.passwordID != new.passwordID { settings.append("SET PASSWORD") }
        if old?.mustChangePassword != new.mustChangePassword {
            settings.append("SET PASSWORD CHANGE \(new.mustChangePassword ? "" : "NOT ")REQUIRED")
        }
        if old?.isSuspended ?? false != new.isSuspended {
            settings.append("SET STATUS \(new.isSuspended ? "SUSPENDED" : "ACTIVE")")
        }
        if old?.home != new.home {
            settings.append(new.home.map { "SET HOME DATABASE \($0.cypherName)" } ?? "REMOVE HOME DATABASE")
        }
        if !settings.isEmpty {
            commands.append("\(old == nil ? "CREATE" : "ALTER") USER \(user) \(settings.joined(separator: " "))")
        }
        let (held, holds) = (old?.roleNames ?? [], new.roleNames)
        commands += held.filter { !holds.contains($0) }.map { "REVOKE ROLE \($0.cypherName) FROM \(user)" }
        commands += holds.filter { !held.contains($0) }.map { "GRANT ROLE \($0.cypherName) TO \(user)" }
        if old?.tokens ?? [] != new.tokens { commands.append("user \(user) has \(new.tokens.count) token(s)") }
    }
}
