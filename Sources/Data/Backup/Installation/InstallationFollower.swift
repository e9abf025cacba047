internal import FileSystem
package import GraphModel

/// What `martlet backup --follow --all-databases` does: a ``LogFollower`` for each database, all on one thread.
///
/// A new database gets its first backup here, and is followed until it is dropped.
package struct InstallationFollower {
    /// About every 10 s.
    private static let roundsBetweenLists: Int = 40
    /// Removing old generations is left to the scheduled backups.
    private static let generationCountMaximum: Int = 999_999

    private let options: BackupTool.Options
    private let place: InstallationPlace
    private let limits: LogFollower.Limits
    private let note: (String) -> Void
    private var followers: [DatabaseID: LogFollower] = [:]
    /// Those that cannot be followed yet. The operator is told of each once.
    private var waiting: Set<DatabaseID> = []

    package init(_ options: BackupTool.Options, _ limits: LogFollower.Limits, note: @escaping (String) -> Void)
        throws(GraphError)
    {
        place = try InstallationPlace(options.directory, options.offsite)
        self.options = options
        self.limits = limits
        self.note = note
    }

    /// Follows until one of the followers cannot.
    package mutating func run() throws(GraphError) {
        try addFollowers(for: BackupTool.databases(of: options))
        for round in 0... {
            // The followers say so when the server does not answer.
            if round > 0, round % Self.roundsBetweenLists == 0, let databases = try? BackupTool.databases(of: options) {
                try addFollowers(for: databases)
            }
            for id in followers.keys.sorted() { try follow(id, round: round) }
            pauseThread(nanoseconds: LogFollower.pauseNanoseconds)
        }
    }

    private mutating func follow(_ id: DatabaseID, round: Int) throws(GraphError) {
        do throws(GraphError) { try followers[id]?.follow(round: round) } catch  where error.code == .databaseNotFound {
            followers[id] = nil
            note("\(error.message): its log ends here")
        }
    }

    private mutating func addFollowers(for databases: [ServedDatabase]) throws(GraphError) {
        for database in databases where followers[database.id] == nil {
            do throws(GraphError) { try addFollower(for: database) } catch {
                // Without a backup of the default database, this is the wrong directory.
                guard error.code == .configuration, database.id != .default else { throw error }
                beginWithBackup(database)
            }
        }
    }

    private mutating func addFollower(for database: ServedDatabase) throws(GraphError) {
        followers[database.id] = try LogFollower(options.of(database, in: place), limits) { [note] in
            note("\(database.name): \($0)")
        }
    }

    /// After a failure, the next list of databases brings another try.
    private mutating func beginWithBackup(_ database: ServedDatabase) {
        var first = options.of(database, in: place)
        first.kind = .full
        first.keep = Self.generationCountMaximum
        do throws(GraphError) {
            note("\(database.name): made its first backup, \(try BackupTool.run(first).directory)")
            try addFollower(for: database)
        } catch {
            guard waiting.insert(database.id).inserted else { return }
            note("warning: \(database.name) is not followed yet: \(error.message)")
        }
    }
}
