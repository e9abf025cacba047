internal import Coordination
internal import FileSystem
package import GraphModel
internal import Storage

/// What one member tells another about how far both have come.
public struct Watermarks: Sendable, Equatable {
    /// The store that the positions are of.
    package var storeID: StoreID
    /// What the sender has applied.
    package var applied: LogPosition
    /// The most that the receiver has ever said it had applied, as far as the sender's process remembers.
    package var receiversApplied: LogPosition
    /// The sender will not send a commit with a lower id again.
    package var oldestOpenRequest: UInt64

    package init(storeID: StoreID, applied: LogPosition, receiversApplied: LogPosition, oldestOpenRequest: UInt64) {
        self.storeID = storeID
        self.applied = applied
        self.receiversApplied = receiversApplied
        self.oldestOpenRequest = oldestOpenRequest
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(storeID.rawValue)
        applied.encode(into: &writer)
        receiversApplied.encode(into: &writer)
        writer.write(oldestOpenRequest)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        storeID = StoreID(try reader.read())
        applied = try LogPosition(&reader)
        receiversApplied = try LogPosition(&reader)
        oldestOpenRequest = try reader.read()
    }
}

extension ReplicationMessage {
    var isOfElection: Bool {
        switch self {
        case .preVote, .preVoteReply, .prepare: true
        default: false
        }
    }
}

/// Finds a member that was started from an old snapshot of its machine. Its files agree with each other, so only another member
/// can know.
///
/// What a member has applied is committed and on its disk, and its log never ends before that again. So members tell each other
/// what they have applied, and repeat to each what they have heard from it. One whose log ends before that has lost entries, and
/// does not vote until it has them again.
///
/// They do so twice in a lease, so a member that starts hears it within its first silence, and before each step of an election.
final class WatermarkExchange {
    private unowned let engine: MemberEngine
    private var heard: [MemberID: (storeID: StoreID, applied: LogPosition)] = [:]

    init(_ engine: MemberEngine) { self.engine = engine }

    /// Members of earlier releases send none.
    func hasHeard(_ member: MemberID) -> Bool { heard[member] != nil }

    func send(to member: MemberID) {
        guard engine.capabilities.isEnabled, let store = engine.store else { return }
        let remembered = heard[member].flatMap { $0.storeID == store.storeID ? $0.applied : nil }
        let watermarks = Watermarks(
            storeID: store.storeID, applied: store.applied, receiversApplied: remembered ?? .zero,
            oldestOpenRequest: engine.waiters.oldestOpenID)
        engine.send(.watermarks(watermarks), to: member)
    }

    func accept(_ watermarks: Watermarks, from member: MemberID, _ now: Instant) {
        engine.recentRequests.keep(from: watermarks.oldestOpenRequest, of: member)
        let before = heard[member].flatMap { $0.storeID == watermarks.storeID ? $0.applied : nil }
        heard[member] = (watermarks.storeID, max(before ?? .zero, watermarks.applied))
        guard let store = engine.store, store.storeID == watermarks.storeID,
            store.durable < watermarks.receiversApplied
        else { return }
        engine.step(.remembered(watermarks.receiversApplied, by: member), now)
    }
}
