public import Coordination
public import FileSystem
public import GraphModel
public import Storage

/// A member with its store: carries out what ``MemberCore`` decides, orders write sets while it is master, forwards them
/// while it is not, and tells whoever waits. Used by one thread at a time.
public final class MemberEngine {
    public let options: ReplicationOptions
    public internal(set) var store: Store?
    /// What could be read here when the store was closed to make room for a copy.
    private var appliedBeforeCopy = TransactionID.zero
    /// The same position, if the copy continues that history. Its source may not have applied as much yet.
    private var readFloor: LogPosition?
    public let reserve: IDReserve
    package let epochs: CommitEpochs
    public internal(set) var core: MemberCore
    var client: RegisterClient
    package var sharedSequencer = SharedSequencer()
    package var readIndex = ReadIndex()
    package var confirmed: ConfirmedCommits = ConfirmedCommits()
    /// The time of the latest step, for what follows from it without one.
    private(set) var lastEventAt: Instant
    /// Why the last store copies have failed at this member's disk, and how many in a row.
    package private(set) var copyFailure: (error: GraphError, count: Int)?
    /// Needed with ``ReplicationOptions/restDelay``.
    package var restWatch: SharedRestWatch?
    /// Keeps the database from coming to rest, for a host that waits for something.
    package var isHeldAwake: Bool = false
    var sequencer: Sequencer? {
        get { sharedSequencer.value.withLock { $0 } }
        set { sharedSequencer.value.withLock { $0 = newValue } }
    }
    var waiters: CommitWaiters
    /// As a master: the locks of the other members' transactions.
    var lockHolders = LockHolders()
    /// The locks that transactions of this member have, or want, from the master.
    var lockRequests = LockRequests()
    var recentRequests = RecentRequests()
    /// Requests under way that this member may have ordered before it was started again: what it says against them is no proof
    /// that nothing was applied.
    var maybeOrdered: Set<LockHolders.Key> = []
    /// Entries were ordered that the log's thread has not been told of: all of them share a sync.
    var isLogToBeWoken = false
    var comparisons = GraphComparisons()
    public unowned let host: any MemberHost
    let fileSystem: any FileSystem
    let hardStatePath: String
    /// Where the others were when the register was last heard of: so that a member which starts while no coordinator
    /// answers can talk to a master that is there.
    var rememberedAddresses: [MemberID: String] = [:]
    var addressFile = AddressFile()
    private(set) lazy var background = BackgroundWork(self)
    private(set) lazy var bulk = BulkTransport(self)
    private(set) lazy var staging = CommitStaging(self)
    private(set) lazy var stagedDraft = StagedDraft(self)
    private(set) lazy var capabilities = Capabilities(self)
    private(set) lazy var watermarks = WatermarkExchange(self)
    private(set) lazy var drains = DrainDecisions(self)
    var acknowledged: AcknowledgedPosition
    var applied: AppliedPosition
    private var refusedVersions: Set<UInt8> = []
    private var expiredAt: Instant
    private var actions: [MemberCore.Action] = []
    /// Its disk failed, or it does not belong to the cluster: it does nothing any more.
    public private(set) var hasFailed = false

    /// Waits that have taken too long are looked for this often.
    static let expiryInterval: Milliseconds = 10
    /// Ids handed to a slave at once, at least.
    static let idBlockMinimum = 256

    /// - Parameters:
    ///   - store: the member's store if it has one, opened with `isClustered` and without applying its whole log.
    ///   - hardStatePath: file of what the member must not forget; beside the store, not in it.
    public init(
        options: ReplicationOptions, coordinators: [String], store: Store?, hardStatePath: String,
        fileSystem: any FileSystem, registerOptions: RegisterClient.Options = .init(), reserve: IDReserve = IDReserve(),
        epochs: CommitEpochs = CommitEpochs(), seed: UInt64, now: Instant, host: any MemberHost
    ) throws(GraphError) {
        var options = options
        options.member.storeID = store?.storeID ?? .none
        self.options = options
        self.store = store
        self.reserve = reserve
        self.epochs = epochs
        self.fileSystem = fileSystem
        self.hardStatePath = hardStatePath
        self.host = host
        waiters = CommitWaiters(firstID: seed)
        expiredAt = now
        lastEventAt = now
        var hard = MemberHardState()
        do {
            try fileSystem.createDirectory(parentDirectory(hardStatePath))
            acknowledged = try AcknowledgedPosition(hardStatePath + ".acknowledged", fileSystem)
            if fileSystem.exists(hardStatePath) {
                hard = try MemberHardState(decoding: try fileSystem.readDurable(hardStatePath))
                hard.acknowledged = max(hard.acknowledged, acknowledged.latest)
            }
        } catch let error as FileError {
            throw GraphError(error)
        } catch {
            throw GraphError(.corrupt, "\(hardStatePath): \(error)")
        }
        applied = try AppliedPosition(hardStatePath + ".applied", fileSystem, restoring: store)
        comparisons.openedAt = store?.applied.transactionID ?? .zero
        let log: any ReplicatedLog = if let store { store } else { EmptyLog() }
        core = MemberCore(
            options: options, hardState: hard, hasStore: store != nil, log: log, seed: seed, now: now)
        client = RegisterClient(coordinators: coordinators, options: registerOptions, seed: seed, now: now)
        recallAddresses()
    }

    /// Makes durable what this member acknowledged and applied; for another thread, about once a second.
    public var syncAcknowledged: @Sendable () throws(GraphError) -> Void {
        let files = [acknowledged.file, applied.file]
        return { () throws(GraphError) in
            for file in files { try translatingErrors(of: file.sync()) }
        }
    }

    /// Whether it keeps the draft of an entry that its master has not shipped.
    package var hasStagedDraft: Bool { !stagedDraft.isEmpty }

    public func nextTickAt(now: Instant) -> Instant {
        core.isResting ? Instant(nanoseconds: .max) : min(core.nextTickAt(now: now), client.nextTickAt)
    }

    // MARK: Events

    public func tick(now: Instant) {
        // First, so that no heartbeat leaves together with the word to rest.
        restIfQuiet(now)
        if core.isResting { return }
        client.isUrgent = core.knownMaster(now: now) == nil || core.isForming(now)
        clientStep(now) { client, actions in client.tick(now: now, into: &actions) }
        if store?.foundDamage != nil { step(.storeDamaged, now) }
        readDiskConditions()
        step(.tick, now)
        if now >= expiredAt + Self.expiryInterval {
            expiredAt = now
            if !hasFailed {
                capabilities.tick(now)
                bulk.tick(now)
                stagedDraft.tick(now)
                repeatForwarded(now)
                drains.tick(now)
                negotiateSegmentFormat(now)
            }
            endWaitsForSickDisk(now)
            expire(now)
            expireLocks(now)
        }
        tickComparison(now)
    }

    public func receive(_ frame: ClusterFrame, now: Instant) {
        if core.isResting {
            guard disturbsRest(frame) else { return }
            wake(now: now)
        }
        switch frame {
        case .member(let message, let sender, let version):
            if version > options.understoodVersion { return refuseVersion(version, of: sender) }
            core.heard(version: version)
            switch message {
            case .commit(let id, let writeSet, let lockSession, let epoch):
                acceptCommit(id, writeSet, lockSession: lockSession, epoch: epoch, from: sender, now)
            case .commitAgain(let id, let writeSet, let lockSession, let epoch):
                acceptRepeatedCommit(id, writeSet, lockSession: lockSession, epoch: epoch, from: sender, now)
            case .lock(let id, let request): answerLock(id, request, from: sender, now)
            case .lockWaiting(let id, let wait): lockRequests.pending[id]?.onWait(wait)
            case .capabilities(let isBusy): capabilities.accept(isBusy: isBusy, from: sender, now)
            case .chunk(let chunk): bulk.accept(chunk, from: sender, now)
            case .chunkReply(let reply): bulk.accept(reply, from: sender, now)
            case .unstage(let id): stagedDraft.withdraw(.init(member: sender, transfer: id))
            case .rest(let position): acceptRest(at: position, from: sender, now)
            case .unlock(let session): releaseLocks(ofTransaction: .init(member: sender, number: session))
            case .lockReply(let id, let session, let outcome): lockAnswered(id, session, outcome, from: sender, now)
            case .lockCheck(let sessions): answerLockCheck(sessions, from: sender)
            case .reserve(let id, let nodes, let relationships):
                answerReserve(id, Int(nodes), Int(relationships), from: sender, now)
            case .commitReply(let id, let outcome): forwardedCommitEnded(id, outcome)
            case .reserveReply(let id, let outcome): forwardedReserveEnded(id, outcome)
            case .pullReply(let id, let commitPoint): pullAnswered(id, commitPoint)
            case .graphChecksum(let position, let checksum): noteGraph(position, checksum, of: sender, now)
            case .graphChecksumWanted(let position): answerGraphQuestion(position, from: sender)
            case .graphChecksumFailed(let position): noteFailedChecksum(position, of: sender)
            case .watermarks(let theirs): watermarks.accept(theirs, from: sender, now)
            case .drainRequest(let id, let member): drains.answer(id, about: member, from: sender, now)
            case .drainReply(let id, let refusal): drains.end(id, refusal: refusal)
            case .profile(let profile): take(profile, of: sender, now)
            default: step(.received(message, from: sender), now)
            }
        case .registerReply(let reply):
            clientStep(now) { client, actions in client.received(reply, now: now, into: &actions) }
        case .raft, .registerRequest: break
        }
    }

    /// Nobody listens at a member's address.
    public func connectionRefused(address: String, now: Instant) {
        if core.isResting { return }
        guard let member = core.register?.members.first(where: { $0.address == address }) else { return }
        step(.connectionRefused(member.id), now)
        if core.followed == member.id { failForwarded("the master's process ended") }
    }

    public func linkDown(address: String, now: Instant) {
        if core.isResting { return }
        guard let member = core.register?.members.first(where: { $0.address == address }) else { return }
        step(.linkDown(member.id), now)
        capabilities.linkBroke(to: member.id)
        bulk.cancel(to: member.id)
        staging.linkBroke(to: member.id)
        releaseLocks(of: member.id)
        if core.followed == member.id {
            stagedDraft.drop()
            repeatForwardedAfterBreak(now)
            loseLocks("the connection to the master broke")
        }
    }

    /// If false, ``durable(now:)`` may wait for the next other event.
    package var awaitsOwnDisk: Bool { core.awaitsOwnDisk }

    /// The store's log is on disk further than before.
    public func durable(now: Instant) { step(.durable, now) }

    /// - Parameters:
    ///   - former: the store that was to be replaced, opened again after a copy that failed.
    ///   - publish: shows the store to readers.
    public func storeCopied(
        _ result: Result<Store, GraphError>, former: Store? = nil, now: Instant, publish: (Store) -> Void = { _ in }
    ) {
        switch result {
        case .success(let store):
            self.store = store
            if let readFloor { store.readFloor.set(readFloor) }
            publish(store)
            comparisons.divergence = nil
            copyFailure = nil
            host.note(.info, "store copy finished at \(store.applied)")
            // The copy is applied to its end, which a restart must find too.
            actions.append(.apply(upTo: store.applied.transactionID))
            step(.storeCopyFinished, now)
        case .failure(let error):
            host.note(.warning, "store copy failed: \(error.message)")
            store = former.flatMap(withWhatWasReadable)
            if let divergence = comparisons.divergence { store?.markDamaged(divergence) }
            if let store { publish(store) }
            step(.storeCopyFailed(isBack: store != nil), now)
            pauseCopies(after: error, now)
        }
        comparisons.openedAt = store?.applied.transactionID ?? .zero
        fulfilAppliedWaits()
    }

    /// A disk without room has none a second later either, and each try costs the source a whole store.
    private func pauseCopies(after error: GraphError, _ now: Instant) {
        guard error.code == .storageIO else { return copyFailure = nil }
        let doublingCountMaximum = 5
        let earlierCount = copyFailure?.count ?? 0
        copyFailure = (error, earlierCount + 1)
        core.copyAgainAt = now + MemberCore.copyPause.doubled(earlierCount, atMost: doublingCountMaximum)
    }

    /// A store that is opened again knows of commits what its log says; this member had heard more, and showed it to readers.
    private func withWhatWasReadable(_ store: Store) -> Store? {
        do throws(GraphError) {
            try store.apply(upTo: min(appliedBeforeCopy, store.last.transactionID))
            return store
        } catch {
            host.note(.warning, "the former store cannot be used: \(error.message)")
            store.close()
            return nil
        }
    }

    /// The store cannot be written any more: this member does nothing from now on.
    public func fail(_ error: GraphError) {
        if hasFailed { return }
        hasFailed = true
        endWaits("this member has failed: \(error.message)")
    }

    /// The same for a failure that the host does not know of.
    func stop(_ error: GraphError) {
        fail(error)
        host.failed(error)
    }

    private func endWaits(_ reason: String) {
        staging.endMastership()
        stagedDraft.drop()
        background.endMastership()
        background.drain(expiredAt)
        confirmed.tellAll()
        drains.failAll(GraphError(.unavailable, reason))
        waiters.failAll(GraphError(.outcomeUnknown, reason), reply)
        releaseAllLocks()
        loseLocks(reason)
    }

    /// Ends every wait with an error; the member takes part no more.
    public func close() {
        endWaits("this member is shutting down")
    }

    public func handOver(to target: MemberID?, now: Instant) { step(.handOver(to: target), now) }

    /// The same for an operator, whose choice no failback undoes.
    package func switchOver(to target: MemberID?, now: Instant) { step(.switchOver(to: target), now) }

    package func setProfile(_ profile: MemberProfile, now: Instant) { take(profile, of: options.member.id, now) }

    private func take(_ profile: MemberProfile, of member: MemberID, _ now: Instant) {
        step(.received(.profile(profile), from: member), now)
        drains.noteProfile(profile, of: member)
    }

    /// Lets whoever answers elect a master: the other members are gone for good, by an operator's word.
    public func takeOver(now: Instant) { step(.takeOver, now) }

    /// Takes a member out of the cluster; only the master can. Done once the register says so.
    public func removeMember(_ member: MemberID, now: Instant) { step(.removeMember(member), now) }

    /// Sends what the events so far gave reason to. Call after each event or batch of events.
    public func flush(now: Instant) {
        if core.isResting { return }
        noteAnalyzerVersions()
        background.drain(now)
        staging.advance(now)
        step(.flush, now)
        // What waits to be sent is not committed before it was: this disk takes it at the same time as the others'.
        if isLogToBeWoken, !core.holdsEntriesBack {
            isLogToBeWoken = false
            store?.wakeLog()
        }
        releaseHeldRequests(now)
        resolveForwarded()
        fulfilAppliedWaits()
    }

    private func refuseVersion(_ version: UInt8, of sender: MemberID) {
        guard refusedVersions.insert(version).inserted else { return }
        host.note(
            .warning,
            "member \(sender.rawValue) speaks version \(version) of the protocol, this member \(options.understoodVersion): what it says is dropped"
        )
    }

    func clientStep(_ now: Instant, _ body: (inout RegisterClient, inout [RegisterClient.Action]) -> Void) {
        var clientActions: [RegisterClient.Action] = []
        body(&client, &clientActions)
        for action in clientActions {
            switch action {
            case .send(let request, let address):
                transmit(.registerRequest(request, from: options.member.address), to: address)
            case .observed(let register):
                step(.registerObserved(register), now)
                rememberAddresses(register)
            }
        }
    }

    func step(_ event: MemberCore.Event, _ now: Instant) {
        if hasFailed { return }
        lastEventAt = now
        core.backlog = MemberCore.Backlog(
            appliedThrough: background.hasBacklog ? store?.applied.transactionID : nil,
            isSequencing: background.isSequencing, shippingTargets: bulk.shippingTargets)
        coreStep(event, now)
        // Carrying out an action may bring the next event; its actions queue up behind.
        var index = 0
        while index < actions.count {
            let action = actions[index]
            index += 1
            do throws(GraphError) { try perform(action, now) } catch {
                actions.removeAll()
                return stop(error)
            }
        }
        actions.removeAll(keepingCapacity: true)
    }

    func coreStep(_ event: MemberCore.Event, _ now: Instant) {
        core.step(event, log: store, now: now, into: &actions)
        readIndex.set(core.readIndex)
    }

    func copyStore(from id: MemberID, setAside: Bool, _ now: Instant) {
        // Just started, it may not know yet where the others are.
        guard let register = core.register, let member = register.member(id) else {
            return coreStep(.storeCopyFailed(isBack: store != nil), now)
        }
        appliedBeforeCopy = store?.applied.transactionID ?? .zero
        if let store { readFloor = setAside || store.storeID != register.storeID ? nil : store.applied }
        store = nil
        stagedDraft.drop()
        host.note(.info, "copies the store of member \(id.rawValue)")
        // A majority may be wrong too, so the operator gets to see the other graph.
        let keepsDivergent = comparisons.divergence != nil && options.branchedDataPolicy != .keepNone
        host.startStoreCopy(from: member, storeID: register.storeID, setAside: setAside || keepsDivergent)
    }

    func send(_ message: ReplicationMessage, to member: MemberID) {
        guard let address = core.register?.member(member)?.address ?? rememberedAddresses[member] else { return }
        send(message, toAddress: address)
    }

    var spokenVersion: UInt8 { UInt8(clamping: max(1, min(core.clusterVersion, options.understoodVersion))) }

    func send(_ message: ReplicationMessage, toAddress address: String) {
        transmit(.member(message, from: options.member.id, version: spokenVersion), to: address)
    }

    private func transmit(_ frame: ClusterFrame, to address: String) {
        host.send(DatabaseFrame.address(frame.encode(), to: options.database), to: address)
    }
}
