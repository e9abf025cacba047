internal import GraphModel

/// Compares a node with others in batches, so that their features can be fetched from memory ahead of their turn. Each
/// thread has its own.
struct Candidates: Sendable {
    private static let batchSize: Int = 256

    private let features: [Feature]
    private let matches: BestMatches
    private var waiting: Stack<NodeIndex>
    private let sums: Buffer<Double>
    private(set) var comparisonCount: Int = 0
    /// How many have entered the matches.
    private(set) var changeCount: Int = 0

    init(_ features: [Feature], _ matches: BestMatches, _ job: Job) throws(GraphError) {
        self.features = features
        self.matches = matches
        waiting = try Stack(capacity: Self.batchSize, job)
        sums = try job.buffer(uninitializedCount: Self.batchSize)
    }

    /// Call ``offerAll(to:)`` before the turn of the next node.
    @inline(__always)
    mutating func add(_ other: NodeIndex, for node: Int, if isWanted: Bool) {
        waiting.push(other, if: isWanted)
        if waiting.count == Self.batchSize { offerAll(to: node) }
    }

    mutating func offerAll(to node: Int) {
        let others = UnsafeBufferPointer(waiting.elements.stretch(waiting.indices))
        let scores = sums.stretch(waiting.indices)
        scores.update(repeating: 0)
        for feature in features { feature.addSimilarities(of: node, to: others, into: scores) }
        let featureCount = Double(features.count)
        for place in others.indices where matches.offer(others[place], score: scores[place] / featureCount, to: node) {
            changeCount += 1
        }
        comparisonCount += others.count
        waiting.removeAll()
    }
}
