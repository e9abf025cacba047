internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Storage

// Carrying out what the core has decided.
extension MemberEngine {
    func perform(_ action: MemberCore.Action, _ now: Instant) throws(GraphError) {
        switch action {
        case .persist(let hard):
            // Nobody whose commit is certain waits for this too.
            if core.disk.presentWait(now: now) >= options.leaseTime { confirmed.tellAll() }
            do throws(FileError) {
                let syncTime = try host.waitForDisk { () throws(FileError) in
                    try fileSystem.replace(hardStatePath, with: hard.encode())
                }
                try acknowledged.reset(to: hard.acknowledged)
                coreStep(.persisted(after: syncTime), now + syncTime)
            } catch {
                throw GraphError(error)
            }
        case .noteAcknowledged(let position):
            do throws(FileError) { try acknowledged.note(position) } catch { throw GraphError(error) }
        case .send(let message, let member):
            if message.isOfElection { watermarks.send(to: member) }
            send(message, to: member)
        case .sendTo(let address, let message): send(message, toAddress: address)
        case .ship(let member, let after, let envelope, let maximum):
            ship(to: member, after: after, envelope, maximum, now)
        case .truncate(let transactionID): try openStore("truncates its log")?.truncate(after: transactionID)
        case .append(let records): try openStore("appends to its log")?.append(records)
        case .apply(let transactionID):
            guard let store = openStore("applies entries"), !background.isApplying else { return }
            try applied.note(transactionID, of: store)
            if core.backlog.appliedThrough != nil { return background.apply(upTo: transactionID, in: store) }
            try store.apply(upTo: transactionID)
        case .acknowledge(let transactionID):
            if let epoch = core.masterEpoch { epochs.noteLease(of: epoch, until: core.answersUntil(now: now) ?? now) }
            waiters.committed(upTo: transactionID, reply)
        case .compareAndSet(let expected, let register):
            clientStep(now) { client, actions in
                client.compareAndSet(expected: expected, register, now: now, into: &actions)
            }
        case .becameMaster(let epoch, let commitPoint): try beginMastership(epoch, commitPoint, now)
        case .steppedDown(let epoch, let handedOver):
            sequencer = nil
            background.endMastership()
            staging.endMastership()
            bulk.cancelAll()
            reserve.removeAll()
            for ordered in waiters.takeOrdered(upTo: handedOver) { tellOfHandedOver(ordered, in: epoch) }
            waiters.failOrdered(
                GraphError(
                    core.codeOfLostOrders,
                    "this member lost the mastership of \(epoch) before a quorum had the transaction: it may or may not have been committed"
                ),
                reply)
            releaseAllLocks()
            loseLocks("this member lost the mastership of \(epoch)")
            // Other members' requests need not wait for this one's disk to learn of it.
            if core.followed == nil { resumeHeldRequests(now) }
        case .following(let master, let epoch):
            bulk.cancelAll()
            reserve.removeAll()
            capabilities.masterChanged()
            stagedDraft.drop()
            shortenForwarded(now)
            loseLocks("member \(master.rawValue) became master of \(epoch)")
        case .createStore(let id):
            store = try host.createStore(id)
            coreStep(.storeCreated, now)
        case .startStoreCopy(let member, let setAside): copyStore(from: member, setAside: setAside, now)
        case .refuse(let message): throw GraphError(.foreignStore, message)
        case .note(let level, let line): host.note(level, line)
        case .impossible(let what): host.impossible(what)
        }
    }

    /// A master that has left because of its disk has commits that a quorum has, and that it cannot read yet.
    private func tellOfHandedOver(_ ordered: CommitWaiters.Ordered, in epoch: Epoch) {
        guard case .local(let completion, _) = ordered.owner else {
            return reply(ordered.owner, ordered.result, in: epoch)
        }
        epochs.note(ordered.transactionID, epoch)
        tellOnceApplied(
            ordered.transactionID, of: epoch, .init(completion: completion, deadline: ordered.deadline), ordered.result)
    }

    /// The store that an action needs; without one the core and this shell disagree.
    private func openStore(_ purpose: String) -> Store? {
        if store == nil { host.impossible("this member \(purpose) and has no store") }
        return store
    }

    private func beginMastership(_ epoch: Epoch, _ commitPoint: TransactionID, _ now: Instant) throws(GraphError) {
        guard let store = openStore("becomes master") else { return }
        reserve.removeAll()
        capabilities.masterChanged()
        stagedDraft.drop()
        shortenForwarded(now)
        loseLocks("this member became master of \(epoch)")
        bulk.cancelAll()
        guard background.hasBacklog else {
            for event in try startEpoch(epoch, commitPoint, try Sequencer(store), store) { coreStep(event, now) }
            return
        }
        // A new sequencer reads all entries that are not applied.
        background.sequence(in: epoch) { _ in
            Result { () throws(GraphError) in try Sequencer(store) }
        } then: { engine, result, now in
            guard let result else { return }
            do throws(GraphError) {
                for event in try engine.startEpoch(epoch, commitPoint, try result.get(), store) {
                    engine.step(event, now)
                }
            } catch {
                engine.stop(error)
            }
        }
    }

    /// Appends the first entry of an epoch. Returns what the core has to hear.
    private func startEpoch(
        _ epoch: Epoch, _ commitPoint: TransactionID, _ sequencer: Sequencer, _ store: Store
    ) throws(GraphError) -> [MemberCore.Event] {
        var sequencer = sequencer
        if !core.remembersRequests { sequencer.forgetRequests() }
        let record = sequencer.epochStart(
            epoch, commitPoint: commitPoint, wallClockMilliseconds: host.entryTimestamp())
        self.sequencer = sequencer
        try store.append([record])
        let started = MemberCore.Event.epochStarted(record.position.transactionID)
        // The store may have come with it, from a backup.
        return store.content > .graph ? [started, .versionWanted(store.content.protocolVersion)] : [started]
    }

    private func ship(
        to member: MemberID, after transactionID: TransactionID, _ envelope: ReplicationMessage.Append, _ maximum: Int,
        _ now: Instant
    ) {
        // A part of the log that cannot be read is as good as gone: a master does not stop for it.
        guard let store, let previous = store.knownPosition(of: transactionID) else {
            return coreStep(.shipImpossible(to: member), now)
        }
        var append = envelope
        append.previous = previous
        let takesChunks = capabilities.includes(member)
        let hasDraft = staging.entry(heldBy: member) == transactionID.next
        if takesChunks, hasDraft || !store.hasRecordsInMemory(after: transactionID) {
            return bulk.ship(append, from: store, to: member)
        }
        guard let records = try? store.records(after: transactionID, maximumByteCount: maximum) else {
            return coreStep(.shipImpossible(to: member), now)
        }
        let byteCount = records.reduce(0) { $0 + $1.bytes.count }
        if takesChunks, byteCount + core.inFlightByteCount(to: member) / 2 > options.bulkByteCount {
            return bulk.ship(append, from: store, to: member)
        }
        append.records = records
        send(.append(append), to: member)
        coreStep(
            .shipped(
                to: member, through: records.last?.position.transactionID ?? transactionID,
                byteCount: byteCount), now)
    }
}
