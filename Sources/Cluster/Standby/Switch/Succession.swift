package import GraphModel
package import Storage

/// Drawn whenever an installation becomes a standby. So what was meant for it counts for no other standby, and for no later time.
package struct StandbyID: Sendable, Equatable, CustomStringConvertible {
    package static let none: StandbyID = StandbyID(0)

    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package init?(text: String) {
        guard let number = UInt64(text, radix: 16), number != 0 else { return nil }
        rawValue = number
    }

    package static func random() -> StandbyID { StandbyID(.random(in: 1 ... .max)) }

    package var description: String { String(rawValue, radix: 16) }
}

/// A planned switch, as the former primary keeps it: in its file, or as a cluster in its register.
///
/// | step | at | what | if it is interrupted here |
/// | --- | --- | --- | --- |
/// | 1 | primary | stops writing, records this, and starts again as a standby of its successor | finish or undo |
/// | 2 | successor | takes all that the former primary has | finish or undo |
/// | 3 | former primary | sets ``isGiven`` | finish |
/// | 4 | successor | hears that, and is promoted | finish |
///
/// An undo is a promotion of the former primary. It and step 3 change the same record, and each is refused after the other. The
/// former primary writes again only after the one, and the successor only after the other. So never do both write.
package struct Succession: Sendable, Equatable {
    package let successor: StandbyID
    /// Those of the successor's backup services.
    package let addresses: [String]
    /// Whether the successor may take writes.
    package var isGiven: Bool = false
    /// The one that the successor has begun after a disaster. This side's stores may not have it yet.
    package var timeline: Timeline?

    package init(to successor: StandbyID, at addresses: [String]) {
        self.successor = successor
        self.addresses = addresses
    }

    /// Whether the successor was promoted without this side's leave.
    package var followsDisaster: Bool { successor == .none }

    /// One that cannot be undone, and gives no standby leave to be promoted.
    package static func irrevocable(at addresses: [String], by timeline: Timeline?) -> Succession {
        var succession = Succession(to: .none, at: addresses)
        succession.timeline = timeline
        succession.isGiven = true
        return succession
    }
}

/// What an operator asks of a standby's side.
package enum SideChange: Sendable, Equatable {
    /// Whoever asks has made sure that the standby may.
    case promote
    /// The same after a disaster.
    case begin(Timeline)
    /// Promotes a former primary that has not given its place away.
    case undo
    case give(to: StandbyID)
    /// For a former primary in an unfinished switch, whose successor has been promoted after a disaster.
    case yield(to: Timeline)

    /// Makes the change, unless it is made already. Throws `.invalidRequest` where another one has come first.
    ///
    /// - Parameters:
    ///   - isPromoted: also while the promotion is under way.
    ///   - timeline: the one that the promotion begins, if any.
    package func apply(to succession: inout Succession?, isPromoted: inout Bool, timeline: inout Timeline?)
        throws(GraphError)
    {
        let wasGiven = succession?.isGiven == true
        let wasUndone = isPromoted && succession?.isGiven == false
        defer {
            invariant(!wasGiven || succession?.isGiven == true, "a side that has given way takes nothing back")
            invariant(!wasUndone || succession?.isGiven == false, "a side that writes again gives no way")
            invariant(isPromoted || timeline == nil, "only a promotion begins a timeline")
        }
        switch self {
        case .promote: isPromoted = true
        case .begin(let next):
            if !isPromoted { timeline = next }
            isPromoted = true
        case .undo:
            guard let succession else {
                throw GraphError(.invalidRequest, "this standby has not been a primary: there is no switch to undo")
            }
            guard !succession.isGiven else {
                throw GraphError(
                    .invalidRequest,
                    "the switch cannot be undone, because the other side may take writes: finish it, and switch back")
            }
            isPromoted = true
        case .give(let successor):
            guard succession?.successor == successor else {
                throw GraphError(.invalidRequest, "no switch to the standby \(successor) has begun here")
            }
            guard succession?.isGiven == true || !isPromoted else {
                throw GraphError(.invalidRequest, "the switch has been undone: begin it anew")
            }
            succession?.isGiven = true
        case .yield(let later):
            guard let former = succession, !isPromoted else {
                throw GraphError(.invalidRequest, "this server is in no switch")
            }
            succession?.isGiven = true
            succession?.timeline = max(former.timeline ?? .first, later)
        }
    }
}

extension Catalog {
    /// Throws `.invalidRequest` for a database of which a standby may lack transactions, however long it waits.
    package func requireAllOnline() throws(GraphError) {
        guard let closed = entries.first(where: { $0.holdsName && $0.state != .online }) else { return }
        throw GraphError(
            .invalidRequest,
            "the database \"\(closed.name)\" is not online, so the standby cannot get all of it: start it first")
    }
}
