internal import Cryptography
internal import GraphModel
internal import Neo4jStore
internal import Security
internal import Storage

/// Makes the users that a running Neo4j shows, with their built-in roles. Nobody may do more afterwards than before.
struct UserCopy {
    private static let everybody: String = "PUBLIC"
    /// The server makes this user itself, so that somebody can log on.
    private static let firstUser: String = "neo4j"

    /// The rows of SHOW USERS.
    let users: [Value]
    /// The rows of SHOW PRIVILEGES: none in Neo4j Community, and nil if the server does not show them.
    let privileges: [Value]?
    let store: ImportedStore

    /// Neo4j Community has no roles: every user may do everything.
    static func haveRoles(_ users: [Value]) -> Bool { users.contains { !$0[field: "roles"].isNull } }

    func run() throws(GraphError) {
        for user in users {
            let name = user[field: "user"].string
            if name == Self.firstUser {
                store.leftBeside.append(
                    Omission("the user \(name)", why: "a server with dbms.security.auth_enabled=true makes it anew"))
            } else {
                try add(name, roles: user[field: "roles"].isNull ? ["admin"] : user[field: "roles"].strings)
            }
        }
        if !store.users.isEmpty { store.omissions.append(Self.omittedPasswords) }
        let held = Set(users.flatMap { $0[field: "roles"].strings })
        let unheld = Set((privileges ?? []).map { $0[field: "role"].string }).subtracting(held)
        for role in unheld.sorted() where Self.isCustom(role) {
            store.leftBeside.append(Omission("the role \(role)", why: Self.remedyForRoles))
        }
    }

    static let omittedPasswords: Omission = Omission(
        "passwords",
        why: "Neo4j does not tell them; users are suspended until ALTER USER … SET PASSWORD … SET STATUS ACTIVE")

    private static let remedyForRoles: String =
        "a new store gets only built-in roles: import with --to and --with-users, or make it again with CREATE ROLE and GRANT"

    private static func isCustom(_ role: String) -> Bool { role != everybody && Role(name: role) == nil }

    /// Why these roles would allow more here than they did; nil if they would not.
    private func obstacle(to roles: [String]) -> String? {
        guard let privileges else { return "the server does not show whether something is denied to them" }
        let denying = privileges.filter { $0[field: "access"].string == "DENIED" }.map { $0[field: "role"].string }
        guard let role = denying.first(where: { $0 == Self.everybody || roles.contains($0) }) else { return nil }
        return "the role \(role) has a DENY, which is not imported"
    }

    private func add(_ name: String, roles: [String]) throws(GraphError) {
        let builtIn = Set(roles.compactMap(Role.init))
        let obstacle = builtIn.isEmpty ? nil : obstacle(to: roles)
        do throws(GraphError) {
            let account = try Account(
                name, password: .ofNoPassword, mustChangePassword: true, isSuspended: true,
                roles: obstacle == nil ? builtIn : [])
            try store.change { transaction throws(GraphError) in try transaction.changeAccounts { $0.set(account) } }
        } catch  where error.code == .argumentError {
            return store.omissions.append(Omission("the user \(name)", why: error.message))
        }
        store.users.append(name)
        for role in roles where Self.isCustom(role) {
            store.omissions.append(Omission("the role \(role) of \(name)", why: Self.remedyForRoles))
        }
        guard let obstacle else { return }
        let remedy = "repeat the denials, and then GRANT ROLE \(builtIn.sorted().map(\.name).joined(separator: ", "))"
        store.omissions.append(Omission("all roles of \(name)", why: "\(obstacle): \(remedy)"))
    }
}

extension PasswordHash {
    /// No password leads to it.
    static var ofNoPassword: PasswordHash {
        PasswordHash(.standard, salt: Crypto.randomBytes(saltByteCount), key: Crypto.randomBytes(keyByteCount))
    }
}
