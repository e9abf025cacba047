public import GraphModel

/// Decides which relationships a traversal follows from a position.
public struct PathExpander: Sendable {
    struct Rule: Sendable {
        let type: String
        var direction: Direction
    }
    enum Kind: Sendable {
        /// Relationships of all types.
        case all(Direction)
        case types([Rule], isOrdered: Bool)
        case custom(
            @Sendable (TraversalPosition) throws(GraphError) -> [RelationshipID],
            reversed: (@Sendable (TraversalPosition) throws(GraphError) -> [RelationshipID])?)
    }
    let kind: Kind

    private init(_ kind: Kind) { self.kind = kind }

    /// Follows all relationships in both directions, until types are added.
    public init() { kind = .all(.both) }

    /// Follows relationships of all types.
    public static func allTypes(_ direction: Direction = .both) -> PathExpander { PathExpander(.all(direction)) }

    /// Follows relationships of one type. More types can be added.
    public static func type(_ type: String, _ direction: Direction = .both) -> PathExpander {
        PathExpander(.types([Rule(type: type, direction: direction)], isOrdered: false))
    }

    /// Follows types in the order in which they are added: first all relationships of the first type, then those of the
    /// second.
    public static let orderedByType = PathExpander(.types([], isOrdered: true))

    /// Lets a closure choose. It returns relationships of the last node of the position.
    ///
    /// Path finders call it with the node alone, as a path of length 0.
    ///
    /// - Parameter reversed: returns the relationships that lead to the node, for algorithms that search from both
    ///   ends. Without it they search only from the start.
    public static func custom(
        _ body: @escaping @Sendable (TraversalPosition) throws(GraphError) -> [RelationshipID],
        reversed: (@Sendable (TraversalPosition) throws(GraphError) -> [RelationshipID])? = nil
    ) -> PathExpander { PathExpander(.custom(body, reversed: reversed)) }

    /// Also follows relationships of this type. Once a type was added, only the added ones are followed. A type that is
    /// added both as outgoing and as incoming is followed in both directions.
    public func adding(_ type: String, _ direction: Direction = .both) -> PathExpander {
        guard case .types(var rules, let isOrdered) = kind else { return .type(type, direction) }
        if let known = rules.firstIndex(where: { codeUnitsEqual($0.type, type) }) {
            if rules[known].direction != direction { rules[known].direction = .both }
        } else {
            rules.append(Rule(type: type, direction: direction))
        }
        return PathExpander(.types(rules, isOrdered: isOrdered))
    }

    /// Follows the same relationships from their other ends. nil for a closure without `reversed`.
    var reversed: PathExpander? {
        switch kind {
        case .all(let direction): return .allTypes(direction.reversed)
        case .types(let rules, let isOrdered):
            return PathExpander(
                .types(rules.map { Rule(type: $0.type, direction: $0.direction.reversed) }, isOrdered: isOrdered))
        case .custom(let body, let reversed):
            return reversed.map { PathExpander(.custom($0, reversed: body)) }
        }
    }
}
