package import GraphModel

/// Communities that may overlap, by speaker-listener label propagation (Xie, Szymanski and Liu, 2011). Weights are not read.
///
/// 1. Each node has a memory, at first only of its own label.
/// 2. In each iteration a node hears one random label from the memory of each outgoing neighbour, and remembers the most
///    frequent one. Chance decides a tie.
/// 3. A node belongs to the labels that fill a given share of its memory, and in any case to the most frequent one.
package struct SpeakerListener: Sendable {
    package var iterationCount: Int = 20
    package var shareMinimum: Double = 0.2
    package var seed: UInt64 = 0

    package init() {}

    /// For each node its communities, in rising order.
    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Lists<Int64> {
        try require(iterationCount, in: 1...Int(Int32.max), "maxIterations", is: "from 1 to \(Int32.max)")
        try require(shareMinimum, in: 0...1, "minAssociationStrength", is: "from 0 to 1")
        let nodeCount = graph.nodeCount
        let length = iterationCount + 1
        try job.begin("Speaker-listener label propagation", stepCount: nodeCount * length)
        let memories: Buffer<NodeIndex> = try job.buffer(uninitializedCount: nodeCount * length)
        for node in 0..<nodeCount { memories[node * length] = NodeIndex(node) }
        var heard = try WeightTally(communityCount: nodeCount, job)
        var random = SplitMix(seed: seed)
        for iteration in 1...iterationCount {
            for node in 0..<nodeCount {
                for speaker in graph.outgoing[node].targets {
                    heard.add(1, to: memories[Int(speaker) * length + random.number(below: iteration)])
                }
                var best = (label: NodeIndex(node), rank: 0.0)
                heard.drain { label, count in
                    let rank = count + random.fraction()
                    if rank > best.rank { best = (label, rank) }
                }
                memories[node * length + iteration] = best.label
                try job.step()
            }
            try job.step()
        }
        return try communities(in: memories, length: length, &heard, job)
    }

    private func communities(in memories: Buffer<NodeIndex>, length: Int, _ counts: inout WeightTally, _ job: Job)
        throws(GraphError) -> Lists<Int64>
    {
        let nodeCount = memories.count / length
        let starts = try job.buffer(repeating: 0, count: nodeCount + 1)
        // The kept labels move to the front of all memories. None lands on one that has not been read.
        var keptCount = 0
        for node in 0..<nodeCount {
            let memory = memories.stretch(node * length..<(node + 1) * length)
            for label in memory { counts.add(1, to: label) }
            let greatestCount = memory.reduce(0) { max($0, counts[$1]) }
            let countMinimum = min(greatestCount, shareMinimum * Double(length))
            counts.drain { label, count in
                guard count >= countMinimum else { return }
                memories[keptCount] = label
                keptCount += 1
            }
            var kept = memories.stretch(starts[node]..<keptCount)
            kept.sort()
            starts[node + 1] = keptCount
            try job.step()
        }
        return Lists(starts: starts, elements: try job.buffer(count: keptCount) { Int64(memories[$0]) })
    }
}
