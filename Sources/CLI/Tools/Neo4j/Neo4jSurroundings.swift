internal import GraphModel
internal import Neo4jStore
internal import Security

/// What Neo4j keeps beside a store: its users, and its other databases.
struct Neo4jSurroundings {
    /// nil for a store that lies alone, and for a dump.
    private let installation: Installation?
    private let scratch: String
    private let whileRunning: Bool

    /// - Parameter scratch: a directory for the files of `system`. The caller removes it.
    init(of storeDirectory: String?, scratch: String, whileRunning: Bool) {
        installation = storeDirectory.flatMap(Installation.init(around:))
        self.scratch = scratch
        self.whileRunning = whileRunning
    }

    var otherDatabases: [Omission] {
        do throws(GraphError) {
            return try installation?.otherDatabaseNames().map(Omission.init(database:)) ?? []
        } catch {
            return [Omission("other databases, if any", why: error.message)]
        }
    }

    /// For an import that was not asked for the users.
    var omittedUsers: [Omission] {
        let remedy =
            "--with-users takes them along. Or make them again with CREATE USER, and set dbms.security.auth_enabled=true"
        do throws(GraphError) {
            let names = try installation?.users(scratch: scratch, whileRunning: whileRunning).map(\.name) ?? []
            return names.isEmpty ? [] : [Omission("the users \(names.joined(separator: ", "))", why: remedy)]
        } catch {
            return [Omission("the users", why: "\(remedy). Their names cannot be read: \(error.message)")]
        }
    }

    /// The users with their passwords. Nobody may do more than before.
    ///
    /// - Throws: `.configuration` if there are none, and what a store throws.
    func accounts(noting omissions: inout [Omission]) throws(GraphError) -> [Account] {
        let users = try installation?.users(scratch: scratch, whileRunning: whileRunning) ?? []
        guard !users.isEmpty else {
            throw GraphError(
                .configuration,
                "--with-users: no users lie beside this store: name Neo4j's directory data, with `system` in it")
        }
        var accounts: [Account] = []
        for user in users {
            guard let hash = user.credentials.flatMap(PasswordHash.init) else {
                omissions.append(Omission("the user \(user.name)", why: "no password is found in a form that is known"))
                continue
            }
            do throws(GraphError) {
                accounts.append(
                    try Account(
                        user.name, password: hash, mustChangePassword: user.mustChangePassword,
                        isSuspended: user.isSuspended, roles: user.mayDoEverything ? [.admin] : []))
            } catch {
                omissions.append(Omission("the user \(user.name)", why: error.message))
                continue
            }
            guard !user.mayDoEverything else { continue }
            omissions.append(Omission("the roles of \(user.name)", why: "they move only with --from-bolt and --to"))
        }
        return accounts
    }
}
