/// What a role can be granted or denied. Some actions consist of others. The numbers are stored.
package enum Action: UInt8, CaseIterable, Sendable {
    case traverse = 1
    case read, match, create, delete, setLabel, removeLabel, setProperty, merge, write, allOfGraph

    case access = 32
    case start, stop
    case createIndex, dropIndex, showIndex, indexManagement
    case createConstraint, dropConstraint, showConstraint, constraintManagement
    case createLabel, createType, createPropertyName, nameManagement
    case showTransaction, terminateTransaction, transactionManagement, allOfDatabase

    case createRole = 64
    case renameRole, dropRole, assignRole, removeRole, showRole, roleManagement
    case createUser, renameUser, setPasswords, setUserStatus, setUserHome, alterUser, dropUser, showUser, userManagement
    case createDatabase, dropDatabase, setDatabaseAccess, alterDatabase, databaseManagement
    case showPrivilege, assignPrivilege, removePrivilege, privilegeManagement
    case showServer, serverManagement, showSetting
    case executeProcedure, executeAdminProcedures, executeFunction, allOfSystem
    case impersonate

    case load = 128

    /// What follows ON in a command.
    package enum Level: Sendable {
        case graph, database, system, data

        var isOfDatabase: Bool { self == .graph || self == .database }
    }

    package var level: Level {
        if rawValue < Self.access.rawValue { return .graph }
        if rawValue < Self.createRole.rawValue { return .database }
        return self == .load ? .data : .system
    }

    // MARK: What narrows it

    /// Whether it can be for some property keys.
    package var takesKeys: Bool { [.read, .match, .setProperty, .merge].contains(self) }

    /// Whether it can be for the nodes with some labels, or the relationships of some types.
    package var takesElements: Bool { takesKeys || [.traverse, .create, .delete].contains(self) }

    package var takesRule: Bool { [.traverse, .read, .match].contains(self) }
    package var takesLabels: Bool { self == .setLabel || self == .removeLabel }
    package var takesUsers: Bool { Self.transactionManagement.includes(self) || self == .impersonate }

    /// Whether it is for names that fit a ``Glob``.
    package var takesPatterns: Bool { [.executeProcedure, .executeFunction, .showSetting].contains(self) }

    // MARK: What it consists of

    package func includes(_ other: Action) -> Bool { Self.closures[Int(rawValue)].contains(other) }

    /// By the number of an action: itself, and all its parts.
    private static let closures: [[Action]] = (0...Action.load.rawValue).map { Action(rawValue: $0)?.closure ?? [] }

    private var closure: [Action] { [self] + parts.flatMap(\.closure) }

    private var parts: [Action] {
        switch self {
        case .match: [.traverse, .read]
        case .merge: [.match, .create, .setProperty]
        case .write: [.create, .delete, .setLabel, .removeLabel, .setProperty]
        case .allOfGraph: [.match, .write]
        case .indexManagement: [.createIndex, .dropIndex, .showIndex]
        case .constraintManagement: [.createConstraint, .dropConstraint, .showConstraint]
        case .nameManagement: [.createLabel, .createType, .createPropertyName]
        case .transactionManagement: [.showTransaction, .terminateTransaction]
        case .allOfDatabase: [.access, .indexManagement, .constraintManagement, .nameManagement]
        case .roleManagement: [.createRole, .renameRole, .dropRole, .assignRole, .removeRole, .showRole]
        case .alterUser: [.setPasswords, .setUserStatus, .setUserHome]
        case .userManagement: [.createUser, .renameUser, .alterUser, .dropUser, .showUser]
        case .alterDatabase: [.setDatabaseAccess]
        case .databaseManagement: [.createDatabase, .dropDatabase, .alterDatabase]
        case .privilegeManagement: [.showPrivilege, .assignPrivilege, .removePrivilege]
        case .serverManagement: [.showServer]
        case .allOfSystem:
            [
                .roleManagement, .userManagement, .databaseManagement, .privilegeManagement, .serverManagement,
                .showSetting, .executeProcedure, .executeAdminProcedures, .executeFunction, .impersonate,
            ]
        default: []
        }
    }
}
