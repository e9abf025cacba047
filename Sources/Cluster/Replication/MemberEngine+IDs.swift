public import GraphModel
internal import Storage

// Blocks of ids for new entities, for this member and for the slaves.
extension MemberEngine {
    /// Adds ids to the reserve, from the master.
    public func reserveIDs(
        nodes: Int, relationships: Int, now: Instant, done: @escaping @Sendable (GraphError?) -> Void
    ) {
        if background.isSequencing {
            return background.whenSequencerIsFree(now) { [unowned self] in
                reserveIDs(nodes: nodes, relationships: relationships, now: $0, done: done)
            }
        }
        let nodes = nodes == 0 ? 0 : max(nodes, Self.idBlockMinimum)
        let relationships = relationships == 0 ? 0 : max(relationships, Self.idBlockMinimum)
        if core.expectsMaster(now: now) && !(core.isMaster && sequencer != nil && !core.isHandingOver) {
            return hold(
                now, { [unowned self] in reserveIDs(nodes: nodes, relationships: relationships, now: $0, done: done) },
                orElse: done)
        }
        if let epoch = core.masterEpoch {
            guard var sequencer else { return done(GraphError(.noMaster, "the mastership has not begun yet")) }
            reserve.add(
                nodes: sequencer.reserveNodeIDs(UInt64(nodes)),
                relationships: sequencer.reserveRelationshipIDs(UInt64(relationships)), epoch: epoch)
            self.sequencer = sequencer
            return done(nil)
        }
        guard let master = core.knownMaster(now: now) else {
            return done(GraphError(.noMaster, "there is no master now: nothing was applied, try again"))
        }
        let id = waiters.makeID()
        waiters.forwardedReserves[id] = (done, now + options.writeTimeout)
        send(
            .reserve(id: id, nodes: UInt32(clamping: nodes), relationships: UInt32(clamping: relationships)), to: master
        )
    }

    func answerReserve(_ id: UInt64, _ nodes: Int, _ relationships: Int, from sender: MemberID, _ now: Instant) {
        if background.isSequencing {
            return background.whenSequencerIsFree(now) { [unowned self] in
                answerReserve(id, nodes, relationships, from: sender, $0)
            }
        }
        guard let epoch = core.masterEpoch, var sequencer else {
            return send(
                .reserveReply(
                    id: id, .failed(.noMaster, message: "member \(options.member.id.rawValue) is not the master")),
                to: sender)
        }
        let outcome = ReplicationMessage.ReserveOutcome.reserved(
            epoch: epoch, nodes: sequencer.reserveNodeIDs(UInt64(nodes)),
            relationships: sequencer.reserveRelationshipIDs(UInt64(relationships)))
        self.sequencer = sequencer
        send(.reserveReply(id: id, outcome), to: sender)
    }

    func forwardedReserveEnded(_ id: UInt64, _ outcome: ReplicationMessage.ReserveOutcome) {
        guard let waiting = waiters.forwardedReserves.removeValue(forKey: id) else { return }
        switch outcome {
        case .failed(let reason, let message): waiting.completion(GraphError(reason.code.fromPresumedMaster, message))
        case .reserved(let epoch, let nodes, let relationships):
            reserve.add(nodes: nodes, relationships: relationships, epoch: epoch)
            waiting.completion(nil)
        }
    }
}

extension ErrorCode {
    /// The code of a refusal for the member that has asked. If the member that it took for the master is none, the
    /// master has changed while the request was on its way, and the transaction can run again.
    var fromPresumedMaster: ErrorCode { self == .noMaster ? .masterChanged : self }
}
