internal import GraphModel

/// The body of a request, which reserves its memory before it grows.
struct RequestBody: Sendable {
    /// Shorter bodies are not counted: even as a value they take less than a granule of the budget.
    private static let countedByteCountMinimum = 4 << 10

    private(set) var bytes: [UInt8] = []
    private(set) var memory: MemoryReservation?
    let budget: MemoryBudget

    init(in budget: MemoryBudget) { self.budget = budget }

    /// Throws `.memoryBudget` when there is no room.
    ///
    /// - Parameter expectedCount: the length that the client has announced, or 0. It may never send so much.
    mutating func append(_ more: some Collection<UInt8>, expectedCount: Int = 0) throws(GraphError) {
        let count = bytes.count + more.count
        if count > bytes.capacity {
            let doubled = max(count, 2 * bytes.capacity)
            try grow(to: expectedCount >= count ? min(doubled, expectedCount) : doubled)
        }
        bytes.append(contentsOf: more)
    }

    private mutating func grow(to capacity: Int) throws(GraphError) {
        if memory == nil, capacity >= Self.countedByteCountMinimum { memory = MemoryReservation(.requests, in: budget) }
        try memory?.resize(to: bytes.capacity + capacity)
        bytes.reserveCapacity(capacity)
        memory?.force(to: capacity)
    }
}
