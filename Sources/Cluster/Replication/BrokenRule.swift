/// One rule of the protocol that tests switch off, to prove that the simulator notices. The functions that ask for it are all
/// in `MemberCore+Rules.swift`, except for the coordinators' two, which are in `RaftCore.Options`, and the reconciler's.
package enum BrokenRule: String, CaseIterable, Sendable {
    /// The candidate makes itself master without comparing log positions.
    case electionIgnoresPositions
    /// The master acknowledges once its own disk has the transaction.
    case acknowledgesBeforeQuorum
    /// A slave makes entries readable as they arrive.
    case appliesBeforeCommitPoint
    /// A restarted member does not know what it promised, and does not wait for its lease to run out.
    case forgetsPromise
    /// Acknowledgements of slave-only members count.
    case countsSlaveOnlyMembers
    /// Members neither hold elections nor answers back for the lease that they acknowledged.
    case ignoresLease
    /// A slave acknowledges entries before they are on its disk.
    case acknowledgesBeforeSync
    /// A slave takes entries of an epoch older than it promised.
    case acceptsOlderEpoch
    /// A sync set change is in force before the register has it.
    case changesSyncSetAtOnce
    /// A wiped member votes as if it had everything.
    case votesWithoutCatchingUp
    /// A member that was started from an old snapshot votes, although another one knows that it had more.
    case votesFromSnapshot
    /// A candidate decides as soon as it has its own answer.
    case electsWithoutQuorum
    /// A deposed master goes on.
    case ignoresDeposition
    /// A member takes up a mastership that it had before a restart.
    case resumesMastership
    /// A slave takes entries that do not continue its log.
    case skipsLogCheck
    /// A slave applies what is not on its own disk.
    case appliesBeforeSync
    /// A commit under a proposed sync set needs the old quorum only.
    case ignoresJointQuorum
    /// A new sync set is proposed before it has what was acknowledged.
    case proposesUnsafeSyncSet
    /// A master hands over before its target has everything.
    case handsOverTooEarly
    /// While a switchover is under way, what is not a client's goes on getting into the log.
    case ordersDuringHandover
    /// A master orders writes, and answers as such, without its lease.
    case ordersWithoutLease
    /// A write set that comes twice is ordered twice.
    case ordersTwice
    /// A member that was started again takes requests that come twice for ones it never ordered.
    case forgetsOrders
    /// A new master takes every request for a new one.
    case forgetsRequests
    /// A master that lost its epoch tells clients that nothing was applied.
    case callsUnknownNotApplied
    /// A member whose applied entries the cluster has not goes on with them.
    case keepsBranchedData
    /// A member that lost its state gives promises at once.
    case forgetsFencing
    /// A coordinator that lost its state votes and acknowledges at once.
    case countsWithoutState
    /// Whoever has a member's id is taken for that member, whatever its files are.
    case admitsNamesakes
    /// A master that is to commit in two zones is content with a quorum in its own.
    case ignoresZones
    /// A commit that has waited during a switchover goes to the next master, although its locks are gone.
    case forwardsLockedCommits
    /// A coordinator votes and acknowledges before its disk has that.
    case answersBeforeSync
    /// An election ends after half a lease, whatever the disks take.
    case electsInFixedTime
    /// A master stays, however slow its disk is.
    case keepsSlowMaster
    /// A slave with a slow disk takes writes, and keeps its locks while it waits for that.
    case waitsForOwnDisk
    /// Of two members, a slow one stays in the sync set.
    case keepsSlowPartner
    /// A master stays although its disk is full, or its checkpoints fail.
    case keepsFullMaster
    /// A master that no quorum answers goes on sending heartbeats to all.
    case rulesWithoutQuorum
    /// The preferred member gets the mastership whenever it answers the master.
    case failsBackBlindly
    /// A commit whose frame or answer was lost is never sent again.
    case sendsCommitsOnce
    /// The large work of any member stops the time limits of all.
    case waitsForEveryMember
    /// A master stays, however slow its links are.
    case keepsFarMaster
    /// A slave passes commits on to a master that does not hear it.
    case forwardsUnheard
    /// A master with its lease says that it takes writes, whether they commit or not.
    case hidesStalls
    /// Only the member that runs a statement looks at read-only mode.
    case ordersWhileReadOnly
    /// The mastership fails back from a member that an operator has chosen.
    case undoesSwitchover
    /// A master orders the write set of a slave although others have locked what it changes.
    case overtakesLockHolders
    /// A master answers a linearizable read with what it has applied so far.
    case readsBehindCommits
    /// Only the coordinators tell the winner of an election.
    case leavesWinnerUntold
    /// A member whose mastership has found no quorum takes part in the next election.
    case winsAgainWithoutQuorum
    /// The master of a database that only some members hold commits, however long it has not heard of the catalog.
    case commitsWithoutCatalog
    /// A member gives up its copy of a database while it is in the sync set.
    case leavesSyncSet
    /// A member founds a created database although its catalog may be of a history that has ended.
    case foundsWithoutCatalog
    /// A member founds the cluster although one that hosts a coordinator has not said what it holds.
    case foundsWithoutHosts
    /// The reconciler opens a database without a store, although its catalog may be of a history that has ended.
    case copiesWithoutCatalog
    /// The reconciler takes the files under an id for those of the database that has this id now.
    case ignoresIdentity
    /// The reconciler removes a store whose id the catalog has passed, and does not know.
    case removesUnknownStores
    /// A new database gets the catalog's next id, whatever the register of that id says.
    case takesIDFromCatalog
}
