package import GraphModel
package import Storage

/// A server as the ``Reconciler`` acts on it. It has the disks, the network and the clocks, and decides nothing.
package protocol DatabaseSite {
    var now: Instant { get }
    func perform(_ action: ReconcilerAction) throws(GraphError)
}

/// What a pass has come to.
package struct PassResult {
    package let plan: ReconcilerPlan
    /// The first error that has not taken a database offline. The next pass tries again.
    package let error: GraphError?
}

extension DatabaseSite {
    /// After opening stores for so long, a member looks at the catalog again.
    private static var openingTime: Milliseconds { 100 }

    /// Has the reconciler plan a pass, and carries that out. A database whose action fails keeps no other from its own.
    package func runPass(of reconciler: inout Reconciler, on state: SiteState, _ scope: Reconciler.Scope) -> PassResult
    {
        var plan = reconciler.plan(state, scope)
        let deadline = now + Self.openingTime
        var leftOut: Set<DatabaseID> = []
        var firstError = state.filesError
        for step in plan.steps {
            if let id = step.database, leftOut.contains(id) { continue }
            if let id = step.database, step.canWait, now >= deadline {
                leftOut.insert(id)
                plan.noteUnstarted()
                continue
            }
            do throws(GraphError) { try perform(step.action) } catch {
                if let id = step.database { leftOut.insert(id) }
                if step.isEssential, let entry = step.database.flatMap({ state.catalog[$0] }) {
                    takeOffline(entry, because: error, isAlone: state.isAlone, &reconciler)
                    plan.hasMore = true
                } else {
                    firstError = firstError ?? error
                }
            }
        }
        return PassResult(plan: plan, error: firstError)
    }

    /// Closes a database that has failed, until the reconciler tries it again.
    package func takeOffline(
        _ entry: DatabaseEntry, because error: GraphError, isAlone: Bool, _ reconciler: inout Reconciler
    ) {
        // Neither closing nor logging fails.
        for action in reconciler.fail(entry, error, isAlone: isAlone, now: now) { try? perform(action) }
    }
}
