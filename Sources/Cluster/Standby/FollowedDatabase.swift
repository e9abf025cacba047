internal import Coordination
internal import FileSystem
internal import GraphModel

/// Decides from which member one database of a standby comes, and whether by entries or by a copy.
///
/// | stage | ends when | next |
/// | --- | --- | --- |
/// | idle | a member has the database, and is as far | subscribed; copying, if there is no sound store or no log for it, or a later ``Timeline`` has superseded it |
/// | subscribed | the member refuses or goes, or gives nothing while another one has more | idle |
/// | copying | the copy is whole; it fails | copied; idle |
/// | copied | a member has released the copy's last transaction | idle, on the new store |
struct FollowedDatabase {
    enum Stage: Equatable {
        case idle
        /// `end` is that of the log, with the entries that are being appended.
        case subscribed(source: Int, ticket: UInt64, end: LogPosition, isAccepted: Bool)
        case copying(source: Int)
        case copied(end: TransactionID)
    }

    /// A member that is heard, and has the database.
    struct Candidate {
        let source: Int
        let offer: Offer

        var isFresh: Bool { offer.isFresh }

        func isWorse(than other: Candidate) -> Bool {
            guard isFresh == other.isFresh else { return other.isFresh }
            return (offer.released ?? .zero, offer.applied) < (other.offer.released ?? .zero, other.offer.applied)
        }
    }

    enum Step: Equatable {
        case subscribe(source: Int)
        case unsubscribe(source: Int)
        case copy(source: Int)
        case install
    }

    private static let firstPatience: Milliseconds = 1000
    private static let doublingCountMaximum: Int = 10
    /// A refusal of the standby's position is believed for so long.
    private static let verdictTime: Milliseconds = 30_000
    private static let firstPause: Milliseconds = 250
    private static let pauseDoublingCountMaximum: Int = 7

    var stage: Stage = .idle
    var meter: LagMeter = LagMeter()
    let createdAt: Instant
    /// The last transaction that the primary is known to have committed.
    var committed: TransactionID = .zero
    /// Whether a member has had another history, and none has accepted this one since.
    private(set) var isParted: Bool = false
    /// The last refusal or failure, until entries can flow again.
    private(set) var trouble: String?
    private var refusals: [Int: (refusal: Refusal, until: Instant)] = [:]
    private var failureCount: Int = 0
    /// Since when another member would be the better source.
    private var dissatisfiedSince: Instant?
    /// Changes of the source since the last entries. Each doubles the patience, since one entry may take long to arrive.
    private var fruitlessMoveCount: Int = 0

    init(now: Instant) { createdAt = now }

    var source: Int? {
        switch stage {
        case .subscribed(let source, _, _, _), .copying(let source): source
        case .idle, .copied: nil
        }
    }

    var isFollowing: Bool { if case .subscribed(_, _, _, true) = stage { true } else { false } }

    // MARK: Events

    /// The store is known to be a prefix of the primary's.
    mutating func noteProof() {
        isParted = false
        trouble = nil
        refusals = [:]
    }

    mutating func noteEntries(fromFreshSource isFresh: Bool) {
        failureCount = 0
        fruitlessMoveCount = 0
        if isFresh { dissatisfiedSince = nil }
    }

    /// Leaves a source alone for a while.
    mutating func noteRefusal(_ refusal: Refusal, by source: Int, _ text: String, now: Instant) {
        let pause = Self.firstPause.doubled(failureCount, atMost: Self.pauseDoublingCountMaximum)
        refusals[source] = (refusal, now + (refusal == .unavailable ? pause : Self.verdictTime))
        failureCount += 1
        if refusal == .parted || !isParted { trouble = text }
        if refusal == .parted { isParted = true }
        stage = .idle
    }

    /// A new connection may be to a member that has another store now.
    mutating func noteEndOfLink(to source: Int) {
        refusals[source] = nil
        if case .subscribed(source, _, _, _) = stage { stage = .idle }
    }

    // MARK: Deciding

    /// - Parameters:
    ///   - mayTake: false while nothing may come, whatever the store could take.
    ///   - mayCopy: whether a further copy may begin.
    mutating func nextStep(
        _ held: HeldDatabase, among candidates: [Candidate], mayTake: Bool, mayCopy: Bool, now: Instant
    ) -> Step? {
        refusals = refusals.filter { now < $0.value.until }
        // Readers must never go back in time.
        let farEnough = candidates.filter {
            $0.offer.applied >= held.position.transactionID && $0.offer.timeline >= Timeline(of: held.position)
        }
        let willing = farEnough.filter { refusals[$0.source] == nil }
        switch stage {
        case .idle:
            dissatisfiedSince = nil
            guard mayTake, held.obstacle == nil else { return nil }
            let superseding = candidates.filter { supersedes($0, held) }
            guard superseding.isEmpty else {
                return mayCopy && held.mayBeReplaced ? Self.best(of: superseding).map { .copy(source: $0.source) } : nil
            }
            if held.hasStore, !held.isDamaged, let best = Self.best(of: willing) {
                return .subscribe(source: best.source)
            }
            guard mayCopy, held.mayBeReplaced, !refusals.values.contains(where: { $0.refusal == .parted }) else {
                return nil
            }
            let withoutLog = farEnough.filter { refusals[$0.source]?.refusal == .pruned }
            return Self.best(of: willing + withoutLog).map { .copy(source: $0.source) }
        case .subscribed(let source, _, let end, _):
            invariant(end == held.position, "all entries are on the disk before the next plan")
            guard mayTake, held.obstacle == nil, !held.isDamaged else { return .unsubscribe(source: source) }
            return isTimeToLeave(source, held, among: willing, now: now) ? .unsubscribe(source: source) : nil
        case .copying: return nil
        case .copied(let end):
            let isReleased = candidates.contains { candidate in candidate.offer.released.map { $0 >= end } ?? false }
            return mayTake && isReleased && held.mayBeReplaced ? .install : nil
        }
    }

    /// Whether the store has transactions that a promotion after a disaster has left out. One that is ahead of a later timeline
    /// has another entry where that begins.
    private func supersedes(_ candidate: Candidate, _ held: HeldDatabase) -> Bool {
        guard held.hasStore, candidate.offer.timeline > Timeline(of: held.position) else { return false }
        guard let refusal = refusals[candidate.source]?.refusal else {
            return candidate.offer.applied < held.position.transactionID
        }
        return refusal == .parted
    }

    private static func best(of candidates: [Candidate]) -> Candidate? { candidates.max { $0.isWorse(than: $1) } }

    private mutating func isTimeToLeave(
        _ source: Int, _ held: HeldDatabase, among candidates: [Candidate], now: Instant
    )
        -> Bool
    {
        let own = candidates.first { $0.source == source }
        let isOwnFresh = own?.isFresh == true
        let hasBetter = candidates.contains { other in
            guard other.source != source else { return false }
            let released = other.offer.released ?? .zero
            let hasMore = released > held.position.transactionID
            if other.isFresh { return hasMore || !isOwnFresh }
            // Where none is in touch with a master, the standby still gets all that any of them has.
            return hasMore && !isOwnFresh && released > own?.offer.applied ?? .zero
        }
        // While the store is busy, it is the standby that lets nothing come.
        dissatisfiedSince = hasBetter && !held.isBusy ? dissatisfiedSince ?? now : nil
        let patience = Self.firstPatience.doubled(fruitlessMoveCount, atMost: Self.doublingCountMaximum)
        guard let since = dissatisfiedSince, now >= since + patience else { return false }
        fruitlessMoveCount += 1
        // It may still have the best offer, and fail to send it.
        refusals[source] = (.unavailable, now + Self.firstPatience)
        return true
    }
}
