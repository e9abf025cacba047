package import GraphModel
internal import Replication
internal import Storage
internal import Synchronization

/// A large commit that a script has begun.
package final class LargeWrite: Sendable {
    fileprivate let answer = Mutex<Result<TransactionID, GraphError>?>(nil)

    package var hasEnded: Bool { answer.withLock { $0 != nil } }
    package var isCommitted: Bool { hasEnded && errorCode == nil }

    package var error: GraphError? { if case .failure(let error) = answer.withLock({ $0 }) { error } else { nil } }
    package var errorCode: ErrorCode? { error?.code }
}

extension SimulatedCluster {
    /// Gives a long string to a new node, or to the one with the clients' counter. It does not wait.
    package func beginLargeWrite(at member: Int, byteCount: Int, toCounter: Bool = false) throws -> LargeWrite {
        let node = nodes[member - 1]
        guard let engine = node.engine, let transaction = engine.store?.beginWrite(engine.reserve) else {
            throw GraphError(.unavailable, "member \(member) has no store")
        }
        let text = Value.string(String(repeating: "x", count: byteCount))
        try transaction.setProperty("text", to: text, ofNode: toCounter ? NodeID(0) : try transaction.createNode())
        let write = LargeWrite()
        engine.commit(try transaction.finish(), now: node.now) { result in write.answer.withLock { $0 = result } }
        settle(node)
        return write
    }

    /// Waits up to two minutes. Returns the longest time in which no other client has committed, in milliseconds.
    @discardableResult
    package func awaitEnd(of write: LargeWrite) -> UInt64 {
        let step: UInt64 = 50
        var pause: UInt64 = 0
        var longest: UInt64 = 0
        for _ in 0..<120_000 / step where !write.hasEnded {
            let before = committedCount
            advance(milliseconds: step)
            pause = committedCount == before ? pause + step : 0
            longest = max(longest, pause)
        }
        return longest
    }

    /// For each member, how many entries its present store has applied by their prepared layers.
    package var splicedCounts: [Int] { members.map { $0.engine?.store?.waitingLayers.splicedCount ?? 0 } }

    package func hasStagedDraft(_ member: Int) -> Bool { nodes[member - 1].engine?.hasStagedDraft ?? false }
}
