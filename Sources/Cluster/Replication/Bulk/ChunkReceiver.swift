internal import GraphModel

/// Collects the chunks of large frames. They may come in any order, and more than once.
struct ChunkReceiver {
    struct Key: Hashable {
        let member: MemberID
        let transfer: UInt64
    }

    private struct Assembly {
        let count: Int
        /// The first ``receivedCount`` chunks.
        var frame: [UInt8] = []
        /// Chunks that have overtaken another one.
        var early: [Int: [UInt8]] = [:]
        var receivedCount = 0
        var isDelivered = false
        var heardAt: Instant

        mutating func append(_ bytes: [UInt8]) {
            // Growing further would copy much on the engine's thread. All chunks but the last have one size.
            if frame.count >= trustedByteCount, frame.count + bytes.count > frame.capacity {
                let expected = count * (frame.count / receivedCount)
                frame.reserveCapacity(min(expected, frame.count * growthMaximum))
            }
            frame += bytes
            receivedCount += 1
        }
    }

    /// Once so much of a frame has come, the sender's number of chunks is believed, up to ``growthMaximum`` times that.
    private static let trustedByteCount = 4 << 20
    private static let growthMaximum = 256

    /// Delivered ones stay for a while, because the reply may get lost.
    private var assemblies: [Key: Assembly] = [:]
    /// Frames that have all their chunks, in order.
    private var complete: [Key] = []

    mutating func accept(_ chunk: Chunk, from member: MemberID, now: Instant) -> ChunkReply {
        let key = Key(member: member, transfer: chunk.transfer)
        var assembly = assemblies.removeValue(forKey: key) ?? Assembly(count: chunk.count, heardAt: now)
        assembly.heardAt = now
        if assembly.receivedCount..<assembly.count ~= chunk.index {
            assembly.early[chunk.index] = chunk.bytes
            while let bytes = assembly.early.removeValue(forKey: assembly.receivedCount) { assembly.append(bytes) }
            if assembly.receivedCount == assembly.count { complete.append(key) }
        }
        assemblies[key] = assembly
        return ChunkReply(
            transfer: chunk.transfer, receivedCount: assembly.receivedCount, isDelivered: assembly.isDelivered,
            sentAt: chunk.sentAt)
    }

    /// The next frame that is complete.
    mutating func takeFrame() -> (key: Key, bytes: [UInt8])? {
        while !complete.isEmpty {
            let key = complete.removeFirst()
            guard let assembly = assemblies[key], assembly.receivedCount == assembly.count else { continue }
            assemblies[key]?.frame = []
            return (key, assembly.frame)
        }
        return nil
    }

    /// Whether a frame has all its chunks, and has not been handled yet.
    func isPending(_ key: Key) -> Bool {
        assemblies[key].map { $0.receivedCount == $0.count && !$0.isDelivered } ?? false
    }

    mutating func forget(_ key: Key) { assemblies[key] = nil }

    mutating func markDelivered(_ key: Key, now: Instant) -> ChunkReply {
        assemblies[key]?.isDelivered = true
        return ChunkReply(transfer: key.transfer, receivedCount: 0, isDelivered: true, sentAt: now)
    }

    mutating func forget(silentFor time: Milliseconds, now: Instant) {
        if !assemblies.isEmpty { assemblies = assemblies.filter { now < $0.value.heardAt + time } }
    }
}
