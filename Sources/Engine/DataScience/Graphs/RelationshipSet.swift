internal import GraphAlgorithms
internal import GraphModel

/// The relationships of one type, as parallel lists. An undirected one is there once, and counts twice.
struct RelationshipSet: Sendable {
    struct Property: Sendable {
        let name: String
        /// NaN where it is missing.
        let values: Buffer<Double>
    }

    let sources: Buffer<NodeIndex>
    let targets: Buffer<NodeIndex>
    let properties: [Property]
    var isUndirected: Bool

    func values(of name: String) -> Buffer<Double>? { properties.first { codeUnitsEqual($0.name, name) }?.values }

    /// Calls `body` for each direction of each relationship, until it returns false. Returns false then.
    func forEachDirection(
        _ job: Job, _ body: (_ source: NodeIndex, _ target: NodeIndex, _ place: Int) throws(GraphError) -> Bool
    ) throws(GraphError) -> Bool {
        for place in sources.indices {
            try job.step()
            guard try body(sources[place], targets[place], place) else { return false }
            if isUndirected, try !body(targets[place], sources[place], place) { return false }
        }
        return true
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
        if value.isNull { return }
        guard let weight = value.asDouble else {
            throw GraphError(
                .argumentError,
                "the relationship property `\(names[number])` has a value of type \(value.kindName): only numbers can be projected"
            )
        }
        try set(weight, ofProperty: number)
    }

    func finished(isUndirected: Bool) throws(GraphError) -> RelationshipSet {
        var properties: [RelationshipSet.Property] = []
        for (number, name) in names.enumerated() {
            try fill(number, to: sources.count)
            properties.append(RelationshipSet.Property(name: name, values: try columns[number].finished()))
        }
        return RelationshipSet(
            sources: try sources.finished(), targets: try targets.finished(), properties: properties,
            isUndirected: isUndirected)
    }

    private func fill(_ number: Int, to count: Int) throws(GraphError) {
        while columns[number].count < count { try columns[number].append(.nan) }
    }
}
