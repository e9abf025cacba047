internal import Coordination
internal import GraphModel

// One process for each `ha.server_id`. An id may come twice: with a configuration that was copied to another machine, with a
// machine that was copied whole, with an old disk that somebody put back. Acknowledgements of two disks under one id would
// count as those of one, and what the one acknowledged would be missing when the other is asked.
extension MemberCore {
    /// Whether this process is the one that the register means by its id.
    enum Place: Sendable {
        /// The register has not been read since the start.
        case unknown
        /// The register has the id at another address; whoever is at work there is asked. The register is not taken notice of
        /// before that is settled, so this process votes for nobody.
        case asking(ClusterRegister, at: String, since: Instant, askAgainAt: Instant)
        /// Nobody is there: this process puts itself into the register, where this still stands instead of it.
        case taking(over: ClusterRegister.Member?)
        case held
    }

    /// So long a process at the other address has time to answer.
    private var answerTime: Milliseconds { Milliseconds(2 * options.leaseTime.rawValue) }

    /// Whether the register may be taken notice of.
    mutating func holdsPlace(in register: ClusterRegister, _ now: Instant, _ actions: inout [Action]) -> Bool {
        guard asksForNamesakes else { return true }
        let entry = register.member(id)
        switch place {
        case .held:
            guard let entry, !isOwn(entry) else { return true }
            // Only a process with this id writes its entry. One at the same address is a copy of this machine that the others
            // do not reach, as long as they reach this one.
            if entry.address == options.member.address, isHeard(now) {
                actions.append(
                    .note(
                        .warning,
                        "another process has ha.server_id=\(id.rawValue) and the address \(entry.address), too: stop it. The other members reach this one, which keeps its place"
                    ))
                place = .taking(over: entry)
                return true
            }
            actions.append(
                .refuse(
                    "another process, at \(entry.address), has taken the place of member \(id.rawValue): ha.server_id=\(id.rawValue) must stand in the configuration of one server only"
                ))
            return false
        case .taking(let former):
            if let entry, isOwn(entry) {
                place = .held
                return true
            }
            if entry == former { return true }
        case .unknown, .asking: break
        }
        guard let entry, entry.address != options.member.address else {
            takePlace(in: register, &actions)
            return true
        }
        if case .asking(_, entry.address, let since, let askAgainAt) = place {
            place = .asking(register, at: entry.address, since: since, askAgainAt: askAgainAt)
        } else {
            place = .asking(register, at: entry.address, since: now, askAgainAt: now)
            _ = askForNamesake(now, &actions)
        }
        return false
    }

    /// Whether other members reach this process: a master does, or they answer it as their master.
    private func isHeard(_ now: Instant) -> Bool {
        if case .master(let master) = role { return mayRule(master, now) }
        return lastHeardMasterAt.map { now.milliseconds(since: $0) <= options.leaseTime } ?? false
    }

    private func isOwn(_ entry: ClusterRegister.Member) -> Bool {
        entry.address == options.member.address && (entry.identity == nil || entry.identity == hard.identity)
    }

    /// Asks again, or stops waiting for an answer. Returns the register to take notice of then.
    mutating func askForNamesake(_ now: Instant, _ actions: inout [Action]) -> ClusterRegister? {
        guard case .asking(let register, let address, let since, let askAgainAt) = place else { return nil }
        if now.milliseconds(since: since) >= answerTime {
            takePlace(in: register, &actions)
            return register
        }
        if now >= askAgainAt {
            place = .asking(register, at: address, since: since, askAgainAt: now + options.heartbeatInterval)
            actions.append(.sendTo(address, .namesakeQuestion(address: options.member.address)))
        }
        return nil
    }

    /// A process with this member's id asks whether this one is at work.
    mutating func answerNamesake(at address: String, _ actions: inout [Action]) {
        guard address != options.member.address else { return }
        switch place {
        case .held, .taking: break
        case .unknown, .asking: return
        }
        actions.append(.sendTo(address, .namesakeAnswer(address: options.member.address)))
        guard toldNamesake != address else { return }
        toldNamesake = address
        actions.append(
            .note(
                .warning,
                "a process at \(address) has ha.server_id=\(id.rawValue), too, and is refused: every server needs an id of its own"
            ))
    }

    /// A process with this member's id is at work where the register says.
    func namesakeAnswered(at address: String, _ actions: inout [Action]) {
        guard case .asking(_, address, _, _) = place else { return }
        actions.append(
            .refuse(
                "member \(id.rawValue) is at work at \(address) already: give this server an ha.server_id of its own. To move a member, stop it there first"
            ))
    }

    /// Nobody else is at work under this id. The files get a new identity, so that a copy of them that was made before passes for
    /// none of this member's any more. Files that the register does not know lack what the id stands for: this member begins like
    /// one that has lost its state.
    private mutating func takePlace(in register: ClusterRegister, _ actions: inout [Action]) {
        let known = register.member(id)
        place = .taking(over: known)
        let isSame = known?.identity.map { $0 == hard.identity || $0 == hard.formerIdentity } ?? true
        if !isSame {
            // It may have been master of this epoch, and have said more than this log holds.
            if register.master == id { ruledAlready(register.epoch) }
            if isMemoryWhole, !hasOperatorsWord {
                memory = .lost
                hard.isComplete = false
                hard.knowsAcknowledged = false
                actions.append(
                    .note(
                        .warning,
                        "the files beside the store are not those that member \(id.rawValue) went on with: it may lack what that acknowledged, and counts once it has caught up"
                    ))
            }
        }
        // The identity of an earlier start may still be on its way into the register.
        if isSame, hard.identity != 0, known?.identity != hard.identity, known != nil { return }
        hard.formerIdentity = isSame ? known?.identity ?? 0 : 0
        repeat { hard.identity = generator.next() } while hard.identity == 0
        actions.append(.persist(hard))
    }

    /// Members at other addresses than before: what the former processes answer does not speak for them.
    func movedMembers(in register: ClusterRegister) -> [MemberID] {
        guard let known = self.register else { return [] }
        return register.members.filter { member in known.member(member.id).map { $0.address != member.address } ?? false
        }
        .map(\.id)
    }
}
