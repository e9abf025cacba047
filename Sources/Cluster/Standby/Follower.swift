internal import Coordination
internal import FileSystem
package import GraphModel

/// Decides what a standby does so that each of its databases holds a prefix of the primary's, and comes close to its end. It is
/// a value without a clock, I/O or threads.
///
/// The standby keeps a connection to every member that it knows of. All of them say how far they are, and hear how far it is,
/// so each keeps log for it and shows its lag. But each database comes from one of them at a time.
///
/// Why a store holds a prefix of the committed history:
///
/// 1. It begins as a copy of what a member has applied.
/// 2. A member accepts a subscription only if its own log has the same chained checksum at the standby's position.
/// 3. It sends only what it has applied, and the standby appends an entry only if that continues its chain.
///
/// A member of a standby cluster is a source to the others in the same way (``StandbyGroup``).
///
/// A member releases entries only after the users that go with them (``ReleaseGate``). A copy waits for the same release.
package struct Follower: Sendable {
    package struct Options: Sendable {
        package let name: String
        /// Of the primary's members.
        package let addresses: [String]
        /// The latest version of the members' protocol whose entries this program understands.
        package let protocolVersion: UInt16
        /// Whether it may serve without logins what the primary serves only with them.
        package var mayFollowLogins: Bool = true
        /// nil for a standby that is a single server.
        package var memberID: MemberID?

        package init(name: String, addresses: [String], protocolVersion: UInt16) {
            self.name = name
            self.addresses = addresses
            self.protocolVersion = protocolVersion
        }
    }

    /// Beside that of `system`, for which all others wait.
    private static let copyCountMaximum: Int = 2

    private var sources: Sources
    private var databases: [DatabaseID: FollowedDatabase] = [:]
    private var held: [DatabaseID: HeldDatabase] = [:]
    private var unproven: Set<DatabaseID>
    private var lastTicket: UInt64 = 0

    /// - Parameter unproven: see ``StandbyRecord/unproven``.
    package init(_ options: Options, unproven: Set<DatabaseID>) {
        sources = Sources(options)
        self.unproven = unproven
    }

    /// The connections to keep.
    package var links: [Link] { sources.dialled }

    // MARK: Events

    /// Until the first call it follows the primary.
    package mutating func choose(_ choice: SourceChoice) { sources.choose(choice) }

    package mutating func connected(to source: Int) { sources.links[source] = PrimaryLink() }

    /// Also for a connection that could not be made.
    package mutating func disconnected(from source: Int, reason: String) {
        sources.disconnect(source, reason: reason)
        for id in databases.keys { databases[id]?.noteEndOfLink(to: source) }
    }

    package mutating func receive(
        _ message: SourceMessage, from source: Int, now: Instant, into actions: inout [FollowerAction]
    ) {
        switch message {
        case .profile(let profile): sources.links[source]?.profile = profile
        case .progress(let wallClock, let changed, let gone):
            sources.links[source]?.noteProgress(changed, gone: gone, wallClock: wallClock, now: now)
            markProgress(of: source, now: now)
        case .accepted(let id, let ticket):
            guard case .subscribed(source, ticket, let end, _)? = databases[id]?.stage else { return }
            if databases[id]?.trouble != nil { note(.info, "follows the primary again", of: id, &actions) }
            databases[id]?.stage = .subscribed(source: source, ticket: ticket, end: end, isAccepted: true)
            noteProof(of: id, &actions)
        case .entries(let id, let ticket, let records):
            sources.links[source]?.receivedByteCount += records.windowByteCount
            take(records, of: id, ticket: ticket, from: source, now: now, &actions)
        case .refused(let id, let ticket, let refusal, let reason):
            guard case .subscribed(source, ticket, _, _)? = databases[id]?.stage else { return }
            if refusal == .parted, unproven.insert(id).inserted { actions.append(.recordUnproven(unproven)) }
            let isLater =
                sources.links[source]?.offers[id]?.timeline ?? .first > Timeline(of: held[id]?.position ?? .zero)
            let text =
                refusal == .parted && isLater
                ? "\(sources.address(of: source)) was promoted without its last transactions, so the store is set aside and copied again"
                : Self.explanation(of: refusal, by: sources.address(of: source), reason)
            noteRefusal(refusal, by: source, of: id, text, now: now, &actions)
        }
    }

    package mutating func copied(_ id: DatabaseID, upTo end: TransactionID) {
        guard case .copying? = databases[id]?.stage else { return }
        databases[id]?.stage = .copied(end: end)
    }

    /// A copy has failed, or an action on the database's store. It begins anew after a pause.
    package mutating func failed(
        _ id: DatabaseID, _ error: GraphError, now: Instant, into actions: inout [FollowerAction]
    ) {
        if case .subscribed(let source, _, _, _)? = databases[id]?.stage {
            actions.append(.send(.unfollow(id), source: source))
        }
        // Without a source the cause is here, and no other member would do better.
        let suspects = databases[id]?.source.map { [$0] } ?? Array(sources.indices)
        for source in suspects { noteRefusal(.unavailable, by: source, of: id, error.message, now: now, &actions) }
    }

    /// The copy is the store now.
    package mutating func installed(_ id: DatabaseID, into actions: inout [FollowerAction]) {
        noteProof(of: id, &actions)
    }

    private mutating func take(
        _ records: [LogRecord], of id: DatabaseID, ticket: UInt64, from source: Int, now: Instant,
        _ actions: inout [FollowerAction]
    ) {
        guard case .subscribed(source, ticket, var end, true)? = databases[id]?.stage else { return }
        for record in records {
            guard record.previousChecksum == end.checksum, record.position.transactionID == end.transactionID.next
            else {
                let error = GraphError(
                    .network, "\(sources.address(of: source)) has sent \(record.position) after \(end)")
                return failed(id, error, now: now, into: &actions)
            }
            end = record.position
        }
        if sources.choice.mayUndo, Timeline(of: end) > Timeline(of: held[.default]?.position ?? .zero) {
            let text = "\(sources.address(of: source)) was promoted after a disaster, and has not ended the switch yet"
            return failed(id, GraphError(.unavailable, text), now: now, into: &actions)
        }
        let isFresh = sources.candidates(for: id, now: now).contains { $0.source == source && $0.isFresh }
        databases[id]?.stage = .subscribed(source: source, ticket: ticket, end: end, isAccepted: true)
        databases[id]?.noteEntries(fromFreshSource: isFresh)
        actions.append(.append(records, id))
    }

    /// Only a member that has accepted the standby's history can tell that it lacks nothing.
    private mutating func markProgress(of source: Int, now: Instant) {
        for (id, offer) in sources.links[source]?.offers ?? [:] {
            guard databases[id]?.source == source, databases[id]?.isFollowing == true, let age = offer.age else {
                continue
            }
            databases[id]?.meter.mark(offer.applied, age: age, now: now)
        }
    }

    private mutating func noteProof(of id: DatabaseID, _ actions: inout [FollowerAction]) {
        databases[id]?.noteProof()
        if unproven.remove(id) != nil { actions.append(.recordUnproven(unproven)) }
    }

    private mutating func noteRefusal(
        _ refusal: Refusal, by source: Int, of id: DatabaseID, _ text: String, now: Instant,
        _ actions: inout [FollowerAction]
    ) {
        let before = databases[id]?.trouble
        databases[id]?.noteRefusal(refusal, by: source, text, now: now)
        if databases[id]?.trouble != before { note(refusal == .parted ? .error : .warning, text, of: id, &actions) }
    }

    private static func explanation(of refusal: Refusal, by address: String, _ reason: String) -> String {
        switch refusal {
        case .unavailable: "\(address) sends no entries: \(reason)"
        case .pruned: "\(address) has kept too little log, so the store is copied again: \(reason)"
        case .parted:
            "\(address) has another history: \(reason). The standby keeps its store; docs/operating/standby.md says what to do"
        }
    }

    private func note(_ level: NoteLevel, _ text: String, of id: DatabaseID, _ actions: inout [FollowerAction]) {
        actions.append(.note(level, "\(held[id]?.name ?? "database \(id.rawValue)"): \(text)"))
    }

    // MARK: Planning

    /// - Parameters:
    ///   - held: the databases that the standby is to have, and `system` in any case.
    ///   - wallClock: the standby's own, in ms since 1970.
    package mutating func plan(
        _ held: [DatabaseID: HeldDatabase], now: Instant, wallClock: Int64, into actions: inout [FollowerAction]
    ) -> FollowerStatus {
        self.held = held
        sources.observe(ownStore: held[.default]?.storeID ?? .none, now: now, into: &actions)
        forgetClosed(&actions)
        for (id, database) in held.sorted(by: { $0.key < $1.key }) { plan(id, database, now: now, &actions) }
        let status = status(now: now, wallClock: wallClock)
        let busySources = Set(held.filter(\.value.isBusy).keys.compactMap { databases[$0]?.source })
        let positions = held.filter(\.value.hasStore).mapValues(\.position.transactionID)
        sources.answer(positions, lag: status.lag(at: now), withholding: busySources, now: now, into: &actions)
        return status
    }

    /// Tells the members that they need keep nothing more.
    package func leave(into actions: inout [FollowerAction]) {
        for source in sources.links.keys.sorted() {
            actions.append(.send(.leave(name: sources.ownName(at: source)), source: source))
        }
    }

    private mutating func forgetClosed(_ actions: inout [FollowerAction]) {
        for id in databases.keys.sorted() where held[id] == nil {
            guard case .subscribed(let source, _, _, _)? = databases.removeValue(forKey: id)?.stage else { continue }
            actions.append(.send(.unfollow(id), source: source))
        }
    }

    private mutating func plan(_ id: DatabaseID, _ held: HeldDatabase, now: Instant, _ actions: inout [FollowerAction])
    {
        let candidates = candidates(for: id, held, now: now)
        // A primary with one database has none.
        if id == .system, !held.hasStore, candidates.isEmpty, databases[id] == nil { return }
        var database = databases[id] ?? FollowedDatabase(now: now)
        database.committed = candidates.map(\.offer.committed).max() ?? database.committed
        if held.hasStore { database.meter.advance(to: held.position.transactionID) }
        let hasTurn = id == .system || database.stage == .idle && copyCount < Self.copyCountMaximum
        let mayCopy = hasTurn && !sources.choice.mayUndo
        let isSourceChosen = database.source.map { sources.isChosen($0, now: now) } ?? true
        let mayTake = mayTake(id) && !held.isClosedAtPrimary && isSourceChosen
        switch database.nextStep(held, among: candidates, mayTake: mayTake, mayCopy: mayCopy, now: now) {
        case .subscribe(let source):
            lastTicket += 1
            database.stage = .subscribed(source: source, ticket: lastTicket, end: held.position, isAccepted: false)
            let subscription = Subscription(id, ticket: lastTicket, storeID: held.storeID, after: held.position)
            actions.append(.send(.follow(subscription), source: source))
        case .unsubscribe(let source):
            database.stage = .idle
            actions.append(.send(.unfollow(id), source: source))
        case .copy(let source):
            let isOfLaterTimeline = candidates.contains { $0.offer.timeline > Timeline(of: held.position) }
            if held.hasStore, isOfLaterTimeline, unproven.insert(id).inserted {
                actions.append(.recordUnproven(unproven))
            }
            database.stage = .copying(source: source)
            actions.append(.copy(id, source: source))
        case .install:
            database.stage = .idle
            actions.append(.install(id, keepsFormer: held.hasStore && unproven.contains(id)))
        case nil: break
        }
        databases[id] = database
    }

    /// A first copy from another member of the standby spares the distance. But one that has come from the primary may be further
    /// than any member, and then only the primary can release it.
    private func candidates(for id: DatabaseID, _ held: HeldDatabase, now: Instant) -> [FollowedDatabase.Candidate] {
        let chosen = sources.candidates(for: id, now: now)
        let nearby = held.hasStore ? [] : sources.nearbyCandidates(for: id, now: now)
        if case .copied? = databases[id]?.stage { return nearby + chosen }
        return nearby.isEmpty ? chosen : nearby
    }

    private var copyCount: Int {
        databases.count { id, database in if case .copying = database.stage { id != .system } else { false } }
    }

    /// The members release entries by the number of the standby's last transaction in `system`. That number means nothing while
    /// it may be of another history.
    private func mayTake(_ id: DatabaseID) -> Bool {
        id == .system || held[.system]?.hasStore != true || !unproven.contains(.system)
    }

    // MARK: Status

    private func status(now: Instant, wallClock: Int64) -> FollowerStatus {
        var status = sources.status(now: now)
        status.hasObstacle = held.values.contains { $0.obstacle != nil }
        let primaryClock = sources.wallClock(now: now) ?? wallClock
        for (id, database) in databases {
            guard let held = held[id] else { continue }
            let own = held.position.transactionID
            if held.isClosedAtPrimary {
                status.databases[id] = FollowerStatus.Database(
                    name: held.name, state: .closed, source: nil, received: held.hasStore ? own : nil,
                    lagTransactions: 0, lag: Age(0, at: now), waiting: held.waiting, problem: held.obstacle)
                continue
            }
            let state: FollowerStatus.State =
                switch database.stage {
                case .subscribed(_, _, _, true): .following
                case .copying, .copied: .copying
                case .idle, .subscribed: .waiting
                }
            status.databases[id] = FollowerStatus.Database(
                name: held.name, state: state, source: database.source.map { sources.address(of: $0) },
                received: held.hasStore ? own : nil,
                lagTransactions: max(database.committed, own).rawValue - own.rawValue,
                lag: Self.lag(of: database, held, now: now, primaryClock: primaryClock), waiting: held.waiting,
                problem: problem(of: id, database, held, now: now))
        }
        return status
    }

    /// Until a mark is reached, the age of the store's last transaction has to do: whatever the store lacks is younger.
    private static func lag(of database: FollowedDatabase, _ held: HeldDatabase, now: Instant, primaryClock: Int64)
        -> Age
    {
        if let reached = database.meter.reached { return reached }
        guard held.hasStore, held.orderedAt > 0 else { return Age(0, at: database.createdAt) }
        return Age(Milliseconds(UInt64(clamping: primaryClock &- held.orderedAt)), at: now)
    }

    private func problem(of id: DatabaseID, _ database: FollowedDatabase, _ held: HeldDatabase, now: Instant) -> String?
    {
        if let cause = held.obstacle ?? database.trouble { return cause }
        if let cause = sources.problem(now: now) { return cause }
        guard mayTake(id) else { return "it waits until system follows the primary, because that has the users" }
        let offers = sources.candidates(for: id, now: now).map(\.offer)
        let isDirect = sources.choice.origin == .primary
        if offers.isEmpty {
            return isDirect
                ? "no member of ha.standby_of that answers has it open" : "the standby's leader has no store of it yet"
        }
        if offers.allSatisfy({ $0.age == nil }) {
            return isDirect
                ? "no member of ha.standby_of that answers is in touch with its master"
                : "the standby's leader does not follow the primary: its status says why"
        }
        guard database.stage == .idle, offers.allSatisfy({ $0.applied < held.position.transactionID }) else {
            return nil
        }
        return "no member that answers has come as far as the standby, to \(held.position.transactionID)"
    }
}
