internal import GraphModel
internal import NIOCore

/// A whole message of a client that is not decoded yet.
struct ReceivedMessage: Sendable {
    let bytes: ByteBuffer
    /// What the bytes have of the budget.
    let memory: MemoryReservation?

    /// Whether decoding it takes more than a few milliseconds.
    var isLarge: Bool { bytes.readableBytes > 256 << 10 }

    func event(_ version: BoltVersion, usesUTC: Bool, in budget: MemoryBudget) -> BoltSession.Event {
        defer { memory?.force(to: 0) }
        do throws(GraphError) {
            return .received(
                try BoltRequest(bytes, version, usesUTC: usesUTC, in: budget), byteCount: bytes.readableBytes)
        } catch {
            return BoltSession.Event(unreadable: error)
        }
    }
}

extension BoltSession.Event {
    init(unreadable error: GraphError) {
        self = error.code == .invalidRequest ? .receivedMalformed(error) : .receivedInvalid(error)
    }
}
