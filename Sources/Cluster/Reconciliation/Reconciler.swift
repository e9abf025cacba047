package import Coordination
package import GraphModel
package import Replication
internal import Storage

/// Decides what a server does so that its created databases are as the catalog says. It is a value without a clock, I/O or
/// threads. A single server, a member of a cluster and the simulator all run it, each as a ``DatabaseSite``.
///
/// A command only commits an entry. Each *pass* then compares the catalog with what is there, and plans to
///
/// 1. close what must not run (``Hosting``). That comes first, because a name may pass to another database;
/// 2. settle whose the files of each closed database are (``FileRetention``);
/// 3. open, start and offer what must run (``Hosting``);
/// 4. commit the states that have been reached (``CatalogSteward``);
/// 5. remove a part of what is destroyed, or has moved (``FileRetention``).
///
/// A pass goes by what it finds, and not by what earlier ones have planned. So any action may fail or be left out, and a crash
/// needs no other recovery. Three rules keep tenants apart:
///
/// - No client writes to a store before `online` is committed.
/// - A store is opened only for the identity in the file beside it, and that file is written first.
/// - Files go only after `destroyed` was committed for their identity, or after their register has let them go.
package struct Reconciler {
    package enum Scope {
        /// Steps 1 to 3, and the commits of a creation: all that a command waits for.
        case databases
        case all
    }

    private let brokenRules: Set<BrokenRule>
    private var hosting: Hosting
    private var retention: FileRetention
    private var steward: CatalogSteward = CatalogSteward()
    private var failures: DatabaseFailures = DatabaseFailures()
    private var lastCatalog: (value: Catalog, transaction: TransactionID)?

    package init(brokenRules: Set<BrokenRule> = []) {
        self.brokenRules = brokenRules
        hosting = Hosting(brokenRules: brokenRules)
        retention = FileRetention(brokenRules: brokenRules)
    }

    /// The last error of each database that has failed of late. It may be open again.
    package var errors: [DatabaseID: GraphError] { failures.errors }

    /// The ids under which there is a store that belongs to no database of the catalog.
    package var strays: [DatabaseID] { retention.strays.sorted() }

    /// Has a database that has failed tried again in the next pass.
    package mutating func retry(_ id: DatabaseID) { failures.forget(id) }

    mutating func plan(_ state: SiteState, _ scope: Scope) -> ReconcilerPlan {
        forgetFailures(state)
        var plan = ReconcilerPlan()
        let staying = hosting.planClosing(state, &retention, &plan)
        plan.add(.confirmCatalog)
        var closed: [DatabaseEntry] = []
        if state.filesError == nil {
            let verdicts = retention.planOwnership(state, open: Set(staying.keys), &plan)
            closed = openable(state, verdicts, &plan)
        }
        hosting.plan(opening: closed, beside: staying, state, &plan)
        steward.planCreations(state, failures: failures, &plan)
        if scope == .all, state.filesError == nil {
            steward.planUpkeep(state, &plan)
            retention.planRemoval(state, &plan)
        }
        if !state.isCatalogCurrent || !state.isAlone && !failures.errors.isEmpty { plan.isWaiting = true }
        invariant(
            !brokenRules.isEmpty || plan.steps.allSatisfy { Self.keepsTenantsApart($0.action, state) },
            "this pass would break a rule of the reconciler: \(plan.steps.map(\.action))")
        return plan
    }

    /// Whether an action keeps the three rules.
    private static func keepsTenantsApart(_ action: ReconcilerAction, _ state: SiteState) -> Bool {
        func mayOwnFiles(_ entry: DatabaseEntry) -> Bool {
            let owner = state.files[entry.id]?.owner ?? .unrecorded
            return state.filesError == nil && (owner == .unrecorded || owner == .recorded(entry.identity))
        }
        switch action {
        case .offer(let entry): return entry.state == .online
        case .claim(let identity): return state.filesError == nil && state.files[identity.id] == nil
        case .open(let entry): return mayOwnFiles(entry) && state.files[entry.id]?.isCondemned != true
        case .condemn(let id): return state.catalog[id].map { $0.state == .destroyed && mayOwnFiles($0) } ?? false
        case .removeSome(let id): return state.files[id]?.isCondemned == true && !state.usesFiles(of: id)
        case .setAside(let id), .discardSome(let id): return !state.usesFiles(of: id)
        default: return true
        }
    }

    /// Takes a database offline. Returns what is to be done at once.
    mutating func fail(_ entry: DatabaseEntry, _ error: GraphError, isAlone: Bool, now: Instant) -> [ReconcilerAction] {
        let line = failures.note(error, of: entry, isAlone: isAlone, now: now)
        let reason = GraphError(.unavailable, "the database \"\(entry.name)\" has failed here: try another member")
        return [.close(entry.id, because: reason), .note(.error, line)]
    }

    private mutating func forgetFailures(_ state: SiteState) {
        // A member does not know which command a commit was. A store of `system` that replaces a branched one may have come
        // as far, with other transactions.
        let hasChanged = lastCatalog.map { $0.transaction != state.catalogTransaction || $0.value != state.catalog }
        if hasChanged == true, !state.isAlone { failures = DatabaseFailures() }
        lastCatalog = (state.catalog, state.catalogTransaction)
        failures.expire(by: state)
    }

    /// The databases that this server holds, has not open, and may try now.
    private mutating func openable(
        _ state: SiteState, _ verdicts: [DatabaseID: FileRetention.Verdict], _ plan: inout ReconcilerPlan
    ) -> [DatabaseEntry] {
        var openable: [DatabaseEntry] = []
        // One that is closed in this pass is opened in the next, when its files have been looked at.
        for entry in state.entries where state.open[entry.id] == nil && Hosting.holds(entry, state) {
            let isBusy = state.copyingInto.contains(entry.id) || retention.moved.contains(entry.id)
            if isBusy { plan.isWaiting = true }
            let mayTry = state.mayChangeFiles || entry.state == .online
            guard mayTry, !isBusy, failures.allowsTry(of: entry.id, now: state.now) else { continue }
            switch Self.refusal(of: entry, state).map(FileRetention.Verdict.failed) ?? verdicts[entry.id] ?? .usable {
            case .usable: openable.append(entry)
            case .withheld: break
            case .failed(let error):
                plan.add(.note(.error, failures.note(error, of: entry, isAlone: state.isAlone, now: state.now)))
            }
        }
        return openable
    }

    private static func refusal(of entry: DatabaseEntry, _ state: SiteState) -> GraphError? {
        guard state.defaultNames.contains(entry.name) else { return nil }
        return GraphError(.configuration, "initial.dbms.default_database=\(entry.name) has its name: choose a free one")
    }

    /// The id for a new database of a cluster.
    ///
    /// A take-over may cut the end off the catalog, but the coordinators keep the register of each database that was ever
    /// founded. So an id whose register is untouched has never had a write, in any history of the catalog.
    ///
    /// - Parameter register: reads that of an id; nil if the coordinators do not answer. Then there is no id.
    package func firstUnusedID(from lowest: DatabaseID, register: (DatabaseID) -> ClusterRegister?) -> DatabaseID? {
        if brokenRules.contains(.takesIDFromCatalog) { return lowest }
        var id = lowest
        while let revision = register(id)?.revision {
            if revision == 0 { return id }
            id = DatabaseID(id.rawValue + 1)
        }
        return nil
    }
}
