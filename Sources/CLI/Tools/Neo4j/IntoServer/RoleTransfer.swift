internal import BoltClient
internal import Cypher
internal import GraphModel
internal import Neo4jStore
internal import Security

/// Moves the roles, privileges and users of a running Neo4j into a server. Nobody may do more afterwards than before.
///
/// Neo4j writes the privileges of each role as commands, and Martlet runs them. A grant that fails only takes something away.
/// A denial that fails, or a grant that cannot be revoked, would add something: whoever has such a role gets none at all.
struct RoleTransfer {
    private let source: Neo4jServer
    private let system: TargetServer
    private let accounts: AccountTransfer

    /// Martlet's built-in roles stay as they are. One that Neo4j has changed becomes a role with this before its name.
    private static let prefixOfChanged: String = "neo4j_"

    init(from source: Neo4jServer, to target: TargetServer) {
        self.source = source
        system = target.sibling("system")
        accounts = AccountTransfer(to: target)
    }

    func run(into report: inout ServerImportReport) throws(GraphError) {
        let users = try source.table("SHOW USERS", "users", in: "system")
        // The roles that have arrived whole, with their names here.
        var moved: [String: String] = [:]
        if UserCopy.haveRoles(users) {
            let roles = Set(try source.table("SHOW ROLES", "roles", in: "system").map { $0[field: "role"].string })
            for role in roles.sorted() { moved[role] = try move(role, into: &report) }
        }
        let existing = Set(try system.ask("SHOW USERS").map { $0[field: "user"].string })
        for user in users {
            let name = user[field: "user"].string
            if existing.contains(name) {
                report.leftBeside.append(Omission("the user \(name)", why: "the server has one, who stays as it is"))
            } else {
                try add(user, movedRoles: moved, into: &report)
            }
        }
        if !report.users.isEmpty { report.omissions.append(UserCopy.omittedPasswords) }
    }

    private func add(_ user: Value, movedRoles: [String: String], into report: inout ServerImportReport)
        throws(GraphError)
    {
        let name = user[field: "user"].string
        // Neo4j Community has no roles: every user may do everything.
        var roles = [Role.admin.name]
        if !user[field: "roles"].isNull {
            let held = user[field: "roles"].strings + [CustomRoles.publicName]
            roles = held.compactMap { movedRoles[$0] }
            if let unsafe = held.first(where: { movedRoles[$0] == nil }) {
                roles = []
                let why = "the role \(unsafe) would allow more here than it did: mend it, and then GRANT ROLE"
                report.omissions.append(Omission("all roles of \(name)", why: why))
            }
        }
        try accounts.attempt("the user \(name)", &report) { () throws(GraphError) in
            var account = try Account(name, password: .ofNoPassword, mustChangePassword: true, isSuspended: true)
            for role in roles { account.setRole(role, isHeld: true) }
            if case .string(let home) = user[field: "home"] { account.home = home.text }
            try accounts.create(account)
        } then: {
            $0.users.append(name)
        }
    }

    // MARK: Roles

    /// Returns its name here; nil if it would allow more than it did.
    private func move(_ role: String, into report: inout ServerImportReport) throws(GraphError) -> String? {
        guard let rows = try? source.rows(Self.showing(role), in: "system").get(),
            let wanted = Self.privileges(in: rows, of: role)
        else {
            report.omissions.append(
                Omission("the role \(role)", why: "the server does not show its privileges as commands"))
            return nil
        }
        var name = role
        if let builtIn = Role(name: role) {
            let hasDenial = wanted.contains { $0.hasPrefix("DENY ") }
            // An administrator could grant himself whatever he lacks.
            if builtIn == .admin, !hasDenial { return role }
            if try privileges(of: role) == wanted { return role }
            name = Self.prefixOfChanged + role
            report.notes.append("the role \(role) differs from Martlet's, so its users have \(name) instead")
        }
        var isMade = role == CustomRoles.publicName
        if !isMade {
            try accounts.attempt("the role \(role)", &report) { () throws(GraphError) in
                try system.ask("CREATE ROLE \(name.cypherName) IF NOT EXISTS")
            } then: { _ in
                isMade = true
            }
        }
        guard isMade else { return nil }
        report.roles.append(name)
        return try give(wanted, to: name, into: &report) ? name : nil
    }

    /// Makes the privileges of a role these. Returns false if it allows more than they do.
    private func give(_ wanted: Set<String>, to role: String, into report: inout ServerImportReport) throws(GraphError)
        -> Bool
    {
        let present = try privileges(of: role)
        let surplusGrants = present.subtracting(wanted).filter { $0.hasPrefix("GRANT ") }
        let missing = wanted.subtracting(present).sorted()
        let restrictions =
            surplusGrants.sorted().map { "REVOKE \($0) FROM \(role.cypherName)" }
            + missing.filter { $0.hasPrefix("DENY ") }.map { "\($0) TO \(role.cypherName)" }
        let omittedCount = report.omissions.count
        for command in restrictions { try attempt(command, &report) }
        // PUBLIC is everybody's, so without its denials it must not get the grants.
        guard report.omissions.count == omittedCount else { return false }
        for grant in missing where grant.hasPrefix("GRANT ") { try attempt("\(grant) TO \(role.cypherName)", &report) }
        return true
    }

    private func attempt(_ command: String, _ report: inout ServerImportReport) throws(GraphError) {
        try accounts.attempt(command, &report) { () throws(GraphError) in try system.ask(command) }
    }

    private func privileges(of role: String) throws(GraphError) -> Set<String> {
        Self.privileges(in: try system.ask(Self.showing(role)), of: role) ?? []
    }

    private static func showing(_ role: String) -> String { "SHOW ROLE \(role.cypherName) PRIVILEGES AS COMMANDS" }

    /// The commands without their `TO role`; nil if one is no privilege of that role.
    private static func privileges(in rows: [Value], of role: String) -> Set<String>? {
        let ending = " TO \(role.cypherName)"
        var privileges: Set<String> = []
        for command in rows.map({ $0[field: "command"].string }) {
            guard command.hasSuffix(ending), let verb = ["GRANT ", "DENY "].first(where: command.hasPrefix) else {
                return nil
            }
            // Martlet has no privileges that an administrator cannot change.
            let rest = command.dropFirst(verb.count).dropLast(ending.count).trimmingPrefix("IMMUTABLE ")
            privileges.insert(verb + rest)
        }
        return privileges
    }
}
