public import Database
public import GraphModel
package import Standby

/// What an operator can ask of a cluster through this server. A server that stands alone has none.
public protocol ClusterControl: Sendable {
    /// Makes another member master, or, with nil, whichever member is fit for it; returns the new master once it has
    /// taken over. Reads go on, writes wait.
    func switchMaster(to member: MemberID?) async throws(GraphError) -> MemberID
    /// Takes a member out of the cluster for good; returns once it is out. Only the master can.
    func removeMember(_ member: MemberID) async throws(GraphError)
    /// Has a master elected without the members that do not answer; what only they had is lost. Returns the master.
    func takeOver() async throws(GraphError) -> MemberID
    /// Fetches what the master has committed; returns once that is readable here.
    func pullUpdates(timeout: Milliseconds) async throws(GraphError)
    /// Has all members say what their graphs come to; only the master can. Returns the transaction that asks for it.
    func compareGraphs() async throws(GraphError) -> TransactionID
    /// Returns once no comparison of graphs goes on here, after `limit` in any case.
    func untilCompared(limit: Milliseconds) async
    /// The stores that were set aside here, the oldest first.
    func branchedStores() throws(GraphError) -> [BranchedStore]
}

/// Operators ask the member itself, over HTTP.
extension ClusterMember: ClusterControl {}

/// Adds or removes the coordinator at an address, and returns all that there are then.
package typealias CoordinatorChange =
    @Sendable (_ address: String, _ isAdded: Bool) async throws(GraphError) -> [String]

/// Asks a primary for step 1 of a ``Succession``.
package struct StepDownRequest: Sendable {
    package let succession: Succession
    /// Whether the server is only to say if it could.
    package let onlyChecks: Bool
}

package typealias StepDownHandler = @Sendable (StepDownRequest) async throws(GraphError) -> Void
