internal import GraphModel

extension Rows {
    private struct Entry {
        let source: NodeIndex
        let target: NodeIndex
        let weight: Double
    }

    /// So many entries wait for their memory at the same time.
    private static var batchCount: Int { 64 }

    /// Sorts entries into rows by counting them first. Each row keeps the order of its entries.
    ///
    /// - Parameter forEachEntry: is called twice, and must hand over the same entries. Their nodes are below `nodeCount`.
    @inline(__always)
    init(
        nodeCount: Int, isWeighted: Bool, _ job: Job,
        forEachEntry: ((_ source: NodeIndex, _ target: NodeIndex, _ weight: Double) -> Void) throws(GraphError) -> Void
    ) throws(GraphError) {
        // A node's count is kept two places on. The sums make that the start of its row one place on, and filling the row
        // moves that to its end, which is the start of the next.
        let starts = try job.buffer(repeating: 0, count: nodeCount + 2)
        let batch: Buffer<Entry> = try job.buffer(uninitializedCount: Self.batchCount)
        var waitingCount = 0
        @inline(__always) func addToBatch(_ entry: Entry, whenFull work: () -> Void) {
            starts.prefetch(entry.source + 1)
            batch[waitingCount] = entry
            waitingCount += 1
            if waitingCount == Self.batchCount { work() }
        }

        @inline(__always) func countBatch() {
            for number in 0..<waitingCount { starts[Int(batch[number].source) + 2] += 1 }
            waitingCount = 0
        }
        try forEachEntry { addToBatch(Entry(source: $0, target: $1, weight: $2), whenFull: countBatch) }
        countBatch()
        for place in 1..<starts.count { starts[place] += starts[place - 1] }

        let entryCount = starts[nodeCount + 1]
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: entryCount)
        let weights: Buffer<Double> = try job.buffer(uninitializedCount: isWeighted ? entryCount : 0)
        let places: Buffer<Int> = try job.buffer(uninitializedCount: Self.batchCount)
        @inline(__always) func placeBatch() {
            for number in 0..<waitingCount {
                let row = Int(batch[number].source) + 1
                let place = starts[row]
                starts[row] = place + 1
                places[number] = place
                targets.prefetch(at: place)
                if isWeighted { weights.prefetch(at: place) }
            }
            for number in 0..<waitingCount {
                targets[places[number]] = batch[number].target
                if isWeighted { weights[places[number]] = batch[number].weight }
            }
            waitingCount = 0
        }
        try forEachEntry { addToBatch(Entry(source: $0, target: $1, weight: $2), whenFull: placeBatch) }
        placeBatch()

        invariant(starts[nodeCount] == entryCount, "the second pass had other entries than the first")
        try self.init(starts: starts.cut(to: nodeCount + 1), targets: targets, weights: isWeighted ? weights : nil, job)
    }
}
