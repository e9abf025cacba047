internal import ProcedureAPI
internal import GraphModel
internal import Security
internal import Storage

/// What SHOW tells of users, roles and what they may do, with Neo4j's columns.
enum AccountTables {
    static let userFields: KeyValuePairs<String, SignatureType> = [
        "user": .string, "roles": .strings, "passwordChangeRequired": .boolean, "suspended": .boolean, "home": .string,
    ]
    static let roleFields: KeyValuePairs<String, SignatureType> = ["role": .string]
    static let memberFields: KeyValuePairs<String, SignatureType> = ["role": .string, "member": .string]
    static let privilegeFields: KeyValuePairs<String, SignatureType> = [
        "access": .string, "action": .string, "resource": .string, "graph": .string, "segment": .string,
        "role": .string, "immutable": .boolean,
    ]
    static let commandFields: KeyValuePairs<String, SignatureType> = ["command": .string]

    // MARK: Users

    static func accounts(_ frame: Frame) throws(GraphError) -> Accounts {
        try frame.control.accounts(in: frame.transaction)
    }

    static func users(_ frame: Frame) throws(GraphError) -> [[Value]] { try accounts(frame).all.map(row) }

    /// No row where nobody has logged on.
    static func currentUser(_ frame: Frame) throws(GraphError) -> [[Value]] {
        let access = frame.control.access
        let accounts = try accounts(frame)
        guard access.isExternal else { return accounts[access.user].map { [row($0)] } ?? [] }
        return [
            [.string(access.user), .strings(access.roleNames(in: accounts)), .boolean(false), .boolean(false), .null]
        ]
    }

    private static func row(_ account: Account) -> [Value] {
        [
            .string(account.name), .strings(account.roleNames),
            .boolean(account.mustChangePassword), .boolean(account.isSuspended),
            account.home.map { .string($0) } ?? .null,
        ]
    }

    // MARK: Roles

    /// `PUBLIC` is listed once any role has been made or changed. Programs from before custom roles do not expect it.
    private static func roleNames(of accounts: Accounts) -> [String] {
        let stored = accounts.roles.stored.keys
        let custom = stored.isEmpty ? [] : Set(stored).union([CustomRoles.publicName]).sorted()
        return Role.allCases.map(\.name) + custom
    }

    /// - Parameter onlyPopulated: whether roles that nobody has are left out.
    static func roles(of accounts: Accounts, onlyPopulated: Bool) -> [[Value]] {
        let members = members(of: accounts)
        return roleNames(of: accounts).filter { !onlyPopulated || members[$0] != nil }.map { [.string($0)] }
    }

    /// A row for each user of a role; one without a user for a role that nobody has.
    static func members(of accounts: Accounts, onlyPopulated: Bool) -> [[Value]] {
        let members = members(of: accounts)
        return roleNames(of: accounts).flatMap { role -> [[Value]] in
            guard let users = members[role] else { return onlyPopulated ? [] : [[.string(role), .null]] }
            return users.map { [.string(role), .string($0)] }
        }
    }

    /// The users of each role that has any.
    private static func members(of accounts: Accounts) -> [String: [String]] {
        var members: [String: [String]] = [:]
        for account in accounts.all {
            for role in account.roleNames + [CustomRoles.publicName] { members[role, default: []].append(account.name) }
        }
        return members
    }

    // MARK: Privileges

    /// Those of the roles with these names, or of all when there is no name.
    static func grants(ofRoles names: [Value], _ frame: Frame) throws(GraphError) -> [ShownGrant] {
        let accounts = try accounts(frame)
        let roles = names.isEmpty ? roleNames(of: accounts) : try names.map(text)
        return shown(try roles.map { role throws(GraphError) in (role, try accounts.roles.grants(of: role)) }, frame)
    }

    /// Those of the users with these names, or of the client's own user when there is no name.
    static func grants(ofUsers names: [Value], _ frame: Frame) throws(GraphError) -> [ShownGrant] {
        let access = frame.control.access
        let accounts = try accounts(frame)
        // Without logins everybody may do everything. Applications ask that only of the enterprise edition.
        if names.isEmpty, access.user.isEmpty, frame.control.policy.edition == .enterprise {
            return shown([(Role.admin.name, Role.admin.grants)], frame)
        }
        var held: [String: [Grant]] = [:]
        for name in names.isEmpty ? [access.user] : try names.map(text) {
            if name != access.user {
                try access.require(.manageUsers, or: [.action(.showPrivilege), .action(.showUser)], at: .otherUser)
            }
            let isExternal = name == access.user && access.isExternal
            guard let roles = isExternal ? access.roleNames(in: accounts) : accounts[name]?.roleNames else { continue }
            // Of `PUBLIC`, a user without a role may have only a part.
            for (role, grants) in accounts.roles.held(by: roles) where grants.count >= held[role]?.count ?? 0 {
                held[role] = grants
            }
        }
        return shown(roleNames(of: accounts).compactMap { role in held[role].map { (role, $0) } }, frame)
    }

    /// Leaves out those for databases that are dropped.
    private static func shown(_ roles: [(name: String, grants: [Grant])], _ frame: Frame) -> [ShownGrant] {
        var names: [DatabaseID: String] = [.default: DatabaseName.usual]
        for listed in frame.control.administration?.listed ?? []
        where listed.entry.id == .default || listed.entry.holdsName {
            names[listed.entry.id] = listed.entry.name
        }
        var shown: [ShownGrant] = []
        for (role, grants) in roles {
            for grant in grants {
                if case .database(let id) = grant.scope {
                    if let name = names[id] { shown.append(ShownGrant(role: role, grant: grant, database: name)) }
                } else {
                    shown.append(ShownGrant(role: role, grant: grant, database: nil))
                }
            }
        }
        return shown
    }

    private static func text(_ name: Value) throws(GraphError) -> String {
        guard case .string(let text) = name else {
            throw GraphError(.typeError, "the name of a user or role is a string, not a value of type \(name.kindName)")
        }
        return text.text
    }
}

extension [ShownGrant] {
    fileprivate func commands(revokes: Bool) -> [[Value]] { map { [.string($0.command(revokes: revokes))] } }

    /// Each privilege once, for a role that a parameter names.
    fileprivate func commandsForAnyRole(revokes: Bool) -> [[Value]] {
        var seen: Set<CodeUnitKey> = []
        let commands = map { $0.command(revokes: revokes, for: "$role") }
        return commands.filter { seen.insert(CodeUnitKey($0)).inserted }.map { [.string($0)] }
    }
}

// The procedures behind SHOW USERS, SHOW ROLES and SHOW PRIVILEGES.
extension Procedure {
    static let accountProcedures: [Procedure] = [
        Procedure(
            "dbms.security.showUsers", gives: AccountTables.userFields, mode: .dbms, needs: .manageUsers, "All users."
        ) { frame, _ throws(GraphError) in try AccountTables.users(frame) },
        Procedure(
            "dbms.security.showUsersWithAuth", [],
            Field.list(AccountTables.userFields) + Field.list(["provider": .string, "auth": .map]), .dbms,
            needs: .manageUsers, "All users, with how they log in.",
            .rows { frame, _ throws(GraphError) in
                try AccountTables.users(frame).map {
                    $0 + [.string("native"), .map(["password": .string("***"), "changeRequired": $0[2]])]
                }
            }),
        Procedure(
            "dbms.security.showCurrentUser", gives: AccountTables.userFields, mode: .dbms, "Who has logged in."
        ) { frame, _ throws(GraphError) in try AccountTables.currentUser(frame) },
        Procedure(
            "dbms.security.showRoles", [Parameter("onlyPopulated", .boolean)], gives: AccountTables.roleFields,
            mode: .dbms, needs: .manageUsers, "All roles, or those that somebody has."
        ) { frame, arguments throws(GraphError) in
            AccountTables.roles(of: try AccountTables.accounts(frame), onlyPopulated: try arguments.boolean(0))
        },
        Procedure(
            "dbms.security.showMembers", [Parameter("onlyPopulated", .boolean)], gives: AccountTables.memberFields,
            mode: .dbms, needs: .manageUsers, "The users of each role."
        ) { frame, arguments throws(GraphError) in
            AccountTables.members(of: try AccountTables.accounts(frame), onlyPopulated: try arguments.boolean(0))
        },
        Procedure(
            "dbms.security.showRolePrivileges", [Parameter("roles", .strings)], gives: AccountTables.privilegeFields,
            mode: .dbms, needs: .manageUsers, "What roles may do."
        ) { frame, arguments throws(GraphError) in
            try AccountTables.grants(ofRoles: arguments.list(0), frame).flatMap(\.rows)
        },
        Procedure(
            "dbms.security.showRoleCommands", [Parameter("roles", .strings), .boolean("revoke", false)],
            gives: AccountTables.commandFields,
            mode: .dbms, needs: .manageUsers, "What roles may do, as statements."
        ) { frame, arguments throws(GraphError) in
            try AccountTables.grants(ofRoles: arguments.list(0), frame).commands(revokes: arguments.boolean(1))
        },
        Procedure(
            "dbms.security.showUserPrivileges", [Parameter("users", .strings)], gives: AccountTables.privilegeFields,
            mode: .dbms, "What users may do; without a name, what the client may."
        ) { frame, arguments throws(GraphError) in
            try AccountTables.grants(ofUsers: arguments.list(0), frame).flatMap(\.rows)
        },
        Procedure(
            "dbms.security.showUserCommands", [Parameter("users", .strings), .boolean("revoke", false)],
            gives: AccountTables.commandFields,
            mode: .dbms, "What users may do, as statements."
        ) { frame, arguments throws(GraphError) in
            try AccountTables.grants(ofUsers: arguments.list(0), frame)
                .commandsForAnyRole(revokes: arguments.boolean(1))
        },
        Procedure(
            "dbms.security.showSupportedPrivileges", gives: SupportedPrivileges.fields, mode: .dbms,
            "What can be granted and denied."
        ) { _, _ in SupportedPrivileges.rows },
        Procedure(
            "dbms.security.clearAuthCache", gives: [:], mode: .dbms, needs: .operate,
            "Has this member ask the directory again about each of its users."
        ) { frame, _ in
            (frame.control.surroundings as? any OperatedSurroundings)?.operations.forgetLogins?()
            return []
        },
    ]
}
