internal import BoltClient
internal import Cypher
internal import GraphModel
internal import Neo4jStore
internal import Security

/// Makes users in a running server, by the commands that an administrator would give.
struct AccountTransfer {
    private let system: TargetServer

    init(to server: TargetServer) { system = server.sibling("system") }

    /// A user of the same name gets the password. That of the import's own user comes last, for it ends the login.
    func move(_ accounts: [Account], into report: inout ServerImportReport) throws(GraphError) {
        let own = system.login.userName
        for account in accounts.filter({ $0.name != own }) + accounts.filter({ $0.name == own }) {
            // Nobody may change their own status, not even to the one that they have.
            let settings = Self.settings(of: account, withStatus: account.name != own || account.isSuspended)
            try attempt("the user \(account.name)", &report) { () throws(GraphError) in
                try create(account)
                try system.ask("ALTER USER $name \(settings)", Self.parameters(of: account))
            } then: {
                $0.users.append(account.name)
            }
        }
    }

    /// Does nothing to a user of the same name but give the roles.
    func create(_ account: Account) throws(GraphError) {
        let parameters = Self.parameters(of: account)
        try system.ask("CREATE USER $name IF NOT EXISTS \(Self.settings(of: account))", parameters)
        for role in account.roleNames { try system.ask("GRANT ROLE \(role.cypherName) TO $name", parameters) }
    }

    /// Notes a refusal of the server as an omission, and throws every other failure.
    func attempt(
        _ what: String, _ report: inout ServerImportReport, _ body: () throws(GraphError) -> Void,
        then: (inout ServerImportReport) -> Void = { _ in }
    ) throws(GraphError) {
        do throws(GraphError) { try body() } catch {
            if error.code == .network { throw error }
            return report.omissions.append(Omission(what, why: error.message))
        }
        then(&report)
    }

    private static func settings(of account: Account, withStatus: Bool = true) -> String {
        let change = account.mustChangePassword ? "REQUIRED" : "NOT REQUIRED"
        let state = account.isSuspended ? "SUSPENDED" : "ACTIVE"
        let status = withStatus ? " SET STATUS \(state)" : ""
        let home = account.home.map { " SET HOME DATABASE \($0.cypherName)" } ?? ""
        return "SET ENCRYPTED PASSWORD $hash CHANGE \(change)\(status)\(home)"
    }

    private static func parameters(of account: Account) -> [String: Value] {
        ["name": .string(account.name), "hash": .string(account.password.text)]
    }
}
