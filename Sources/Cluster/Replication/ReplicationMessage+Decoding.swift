internal import Coordination
public import FileSystem
public import GraphModel
internal import Storage

// Reads what `ReplicationMessage+Coding.swift` writes.
extension ReplicationMessage {
    /// Reads what a peer sent. Entries are verified: length, CRC, chain.
    public static func decode(
        _ reader: inout ByteReader
    ) throws(MalformedBytes) -> (sender: MemberID, version: UInt8, message: ReplicationMessage) {
        let version: UInt8 = try reader.read()
        guard (oldestProtocolVersion...protocolVersion).contains(version) else {
            throw MalformedBytes(
                offset: 0,
                detail: "protocol version \(version), this member speaks \(oldestProtocolVersion) to \(protocolVersion)"
            )
        }
        let sender = MemberID(try reader.read())
        return (sender, version, try decodeBody(&reader, version))
    }

    private static func decodeBody(_ reader: inout ByteReader, _ version: UInt8) throws(MalformedBytes)
        -> ReplicationMessage
    {
        let number: UInt8 = try reader.read()
        guard let tag = Tag(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no replication message")
        }
        switch tag {
        case .append:
            var append = try Append(envelope: &reader)
            let count = try reader.readCount(minimumByteCountOfElement: 4 + LogEntryHeader.byteCount)
            append.records.reserveCapacity(count)
            for _ in 0..<count { append.records.append(try LogRecord(verifying: try reader.readData())) }
            return .append(append)
        case .appendReply:
            let number: UInt8 = try reader.read()
            guard let status = AppendReply.Status(rawValue: number) else {
                throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no status of a response")
            }
            return .appendReply(
                AppendReply(
                    status: status, promised: Epoch(try reader.read()), acknowledged: TransactionID(try reader.read()),
                    last: try LogPosition(&reader), applied: try LogPosition(&reader),
                    sentAt: Instant(nanoseconds: try reader.read()),
                    isPolling: version >= 2 ? try reader.readBool() : false))
        case .storeCopyNeeded:
            return .storeCopyNeeded(
                epoch: Epoch(try reader.read()), isDiverged: version >= 2 ? try reader.readBool() : false)
        case .pull: return .pull(id: try reader.read())
        case .pullReply: return .pullReply(id: try reader.read(), commitPoint: TransactionID(try reader.read()))
        case .preVote: return .preVote(epoch: Epoch(try reader.read()), revision: try reader.read())
        case .preVoteReply: return .preVoteReply(epoch: Epoch(try reader.read()), agrees: try reader.readBool())
        case .prepare: return .prepare(epoch: Epoch(try reader.read()), revision: try reader.read())
        case .prepareReply:
            let epoch = Epoch(try reader.read())
            return .prepareReply(
                epoch: epoch,
                outcome: try reader.readBool()
                    ? .promised(durable: try LogPosition(&reader)) : .refused(promised: Epoch(try reader.read())))
        case .register: return .register(try ClusterRegister(&reader))
        case .commit:
            let id: UInt64 = try reader.read()
            let writeSet = try reader.readData()
            guard version >= 2 else { return .commit(id: id, writeSet: writeSet) }
            let lockSession: UInt64 = try reader.read()
            let epoch: UInt64 = try reader.read()
            return .commit(
                id: id, writeSet: writeSet, lockSession: lockSession, epoch: epoch == 0 ? nil : Epoch(epoch))
        case .commitReply:
            let id: UInt64 = try reader.read()
            guard let reason = try failureReason(&reader) else {
                return .commitReply(id: id, .committed(TransactionID(try reader.read()), Epoch(try reader.read())))
            }
            let message = try reader.readString()
            let winner: UInt64 = try reader.read()
            return .commitReply(
                id: id, .failed(reason, message: message, winner: winner == 0 ? nil : TransactionID(winner)))
        case .reserve:
            return .reserve(id: try reader.read(), nodes: try reader.read(), relationships: try reader.read())
        case .reserveReply:
            let id: UInt64 = try reader.read()
            guard let reason = try failureReason(&reader) else {
                let epoch = Epoch(try reader.read())
                return .reserveReply(
                    id: id, .reserved(epoch: epoch, nodes: try range(&reader), relationships: try range(&reader)))
            }
            return .reserveReply(id: id, .failed(reason, message: try reader.readString()))
        case .lock: return .lock(id: try reader.read(), try LockRequest(&reader))
        case .lockReply:
            let id: UInt64 = try reader.read()
            let session: UInt64 = try reader.read()
            guard let reason = try failureReason(&reader) else {
                return .lockReply(id: id, session: session, .granted(lastChange: TransactionID(try reader.read())))
            }
            return .lockReply(id: id, session: session, .failed(reason, message: try reader.readString()))
        case .unlock: return .unlock(session: try reader.read())
        case .lockCheck:
            var sessions: [UInt64] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) { sessions.append(try reader.read()) }
            return .lockCheck(sessions: sessions)
        case .graphChecksum: return .graphChecksum(try LogPosition(&reader), GraphChecksum(try reader.read()))
        case .graphChecksumWanted: return .graphChecksumWanted(try LogPosition(&reader))
        case .graphChecksumFailed: return .graphChecksumFailed(try LogPosition(&reader))
        case .namesakeQuestion: return .namesakeQuestion(address: try reader.readString())
        case .namesakeAnswer: return .namesakeAnswer(address: try reader.readString())
        case .takeOver: return .takeOver
        case .profile: return .profile(try MemberProfile(&reader))
        case .vitals: return .vitals(try Vitals(&reader))
        case .commitAgain:
            return try .commitAgain(
                id: reader.read(), writeSet: reader.readData(), lockSession: reader.read(), epoch: Epoch(reader.read()))
        case .ping: return .ping(sentAt: Instant(nanoseconds: try reader.read()))
        case .pong: return .pong(sentAt: Instant(nanoseconds: try reader.read()))
        case .capabilities: return .capabilities(isBusy: try reader.readBool())
        case .chunk: return .chunk(try Chunk(&reader))
        case .chunkReply: return .chunkReply(try ChunkReply(&reader))
        case .stage: return try .stage(id: reader.read(), draft: LogRecord(verifying: reader.readData()))
        case .appendStaged:
            return try .appendStaged(id: reader.read(), header: reader.readData(), envelope: Append(envelope: &reader))
        case .unstage: return .unstage(id: try reader.read())
        case .rest: return .rest(try RestPosition(&reader))
        case .watermarks: return .watermarks(try Watermarks(&reader))
        case .drainRequest: return try .drainRequest(id: reader.read(), member: MemberID(reader.read()))
        case .drainReply:
            let id: UInt64 = try reader.read()
            let refusal = try reader.readString()
            return .drainReply(id: id, refusal: refusal.isEmpty ? nil : refusal)
        case .lockBatch:
            let id: UInt64 = try reader.read()
            var request = try LockRequest(&reader)
            request.name = try reader.readString()
            request.batch = try LockBatch(decoding: &reader)
            return .lock(id: id, request)
        case .lockWaiting:
            let id: UInt64 = try reader.read()
            var wait = LockWait(resource: try reader.readString(), holders: [])
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
                wait.holders.append(try reader.readString())
            }
            return .lockWaiting(id: id, wait)
        }
    }

    private static func failureReason(_ reader: inout ByteReader) throws(MalformedBytes) -> FailureReason? {
        let number: UInt8 = try reader.read()
        if number == 0 { return nil }
        guard let reason = FailureReason(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no reason of a failure")
        }
        return reason
    }

    private static func range(_ reader: inout ByteReader) throws(MalformedBytes) -> Range<UInt64> {
        let start: UInt64 = try reader.read()
        let count: UInt64 = try reader.read()
        guard count <= .max - start else {
            throw MalformedBytes(offset: reader.offset, detail: "a range of ids overflows")
        }
        return start..<start + count
    }
}

extension ReplicationMessage.Append {
    fileprivate init(envelope reader: inout ByteReader) throws(MalformedBytes) {
        self.init(
            epoch: Epoch(try reader.read()), previous: try LogPosition(&reader), records: [],
            commitPoint: TransactionID(try reader.read()), sentAt: Instant(nanoseconds: try reader.read()))
    }
}

extension ReplicationMessage.LockRequest {
    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        session = try reader.read()
        isFirst = try reader.readBool()
        entity =
            try reader.readBool() ? .node(NodeID(try reader.read())) : .relationship(RelationshipID(try reader.read()))
        let number: UInt8 = try reader.read()
        guard let mode = LockMode(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no mode of a lock")
        }
        self.mode = mode
        timeout = Milliseconds(try reader.read())
    }
}
