internal import Authentication
internal import Database
internal import FileSystem
package import GraphModel
internal import Security
internal import Storage

/// The user that a new database begins with: it needs somebody who can make others.
package enum FirstUser {
    private static let name = "neo4j"

    /// Where ``setPassword(_:_:)`` leaves the hash until a server takes it.
    private static func preparedPath(_ configuration: Configuration) -> String {
        configuration.path(Settings.location) + ".initial-password"
    }

    /// Chooses the password of the first user before the server starts for the first time.
    ///
    /// - Throws: `.argumentError` for a password that nobody should have, `.storageIO`.
    package static func setPassword(_ password: String, _ configuration: Configuration) throws(GraphError) {
        try Account.requireAcceptable(
            password: password, characterCountMinimum: configuration.value(Settings.passwordLength))
        let cost = PasswordHash.Cost(rounds: configuration.value(Settings.passwordCost)) ?? .standard
        let passwords = PasswordThread(cost: cost)
        defer { passwords.close() }
        let hash = try passwords.hash(password)
        let path = preparedPath(configuration)
        let fileSystem = POSIXFileSystem()
        do throws(FileError) {
            try fileSystem.createDirectory(parentDirectory(path))
            try PrivateFile.write(Array(hash.text.utf8), path, fileSystem)
        } catch { throw GraphError(error) }
    }

    /// Makes the user unless somebody can manage users already. Without a prepared password it gets one that has to be
    /// changed, in a file that only the owner of the store may read.
    static func make(
        in database: Database, _ configuration: Configuration, _ passwords: PasswordThread, _ logger: Logger
    ) async throws(GraphError) {
        let fileSystem = POSIXFileSystem()
        let prepared = preparedPath(configuration)
        if try database.pipeline.readableStore().accounts.hasAdministrator {
            if fileSystem.exists(prepared) {
                logger.warning("\(prepared) is not used: the database has users. Remove it, and use ALTER USER")
            }
            return
        }
        if let given = configuration.initialPassword, !fileSystem.exists(prepared) {
            if try await add(try passwords.hash(given.text), mustChange: given.mustChange, to: database) {
                logger.info("made the user \(name) with the password of NEO4J_AUTH")
            }
            return
        }
        guard fileSystem.exists(prepared) else {
            let password = randomPassword()
            let path = configuration.path(Settings.location) + ".password"
            try translatingErrors(of: PrivateFile.write(Array((password + "\n").utf8), path, fileSystem))
            if try await add(try passwords.hash(password), mustChange: true, to: database) {
                logger.warning(
                    "made the user \(name). Its password has to be changed at the first login, and is in \(path)")
            } else {
                // Another member was faster.
                try translatingErrors(of: fileSystem.remove(path))
            }
            return
        }
        let text = String(decoding: try translatingErrors(of: fileSystem.readAll(prepared)), as: UTF8.self)
        guard let hash = PasswordHash(text) else {
            throw GraphError(
                .configuration, "\(prepared) has no password in it: make it with martlet admin set-initial-password")
        }
        if try await add(hash, mustChange: false, to: database) { logger.info("made the user \(name)") }
        try translatingErrors(of: fileSystem.remove(prepared))
    }

    /// 24 characters that nobody can guess, without those that look like others.
    private static func randomPassword() -> String {
        let characters = Array("abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789")
        return String((0..<24).compactMap { _ in characters.randomElement() })
    }

    /// Returns false when somebody can manage users already.
    private static func add(
        _ hash: PasswordHash, mustChange: Bool, to database: Database
    ) async throws(GraphError) -> Bool {
        let result = try await database.write { transaction throws(GraphError) -> Bool in
            if transaction.accounts.hasAdministrator { return false }
            try transaction.changeAccounts { accounts throws(GraphError) in
                accounts.set(try Account(name, password: hash, mustChangePassword: mustChange, roles: [.admin]))
            }
            return true
        }
        return result.value
    }
}
