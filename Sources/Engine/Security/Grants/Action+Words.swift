// What Neo4j's commands and tables call the actions.
extension Action {
    /// As a command says it.
    package var words: String {
        switch self {
        case .traverse: "TRAVERSE"
        case .read: "READ"
        case .match: "MATCH"
        case .create: "CREATE"
        case .delete: "DELETE"
        case .setLabel: "SET LABEL"
        case .removeLabel: "REMOVE LABEL"
        case .setProperty: "SET PROPERTY"
        case .merge: "MERGE"
        case .write: "WRITE"
        case .allOfGraph: "ALL GRAPH PRIVILEGES"
        case .access: "ACCESS"
        case .start: "START"
        case .stop: "STOP"
        case .createIndex: "CREATE INDEX"
        case .dropIndex: "DROP INDEX"
        case .showIndex: "SHOW INDEX"
        case .indexManagement: "INDEX MANAGEMENT"
        case .createConstraint: "CREATE CONSTRAINT"
        case .dropConstraint: "DROP CONSTRAINT"
        case .showConstraint: "SHOW CONSTRAINT"
        case .constraintManagement: "CONSTRAINT MANAGEMENT"
        case .createLabel: "CREATE NEW NODE LABEL"
        case .createType: "CREATE NEW RELATIONSHIP TYPE"
        case .createPropertyName: "CREATE NEW PROPERTY NAME"
        case .nameManagement: "NAME MANAGEMENT"
        case .showTransaction: "SHOW TRANSACTION"
        case .terminateTransaction: "TERMINATE TRANSACTION"
        case .transactionManagement: "TRANSACTION MANAGEMENT"
        case .allOfDatabase: "ALL DATABASE PRIVILEGES"
        case .createRole: "CREATE ROLE"
        case .renameRole: "RENAME ROLE"
        case .dropRole: "DROP ROLE"
        case .assignRole: "ASSIGN ROLE"
        case .removeRole: "REMOVE ROLE"
        case .showRole: "SHOW ROLE"
        case .roleManagement: "ROLE MANAGEMENT"
        case .createUser: "CREATE USER"
        case .renameUser: "RENAME USER"
        case .setPasswords: "SET PASSWORDS"
        case .setUserStatus: "SET USER STATUS"
        case .setUserHome: "SET USER HOME DATABASE"
        case .alterUser: "ALTER USER"
        case .dropUser: "DROP USER"
        case .showUser: "SHOW USER"
        case .userManagement: "USER MANAGEMENT"
        case .createDatabase: "CREATE DATABASE"
        case .dropDatabase: "DROP DATABASE"
        case .setDatabaseAccess: "SET DATABASE ACCESS"
        case .alterDatabase: "ALTER DATABASE"
        case .databaseManagement: "DATABASE MANAGEMENT"
        case .showPrivilege: "SHOW PRIVILEGE"
        case .assignPrivilege: "ASSIGN PRIVILEGE"
        case .removePrivilege: "REMOVE PRIVILEGE"
        case .privilegeManagement: "PRIVILEGE MANAGEMENT"
        case .showServer: "SHOW SERVER"
        case .serverManagement: "SERVER MANAGEMENT"
        case .showSetting: "SHOW SETTING"
        case .executeProcedure: "EXECUTE PROCEDURE"
        case .executeAdminProcedures: "EXECUTE ADMIN PROCEDURES"
        case .executeFunction: "EXECUTE FUNCTION"
        case .allOfSystem: "ALL DBMS PRIVILEGES"
        case .impersonate: "IMPERSONATE"
        case .load: "LOAD"
        }
    }

    /// As the column `action` of SHOW PRIVILEGES says it.
    package var name: String {
        switch self {
        case .create: "create_element"
        case .delete: "delete_element"
        case .allOfGraph: "graph_actions"
        case .start: "start_database"
        case .stop: "stop_database"
        case .indexManagement: "index"
        case .constraintManagement: "constraint"
        case .createLabel: "create_label"
        case .createType: "create_reltype"
        case .createPropertyName: "create_propertykey"
        case .nameManagement: "token"
        case .allOfDatabase: "database_actions"
        case .executeProcedure, .executeFunction: "execute"
        case .executeAdminProcedures: "execute_admin"
        case .allOfSystem: "dbms_actions"
        default: words.lowercased().split(separator: " ").joined(separator: "_")
        }
    }

    private var otherWords: [String] {
        switch self {
        case .allOfGraph, .allOfDatabase, .allOfSystem: ["ALL", "ALL PRIVILEGES"]
        case .indexManagement: ["INDEX"]
        case .constraintManagement: ["CONSTRAINT"]
        case .nameManagement: ["NAME"]
        case .transactionManagement: ["TRANSACTION"]
        case .createLabel: ["CREATE NEW LABEL"]
        case .createType: ["CREATE NEW TYPE"]
        case .createPropertyName: ["CREATE NEW NAME"]
        case .executeAdminProcedures: ["EXECUTE ADMINISTRATOR PROCEDURES"]
        case .executeFunction: ["EXECUTE USER FUNCTION", "EXECUTE USER DEFINED FUNCTION"]
        default: []
        }
    }

    /// The actions that some words in capitals may mean. Singular and plural are the same. `ALL` means one at each level.
    package static func meant(by words: [String]) -> [Action] {
        let wanted = words.map(singular)
        return allCases.filter { action in
            ([action.words] + action.otherWords).contains { $0.split(separator: " ").map(singular) == wanted }
        }
    }

    private static func singular(_ word: some StringProtocol) -> String {
        if word == "INDEXES" { return "INDEX" }
        return String(word.last == "S" ? word.dropLast() : word[...])
    }
}
