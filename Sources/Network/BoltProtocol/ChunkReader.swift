package import GraphModel
package import NIOCore

/// Puts messages together from the chunks that they come in.
package struct ChunkReader: Sendable {
    /// What came and is not taken yet.
    private var incoming = ByteBuffer()
    /// Chunks of a message that is not whole, when it has several.
    private var gathered: ByteBuffer?
    /// Longest message in bytes.
    package var byteCountMaximum: Int

    /// Counts ``gathered``.
    private var meter: MemoryMeter
    /// Set while the rest of a message is skipped for which there was no room.
    private var refusal: GraphError?
    private var skippedByteCount = 0

    package init(byteCountMaximum: Int, in budget: MemoryBudget? = nil) {
        self.byteCountMaximum = byteCountMaximum
        meter = MemoryMeter(.requests, in: budget)
    }

    /// What the last message has of the budget. The caller keeps it for as long as that is in memory.
    package mutating func takeReservation() -> MemoryReservation? {
        defer { meter.release() }
        return meter.reservation
    }

    package mutating func append(_ bytes: inout ByteBuffer) {
        guard incoming.readableBytes > 0 else { return incoming = bytes }
        if incoming.readerIndex > Self.takenByteCountMaximum { incoming.discardReadBytes() }
        incoming.writeBuffer(&bytes)
    }

    /// Bytes that were taken and may stay in memory.
    private static let takenByteCountMaximum = 1 << 16

    /// The next whole message; nil while there is none. Chunks without content between messages say only that the client is
    /// there.
    ///
    /// - Throws: `.invalidRequest` for a message that is too long. `.memoryBudget` at the end of one for which there was
    ///   no room; the next one can be read.
    package mutating func next() throws(GraphError) -> ByteBuffer? {
        while let length = incoming.getInteger(at: incoming.readerIndex, as: UInt16.self).map(Int.init) {
            guard length > 0 else {
                incoming.moveReaderIndex(forwardBy: 2)
                skippedByteCount = 0
                if let refusal = refusal.take() { throw refusal }
                if let message = gathered.take() { return message }
                continue
            }
            let known = gathered?.readableBytes ?? skippedByteCount
            guard known + length <= byteCountMaximum else {
                throw GraphError(.invalidRequest, "a message has more than \(byteCountMaximum) bytes")
            }
            guard incoming.readableBytes >= 2 + length else { return nil }
            incoming.moveReaderIndex(forwardBy: 2)
            guard var chunk = incoming.readSlice(length: length) else { return nil }
            if gathered != nil { reserve(known + length) }
            if refusal != nil {
                skippedByteCount = known + length
            } else if gathered == nil {
                // Most messages are one chunk: it is not copied.
                if incoming.getInteger(at: incoming.readerIndex, as: UInt16.self) == 0 {
                    incoming.moveReaderIndex(forwardBy: 2)
                    return chunk
                }
                gathered = chunk
            } else {
                gathered?.writeBuffer(&chunk)
            }
        }
        // An idle connection holds no memory.
        if incoming.readableBytes == 0 { incoming = ByteBuffer() }
        return nil
    }

    private mutating func reserve(_ byteCount: Int) {
        // The capacity of a buffer is a power of two.
        let capacity = 1 << (Int.bitWidth - byteCount.leadingZeroBitCount)
        do throws(GraphError) { try meter.resize(to: capacity) } catch {
            refusal = error
            gathered = nil
            meter.release()
        }
    }
}
