internal import FileSystem
internal import GraphModel
internal import Security
internal import Standby
internal import Storage

/// Joins the ``DelayedEntries`` of a standby to its databases, its users and its file. Only the thread that follows uses it.
struct DelayDriver {
    let entries: DelayedEntries
    private let site: StandbySite
    private let record: SideFile
    private let hosting: DatabaseHosting

    init(_ setup: StandbyDatabases.Setup, _ site: StandbySite, _ hosting: DatabaseHosting) {
        entries = DelayedEntries(Delay(length: setup.delay, isPaused: setup.record.current.isPaused))
        self.site = site
        record = setup.record
        self.hosting = hosting
    }

    /// The database that has the users.
    var administering: DatabaseID { site[.system]?.store == nil ? .default : .system }

    /// Tells the site of the databases that have arrived, and returns the users that are in force; nil for those of the stores.
    func noteNewest() throws(GraphError) -> Accounts? {
        guard let store = site[administering]?.store else { return nil }
        if administering == .system { site.newest = try entries.newest(of: .system, store) }
        return try entries.accountsInForce(of: administering, store)
    }

    /// Call it when all that was appended is applied.
    func obey(_ command: Delay.Command, _ held: [DatabaseID: HeldDatabase]) throws(GraphError) {
        var served: [DatabaseID: Delay.Progress] = [:]
        for (id, database) in held where site.serves(id) {
            guard let store = site[id]?.store else { continue }
            served[id] = Delay.Progress(
                name: database.name, applied: store.applied.transactionID,
                appliedAt: store.appliedWallClockMilliseconds, received: database.position.transactionID)
        }
        var delay = entries.delay
        let received = held.mapValues(\.position.transactionID)
        try delay.obey(command, served: served, received: received, wallClock: hosting.clock())
        // A full disk must not keep the wrong transaction coming.
        if command == .pause { entries.delay = delay }
        do throws(GraphError) {
            if record.current.isPaused != delay.isPaused { try record.change { $0.isPaused = delay.isPaused } }
        } catch  where command == .pause {
            throw GraphError(error.code, "the standby is paused, but a restart would end that: \(error.message)")
        }
        entries.delay = delay
        hosting.note(.info, "the standby \(command.effect)")
    }
}
