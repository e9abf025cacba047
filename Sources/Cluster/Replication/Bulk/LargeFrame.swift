internal import FileSystem
internal import GraphModel

/// The bytes of a frame that travels in chunks. A long log entry is not copied into it, so the log and the frames for all
/// slaves share its memory.
struct LargeFrame {
    private var pieces: [[UInt8]] = []
    private(set) var byteCount = 0

    /// - Parameter sharedByteCountMinimum: shorter entries are copied.
    init(_ message: ReplicationMessage, from sender: MemberID, version: UInt8, sharedByteCountMinimum: Int) {
        func encode(_ message: ReplicationMessage) -> [UInt8] {
            ClusterFrame.member(message, from: sender, version: version).encode()
        }
        // Entries are the end of their frame. Without them, it ends in a zero for their number or their length.
        let zeroByteCount = MemoryLayout<UInt32>.size
        var writer = ByteWriter()
        var records: [LogRecord] = []
        switch message {
        case .append(var append):
            records = exchange(&append.records, with: [])
            writer.write(raw: encode(.append(append)).dropLast(zeroByteCount))
            writer.write(UInt32(records.count))
        case .stage(let id, let draft):
            records = [draft]
            let empty = LogRecord(position: .zero, previousChecksum: 0, bytes: [])
            writer.write(raw: encode(.stage(id: id, draft: empty)).dropLast(zeroByteCount))
        default: add(encode(message))
        }
        for record in records {
            guard record.bytes.count >= sharedByteCountMinimum else {
                writer.write(data: record.bytes)
                continue
            }
            writer.write(UInt32(record.bytes.count))
            add(exchange(&writer, with: ByteWriter()).bytes)
            add(record.bytes)
        }
        add(writer.bytes)
    }

    private mutating func add(_ piece: [UInt8]) {
        pieces.append(piece)
        byteCount += piece.count
    }

    /// A copy of some bytes. The range may reach beyond the end.
    func bytes(_ range: Range<Int>) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.clamped(to: 0..<byteCount).count)
        var start = 0
        for piece in pieces {
            bytes += piece[(range.lowerBound - start..<range.upperBound - start).clamped(to: piece.indices)]
            start += piece.count
        }
        invariant(bytes.count == range.clamped(to: 0..<byteCount).count, "the pieces of a frame lack bytes \(range)")
        return bytes
    }
}
