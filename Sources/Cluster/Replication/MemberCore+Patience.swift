internal import Coordination
internal import GraphModel

/// How long a member waits for the elections that it takes part in.
struct Patience: Sendable {
    /// The elections past their pre-vote that it has given up since it last heard a master.
    var failedCount = 0
    /// How long its last `persist` took. It expects no better of the others.
    var syncTime: Milliseconds = 0
    /// Until then it agrees to no new election: the one that has its promise may still bring a master.
    var awaitsOutcomeUntil: Instant?
    /// When it tells the member that the register names, if that one has not begun by then.
    var tellsWinnerAt: Instant?
    /// Its last mastership has committed nothing. Until then it leaves elections to others, unless it reaches a quorum.
    var standsBackUntil: Instant?
}

// Every election needs syncs: the promises, the register, and the winner's mastership. With fixed deadlines, slow disks make
// each attempt end before these are done, and the next one needs new ones. So:
//
// 1. A member's own sync moves all its deadlines, once for itself and once for whoever syncs next.
// 2. Deadlines double after each attempt that has failed. That covers disks that are slower than the candidate's.
// 3. While an election is within its deadline, those who take part agree to no other.
//
// None of this touches safety: waiting longer is always allowed, and no lease grows.
extension MemberCore {
    private static let doublingCountMaximum = 4
    /// One stall of its own disk must not keep a member out of elections for as long again.
    private static let expectedSyncLeaseCountMaximum: UInt64 = 8

    mutating func allow(forSyncOf syncTime: Milliseconds) {
        guard waitsForDisks else { return }
        patience.syncTime = min(syncTime, options.leaseTime * Self.expectedSyncLeaseCountMaximum)
        let allowance = syncTime + patience.syncTime
        electionAt = electionAt + allowance
        takeOverUntil = takeOverUntil.map { $0 + allowance }
        patience.awaitsOutcomeUntil = patience.awaitsOutcomeUntil.map { $0 + allowance }
        guard var election else { return }
        election.givesUpAt = election.givesUpAt + allowance
        election.phaseSince = election.phaseSince + allowance
        self.election = election
    }

    /// When a phase of this member's election ends that begins now and usually needs less than `time`.
    func deadline(of election: Election, after time: Milliseconds, _ now: Instant) -> Instant {
        guard waitsForDisks else { return election.givesUpAt }
        return now + time.doubled(patience.failedCount, atMost: Self.doublingCountMaximum)
    }

    /// Whether an election is under way that another one would spoil.
    func awaitsOutcome(_ now: Instant) -> Bool {
        guard waitsForDisks else { return false }
        return election?.isUnderWay == true || patience.awaitsOutcomeUntil.map { now < $0 } ?? false
    }

    /// The register has changed, which ends every election that was under way.
    mutating func endWaiting(for register: ClusterRegister, namesNewMaster: Bool, _ now: Instant) {
        if register.epoch < hard.promised {
            // No master will come of this member's promise.
            guard case .pending = role else { return }
            patience.awaitsOutcomeUntil = nil
            electionAt = min(electionAt, now + jitter(options.leaseTime / 2))
        } else if namesNewMaster {
            let expectedBy = now + options.leaseTime / 2 + patience.syncTime
            patience.awaitsOutcomeUntil = expectedBy
            patience.tellsWinnerAt = now + options.heartbeatInterval
            electionAt = max(electionAt, expectedBy + jitter(options.leaseTime / 2))
        }
    }

    /// A winner that does not reach the leading coordinator would miss its election, and win the next one too.
    mutating func tellSilentWinner(_ now: Instant, _ actions: inout [Action]) {
        guard let tellsAt = patience.tellsWinnerAt, now >= tellsAt else { return }
        patience.tellsWinnerAt = nil
        guard tellsWinners, case .pending = role, let register, let winner = register.master, winner != id else {
            return
        }
        actions.append(.send(.register(register), to: winner))
    }
}
