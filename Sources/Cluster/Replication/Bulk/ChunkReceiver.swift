internal import GraphModel

/// Collects the chunks of large frames. They may come in any order, and more than once.
struct ChunkReceiver {
    struct Key: Hashable {
        let member: MemberID
        let transfer: UInt64
    }

    private struct Assembly {
        let count: Int
        var chunks: [Int: [UInt8]] = [:]
        var receivedCount = 0
        var isDelivered = false
        var heardAt: Instant
    }

    /// Delivered ones stay for a while, because the reply may get lost.
    private var assemblies: [Key: Assembly] = [:]
    /// Frames that have all their chunks, in order.
    private var complete: [Key] = []

    mutating func accept(_ chunk: Chunk, from member: MemberID, now: Instant) -> ChunkReply {
        let key = Key(member: member, transfer: chunk.transfer)
        var assembly = assemblies.removeValue(forKey: key) ?? Assembly(count: chunk.count, heardAt: now)
        assembly.heardAt = now
        if assembly.receivedCount..<assembly.count ~= chunk.index {
            assembly.chunks[chunk.index] = chunk.bytes
            while assembly.chunks[assembly.receivedCount] != nil { assembly.receivedCount += 1 }
            if assembly.receivedCount == assembly.count { complete.append(key) }
        }
        assemblies[key] = assembly
        return ChunkReply(
            transfer: chunk.transfer, receivedCount: assembly.receivedCount, isDelivered: assembly.isDelivered,
            sentAt: chunk.sentAt)
    }

    /// The parts of the next frame that is complete.
    mutating func takeFrame() -> (key: Key, parts: [[UInt8]])? {
        while !complete.isEmpty {
            let key = complete.removeFirst()
            guard let assembly = assemblies[key], assembly.receivedCount == assembly.count else { continue }
            assemblies[key]?.chunks = [:]
            return (key, (0..<assembly.count).compactMap { assembly.chunks[$0] })
        }
        return nil
    }

    mutating func markDelivered(_ key: Key, now: Instant) -> ChunkReply {
        assemblies[key]?.isDelivered = true
        return ChunkReply(transfer: key.transfer, receivedCount: 0, isDelivered: true, sentAt: now)
    }

    mutating func forget(silentFor time: Milliseconds, now: Instant) {
        if !assemblies.isEmpty { assemblies = assemblies.filter { now < $0.value.heardAt + time } }
    }
}
