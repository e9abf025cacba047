internal import Cypher
internal import FileSystem
package import GraphModel
package import QueryEngine
internal import Replication
package import Security
package import Storage
internal import Synchronization

/// The open databases of a server, by name.
///
/// A front end resolves a name once for each transaction, and keeps the ``Database`` to its end. So a transaction never
/// moves to a later database of the same name: it fails when its own is closed.
package final class DatabaseRegistry: Sendable {
    private struct State {
        var defaultNames: DefaultDatabaseNames = DefaultDatabaseNames()
        var defaultDatabase: Database?
        var system: Database?
        /// By their names, which are in lower case.
        var others: [String: Database] = [:]
        /// Those of them that take no new requests while another member can.
        var passedOn: Set<DatabaseID> = []
    }

    private let state: BriefMutex<State> = BriefMutex(State())
    private let currentPolicy: BriefMutex<DatabasePolicy> = BriefMutex(DatabasePolicy())
    private let currentDatabases: BriefMutex<(any ServerDatabases)?> = BriefMutex(nil)
    private let lastCatalog: BriefMutex<Catalog> = BriefMutex(Catalog())
    private let refusesOnlyOldCluster: Atomic<Bool> = Atomic(false)
    /// Spares a server with one database all work for several.
    private let hasHadSeveral: Atomic<Bool> = Atomic(false)
    private let isInCluster: Atomic<Bool> = Atomic(false)
    private let followsPrimary: Atomic<Bool> = Atomic(false)
    private let looksForFormerPrimary: Atomic<Bool> = Atomic(false)
    private let currentFeed: BriefMutex<AccountFeed?> = BriefMutex(nil)
    private let currentAccessPolicy: BriefMutex<AccessPolicy> = BriefMutex(AccessPolicy())

    init() {}

    package var defaultNames: DefaultDatabaseNames { state.withLock { $0.defaultNames } }

    package var policy: DatabasePolicy {
        get {
            var policy = currentPolicy.withLock { $0 }
            if refusesOnlyOldCluster.load(ordering: .relaxed), ofMember?.allowsCommands == true {
                policy.refusal = nil
            }
            return policy
        }
        set { currentPolicy.withLock { $0 = newValue } }
    }

    /// Lets the policy's refusal lapse in a cluster that has begun with the commands allowed, or has several databases. A
    /// member learns that only after it has joined.
    package func allowCommandsInNewCluster() { refusesOnlyOldCluster.store(true, ordering: .relaxed) }

    /// nil where nothing follows the catalog.
    var ofServer: (any ServerDatabases)? {
        get { currentDatabases.withLock { $0 } }
        set {
            currentDatabases.withLock { $0 = newValue }
            isInCluster.store(newValue is MemberDatabases, ordering: .relaxed)
            followsPrimary.store(newValue is StandbyDatabases, ordering: .relaxed)
        }
    }

    /// Whether others may know of commits that this server has not applied.
    var mayLag: Bool { isInCluster.load(ordering: .relaxed) || isStandby }

    package var isStandby: Bool { followsPrimary.load(ordering: .relaxed) }

    /// Whether this was a standby until a disaster, and its former primary may still take writes.
    package var awaitsFormerPrimary: Bool {
        get { looksForFormerPrimary.load(ordering: .relaxed) }
        set { looksForFormerPrimary.store(newValue, ordering: .relaxed) }
    }

    /// nil unless this is a member whose clients log in.
    var accountFeed: AccountFeed? {
        get { mayLag ? currentFeed.withLock { $0 } : nil }
        set { currentFeed.withLock { $0 = newValue } }
    }

    package var accessPolicy: AccessPolicy {
        get { currentAccessPolicy.withLock { $0 } }
        set { currentAccessPolicy.withLock { $0 = newValue } }
    }

    package var ofMember: MemberDatabases? { ofServer as? MemberDatabases }

    package var ofStandby: StandbyDatabases? { ofServer as? StandbyDatabases }

    /// See ``ServerDatabases/masterless``.
    package var masterless: [String] { ofServer?.masterless ?? [] }

    /// What a member of a cluster goes by while it has no store of `system` to read.
    var knownCatalog: Catalog {
        get { lastCatalog.withLock { $0 } }
        set { lastCatalog.withLock { $0 = newValue } }
    }

    /// nil while `system` is a name of the default database.
    package var system: Database? { hasHadSeveral.load(ordering: .acquiring) ? state.withLock { $0.system } : nil }

    /// The default database, the others by name, and `system` if that has a store.
    package var all: [Database] {
        let current = state.withLock { $0 }
        let others = current.others.sorted { $0.key < $1.key }.map(\.value)
        return [current.defaultDatabase].compactMap(\.self) + others + [current.system].compactMap(\.self)
    }

    /// Empty while there is no `system`.
    package var catalog: Catalog { (try? system?.pipeline.readableStore()).map { Catalog(of: $0) } ?? knownCatalog }

    // MARK: Finding a database

    /// The database that a client means. Does not wait.
    ///
    /// - Parameter name: nil for the default database.
    /// - Throws: `.databaseNotFound`; `.unavailable` for one that exists and is not open.
    package func resolve(_ name: String?) throws(GraphError) -> Database {
        let current = state.withLock { $0 }
        guard let name, !current.defaultNames.contains(name) else {
            if let system = current.system, name?.lowercased() == DatabaseName.system { return system }
            guard let database = current.defaultDatabase else {
                throw GraphError(.unavailable, "the database is closed")
            }
            return database
        }
        if let database = current.others[name] ?? current.others[name.lowercased()] { return database }
        guard let entry = catalog[named: name.lowercased()] else {
            if current.system == nil, let home = current.defaultDatabase { try requireAdministration(in: home) }
            throw current.defaultNames.notFound(name, hasOthers: current.system != nil || !current.others.isEmpty)
        }
        // By an alias.
        if let database = entry.id == .default ? current.defaultDatabase : openDatabase(of: entry) { return database }
        throw unavailability(of: entry)
    }

    private func unavailability(of entry: DatabaseEntry) -> GraphError {
        let reason =
            if entry.state == .stopped {
                "it is stopped. START DATABASE starts it"
            } else if let problem = ofServer?.failure(of: entry.id) {
                "\(problem.message). START DATABASE tries again"
            } else if entry.state == .online, let holders = ofMember?.otherHolders(of: entry) {
                "members \(holders.map(\.rawValue)) hold it, and this one does not. Only the first statement of a transaction is passed on to them, while they are heard"
            } else {
                "it is starting, try again"
            }
        return GraphError(.unavailable, "the database \"\(entry.name)\" is unavailable: \(reason)")
    }

    /// Whether this is a member of a cluster that has several databases.
    var mayPassOnRequests: Bool { hasHadSeveral.load(ordering: .acquiring) && isInCluster.load(ordering: .relaxed) }

    /// The entry of a database that some members hold, unless this one takes new requests for it.
    func entryUnlessServed(_ name: String) -> DatabaseEntry? {
        guard mayPassOnRequests else { return nil }
        let isServed = state.withLock { state in state.others[name].map { !state.passedOn.contains($0.id) } ?? false }
        guard !isServed, let entry = catalog[named: name.lowercased()], entry.isAllocatedAndOnline else { return nil }
        let isPassedOn = state.withLock { $0.others[entry.name]?.id != entry.id || $0.passedOn.contains(entry.id) }
        return isPassedOn ? entry : nil
    }

    func openDatabase(of entry: DatabaseEntry) -> Database? {
        state.withLock { $0.others[entry.name] }.flatMap { $0.id == entry.id ? $0 : nil }
    }

    /// The database that has the users and the catalog. Throws `.unavailable` once it is closed.
    package func administering() throws(GraphError) -> Database {
        if let system { return system }
        let home = try resolve(nil)
        try requireAdministration(in: home)
        return home
    }

    /// The users of this server's own store.
    func storedAccounts() throws(GraphError) -> AccountWatch.Copy {
        if let system { return try system.storedAccounts() }
        let home = try resolve(nil)
        let ofDefault = try home.storedAccounts()
        // The default store gives up its users only after `system` is here.
        if let system { return try system.storedAccounts() }
        if ofDefault.accounts.isEmpty { try requireAdministration(in: home) }
        return ofDefault
    }

    /// A member or a standby may have a default store that has handed over, and no copy of `system` yet. Then it knows neither users nor
    /// databases, and must not say that there are none.
    private func requireAdministration(in home: Database) throws(GraphError) {
        guard home.clusterMember != nil || home.standby != nil,
            Catalog(of: try home.pipeline.readableStore()).role == .handedOver
        else { return }
        throw GraphError(.unavailable, "this member has no copy of the database system yet: try again")
    }

    /// Waits until `system` has the users and the catalog, if they are on their way there.
    package func untilAdministrationHasMoved() async throws(GraphError) { try await resolve(nil).putIntoForceAside([]) }

    /// Where a statement runs that begins a transaction in a session. Does not wait. A statement that names a database which
    /// is not open stays in its session, and fails there with the reason.
    package func destination(of text: String, _ parameters: [String: Value], in session: Database) -> Database {
        guard hasHadSeveral.load(ordering: .acquiring) else { return session }
        switch StatementTarget(of: text) {
        case .session: return session
        case .administration: return (try? administering()) ?? session
        case .named(let name): return (try? resolve(name)) ?? session
        case .parameter(let key):
            guard case .string(let name)? = parameters[key] else { return session }
            return (try? resolve(name.text)) ?? session
        }
    }

    /// Throws `.invalidRequest` for a later statement of a transaction that USE has taken out of its session's database, unless it
    /// names the same one. It would work on another graph than it means. `system` has no graph, and takes any statement.
    package func requireDestination(
        _ database: Database, of text: String, _ parameters: [String: Value], in session: Database
    ) throws(GraphError) {
        guard database !== session, database.id != .system else { return }
        if destination(of: text, parameters, in: session) === database { return }
        throw GraphError(
            .invalidRequest,
            "this transaction runs in \"\(database.name)\", and stays in one database: begin each of its statements with USE, or use a session for \"\(database.name)\""
        )
    }

    // MARK: Changes

    /// Gives the default database another standard name. The built-in names stay valid.
    ///
    /// - Parameter name: in lower case.
    package func nameDefault(_ name: String) {
        state.withLock { state in
            precondition(state.others[name] == nil, "\(name) is the name of another database")
            state.defaultNames = DefaultDatabaseNames(standard: name)
        }
        try? resolve(nil).imposeLimits()
    }

    /// Has new requests for these open databases go to other members.
    func passOn(_ databases: Set<DatabaseID>) { state.withLock { $0.passedOn = databases } }

    /// Whoever opens a database has made sure that its name is free.
    func add(_ database: Database) {
        state.withLock { state in
            switch database.identity {
            case .default:
                precondition(state.defaultDatabase == nil, "a server has one default database")
                state.defaultDatabase = database
                return
            case .system:
                precondition(state.system == nil, "a server has one system database")
                state.system = database
            case .other(_, let name):
                precondition(name == name.lowercased(), "the name \(name) is not in lower case")
                precondition(state.others[name] == nil && !state.defaultNames.contains(name), "\(name) is taken")
                state.others[name] = database
            }
            hasHadSeveral.store(true, ordering: .releasing)
        }
    }

    /// Returns whether no database is left. A database may be removed twice, when its name is already another one's.
    @discardableResult
    func remove(_ database: Database) -> Bool {
        state.withLock { state in
            switch database.identity {
            case .default: state.defaultDatabase = nil
            case .system: state.system = nil
            case .other(_, let name): if state.others[name] === database { state.others[name] = nil }
            }
            return state.defaultDatabase == nil && state.system == nil && state.others.isEmpty
        }
    }
}

extension DatabaseRegistry: ServerAdministration {
    package var listed: [ListedDatabase] {
        let (catalog, ofServer, open) = (catalog, ofServer, all)
        func listing(_ entry: DatabaseEntry, _ database: Database?) -> ListedDatabase {
            ListedDatabase(
                entry, database, problem: ofServer?.failure(of: entry.id)?.message,
                directory: ofServer?.directories.path(of: database?.id ?? entry.id))
        }
        let openIDs = Set(open.map(\.id))
        var listed = open.map { database in
            var entry = catalog[database.id] ?? DatabaseEntry(database.id, name: "", .online)
            entry.name = database.name
            return listing(entry, database)
        }
        // The catalog keeps a destroyed database for the members that are away.
        let removed = ofServer?.report.removed ?? []
        let closed = catalog.entries.filter { !openIDs.contains($0.id) }
        listed += closed.filter { $0.state != .destroyed || !removed.contains($0.id) }.map { listing($0, nil) }
        if !openIDs.contains(.system), let defaultDatabase = open.first {
            listed.append(listing(DatabaseEntry(.system, name: DatabaseName.system, .online), defaultDatabase))
        }
        return listed.sorted { $0.entry.placeInList < $1.entry.placeInList }
    }

    package func clusterMembers() throws(GraphError) -> [Allocator.Member] { try ofMember?.knownMembers() ?? [] }

    package func holders(of entry: DatabaseEntry) -> [ServerDescription]? { ofMember?.holders(of: entry) }

    package var openDatabases: [any OperatedSurroundings] { all }

    package func access(of user: Access, in id: DatabaseID, named name: String) -> Access {
        let isHome =
            id == .default
            ? user.home.map { $0 != DatabaseName.system && defaultNames.contains($0) } ?? true : user.home == name
        let isHomeByAlias = !isHome && user.home.map { catalog[named: $0]?.id == id } == true
        return user.within(id, isHome: isHome || isHomeByAlias, needsEveryLabel: accessPolicy.writesNeedEveryLabel)
    }

    package func isInForce(_ entry: DatabaseEntry) -> Bool {
        if entry.id == .default { return (try? resolve(nil))?.isAccessReadOnly == entry.isReadOnly }
        guard let database = openDatabase(of: entry) else {
            if let holders = holders(of: entry), entry.state == .online {
                return holders.allSatisfy(\.isOnline)
            }
            return entry.state == .stopped && ofServer?.isOpen(entry.id) != true
        }
        return entry.state == .online && database.isAccessReadOnly == ofServer?.hosting.isReadOnly(entry)
    }

    package func firstUnusedID(from lowest: DatabaseID) throws(GraphError) -> DatabaseID {
        try ofServer?.firstUnusedID(from: lowest) ?? lowest
    }

    package func requireSeed(_ address: String) throws(GraphError) { _ = try ofServer?.hosting.locateSeed(address) }

    package func verifySeed(_ address: String) throws(GraphError) {
        guard let hosting = ofServer?.hosting else { return }
        var outcome: Result<Void, GraphError> = .success(())
        try resolve(nil).whileBlocked {
            outcome = Result { () throws(GraphError) in try hosting.verifySeed(hosting.locateSeed(address)) }
        }
        try outcome.get()
    }
}

extension GraphError {
    /// Whether a change of users or databases has come to a database that does not have them, or not any more.
    package var meansThatAdministrationHasMoved: Bool { self == .administrationIsMoving || self == .outsideSystem }

    /// The same error for a statement that was sent to the right place: its next try gets to the new one.
    package var asTransientAfterMove: GraphError { self == .outsideSystem ? .administrationIsMoving : self }
}

extension DatabaseEntry {
    fileprivate var placeInList: (group: Int, name: String, id: DatabaseID) {
        let group = id == .default ? 0 : id == .system ? 2 : holdsName ? 1 : 3
        return (group, name, id)
    }
}
