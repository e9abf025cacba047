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
        try accounts(frame)[frame.control.access.user].map { [row($0)] } ?? []
    }

    private static func row(_ account: Account) -> [Value] {
        [
            .string(account.name), .list(account.roles.sorted().map { .string($0.name) }),
            .boolean(account.mustChangePassword), .boolean(account.isSuspended),
            account.home.map { .string($0) } ?? .null,
        ]
    }

    // MARK: Roles

    /// - Parameter onlyPopulated: whether roles that nobody has are left out.
    static func roles(of accounts: Accounts, onlyPopulated: Bool) -> [[Value]] {
        Role.allCases.filter { !onlyPopulated || !members($0, accounts).isEmpty }.map { [.string($0.name)] }
    }

    /// A row for each user of a role; one without a user for a role that nobody has.
    static func members(of accounts: Accounts, onlyPopulated: Bool) -> [[Value]] {
        Role.allCases.flatMap { role -> [[Value]] in
            let members = members(role, accounts)
            if members.isEmpty { return onlyPopulated ? [] : [[.string(role.name), .null]] }
            return members.map { [.string(role.name), .string($0)] }
        }
    }

    private static func members(_ role: Role, _ accounts: Accounts) -> [String] {
        accounts.all.filter { $0.roles.contains(role) }.map(\.name)
    }

    // MARK: Privileges

    /// One privilege in Neo4j's words.
    private struct Grant {
        /// The lowest role that has it.
        let role: Role
        let action: String
        let resource: String
        let segment: String
        /// Between GRANT and TO.
        let command: String
    }

    private static let grants = [
        Grant(
            role: .reader, action: "access", resource: "database", segment: "database", command: "ACCESS ON DATABASE *"),
        Grant(
            role: .reader, action: "match", resource: "all_properties", segment: "NODE(*)",
            command: "MATCH {*} ON GRAPH * NODE *"),
        Grant(
            role: .reader, action: "match", resource: "all_properties", segment: "RELATIONSHIP(*)",
            command: "MATCH {*} ON GRAPH * RELATIONSHIP *"),
        Grant(role: .editor, action: "write", resource: "graph", segment: "NODE(*)", command: "WRITE ON GRAPH *"),
        Grant(
            role: .editor, action: "write", resource: "graph", segment: "RELATIONSHIP(*)", command: "WRITE ON GRAPH *"),
        Grant(
            role: .publisher, action: "token", resource: "database", segment: "database",
            command: "NAME MANAGEMENT ON DATABASE *"),
        Grant(
            role: .architect, action: "index", resource: "database", segment: "database",
            command: "INDEX MANAGEMENT ON DATABASE *"),
        Grant(
            role: .architect, action: "constraint", resource: "database", segment: "database",
            command: "CONSTRAINT MANAGEMENT ON DATABASE *"),
        Grant(
            role: .admin, action: "transaction_management", resource: "database", segment: "USER(*)",
            command: "TRANSACTION MANAGEMENT (*) ON DATABASE *"),
        Grant(
            role: .admin, action: "dbms_actions", resource: "database", segment: "database",
            command: "ALL DBMS PRIVILEGES ON DBMS"),
    ]

    static func privileges(of roles: [Role]) -> [[Value]] {
        roles.flatMap { role -> [[Value]] in
            grants.filter { $0.role <= role }.map { grant -> [Value] in
                [
                    .string("GRANTED"), .string(grant.action), .string(grant.resource), .string("*"),
                    .string(grant.segment), .string(role.name), .boolean(true),
                ]
            }
        }
    }

    /// The same as statements, as which they could be given if roles were not as they are.
    static func commands(of roles: [Role]) -> [[Value]] {
        roles.flatMap { role -> [[Value]] in
            var commands: [String] = []
            for grant in grants where grant.role <= role && commands.last != grant.command {
                commands.append(grant.command)
            }
            return commands.map { [.string("GRANT \($0) TO `\(role.name)`")] }
        }
    }

    /// The roles with these names, or all when there is no name.
    static func roles(named names: [Value]) throws(GraphError) -> [Role] {
        if names.isEmpty { return Role.allCases }
        var roles: [Role] = []
        for name in names {
            guard case .string(let text) = name, let role = Role(name: text.text) else {
                throw GraphError(.argumentError, "there is no such role: SHOW ROLES lists them")
            }
            roles.append(role)
        }
        return roles
    }

    /// The roles of the users with these names, or of the client's own user when there is no name.
    static func roles(ofUsers names: [Value], _ frame: Frame) throws(GraphError) -> [Role] {
        let own = frame.control.access.user
        // Without logins everybody may do everything. Applications ask that only of the enterprise edition.
        if names.isEmpty, own.isEmpty, frame.control.policy.edition == .enterprise { return [.admin] }
        var roles: Set<Role> = []
        for name in names.isEmpty ? [.string(own)] : names {
            guard case .string(let text) = name else {
                throw GraphError(.typeError, "a username is a string, not a value of type \(name.kindName)")
            }
            // What others may do is for those to know who manage users.
            if text.text != own { try frame.control.access.require(.manageUsers, at: .otherUser) }
            roles.formUnion(try accounts(frame)[text.text]?.roles ?? [])
        }
        return roles.sorted()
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
        ) { _, arguments throws(GraphError) in
            AccountTables.privileges(of: try AccountTables.roles(named: arguments.list(0)))
        },
        Procedure(
            "dbms.security.showRoleCommands", [Parameter("roles", .strings)], gives: AccountTables.commandFields,
            mode: .dbms, needs: .manageUsers, "What roles may do, as statements."
        ) { _, arguments throws(GraphError) in
            AccountTables.commands(of: try AccountTables.roles(named: arguments.list(0)))
        },
        Procedure(
            "dbms.security.showUserPrivileges", [Parameter("users", .strings)], gives: AccountTables.privilegeFields,
            mode: .dbms, "What users may do; without a name, what the client may."
        ) { frame, arguments throws(GraphError) in
            AccountTables.privileges(of: try AccountTables.roles(ofUsers: arguments.list(0), frame))
        },
        Procedure(
            "dbms.security.showUserCommands", [Parameter("users", .strings)], gives: AccountTables.commandFields,
            mode: .dbms, "What users may do, as statements."
        ) { frame, arguments throws(GraphError) in
            AccountTables.commands(of: try AccountTables.roles(ofUsers: arguments.list(0), frame))
        },
    ]
}
