internal import GraphModel
internal import Security
internal import Storage

/// What CREATE, DROP, UNDROP, START, STOP and ALTER DATABASE do to the catalog. They touch no file: after the commit, the
/// server opens and closes stores as the catalog says.
///
/// A command that finds the catalog as it should be writes the entry again if that is not in force yet. So its commit, too,
/// waits for the effect, and tries again what has failed.
struct CatalogChange {
    /// The OPTIONS of CREATE DATABASE.
    struct Options {
        fileprivate var seed: String = ""
        fileprivate var captureMode: CaptureMode?

        init(_ map: MapValue) throws(GraphError) {
            for (key, value) in map.entries {
                guard case .string(let string) = value else {
                    throw GraphError(.argumentError, "the option \(key) is a string, not \(value.kindName)")
                }
                switch key.lowercased() {
                case "seeduri": seed = string.text
                case "txlogenrichment": captureMode = try CaptureMode(named: string.text)
                // Neo4j 5 asks for it beside seedURI.
                case "existingdata" where string.text == "use": break
                default:
                    throw GraphError(
                        .argumentError,
                        "the option \(key): \"\(string.text)\" is not offered; there are seedURI and txLogEnrichment")
                }
            }
        }
    }

    /// The default database and `system`.
    private static let builtInCount: Int = 2

    private let frame: Frame
    private let writer: CatalogWriter
    private let server: any ServerAdministration
    private let control: ExecutionControl
    /// In milliseconds since 1970.
    private let now: Int64
    let allocations: AllocationChange

    init(in frame: Frame, now: Int64) throws(GraphError) {
        let control = frame.control
        try control.policy.requireCommands()
        try control.requireAdministration()
        guard let server = control.administration else { throw .outsideSystem }
        self.frame = frame
        self.server = server
        self.control = control
        self.now = now
        writer = CatalogWriter(frame.transaction)
        // Every command needs the members, because it waits for them after its commit.
        allocations = try AllocationChange(writer, server)
    }

    var aliases: AliasChange { AliasChange(writer: writer, defaultNames: server.defaultNames) }

    /// For what a restricted user needs beyond the command's ``Procedure/needs``.
    private func require(_ action: Action, for name: String) throws(GraphError) {
        guard control.access.isRestricted else { return }
        // Whether a name exists is told only to those who have the privilege for all databases.
        let id = (try? control.databaseID(named: name, in: writer.catalog)) ?? writer.catalog.nextID
        try control.access(in: id, named: name.lowercased()).require(.operate, or: [.action(action)], at: .statement)
    }

    // MARK: Commands

    func create(
        _ text: String, _ topology: AllocationChange.Request, _ options: Options, ifNotExists: Bool, replaces: Bool
    ) throws(GraphError) {
        if text.lowercased() == server.defaultNames.standard {
            if ifNotExists { return }
            guard replaces else { throw Self.exists(text) }
            try require(.dropDatabase, for: text)
            let isPlain = topology.isEmpty && options.seed.isEmpty && options.captureMode == nil
            try DefaultReplacement.requirePlain(text, isPlain: isPlain)
            return try replacementOfDefault().replace()
        }
        let name = try newName(text)
        if let existing = writer.catalog[named: name] {
            if ifNotExists { return try confirm(existing) }
            guard replaces, existing.name == name else { throw Self.exists(name) }
            try require(.dropDatabase, for: name)
            try requireNoAliases(of: existing)
            try makeWay(for: options.seed, inPlaceOf: existing)
            warnOfDenials(endingWith: existing)
        }
        try requireRoom(for: name)
        if !options.seed.isEmpty { try server.requireSeed(options.seed) }
        var entry = try newEntry(named: name, seed: options.seed)
        entry.captureMode = options.captureMode
        entry.allocation = try allocations.allocation(ofNew: entry, topology)
        try writer.set(entry)
    }

    /// Replaces a database by a new one that has its settings and privileges. The old one is dropped, and keeps its own.
    func recreate(_ name: String, _ recreation: Recreation) throws(GraphError) {
        if name.lowercased() == DatabaseName.system {
            throw GraphError(.argumentError, "the database system cannot be recreated: restore it with martlet restore")
        }
        if isBuiltIn(name) { return try recreateDefault(name, recreation) }
        let former = try entry(named: name)
        let open = server.listed.first { $0.entry.id == former.id }?.database
        let captureMode = (try? open?.snapshot().beginRead())?.captureMode
        try makeWay(for: recreation.seed, inPlaceOf: former)
        var entry = try newEntry(named: former.name, seed: recreation.seed)
        entry.aliases = former.aliases
        entry.isReadOnly = former.isReadOnly
        entry.captureMode = captureMode ?? former.captureMode
        let topology = AllocationChange.Request(recreation.topology, or: former.allocation?.topology)
        if !topology.isEmpty { entry.allocation = try allocations.allocation(ofNew: entry, topology) }
        try writer.set(entry)
        let catalog = writer.catalog
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            try accounts.copyGrants(from: former.id, to: entry.id) { $0 < .firstCreated || catalog[$0] != nil }
        }
    }

    private func recreateDefault(_ name: String, _ recreation: Recreation) throws(GraphError) {
        try DefaultReplacement.requirePlain(name, isPlain: recreation.seed.isEmpty && recreation.topology.isEmpty)
        if writer.catalog[.default]?.isReadOnly == true {
            throw GraphError(
                .readOnly, "the default database \"\(name)\" is read-only: ALTER DATABASE … SET ACCESS READ WRITE first"
            )
        }
        try replacementOfDefault().recreate()
    }

    private func replacementOfDefault() throws(GraphError) -> DefaultReplacement {
        let entry = try newEntry(named: server.defaultNames.standard, seed: "")
        return DefaultReplacement(frame: frame, writer: writer, former: ended(entry, mayBeKept: true))
    }

    /// Drops a database, unless the seed of the one that is to replace it is damaged.
    private func makeWay(for seed: String, inPlaceOf existing: DatabaseEntry) throws(GraphError) {
        if !seed.isEmpty {
            try server.requireSeed(seed)
            do throws(GraphError) { try server.verifySeed(seed) } catch {
                throw GraphError(
                    .databaseNotStarted,
                    "the database \"\(existing.name)\" is unchanged, because its seed cannot be used: \(error.message)")
            }
        }
        try drop(existing.name, ifExists: false, destroys: false, cascades: true)
    }

    private func newEntry(named name: String, seed: String) throws(GraphError) -> DatabaseEntry {
        var entry = DatabaseEntry(try server.firstUnusedID(from: writer.catalog.nextID), name: name, .creating)
        entry.createdAt = now
        entry.startedAt = now
        entry.seed = seed
        return entry
    }

    /// A role that may read all databases sees in the new one what a denial hid in the old one.
    private func warnOfDenials(endingWith replaced: DatabaseEntry) {
        let denials = frame.transaction.accounts.roles.stored.sorted { $0.key < $1.key }.flatMap { role, grants in
            grants.filter { $0.isDenial && $0.scope == .database(replaced.id) }
                .map { ShownGrant(role: role, grant: $0, database: replaced.name).command(revokes: false) }
        }
        guard !denials.isEmpty else { return }
        // Not everybody who may replace a database may see privileges.
        let named = control.access.isRestricted ? "" : ": " + denials.joined(separator: "; ")
        frame.warn(
            "The new \"\(replaced.name)\" inherits no privileges, where dbms.recreateDatabase would keep them. \(denials.count) denial(s) end with the old one\(named)"
        )
    }

    func drop(_ name: String, ifExists: Bool, destroys: Bool, cascades: Bool) throws(GraphError) {
        try requireNotBuiltIn(name, "dropped")
        if ifExists, writer.catalog[named: name.lowercased()] == nil { return }
        let entry = try entry(named: name)
        guard entry.name == name.lowercased() else {
            throw GraphError(
                .argumentError,
                "\"\(name)\" is an alias: DROP ALIAS removes it, and DROP DATABASE takes a database's own name")
        }
        if !cascades { try requireNoAliases(of: entry) }
        // One that is being created has nothing yet that could be missed.
        try writer.set(ended(entry, mayBeKept: !destroys && entry.state != .creating))
    }

    /// The entry as dropped, or as destroyed where its files are not to be kept.
    private func ended(_ living: DatabaseEntry, mayBeKept: Bool) -> DatabaseEntry {
        let keepTime = Int64(clamping: server.policy.keepTime.rawValue)
        let isKept = mayBeKept && keepTime > 0
        var entry = living
        entry.aliases = []
        entry.state = isKept ? .dropped : .destroyed
        entry.stoppedAt = now
        entry.keptUntil = isKept ? now + min(keepTime, .max - now) : now
        return entry
    }

    /// Brings back the database of this name that was dropped last.
    func undrop(_ name: String, as text: String) throws(GraphError) {
        let dropped = writer.catalog.entries.filter { $0.state == .dropped && $0.name == name.lowercased() }
        guard var entry = dropped.max(by: { ($0.stoppedAt, $0.id) < ($1.stoppedAt, $1.id) }) else {
            throw GraphError(
                .databaseNotFound,
                "no files of a dropped database \"\(name)\" are kept: CALL martlet.listDatabases() lists those that are"
            )
        }
        entry.name = try newName(text)
        if writer.catalog[named: entry.name] != nil {
            throw GraphError(
                .databaseExists, "another database has the name \"\(entry.name)\" now: choose a free one with AS")
        }
        try requireRoom(for: entry.name)
        entry.state = .online
        entry.startedAt = now
        entry.keptUntil = 0
        try writer.set(entry)
    }

    func start(_ name: String) throws(GraphError) {
        try require(.start, for: name)
        if isBuiltIn(name) { return }
        var entry = try entry(named: name)
        guard entry.state == .stopped else { return try confirm(entry) }
        entry.state = .online
        entry.startedAt = now
        try writer.set(entry)
    }

    func stop(_ name: String) throws(GraphError) {
        try require(.stop, for: name)
        try requireNotBuiltIn(name, "stopped")
        var entry = try entry(named: name)
        if entry.state == .creating {
            throw GraphError(.unavailable, "the database \"\(entry.name)\" is being created: try again, or drop it")
        }
        guard entry.state == .online else { return try confirm(entry) }
        entry.state = .stopped
        entry.stoppedAt = now
        try writer.set(entry)
    }

    /// - Parameter isReadOnly: nil leaves the access as it is.
    func alter(
        _ name: String, ifExists: Bool, isReadOnly: Bool?, _ topology: AllocationChange.Request
    ) throws(GraphError) {
        if !topology.isEmpty { try require(.alterDatabase, for: name) }
        var entry: DatabaseEntry
        if name.lowercased() == DatabaseName.system {
            throw GraphError(.argumentError, "the database system cannot be altered: name another one")
        } else if isBuiltIn(name) {
            entry = writer.catalog[.default] ?? .ofDefault
        } else {
            if ifExists, writer.catalog[named: name.lowercased()] == nil { return }
            entry = try self.entry(named: name)
        }
        let former = entry
        entry.isReadOnly = isReadOnly ?? entry.isReadOnly
        entry.allocation = try allocations.allocation(of: entry, topology)
        if entry == former { try confirm(entry) } else { try writer.set(entry) }
    }

    private func confirm(_ entry: DatabaseEntry) throws(GraphError) {
        if !server.isInForce(entry) { try writer.set(entry) }
    }

    // MARK: Names

    private func entry(named name: String) throws(GraphError) -> DatabaseEntry {
        guard let entry = writer.catalog[named: name.lowercased()] else {
            throw server.defaultNames.notFound(name, hasOthers: true)
        }
        return entry
    }

    private func newName(_ text: String) throws(GraphError) -> String {
        let name = try DatabaseName.checked(text)
        guard !server.defaultNames.contains(name) else {
            throw GraphError(
                .argumentError,
                "\"\(name)\" is a name of the default database, which no other can have: choose another name"
            )
        }
        return name
    }

    /// Whether it means the default database or `system`.
    private func isBuiltIn(_ name: String) -> Bool {
        server.defaultNames.contains(name) || writer.catalog[named: name.lowercased()]?.id == .default
    }

    private func requireNoAliases(of entry: DatabaseEntry) throws(GraphError) {
        if entry.aliases.isEmpty { return }
        throw GraphError(
            .argumentError,
            "the database \"\(entry.name)\" has the aliases \(entry.aliases.joined(separator: ", ")), which clients may use: move or drop them first, or say DROP DATABASE … CASCADE ALIASES"
        )
    }

    private func requireNotBuiltIn(_ name: String, _ change: String) throws(GraphError) {
        guard isBuiltIn(name) else { return }
        throw GraphError(
            .argumentError,
            "\"\(name)\" cannot be \(change): the default database and system are always online. Keep such data in another database"
        )
    }

    private func requireRoom(for name: String) throws(GraphError) {
        let maximum = server.policy.countMaximum
        guard writer.catalog.namedCount + Self.builtInCount >= maximum else { return }
        throw GraphError(
            .databaseLimit,
            "there is no room for \"\(name)\": dbms.max_databases is \(maximum). Drop a database, or raise that")
    }

    private static func exists(_ name: String) -> GraphError {
        GraphError(
            .databaseExists,
            "Failed to create the specified database '\(name)': Database name or alias already exists. IF NOT EXISTS accepts that"
        )
    }
}

extension CaptureMode {
    /// Throws `.invalidRequest` for an unknown name.
    init(named name: String) throws(GraphError) {
        guard let mode = Self.allCases.first(where: { $0.name == name.uppercased() }) else {
            throw GraphError(.invalidRequest, "txLogEnrichment cannot be \"\(name)\": it is OFF, DIFF or FULL")
        }
        self = mode
    }
}
