/// Some nodes and relationships as they were at one moment, in memory, for an ``Algorithm``.
///
/// It is a name in the catalog that the procedures `gds.*` use, so Cypher and other members of a cluster see the same graph.
/// It stays until ``drop()``, or until the database closes or gets another master.
public struct NamedGraph: Sendable {
    public enum Orientation: String, Sendable {
        case natural = "NATURAL"
        case reverse = "REVERSE"
        case undirected = "UNDIRECTED"
    }

    /// What a graph takes of the database.
    public struct Projection: Sendable {
        /// `*` stands for all, here and in `types`.
        public var labels: [String]
        public var types: [String]
        public var orientation: Orientation
        public var nodeProperties: [String]
        public var relationshipProperties: [String]

        public init(
            labels: [String] = ["*"], types: [String] = ["*"], orientation: Orientation = .natural,
            nodeProperties: [String] = [], relationshipProperties: [String] = []
        ) {
            self.labels = labels
            self.types = types
            self.orientation = orientation
            self.nodeProperties = nodeProperties
            self.relationshipProperties = relationshipProperties
        }

        fileprivate func query(for name: String) -> CypherQuery {
            let details: Value = .map(["orientation": .string(orientation.rawValue)])
            let typeMap: Value = .map(MapValue(types.map { ($0, details) }))
            let options = ["nodeProperties": nodeProperties, "relationshipProperties": relationshipProperties]
            return "CALL gds.graph.project(\(name), \(labels), \(typeMap), \(options)) YIELD nodeCount"
        }
    }

    public let name: String
    fileprivate let database: GraphDatabase

    /// Runs an algorithm, and returns all of its results.
    @available(*, noasync, message: "blocks its thread: use the async run")
    public func run<Element>(_ algorithm: Algorithm<Element>) throws(GraphError) -> [Element] {
        try database.execute(algorithm.streamQuery(on: name)).rows.map(algorithm.decode)
    }

    /// The same on a thread of the database.
    public func run<Element>(_ algorithm: Algorithm<Element>) async throws(GraphError) -> [Element] {
        try await database.execute(algorithm.streamQuery(on: name)).rows.map(algorithm.decode)
    }

    /// Runs an algorithm, and keeps its value for each node. Returns the number of these values.
    @available(*, noasync, message: "blocks its thread: use the async run")
    @discardableResult
    public func run<Score>(_ algorithm: Algorithm<NodeValue<Score>>, into target: Target) throws(GraphError) -> Int {
        try database.execute(algorithm.query(on: name, into: target)).single()
    }

    /// The same on a thread of the database.
    @discardableResult
    public func run<Score>(_ algorithm: Algorithm<NodeValue<Score>>, into target: Target) async throws(GraphError)
        -> Int
    {
        try await database.execute(algorithm.query(on: name, into: target)).single()
    }

    /// Where the values of an algorithm are kept.
    public enum Target: Sendable {
        /// In the named graph, for further algorithms.
        case graph(property: String)
        /// In the nodes of the database. They are committed in batches.
        case database(property: String)
    }

    /// Frees its memory.
    @available(*, noasync, message: "blocks its thread: use the async drop")
    public func drop() throws(GraphError) { try database.execute(dropQuery) }

    /// The same on a thread of the database.
    public func drop() async throws(GraphError) { try await database.execute(dropQuery) }

    private var dropQuery: CypherQuery { "CALL gds.graph.drop(\(name)) YIELD graphName" }
}

extension GraphDatabase {
    /// Makes a named graph.
    ///
    /// - Throws: `.procedureCallFailed` if the name is taken, or the database lacks a label, type or property.
    @available(*, noasync, message: "blocks its thread: use the async project")
    public func project(_ name: String, _ projection: NamedGraph.Projection = NamedGraph.Projection())
        throws(GraphError) -> NamedGraph
    {
        try execute(projection.query(for: name))
        return graph(named: name)
    }

    /// The same on a thread of the database.
    public func project(_ name: String, _ projection: NamedGraph.Projection = NamedGraph.Projection())
        async throws(GraphError) -> NamedGraph
    {
        try await execute(projection.query(for: name))
        return graph(named: name)
    }

    /// One that has been projected before, also by Cypher. If there is none, its first use throws.
    public func graph(named name: String) -> NamedGraph { NamedGraph(name: name, database: self) }
}
