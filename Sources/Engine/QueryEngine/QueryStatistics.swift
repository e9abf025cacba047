/// The changes that a query made, and the plan for EXPLAIN and PROFILE.
public struct QueryStatistics: Sendable, Equatable {
    public var nodesCreated = 0
    public var nodesDeleted = 0
    public var relationshipsCreated = 0
    public var relationshipsDeleted = 0
    /// Counts every assignment, and every removal of an existing property.
    public var propertiesSet = 0
    public var labelsAdded = 0
    public var labelsRemoved = 0
    public var indexesAdded = 0
    public var indexesRemoved = 0
    public var constraintsAdded = 0
    public var constraintsRemoved = 0

    /// The plan, for EXPLAIN and PROFILE. After PROFILE it has the figures of each operator.
    public var plan: PlanDescription?

    /// What procedures and functions have told the client while they ran, each text once.
    package private(set) var warnings: [String] = []
    private static let warningCountMaximum = 16
    /// After EXPLAIN, the parameters without which the query could not have run.
    var missingParameters: [String] = []
    /// Why a command with IF EXISTS or IF NOT EXISTS has changed nothing.
    var reasonForNoChange: QueryNotification.Subject?

    public init() {}

    mutating func warn(_ description: String) {
        if warnings.count < Self.warningCountMaximum, !warnings.contains(description) { warnings.append(description) }
    }

    /// Adds the changes of another part of the same query.
    mutating func add(_ other: QueryStatistics) {
        for count in [
            \QueryStatistics.nodesCreated, \.nodesDeleted, \.relationshipsCreated, \.relationshipsDeleted,
            \.propertiesSet, \.labelsAdded, \.labelsRemoved, \.indexesAdded, \.indexesRemoved, \.constraintsAdded,
            \.constraintsRemoved,
        ] {
            self[keyPath: count] += other[keyPath: count]
        }
        for warning in other.warnings { warn(warning) }
    }

    /// By Neo4j's names.
    package var counts: [(name: String, count: Int)] {
        [
            ("nodesCreated", nodesCreated), ("nodesDeleted", nodesDeleted),
            ("relationshipsCreated", relationshipsCreated), ("relationshipsDeleted", relationshipsDeleted),
            ("propertiesSet", propertiesSet), ("labelsAdded", labelsAdded), ("labelsRemoved", labelsRemoved),
            ("indexesAdded", indexesAdded), ("indexesRemoved", indexesRemoved), ("constraintsAdded", constraintsAdded),
            ("constraintsRemoved", constraintsRemoved),
        ]
    }

    public var containsUpdates: Bool {
        var changes = self
        changes.plan = nil
        changes.warnings = []
        changes.missingParameters = []
        changes.reasonForNoChange = nil
        return changes != QueryStatistics()
    }
}
