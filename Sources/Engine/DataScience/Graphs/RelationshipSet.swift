internal import GraphAlgorithms
internal import GraphModel

/// The relationships of one type, in a fixed order. An undirected one is there once, and counts twice.
struct RelationshipSet: Sendable {
    enum Ends: Sendable {
        case lists(sources: Buffer<NodeIndex>, targets: Buffer<NodeIndex>)
        /// The targets of each source. They may lie in the files of the store.
        case rows(Rows)
    }

    struct Property: Sendable {
        let name: String
        /// NaN where it is missing.
        let values: Buffer<Double>
    }

    let ends: Ends
    let properties: [Property]
    var isUndirected: Bool

    var count: Int {
        switch ends {
        case .lists(let sources, _): sources.count
        case .rows(let rows): rows.entryCount
        }
    }

    func values(of name: String) -> Buffer<Double>? { properties.first { codeUnitsEqual($0.name, name) }?.values }

    /// Rows are copied.
    func lists(_ job: Job) throws(GraphError) -> (sources: Buffer<NodeIndex>, targets: Buffer<NodeIndex>) {
        if case .lists(let sources, let targets) = ends { return (sources, targets) }
        let sources: Buffer<NodeIndex> = try job.buffer(uninitializedCount: count)
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: count)
        let oneWay = RelationshipSet(ends: ends, properties: [], isUndirected: false)
        _ = try oneWay.forEachDirection(job) { source, target, place in
            sources[place] = source
            targets[place] = target
            return true
        }
        return (sources, targets)
    }

    func topology(nodeCount: Int, weight: String?, _ job: Job) throws(GraphError) -> Topology {
        let weights = weight.flatMap(values)
        return switch ends {
        case .rows(let rows): try Topology(rows, weights: weights, isUndirected: isUndirected, job)
        case .lists(let sources, let targets):
            try Topology(
                nodeCount: nodeCount, sources: sources, targets: targets, weights: weights, isUndirected: isUndirected,
                job)
        }
    }

    /// Calls `body` for each direction of each relationship, until it returns false. Returns false then.
    func forEachDirection(
        _ job: Job, _ body: (_ source: NodeIndex, _ target: NodeIndex, _ place: Int) throws(GraphError) -> Bool
    ) throws(GraphError) -> Bool {
        var place = 0
        func visit(_ source: NodeIndex, _ target: NodeIndex) throws(GraphError) -> Bool {
            defer { place += 1 }
            try job.step()
            guard try body(source, target, place) else { return false }
            return isUndirected ? try body(target, source, place) : true
        }
        switch ends {
        case .lists(let sources, let targets):
            for (source, target) in zip(sources, targets) where try !visit(source, target) { return false }
        case .rows(let rows):
            for source in 0..<NodeIndex(rows.nodeCount) {
                for target in rows[source].targets where try !visit(source, target) { return false }
            }
        }
        return true
    }
}

extension Value {
    /// NaN for null.
    func asWeight(named name: String) throws(GraphError) -> Double {
        if let weight = asDouble { return weight }
        if isNull { return .nan }
        throw GraphError(
            .argumentError,
            "the relationship property `\(name)` has a value of type \(kindName): only numbers can be projected")
    }
}

/// Makes a ``RelationshipSet``.
final class RelationshipSetBuilder {
    private let job: Job
    private var sources: GrowingBuffer<NodeIndex>
    private var targets: GrowingBuffer<NodeIndex>
    private var names: [String] = []
    private var columns: [GrowingBuffer<Double>] = []

    init(_ job: Job) throws(GraphError) {
        self.job = job
        sources = try GrowingBuffer(job)
        targets = try GrowingBuffer(job)
    }

    /// The number of a property, which is added if it is new.
    func property(named name: String) throws(GraphError) -> Int {
        if let number = names.firstIndex(where: { codeUnitsEqual($0, name) }) { return number }
        try GraphManifest.requireRoom(forName: name, after: names.count)
        names.append(name)
        columns.append(try GrowingBuffer(job))
        return names.count - 1
    }

    @inline(__always)
    func add(from source: NodeIndex, to target: NodeIndex) throws(GraphError) {
        try sources.append(source)
        try targets.append(target)
    }

    /// Gives the last relationship a property that it does not have yet.
    func set(_ value: Double, ofProperty number: Int) throws(GraphError) {
        try fill(number, to: sources.count - 1)
        try columns[number].append(value)
    }

    /// The same for a value of a query. Null leaves it missing.
    func set(_ value: Value, ofProperty number: Int) throws(GraphError) {
        if !value.isNull { try set(try value.asWeight(named: names[number]), ofProperty: number) }
    }

    func finished(isUndirected: Bool) throws(GraphError) -> RelationshipSet {
        var properties: [RelationshipSet.Property] = []
        for (number, name) in names.enumerated() {
            try fill(number, to: sources.count)
            properties.append(RelationshipSet.Property(name: name, values: try columns[number].finished()))
        }
        return RelationshipSet(
            ends: .lists(sources: try sources.finished(), targets: try targets.finished()), properties: properties,
            isUndirected: isUndirected)
    }

    private func fill(_ number: Int, to count: Int) throws(GraphError) {
        while columns[number].count < count { try columns[number].append(.nan) }
    }
}
