internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Communities that a node property gives.
struct Seeds {
    /// A node without one has ``NodeColumn/missingInteger``.
    let values: Buffer<Int64>
    /// For each node the first one with its value. A node without a value is alone.
    let leaders: Buffer<NodeIndex>
    /// Above all values.
    private let firstFreeID: Int64

    init(_ property: String, _ run: Run) throws(GraphError) {
        guard let values = try Self.integers(try run.column(property, mayLack: true), run.job),
            values.allSatisfy({ $0 == NodeColumn.missingInteger || (0..<1 << 62).contains($0) })
        else {
            throw GraphError(
                .argumentError, "the node property `\(property)` must have integers from 0 to 2^62 to name communities")
        }
        let order = try run.job.buffer(count: values.count) { NodeIndex($0) }
        var sorted = order.stretch(order.indices)
        sorted.sort { (values[$0], $0) < (values[$1], $1) }
        leaders = try run.job.buffer(count: values.count) { NodeIndex($0) }
        for (before, node) in zip(order, order.dropFirst()) where values[node] >= 0 && values[node] == values[before] {
            leaders[node] = leaders[before]
        }
        self.values = values
        firstFreeID = max(0, (values.max() ?? -1) + 1)
    }

    /// A property that no node has is one of floats.
    private static func integers(_ column: NodeColumn, _ job: Job) throws(GraphError) -> Buffer<Int64>? {
        if case .integers(let values) = column { return values }
        guard case .floats(let numbers) = column, numbers.allSatisfy({ $0.isNaN || Int64(exactly: $0) != nil }) else {
            return nil
        }
        return try job.buffer(count: numbers.count) { Int64(exactly: numbers[$0]) ?? NodeColumn.missingInteger }
    }

    /// For a community that has the index of a leader.
    func id(ofLeader leader: NodeIndex) -> Int64 { values[leader] >= 0 ? values[leader] : firstFreeID + Int64(leader) }

    /// An id for each community: the least value of its nodes. Of several communities with the same, the first gets it.
    func ids(of communities: Buffer<NodeIndex>, _ job: Job) throws(GraphError) -> Buffer<Int64> {
        let best = try job.buffer(repeating: NodeIndex.none, count: values.count)
        for (node, community) in communities.enumerated() where values[node] >= 0 {
            if best[community] == .none || values[node] < values[best[community]] { best[community] = leaders[node] }
        }
        let isTaken = try job.buffer(repeating: false, count: values.count)
        return try job.buffer(count: values.count) { community in
            let leader = best[community]
            let isFree = leader != .none && !exchange(&isTaken[leader], with: true)
            return isFree ? values[leader] : firstFreeID + Int64(community)
        }
    }
}

/// The options of an algorithm that divides the nodes, and what becomes of its result.
struct Partition {
    enum Noun: String {
        case community, component

        var statistics: [Field] { Field.list(["\(rawValue)Count": .integer, "\(rawValue)Distribution": .map]) }
    }

    /// Seeds, sizes and ids.
    static let byteCountPerNode: Int = 72

    private let noun: Noun
    private let seedProperty: String?
    private let hasConsecutiveIDs: Bool
    private let sizeMinimum: Int

    init(_ noun: Noun, _ options: Configuration, _ mode: Mode, takesSeeds: Bool = true) throws(GraphError) {
        self.noun = noun
        seedProperty = takesSeeds ? try options.string("seedProperty") : nil
        hasConsecutiveIDs = try options.boolean("consecutiveIds", false)
        let sizeKey = noun == .community ? "minCommunitySize" : "minComponentSize"
        let sizes: ClosedRange<Int> = (noun == .community ? 1 : 0) ... .max
        sizeMinimum = mode == .stream || mode == .write ? try options.integer(sizeKey, 1, in: sizes) : 1
        if seedProperty != nil, hasConsecutiveIDs {
            throw GraphError(.argumentError, "seedProperty and consecutiveIds both choose the ids: leave one out")
        }
    }

    func seeds(_ run: Run) throws(GraphError) -> Seeds? {
        try seedProperty.map { property throws(GraphError) in try Seeds(property, run) }
    }

    /// Reports the statistics, and returns the id of each node's community. It is missing where that is too small.
    ///
    /// - Parameter names: an id for each community; nil for its index.
    func ids(of communities: Buffer<NodeIndex>, named names: Buffer<Int64>?, _ run: Run) throws(GraphError) -> Buffer<
        Int64
    > {
        let sizes = try run.job.buffer(repeating: NodeIndex(0), count: communities.count)
        let ranks: Buffer<NodeIndex> = try run.job.buffer(uninitializedCount: communities.count)
        var count = 0
        for community in communities {
            if sizes[community] == 0 {
                ranks[community] = NodeIndex(count)
                count += 1
            }
            sizes[community] += 1
        }
        run.report("\(noun.rawValue)Count", .count(count))
        try run.report("\(noun.rawValue)Distribution", .sizes) { () throws(GraphError) in
            let found: Buffer<Double> = try run.job.buffer(uninitializedCount: count)
            for community in sizes.indices where sizes[community] > 0 {
                found[ranks[community]] = Double(sizes[community])
            }
            return found
        }
        return try run.job.buffer(count: communities.count) { node in
            let community = communities[node]
            if sizes[community] < sizeMinimum { return NodeColumn.missingInteger }
            return names?[community] ?? Int64(hasConsecutiveIDs ? ranks[community] : community)
        }
    }

    /// A property that has given the seeds is written only where it changes.
    func give(_ ids: Buffer<Int64>, after seeds: Seeds?, _ run: Run) throws(GraphError) {
        guard let seeds, seedProperty == run.madeProperty else { return try run.give(.integers(ids)) }
        try run.give(.integers(ids)) { ids[$0] != seeds.values[$0] }
    }
}
