import Coordination
import GraphModel
import Replication

/// What the members of a small cluster say to each other and decide, as text: the protocol by example.
///
/// Left out is what repeats: heartbeats and answers without news, questions to the coordinators, their own talk.
package final class Transcript {
    package private(set) var text = ""
    /// The last message, which may go to others as well.
    private var open: (sender: String, receivers: [String], words: String)?
    /// By sender and receiver, the last thing that was said of the kind that repeats.
    private var repeated: [String: String] = [:]

    package init(_ title: String) { text = title + "\n" }

    /// Something happens to the cluster.
    package func step(_ words: String) {
        close()
        text += "\n\(words)\n"
    }

    func noted(_ speaker: String, _ words: String) {
        close()
        text += "  " + pad(speaker, to: 14) + Self.withoutChecksums(words) + "\n"
    }

    /// Positions are easier to read without them.
    private static func withoutChecksums(_ words: String) -> String {
        var parts = words.split(separator: ", checksum ", omittingEmptySubsequences: false).map(String.init)
        for index in parts.indices.dropFirst() { parts[index] = String(parts[index].drop { $0.isHexDigit }) }
        return parts.joined()
    }

    func sent(_ frame: ClusterFrame, from sender: String, to receiver: String) {
        guard let words = Self.words(frame) else { return }
        if words.isRepeating {
            guard repeated.updateValue(words.text, forKey: sender + receiver) != words.text else { return }
        }
        if let open, open.sender == sender, open.words == words.text {
            self.open?.receivers.append(receiver)
        } else {
            close()
            open = (sender, [receiver], words.text)
        }
    }

    package func close() {
        guard let open else { return }
        self.open = nil
        noted("\(open.sender) → \(open.receivers.joined(separator: " "))", open.words)
    }

    private func pad(_ words: String, to count: Int) -> String {
        words + String(repeating: " ", count: max(1, count - words.count))
    }

    private static func words(_ frame: ClusterFrame) -> (text: String, isRepeating: Bool)? {
        switch frame {
        case .member(let message, _, _): words(message)
        case .registerRequest(let request, _):
            if case .compareAndSet(let expected, let register) = request.operation {
                ("if you are still at revision \(expected): \(describe(register))", false)
            } else {
                nil
            }
        case .registerReply(let reply):
            switch reply.outcome {
            case .written(let register): ("done, revision \(register.revision)", false)
            case .conflict(let register): ("no, revision \(register.revision) says \(describe(register))", false)
            case .value, .redirect, .changed, .group, .notYet: nil
            }
        case .raft: nil
        }
    }

    private static func describe(_ register: ClusterRegister) -> String {
        let master = register.master.map { "master \($0.rawValue)" } ?? "no master"
        return
            "\(register.epoch), \(master), sync set \(register.syncSet.map(\.rawValue)), members \(register.members.map(\.id.rawValue))"
    }

    private static func words(_ message: ReplicationMessage) -> (text: String, isRepeating: Bool)? {
        switch message {
        case .profile, .vitals, .ping, .pong, .watermarks, .drainRequest, .drainReply: return nil
        case .append(let append):
            let committed = "committed is \(append.commitPoint)"
            guard let first = append.records.first, let last = append.records.last else {
                return ("heartbeat of \(append.epoch) after \(append.previous.transactionID), \(committed)", true)
            }
            let entries = first.position == last.position ? "entry" : "entries \(first.position.transactionID) to"
            return ("\(entries) \(last.position.transactionID) of \(append.epoch), \(committed)", false)
        case .appendReply(let reply):
            switch reply.status {
            case .accepted: return ("on disk up to \(reply.acknowledged)", true)
            case .mismatch: return ("does not continue my log, which ends at \(reply.last)", false)
            case .stale: return ("no: I have promised \(reply.promised)", true)
            case .copying: return ("I am copying a store", true)
            }
        case .storeCopyNeeded(_, let isDiverged):
            return (isDiverged ? "our logs differ: copy a store" : "my log begins later: copy a store", false)
        case .preVote(let epoch, _): return ("would you elect a master for \(epoch)?", false)
        case .preVoteReply(_, let agrees): return (agrees ? "yes" : "no", false)
        case .prepare(let epoch, _): return ("promise me \(epoch), and say how far your log is on disk", false)
        case .prepareReply(_, .promised(let durable)): return ("promised; \(durable)", false)
        case .prepareReply(_, .refused(let promised)): return ("no: I have promised \(promised)", false)
        case .register(let register): return ("the register is at revision \(register.revision)", false)
        case .commit: return ("order this write", false)
        case .commitAgain: return ("order this write, unless you have had it", false)
        case .commitReply(_, .committed(let transactionID, _)): return ("committed as \(transactionID)", false)
        case .commitReply(_, .failed(_, let message, _)): return ("not applied: \(message)", false)
        case .reserve: return ("I need ids for new nodes and relationships", false)
        case .reserveReply: return ("here they are", false)
        case .takeOver: return ("go on without those who do not answer", false)
        case .namesakeQuestion: return ("do you have my id?", false)
        case .namesakeAnswer: return ("yes, and I am at work", false)
        case .pull, .pullReply, .lock, .lockReply, .unlock, .lockCheck, .graphChecksum, .graphChecksumWanted,
            .graphChecksumFailed, .lockWaiting, .capabilities, .chunk, .chunkReply, .stage, .appendStaged, .unstage,
            .rest:
            return nil
        }
    }
}
