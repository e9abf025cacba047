public import GraphModel

/// One path of a pattern: nodes and relationships in turn. `nodes.count == relationships.count + 1`.
public struct PatternPart: Sendable {
    public enum Shortest: Sendable, Equatable {
        /// All paths that match.
        case none
        /// One of the shortest paths.
        case one
        /// All of the shortest paths.
        case all
    }
    public let pathVariable: String?
    public var shortest: Shortest
    public var nodes: [PatternNode]
    public var relationships: [PatternRelationship]
    public let offset: Int
    /// The text of the pattern as written.
    public var text = ""
    /// The conditions of each WHERE within the pattern, but for those within a repeated part.
    public var conditions: [Expression] = []
    /// nil when all paths that match are wanted.
    public var selector: PathSelector?
    /// Where the planner has joined several MATCH clauses, the one that it comes from, counted from 0. Only the
    /// relationships of one clause must differ.
    package var matchNumber = 0
    package var mode = PathMode.trail

    public init(
        pathVariable: String?, shortest: Shortest, nodes: [PatternNode], relationships: [PatternRelationship],
        offset: Int
    ) {
        self.pathVariable = pathVariable
        self.shortest = shortest
        self.nodes = nodes
        self.relationships = relationships
        self.offset = offset
    }

    /// All expressions in the pattern: maps of properties, conditions, and nodes that are given by an expression.
    public var expressions: [Expression] {
        var all: [Expression] = []
        for node in nodes {
            all += [node.properties, node.expression].compactMap { $0 }
            all += node.labelExpression?.expressions ?? []
        }
        for relationship in relationships {
            if let properties = relationship.properties { all.append(properties) }
            all += relationship.typeExpression?.expressions ?? []
            all += relationship.repeated?.expressions ?? []
        }
        return all + conditions
    }

    /// The names of the pattern's nodes and relationships, and of the path itself.
    public var names: Set<String> {
        let own = nodes.map(\.variable) + relationships.map(\.variable) + [pathVariable]
        return relationships.reduce(into: Set(own.compactMap { $0 })) { $0.formUnion($1.repeated?.names ?? []) }
    }
}

/// What may occur twice in a path. With another mode than `trail`, each variable length is a repeated pattern.
package enum PathMode: String, CaseIterable, Sendable {
    /// Nodes and relationships may. This is the match mode REPEATABLE ELEMENTS.
    case walk = "Walk"
    /// Only nodes may.
    case trail = "Trail"
    /// Nothing may. The path also has ``Intrinsic/isAcyclic`` among its conditions.
    case acyclic = "Acyclic"

    var keyword: String { rawValue.uppercased() }
}

/// Chooses among the paths that have the same first and last node: `SHORTEST 3`, `ALL SHORTEST`, `ANY`.
public struct PathSelector: Sendable {
    /// How many are wanted, the shortest first: a number or a parameter.
    public let count: Expression
    /// Whether all paths of one length count as one.
    public let countsGroups: Bool

    package init(count: Expression, countsGroups: Bool) { (self.count, self.countsGroups) = (count, countsGroups) }
}

/// A node in a pattern, such as `(n:Person {name: "Ann"})`.
public struct PatternNode: Sendable {
    public let variable: String?
    public let labels: [String]
    /// Set instead of `labels` when they are not simply joined.
    public var labelExpression: LabelExpression?
    /// A map, or a parameter that holds a map. In CREATE the parameter may also hold a list of maps.
    public let properties: Expression?
    /// In a CREATE of Cypher 1.8 either end of a path may be an expression that returns a node.
    public var expression: Expression?
    public let offset: Int

    /// Whether the pattern says more of it than its name.
    public var isDescribed: Bool { !labels.isEmpty || labelExpression != nil || properties != nil }

}

/// A relationship in a pattern, such as `-[r:KNOWS*1..3]->`.
public struct PatternRelationship: Sendable {
    public let variable: String?
    public let types: [String]
    /// Set instead of `types` when they are not simply alternatives.
    public var typeExpression: LabelExpression?
    public let direction: Direction
    public let isOptional: Bool
    /// The bounds of `*min..max`. nil for exactly one relationship.
    public let length: VariableLength?
    public let properties: Expression?
    public let offset: Int

    /// Set when it stands for a whole pattern that is repeated, such as `((a)-->(b)){1,3}`. `length` then counts the
    /// repetitions.
    public var repeated: PatternPart?

    /// The expression that gives the type of a relationship to be created; nil when the text names it.
    public var dynamicType: Expression? {
        if case .dynamic(let type, needsAll: true)? = typeExpression { type } else { nil }
    }

    /// The same with another variable, or none.
    package func with(variable: String?) -> PatternRelationship {
        PatternRelationship(
            variable: variable, types: types, typeExpression: typeExpression, direction: direction,
            isOptional: isOptional, length: length, properties: properties, offset: offset, repeated: repeated)
    }

    /// The same with other types.
    package func with(types: [String]) -> PatternRelationship {
        PatternRelationship(
            variable: variable, types: types, direction: direction, isOptional: isOptional, length: length,
            properties: properties, offset: offset, repeated: repeated)
    }

    public struct VariableLength: Sendable, Equatable {
        public let minimum: Int?
        public let maximum: Int?

        package init(minimum: Int?, maximum: Int?) {
            self.minimum = minimum
            self.maximum = maximum
        }
    }
}
