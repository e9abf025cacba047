internal import FileSystem
internal import GraphModel

/// A directory, or a path in a bucket, with the backups of all databases of a server.
///
/// Each database has a directory of its own in it. But where the place has backups of the default database from before,
/// these go on where they are, so that no full backup is needed and whatever reads them keeps working.
struct InstallationPlace {
    let path: String
    /// Whether the backups of the default database lie in the place itself.
    let hasDefaultOnTop: Bool

    init(_ path: String, _ offsite: OffsiteOptions) throws(GraphError) {
        self.path = path
        let own = path.appendingName(ServedDatabase.default.backupName)
        hasDefaultOnTop = try Self.holdsBackup(path, offsite) ? try !Self.holdsBackup(own, offsite) : false
    }

    func directory(of database: ServedDatabase) -> String {
        database.id == .default && hasDefaultOnTop ? path : path.appendingName(database.backupName)
    }

    /// Whether there is a store, or generations of backups.
    static func holdsBackup(_ path: String, _ offsite: OffsiteOptions) throws(GraphError) -> Bool {
        do throws(GraphError) {
            _ = try RestorePlan(path, to: nil, offsite, POSIXFileSystem())
            return true
        } catch  where error.code == .configuration {
            return false
        }
    }

    /// What a restore of one database takes when it is given `path`. Of a server that has only one, that may be such a place.
    ///
    /// Throws `.configuration` for the place of a server with several.
    static func onlyBackup(in path: String, _ offsite: OffsiteOptions) throws(GraphError) -> String {
        let ofDefault = path.appendingName(ServedDatabase.default.backupName)
        guard try !holdsBackup(path, offsite), try holdsBackup(ofDefault, offsite) else { return path }
        guard try holdsBackup(path.appendingName(ServedDatabase.system.backupName), offsite) else { return ofDefault }
        throw GraphError(
            .configuration,
            "\(path) holds backups of several databases: say --all-databases, or name one, as \(ofDefault)")
    }
}

extension BackupTool.Options {
    /// The options for one database in a backup of all.
    func of(_ database: ServedDatabase, in place: InstallationPlace) -> BackupTool.Options {
        var own = self
        own.database = database.id
        own.directory = place.directory(of: database)
        own.beginsWithFull = true
        return own
    }
}

extension String {
    /// The path of something within this directory or bucket.
    func appendingName(_ name: String) -> String { hasSuffix("/") ? self + name : self + "/" + name }
}
