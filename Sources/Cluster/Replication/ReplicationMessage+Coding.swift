internal import Coordination
public import FileSystem
public import GraphModel
internal import Storage

// Frame: `UInt8` protocol version, `UInt32` member id of the sender, `UInt8` tag, fields. Little-endian.
extension ReplicationMessage {
    /// Versions 3 to 7 add to what a store may hold, and 6 also brings further databases. See ``LogContent``.
    /// Version 6 is released, and so is closed: a new format or message belongs to version 7.
    public static let protocolVersion: UInt8 = 7
    /// The oldest version that is still spoken.
    public static let oldestProtocolVersion: UInt8 = 1

    enum Tag: UInt8 {
        case append = 1
        case appendReply, storeCopyNeeded, preVote, preVoteReply, prepare, prepareReply, register
        case commit, commitReply, reserve, reserveReply
        // From version 2 on.
        case pull, pullReply, lock, lockReply, unlock, lockCheck, graphChecksum, graphChecksumWanted
        case namesakeQuestion, namesakeAnswer, takeOver, graphChecksumFailed
        case capabilities, chunk, chunkReply, lockBatch, lockWaiting, profile, vitals, commitAgain, ping, pong
        case stage, appendStaged, unstage, rest
        case watermarks, drainRequest, drainReply
    }

    /// Writes the frame as a receiver of `version` reads it. What only later versions know is left out.
    public func encode(from sender: MemberID, version: UInt8 = protocolVersion, into writer: inout ByteWriter) {
        writer.write(version)
        writer.write(sender.rawValue)
        func tag(_ tag: Tag) { writer.write(tag.rawValue) }
        switch self {
        case .append(let append):
            tag(.append)
            append.encodeEnvelope(into: &writer)
            writer.write(UInt32(append.records.count))
            for record in append.records { writer.write(data: record.bytes) }
        case .appendReply(let reply):
            tag(.appendReply)
            writer.write(reply.status.rawValue)
            writer.write(reply.promised.rawValue)
            writer.write(reply.acknowledged.rawValue)
            reply.last.encode(into: &writer)
            reply.applied.encode(into: &writer)
            writer.write(reply.sentAt.nanoseconds)
            if version >= 2 { writer.write(reply.isPolling) }
        case .storeCopyNeeded(let epoch, let isDiverged):
            tag(.storeCopyNeeded)
            writer.write(epoch.rawValue)
            if version >= 2 { writer.write(isDiverged) }
        case .pull(let id):
            tag(.pull)
            writer.write(id)
        case .pullReply(let id, let commitPoint):
            tag(.pullReply)
            writer.write(id)
            writer.write(commitPoint.rawValue)
        case .preVote(let epoch, let revision):
            tag(.preVote)
            writer.write(epoch.rawValue)
            writer.write(revision)
        case .preVoteReply(let epoch, let agrees):
            tag(.preVoteReply)
            writer.write(epoch.rawValue)
            writer.write(agrees)
        case .prepare(let epoch, let revision):
            tag(.prepare)
            writer.write(epoch.rawValue)
            writer.write(revision)
        case .prepareReply(let epoch, let outcome):
            tag(.prepareReply)
            writer.write(epoch.rawValue)
            switch outcome {
            case .promised(let durable):
                writer.write(true)
                durable.encode(into: &writer)
            case .refused(let promised):
                writer.write(false)
                writer.write(promised.rawValue)
            }
        case .register(let register):
            tag(.register)
            register.encode(into: &writer)
        case .commit(let id, let writeSet, let lockSession, let epoch):
            tag(.commit)
            writer.write(id)
            writer.write(data: writeSet)
            if version >= 2 {
                writer.write(lockSession)
                writer.write(epoch?.rawValue ?? 0)
            }
        case .commitReply(let id, let outcome):
            tag(.commitReply)
            writer.write(id)
            switch outcome {
            case .committed(let transactionID, let epoch):
                writer.write(UInt8(0))
                writer.write(transactionID.rawValue)
                writer.write(epoch.rawValue)
            case .failed(let reason, let message, let winner):
                writer.write(reason.rawValue)
                writer.write(string: message)
                writer.write(winner?.rawValue ?? 0)
            }
        case .reserve(let id, let nodes, let relationships):
            tag(.reserve)
            writer.write(id)
            writer.write(nodes)
            writer.write(relationships)
        case .reserveReply(let id, let outcome):
            tag(.reserveReply)
            writer.write(id)
            switch outcome {
            case .reserved(let epoch, let nodes, let relationships):
                writer.write(UInt8(0))
                writer.write(epoch.rawValue)
                for range in [nodes, relationships] {
                    writer.write(range.lowerBound)
                    writer.write(UInt64(range.count))
                }
            case .failed(let reason, let message):
                writer.write(reason.rawValue)
                writer.write(string: message)
            }
        case .lock(let id, let request):
            tag(request.batch == nil ? .lock : .lockBatch)
            writer.write(id)
            request.encode(into: &writer)
            if let batch = request.batch {
                writer.write(string: request.name)
                batch.encode(into: &writer)
            }
        case .lockWaiting(let id, let wait):
            tag(.lockWaiting)
            writer.write(id)
            writer.write(string: wait.resource)
            writer.write(UInt32(wait.holders.count))
            for holder in wait.holders { writer.write(string: holder) }
        case .profile(let profile):
            tag(.profile)
            profile.encode(into: &writer)
        case .vitals(let vitals):
            tag(.vitals)
            vitals.encode(into: &writer)
        case .commitAgain(let id, let writeSet, let lockSession, let epoch):
            tag(.commitAgain)
            writer.write(id)
            writer.write(data: writeSet)
            writer.write(lockSession)
            writer.write(epoch.rawValue)
        case .ping(let sentAt):
            tag(.ping)
            writer.write(sentAt.nanoseconds)
        case .pong(let sentAt):
            tag(.pong)
            writer.write(sentAt.nanoseconds)
        case .capabilities(let isBusy):
            tag(.capabilities)
            writer.write(isBusy)
        case .chunk(let chunk):
            tag(.chunk)
            chunk.encode(into: &writer)
        case .chunkReply(let reply):
            tag(.chunkReply)
            reply.encode(into: &writer)
        case .lockReply(let id, let session, let outcome):
            tag(.lockReply)
            writer.write(id)
            writer.write(session)
            switch outcome {
            case .granted(let lastChange):
                writer.write(UInt8(0))
                writer.write(lastChange.rawValue)
            case .failed(let reason, let message):
                writer.write(reason.rawValue)
                writer.write(string: message)
            }
        case .unlock(let session):
            tag(.unlock)
            writer.write(session)
        case .lockCheck(let sessions):
            tag(.lockCheck)
            writer.write(UInt32(sessions.count))
            for session in sessions { writer.write(session) }
        case .graphChecksum(let position, let checksum):
            tag(.graphChecksum)
            position.encode(into: &writer)
            writer.write(checksum.value)
        case .graphChecksumWanted(let position):
            tag(.graphChecksumWanted)
            position.encode(into: &writer)
        case .graphChecksumFailed(let position):
            tag(.graphChecksumFailed)
            position.encode(into: &writer)
        case .namesakeQuestion(let address):
            tag(.namesakeQuestion)
            writer.write(string: address)
        case .namesakeAnswer(let address):
            tag(.namesakeAnswer)
            writer.write(string: address)
        case .takeOver: tag(.takeOver)
        case .stage(let id, let draft):
            tag(.stage)
            writer.write(id)
            writer.write(data: draft.bytes)
        case .appendStaged(let id, let header, let envelope):
            tag(.appendStaged)
            writer.write(id)
            writer.write(data: header)
            envelope.encodeEnvelope(into: &writer)
        case .unstage(let id):
            tag(.unstage)
            writer.write(id)
        case .rest(let position):
            tag(.rest)
            position.encode(into: &writer)
        case .watermarks(let watermarks):
            tag(.watermarks)
            watermarks.encode(into: &writer)
        case .drainRequest(let id, let member):
            tag(.drainRequest)
            writer.write(id)
            writer.write(member.rawValue)
        case .drainReply(let id, let refusal):
            tag(.drainReply)
            writer.write(id)
            writer.write(string: refusal ?? "")
        }
    }
}

extension ReplicationMessage.Append {
    /// Writes all but the records.
    fileprivate func encodeEnvelope(into writer: inout ByteWriter) {
        writer.write(epoch.rawValue)
        previous.encode(into: &writer)
        writer.write(commitPoint.rawValue)
        writer.write(sentAt.nanoseconds)
    }
}

extension ReplicationMessage.LockRequest {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(session)
        writer.write(isFirst)
        switch entity {
        case .node(let node):
            writer.write(true)
            writer.write(node.rawValue)
        case .relationship(let relationship):
            writer.write(false)
            writer.write(relationship.rawValue)
        }
        writer.write(mode.rawValue)
        writer.write(timeout.rawValue)
    }
}
