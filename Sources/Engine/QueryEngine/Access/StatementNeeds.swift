internal import Cypher
internal import ProcedureAPI
internal import Security

// What the parts of a statement need of a restricted user. ``Step/privilege`` says the same for all other users.
extension Procedure {
    var needs: [Need] {
        if let needs = Self.needsOfCommands[name] { return needs }
        // No CALL is in the statement, so EXECUTE has no say.
        if Self.isUnlisted(name) || name.contains(" ") { return [.part(privilege)] }
        return [.procedure(name)] + needsBesideExecution
    }

    private var needsBesideExecution: [Need] {
        switch name {
        case "db.indexes": [.part(.read), .action(.showIndex)]
        case "db.constraints": [.part(.read), .action(.showConstraint)]
        case "apoc.schema.nodes", "apoc.schema.relationships":
            [.part(.read), .action(.showIndex), .action(.showConstraint)]
        // Captured changes and named indexes hold values of their own, which no filter knows.
        case "db.cdc.query": [.part(privilege), .whole(.read)]
        case _ where name.hasPrefix("martlet.index."): [.whole(privilege)]
        case _ where name.hasPrefix("martlet.migration.") && privilege == .operate:
            [.part(privilege), .whole(.read), .whole(.write)]
        case _ where recreatesDatabase: [.action(.createDatabase), .action(.dropDatabase)]
        default: [.part(privilege)]
        }
    }

    private static let needsOfCommands: [String: [Need]] = {
        var needs: [String: [Need]] = [
            "SHOW INDEXES": [.part(.read), .action(.showIndex)],
            "SHOW CONSTRAINTS": [.part(.read), .action(.showConstraint)],
            "SHOW SETTINGS": [.someOf(.showSetting)],
            "SHOW SERVERS": [.action(.showServer)],
            "dbms.security.showUsers": [.action(.showUser)],
            "dbms.security.showUsersWithAuth": [.action(.showUser)],
            "dbms.security.showRoles": [.action(.showRole)],
            "dbms.security.showMembers": [.action(.showRole), .action(.showUser)],
            "dbms.security.showRolePrivileges": [.action(.showPrivilege)],
            "dbms.security.showRoleCommands": [.action(.showPrivilege)],
            "dbms.security.showCurrentUser": [],
            "dbms.security.showSupportedPrivileges": [],
            "dbms.security.showUserPrivileges": [],
            "dbms.security.showUserCommands": [],
        ]
        for command in RoleCommand.allCases { needs[command.rawValue] = [.action(command.action)] }
        for command in DatabaseCommand.allCases {
            for waits in [false, true] { needs[command.procedureName(waits: waits)] = command.needs }
        }
        return needs
    }()
}

extension RoleCommand {
    fileprivate var action: Action {
        switch self {
        case .create: .createRole
        case .drop: .dropRole
        case .rename: .renameRole
        case .grant, .deny: .assignPrivilege
        case .revoke, .revokeGrant, .revokeDenial: .removePrivilege
        }
    }
}

extension DatabaseCommand {
    /// ``CatalogChange`` asks for what depends on the arguments.
    fileprivate var needs: [Need] {
        switch self {
        case .create, .undrop: [.action(.createDatabase)]
        case .drop: [.action(.dropDatabase)]
        case .start, .stop: []
        case .alter: [.action(.setDatabaseAccess)]
        case .setOption: [.action(.alterDatabase)]
        // An alias decides where the writes of other clients go, as the replacement of a database does.
        case .createAlias, .alterAlias, .dropAlias: [.action(.createDatabase), .action(.dropDatabase)]
        case .reallocate, .deallocate: [.action(.serverManagement)]
        }
    }
}

extension AccountCommand.Action {
    var needs: [Need] {
        switch self {
        case .changeOwnPassword: return []
        case .create(_, _, _, let replaces): return [.action(.createUser)] + (replaces ? [.action(.dropUser)] : [])
        case .drop: return [.action(.dropUser)]
        case .grant: return [.action(.assignRole)]
        case .revoke: return [.action(.removeRole)]
        case .alter(_, let settings, _):
            var needs: [Need] = []
            if settings.password != nil || settings.mustChangePassword != nil { needs.append(.action(.setPasswords)) }
            if settings.isSuspended != nil { needs.append(.action(.setUserStatus)) }
            if settings.home != nil || settings.removesHome { needs.append(.action(.setUserHome)) }
            if settings.name != nil { needs.append(.action(.renameUser)) }
            return needs
        }
    }
}

extension LogicalPlan {
    /// - Parameter usesGraph: see ``Plan/usesGraph``.
    func needs(usesGraph: Bool) -> [Need] {
        var needs: [Need] = []
        if usesGraph || context.privilege >= .read { needs.append(.part(.read)) }
        switch context.query.statement {
        case .schema: needs.append(.part(.changeSchema))
        case .accounts(let command): needs += command.action.needs
        case .query:
            if steps.contains(where: { $0.isGraphClause && $0.privilege == .write }) { needs.append(.part(.write)) }
        }
        return needs + context.query.rewrittenFunctions.map { .function($0) } + context.needs
    }
}

extension PlanContext {
    func require(_ added: [Need]) { for need in added where !needs.contains(need) { needs.append(need) } }
}
