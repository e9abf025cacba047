package import NIOCore

/// Records on their way to a client: whole messages, one after the other.
package struct RecordQueue: Sendable {
    private struct Block {
        var bytes: ByteBuffer
        var count: Int
    }
    private var blocks = CircularBuffer<Block>(initialCapacity: 1)
    package private(set) var byteCount = 0

    package init() {}

    package var isEmpty: Bool { blocks.isEmpty }

    package mutating func append(_ bytes: ByteBuffer, count: Int) {
        if count == 0 { return }
        blocks.append(Block(bytes: bytes, count: count))
        byteCount += bytes.readableBytes
    }

    package mutating func append(_ other: RecordQueue) {
        blocks.append(contentsOf: other.blocks)
        byteCount += other.byteCount
    }

    /// Takes some records from the front, whole blocks as they are. Returns how many there were.
    package mutating func take(_ maximum: Int, into output: (ByteBuffer) -> Void) -> Int {
        var count = 0
        while count < maximum, var block = blocks.popFirst() {
            var bytes = block.bytes
            if block.count > maximum - count {
                bytes = Self.split(&block.bytes, after: maximum - count)
                block.count -= maximum - count
                blocks.prepend(block)
                count = maximum
            } else {
                count += block.count
            }
            byteCount -= bytes.readableBytes
            output(bytes)
        }
        return count
    }

    package mutating func removeAll() { self = RecordQueue() }

    /// Takes the first messages off a block.
    private static func split(_ bytes: inout ByteBuffer, after count: Int) -> ByteBuffer {
        var end = bytes.readerIndex
        for _ in 0..<count {
            // A message ends with a chunk without content.
            while let length = bytes.getInteger(at: end, as: UInt16.self) {
                end += 2 + Int(length)
                if length == 0 { break }
            }
        }
        return bytes.readSlice(length: end - bytes.readerIndex) ?? ByteBuffer()
    }
}
