/// The two languages that queries can be written in. They have different grammars but the same syntax tree. Everything
/// in which they also differ when a query runs is decided by the properties of this type.
public enum Dialect: String, Sendable, Hashable {
    /// Cypher 1.8, the language of the Neo4j 1.8 manual.
    case cypher18 = "1.8"
    /// openCypher 9.
    case cypher9 = "9"

    /// Whether reading a property that a node does not have is an error, as in 1.8, or gives null.
    public var missingPropertyIsError: Bool { self == .cypher18 }
}
