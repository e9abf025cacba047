internal import GraphModel

/// Sums weights by community, for the relationships of one node. Emptying it costs only as much as was added.
struct WeightTally: Sendable {
    /// 0 for a community that is not listed.
    private let sums: Buffer<Double>
    private var listed: Stack<NodeIndex>

    init(communityCount: Int, _ job: Job) throws(GraphError) {
        sums = try job.buffer(repeating: 0, count: communityCount)
        listed = try Stack(capacity: communityCount, job)
    }

    @inline(__always)
    subscript(community: NodeIndex) -> Double { sums[community] }

    /// - Parameter weight: not negative.
    @inline(__always)
    mutating func add(_ weight: Double, to community: NodeIndex) {
        let before = sums[community]
        listed.push(community, if: before == 0 && weight > 0)
        sums[community] = before + weight
    }

    /// Hands over the sums above 0, in the order of their first weights, and forgets them.
    @inline(__always)
    mutating func drain(_ body: (_ community: NodeIndex, _ sum: Double) -> Void) {
        for place in listed.indices { body(listed[place], exchange(&sums[listed[place]], with: 0)) }
        listed.removeAll()
    }
}
