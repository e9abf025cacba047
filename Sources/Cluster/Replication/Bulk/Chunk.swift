internal import FileSystem
public import GraphModel

/// A part of a large frame. Other messages travel between the parts, so that heartbeats do not wait for the whole.
public struct Chunk: Sendable, Equatable {
    package var transfer: UInt64
    package var index: Int
    package var count: Int
    /// By the sender's clock. It comes back in the reply, which gives the round-trip time.
    public var sentAt: Instant
    package var bytes: [UInt8]

    package init(transfer: UInt64, index: Int, count: Int, sentAt: Instant, bytes: [UInt8]) {
        (self.transfer, self.index, self.count, self.sentAt, self.bytes) = (transfer, index, count, sentAt, bytes)
    }
}

public struct ChunkReply: Sendable, Equatable {
    package var transfer: UInt64
    /// All chunks before this index have arrived.
    package var receivedCount: Int
    /// Whether the receiver has handled the whole frame.
    package var isDelivered: Bool
    public var sentAt: Instant

    package init(transfer: UInt64, receivedCount: Int, isDelivered: Bool, sentAt: Instant) {
        (self.transfer, self.receivedCount, self.isDelivered, self.sentAt) = (
            transfer, receivedCount, isDelivered, sentAt
        )
    }
}

extension Chunk {
    func encode(into writer: inout ByteWriter) {
        writer.write(transfer)
        writer.write(UInt32(index))
        writer.write(UInt32(count))
        writer.write(sentAt.nanoseconds)
        writer.write(data: bytes)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init(
            transfer: try reader.read(), index: Int(try reader.read(UInt32.self)),
            count: Int(try reader.read(UInt32.self)),
            sentAt: Instant(nanoseconds: try reader.read()), bytes: try reader.readData())
    }
}

extension ChunkReply {
    func encode(into writer: inout ByteWriter) {
        writer.write(transfer)
        writer.write(UInt32(receivedCount))
        writer.write(isDelivered)
        writer.write(sentAt.nanoseconds)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init(
            transfer: try reader.read(), receivedCount: Int(try reader.read(UInt32.self)),
            isDelivered: try reader.readBool(), sentAt: Instant(nanoseconds: try reader.read()))
    }
}
