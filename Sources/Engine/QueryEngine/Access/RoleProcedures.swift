internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Security
internal import Storage

// The procedures behind the commands that change roles. ``RoleCommand`` names their arguments.
extension Procedure {
    static let roleCommands: [Procedure] = RoleCommand.allCases.map { command in
        let body = Body.rows { frame, arguments throws(GraphError) in
            try frame.control.requireAdministration()
            try frame.transaction.changeAccounts { accounts throws(GraphError) in
                try RoleChange(frame: frame, arguments: arguments).carryOut(command, &accounts)
            }
            return []
        }
        return Procedure(command.rawValue, command.parameters, [], .schema, needs: .manageUsers, "", body)
    }
}

extension RoleCommand {
    fileprivate var parameters: [Parameter] {
        switch self {
        case .create: [.string("name"), .boolean("IF NOT EXISTS"), .boolean("OR REPLACE"), .string("AS COPY OF")]
        case .drop: [.string("name"), .boolean("IF EXISTS")]
        case .rename: [.string("name"), .boolean("IF EXISTS"), .string("TO")]
        case .grant, .deny, .revoke, .revokeGrant, .revokeDenial: PrivilegeArgument.allCases.map { .any("\($0)") }
        }
    }
}

extension Grant {
    fileprivate var isForWritesOfOneLabel: Bool {
        element == .node && name != nil && (concerns(.create) || concerns(.delete))
    }
}

private struct RoleChange {
    let frame: Frame
    let arguments: Arguments

    func carryOut(_ command: RoleCommand, _ accounts: inout Accounts) throws(GraphError) {
        switch command {
        case .create: try create(&accounts)
        case .drop, .rename:
            let name = try arguments.string(0)
            if try arguments.boolean(1), accounts.roles[name] == nil { return }
            if command == .drop { try accounts.dropRole(name) } else { try rename(name, &accounts) }
            if frame.control.accessPolicy.names(name) {
                frame.warn(
                    "The settings still name the role '\(name)', in a mapping of groups or a limit: correct them.")
            }
        case .grant, .deny: try add(areDenials: command == .deny, &accounts)
        case .revoke: try remove(&accounts) { _ in true }
        case .revokeGrant: try remove(&accounts) { !$0.isDenial }
        case .revokeDenial: try remove(&accounts) { $0.isDenial }
        }
    }

    private func create(_ accounts: inout Accounts) throws(GraphError) {
        let name = try arguments.string(0)
        let isCopy = !arguments[3].isNull
        let replaces = try arguments.boolean(2)
        // Who could copy any role and assign it, could do everything.
        let needs: [Need] = (replaces ? [.action(.dropRole)] : []) + (isCopy ? [.action(.assignPrivilege)] : [])
        try frame.control.access.require(.manageUsers, or: needs, at: .statement)
        let exists = accounts.roles[name] != nil
        if exists, try arguments.boolean(1) { return }
        let grants = isCopy ? try accounts.roles.grants(of: arguments.string(3)) : []
        if exists, replaces { try accounts.dropRole(name) }
        try accounts.createRole(name, with: grants)
    }

    /// Users without an account have their roles by name. So they gain the role with the new name, and lose it with the old one.
    private func rename(_ name: String, _ accounts: inout Accounts) throws(GraphError) {
        let newName = try arguments.string(2)
        let policy = frame.control.accessPolicy
        var needs: [Need] = []
        if policy.assigns(newName) { needs.append(.action(.assignRole)) }
        if policy.assigns(name) || policy.names(name) { needs.append(.action(.removeRole)) }
        try frame.control.access.require(.manageUsers, or: needs, at: .statement)
        try accounts.renameRole(name, to: newName)
    }

    private func add(areDenials: Bool, _ accounts: inout Accounts) throws(GraphError) {
        let added = try privileges(areDenials: areDenials)
        if !areDenials, !frame.control.accessPolicy.writesNeedEveryLabel, added.contains(where: \.isForWritesOfOneLabel)
        {
            frame.warn(
                "This also holds for nodes that have any other labels beside. With martlet.security.writes_need_every_label=true each label needs the privilege, as in Neo4j."
            )
        }
        try changeRoles(&accounts) { _, grants in
            for grant in added where !grants.contains(grant) { grants.append(grant) }
        }
    }

    private func remove(_ accounts: inout Accounts, where isMeant: (Grant) -> Bool) throws(GraphError) {
        let named = try privileges(areDenials: false)
        try changeRoles(&accounts) { role, grants in
            let countBefore = grants.count
            grants.removeAll { grant in
                var plain = grant
                plain.isDenial = false
                return isMeant(grant) && named.contains(plain)
            }
            guard grants.count == countBefore else { return }
            frame.warn(
                "The role '\(role)' has no such privilege, so nothing was revoked. REVOKE takes the words of SHOW PRIVILEGES AS COMMANDS."
            )
        }
    }

    /// Also drops the privileges for databases that are gone for good.
    private func changeRoles(_ accounts: inout Accounts, _ body: (_ role: String, inout [Grant]) -> Void)
        throws(GraphError)
    {
        let catalog = Catalog(of: frame.transaction)
        for role in try texts(.roles) {
            try frame.checkControl()
            try accounts.changeRole(role) { grants in
                body(role, &grants)
                grants.removeAll { grant in
                    guard case .database(let id) = grant.scope else { return false }
                    return id >= .firstCreated && catalog[id] == nil
                }
            }
        }
    }

    // MARK: The privileges that a command names

    /// One for each combination of database, element, name and key.
    private func privileges(areDenials: Bool) throws(GraphError) -> [Grant] {
        guard let action = Action(rawValue: try byte(value(.action))) else {
            throw arguments.invalid("an unknown action")
        }
        var first = Grant(action)
        first.isDenial = areDenials
        first.rule = try rule()
        var grants = [first]
        func multiply<Choice>(by choices: [Choice], _ set: (inout Grant, Choice) -> Void) throws(GraphError) {
            if choices.isEmpty { return }
            guard grants.count * choices.count <= CustomRoles.grantCountMaximum else {
                throw arguments.invalid("more than \(CustomRoles.grantCountMaximum) privileges do not fit one role")
            }
            grants = grants.flatMap { grant in
                choices.map { choice in
                    var grant = grant
                    set(&grant, choice)
                    return grant
                }
            }
        }
        try multiply(by: scopes()) { $0.scope = $1 }
        try multiply(by: list(.elements).map(byte)) { $0.element = Grant.Element(rawValue: $1) }
        try multiply(by: texts(.names)) { $0.name = action.takesPatterns && $1 == "*" ? nil : $1 }
        try multiply(by: texts(.keys)) { $0.key = $1 }
        guard grants.allSatisfy(\.isWellFormed) else {
            throw arguments.invalid("these parts do not fit \(action.words)")
        }
        return grants
    }

    private func scopes() throws(GraphError) -> [Grant.Scope] {
        if value(.isForHome) == .boolean(true) { return [.home] }
        let catalog = Catalog(of: frame.transaction)
        return try texts(.databases).map { name throws(GraphError) in
            .database(try frame.control.databaseID(named: name, in: catalog))
        }
    }

    private func rule() throws(GraphError) -> PropertyRule? {
        if value(.rule).isNull { return nil }
        let parts = try list(.rule)
        guard parts.count == 4, case .string(let key) = parts[0],
            let test = PropertyRule.Test(rawValue: try byte(parts[1])),
            case .boolean(let isNegated) = parts[2], case .list(let values) = parts[3]
        else { throw arguments.invalid("IN takes a list in a property rule") }
        return try PropertyRule(key: key.text, test, Array(values.elements), isNegated: isNegated)
    }

    private func value(_ argument: PrivilegeArgument) -> Value { arguments[argument.rawValue] }

    private func list(_ argument: PrivilegeArgument) throws(GraphError) -> [Value] {
        try arguments.list(argument.rawValue)
    }

    private func texts(_ argument: PrivilegeArgument) throws(GraphError) -> [String] {
        try list(argument).map { value throws(GraphError) in
            guard case .string(let text) = value else {
                throw GraphError(
                    .typeError, "\(argument) are named by strings, not by a value of type \(value.kindName)")
            }
            return text.text
        }
    }

    private func byte(_ value: Value) throws(GraphError) -> UInt8 {
        guard case .integer(let number) = value, let byte = UInt8(exactly: number) else {
            throw arguments.invalid("\(value.notation) is no number of a part of a privilege")
        }
        return byte
    }
}
