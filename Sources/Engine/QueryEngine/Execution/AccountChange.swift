internal import Cypher
internal import GraphModel
internal import Security
internal import Storage

/// CREATE, ALTER and DROP USER, GRANT and REVOKE ROLE.
struct AccountChangePlan: OperatorPlan {
    let action: AccountCommand.Action
    /// Names and passwords, by their place in the command.
    let texts: [Evaluator]

    func make(_ frame: Frame, next: Operator) -> Operator { AccountChangeOperator(frame, next: next, self) }
}

private final class AccountChangeOperator: Operator {
    private let plan: AccountChangePlan

    init(_ frame: Frame, next: Operator, _ plan: AccountChangePlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        try frame.control.requireAdministration()
        let transaction = frame.transaction
        switch plan.action {
        case .create(let user, let settings, let ifNotExists, let replaces):
            try create(try text(user), settings, ifNotExists: ifNotExists, replaces: replaces)
        case .alter(let user, let settings, let ifExists):
            let name = try text(user)
            if ifExists, transaction.accounts[name] == nil { return true }
            if settings.isSuspended != nil {
                try requireOther(name, "alter", "Changing your own activation status is not allowed.")
            }
            let password = try settings.password.map { index throws(GraphError) in
                try hash(index, settings.isEncrypted)
            }
            let home = try home(in: settings)
            try transaction.changeAccounts { accounts throws(GraphError) in
                try accounts.change(name) { account in
                    if home != nil || settings.removesHome { account.home = home }
                    if let password { account.setPassword(password, mustChange: account.mustChangePassword) }
                    if let mustChange = settings.mustChangePassword { account.mustChangePassword = mustChange }
                    if let isSuspended = settings.isSuspended { account.isSuspended = isSuspended }
                }
                // As after a new password, logins and tokens of the old name end.
                if let newName = try settings.name.map(text), let old = accounts[name] {
                    var renamed = try Account(
                        newName, password: old.password, mustChangePassword: old.mustChangePassword,
                        isSuspended: old.isSuspended, roles: old.roles)
                    renamed.home = old.home
                    renamed.customRoles = old.customRoles
                    try accounts.create(renamed)
                    try accounts.drop(name)
                }
            }
        case .drop(let user, let ifExists):
            let name = try text(user)
            if ifExists, transaction.accounts[name] == nil { return true }
            try requireOther(name, "delete", "Deleting yourself is not allowed.")
            try transaction.changeAccounts { accounts throws(GraphError) in try accounts.drop(name) }
        case .changeOwnPassword(let old, let new): try changeOwnPassword(from: try text(old), to: try text(new))
        case .grant(let names, let users):
            let roles = try roles(names)
            try change(users) { for role in roles { $0.setRole(role, isHeld: true) } }
        case .revoke(let names, let users):
            let roles = try roles(names)
            guard !roles.contains(CustomRoles.publicName) else {
                throw GraphError(.argumentError, "every user has the role PUBLIC: revoke its privileges instead")
            }
            try change(users) { for role in roles { $0.setRole(role, isHeld: false) } }
        }
        return true
    }

    // MARK: Texts

    private func text(_ index: AccountCommand.Text) throws(GraphError) -> String {
        let value = try plan.texts[index](frame, 0)
        guard case .string(let text) = value else {
            throw GraphError(.typeError, "a username, a role or a password is a string, not \(value.kindName)")
        }
        return text.text
    }

    /// Until there is a catalog, the one database is everybody's home, and earlier releases can read the users.
    private func home(in settings: AccountCommand.Settings) throws(GraphError) -> String? {
        guard let index = settings.home, Catalog(of: frame.transaction).role != .standard else { return nil }
        let name = try text(index)
        let isOfDefault = frame.control.administration?.defaultNames.contains(name) ?? false
        return isOfDefault ? name.lowercased() : try DatabaseName.checked(name)
    }

    /// Throws for a role that does not exist.
    private func roles(_ names: [AccountCommand.Text]) throws(GraphError) -> [String] {
        let roles = try names.map(text)
        for role in roles { _ = try frame.transaction.accounts.roles.grants(of: role) }
        return roles
    }

    private var passwords: any PasswordHasher {
        get throws(GraphError) {
            if let passwords = frame.control.passwords { return passwords }
            throw GraphError(.argumentError, "this program keeps no users: only a server does")
        }
    }

    /// - Parameter isEncrypted: whether the text is a hash already.
    private func hash(_ index: AccountCommand.Text, _ isEncrypted: Bool) throws(GraphError) -> PasswordHash {
        let password = try text(index)
        if isEncrypted {
            if let hash = PasswordHash(password) { return hash }
            throw GraphError(
                .argumentError,
                "an encrypted password must be one of Martlet's, which begins with $scrypt$, or Neo4j's 1,HASH,SALT")
        }
        try passwords.requireAcceptable(password)
        return try passwords.hash(password)
    }

    // MARK: Changes

    /// Throws when the user is the one who asks.
    private func requireOther(_ name: String, _ change: String, _ reason: String) throws(GraphError) {
        if name == frame.control.access.user {
            throw GraphError(.argumentError, "Failed to \(change) the specified user '\(name)': \(reason)")
        }
    }

    private func create(
        _ name: String, _ settings: AccountCommand.Settings, ifNotExists: Bool, replaces: Bool
    ) throws(GraphError) {
        let exists = frame.transaction.accounts[name] != nil
        if exists && ifNotExists { return }
        if exists && replaces { try requireOther(name, "replace", "Deleting yourself is not allowed.") }
        guard let password = settings.password else {
            throw GraphError(.argumentError, "user '\(name)' needs a password")
        }
        var account = try Account(
            name, password: try hash(password, settings.isEncrypted),
            mustChangePassword: settings.mustChangePassword ?? true, isSuspended: settings.isSuspended ?? false)
        account.home = try home(in: settings)
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            if exists && replaces { try accounts.change(name) { $0 = account } } else { try accounts.create(account) }
        }
    }

    private func change(_ users: [AccountCommand.Text], _ body: (inout Account) -> Void) throws(GraphError) {
        var names: [String] = []
        for user in users { names.append(try text(user)) }
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            for name in names { try accounts.change(name, body) }
        }
    }

    private func changeOwnPassword(from old: String, to new: String) throws(GraphError) {
        let name = frame.control.access.user
        if frame.control.access.isExternal {
            throw GraphError(.argumentError, "user '\(name)' has no password here: change it where it is kept")
        }
        guard let account = frame.transaction.accounts[name] else {
            throw GraphError(.argumentError, "nobody is logged in whose password could be changed: use ALTER USER")
        }
        guard try passwords.matches(old, account.password) else {
            throw GraphError(
                .argumentError,
                "User '\(name)' failed to alter their own password: Invalid principal or credentials.")
        }
        if codeUnitsEqual(old, new) {
            throw GraphError(.argumentError, "Old password and new password cannot be the same.")
        }
        try passwords.requireAcceptable(new)
        let hash = try passwords.hash(new)
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            try accounts.change(name) { $0.setPassword(hash, mustChange: false) }
        }
    }
}
