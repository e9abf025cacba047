internal import Coordination
package import GraphModel

/// Lets the master decide whether a member may be drained. If each member decided by its own status, all could be at once.
///
/// A drain takes effect at its member, and reaches the master with that member's profile. Until then the master counts what it
/// has granted.
final class DrainDecisions {
    typealias Completion = @Sendable (GraphError?) -> Void

    private unowned let engine: MemberEngine
    /// As a master: until when it expects to hear of each drain that it has granted.
    private var granted: [MemberID: Instant] = [:]
    /// The questions of this member that have no answer yet.
    private var open: [UInt64: (member: MemberID, deadline: Instant, done: Completion)] = [:]

    init(_ engine: MemberEngine) { self.engine = engine }

    func ask(toDrain member: MemberID, _ now: Instant, done: @escaping Completion) {
        open[engine.waiters.makeID()] = (member, now + engine.options.writeTimeout, done)
        tick(now)
    }

    /// Asks whoever is master now. A question that comes twice gets the same answer.
    func tick(_ now: Instant) {
        if !granted.isEmpty { granted = granted.filter { now < $1 && !engine.core.placement[$0].isDrained } }
        for (id, question) in open.sorted(by: { $0.key < $1.key }) {
            guard let master = engine.core.knownMaster(now: now) else {
                // A member that is cut off cannot know, and serves nobody well. During a switchover it waits.
                if !engine.core.expectsMaster(now: now) { end(id, refusal: nil) }
                continue
            }
            if now >= question.deadline {
                let message =
                    "the master has not said whether member \(question.member.rawValue) may be drained: try again"
                open.removeValue(forKey: id)?.done(GraphError(.unavailable, message))
            } else if engine.core.isMaster {
                answer(id, about: question.member, from: master, now)
            } else if engine.watermarks.hasHeard(master) {
                engine.send(.drainRequest(id: id, member: question.member), to: master)
            } else if now >= engine.core.startedAt + engine.options.leaseTime * 2 {
                // A master of an earlier release would not answer.
                end(id, refusal: nil)
            }
        }
    }

    /// As a master. One that hands over leaves it to the next.
    func answer(_ id: UInt64, about member: MemberID, from sender: MemberID, _ now: Instant) {
        guard engine.core.isMaster, !engine.core.expectsMaster(now: now) else { return }
        let refusal = refusal(ofDraining: member, now)
        // Long enough for a held drain to get into the register.
        if refusal == nil { granted[member] = now + engine.options.handoverTimeout }
        if sender == engine.options.member.id { return end(id, refusal: refusal) }
        engine.send(.drainReply(id: id, refusal: refusal), to: sender)
    }

    /// The member has said whether it is drained.
    func noteProfile(_ profile: MemberProfile, of member: MemberID) { if profile.isDrained { granted[member] = nil } }

    func end(_ id: UInt64, refusal: String?) {
        open.removeValue(forKey: id)?.done(refusal.map { GraphError(.invalidRequest, $0) })
    }

    func failAll(_ error: GraphError) {
        for (_, question) in exchange(&open, with: [:]).sorted(by: { $0.key < $1.key }) { question.done(error) }
    }

    private func refusal(ofDraining member: MemberID, _ now: Instant) -> String? {
        func isDrained(_ id: MemberID) -> Bool { engine.core.placement[id].isDrained || granted[id] != nil }
        if isDrained(member) { return nil }
        let ownID = engine.options.member.id
        let peers = engine.core.peerStatus
        let serving = (engine.core.register?.members ?? []).filter { other in
            let isHeard = peers[other.id]?.lastContact.map { now < $0 + engine.options.leaseTime } ?? false
            return other.id != member && !isDrained(other.id) && (isHeard || other.id == ownID)
        }
        // A master that is drained needs a successor.
        let needsSuccessor = member == ownID || isDrained(ownID)
        if serving.contains(where: { !needsSuccessor || !$0.isSlaveOnly }) { return nil }
        let lack = serving.isEmpty ? "no other member serves" : "no other member that serves can be master"
        return "member \(member.rawValue) is not drained: \(lack). Start another one, or undo its drain"
    }
}

extension MemberEngine {
    /// `done` gets nil if the member may be drained, and `.invalidRequest` if that would leave clients without one.
    package func askMaster(toDrain member: MemberID, now: Instant, done: @escaping @Sendable (GraphError?) -> Void) {
        drains.ask(toDrain: member, now, done: done)
    }
}
