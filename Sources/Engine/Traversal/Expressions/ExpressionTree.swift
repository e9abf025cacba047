/// An expression as a tree. All parts are in one array, and each comes after the parts that it consists of.
struct ExpressionTree: Sendable {
    enum Unary: Sendable { case not, minus, plus }
    enum Binary: Sendable {
        case or, and, equal, notEqual, less, lessOrEqual, greater, greaterOrEqual, add, subtract, multiply, divide,
            remainder
    }
    enum Part: Sendable {
        case literal(ExpressionValue)
        /// The path to the current position of the traversal.
        case position
        case unary(Unary, Int)
        case binary(Binary, Int, Int)
        case conditional(Int, Int, Int)
        /// A method call, or `length` without brackets.
        case call(ExpressionMethod, of: Int, [Int])
        /// An element of a list.
        case element(of: Int, Int)
    }
    private(set) var parts: [Part] = []
    /// The numbers of characters, from 1, at which the parts begin. For messages.
    private(set) var positions: [Int] = []
    private var depths: [Int] = []

    /// The most parts inside one another. A chain of operators counts as parts inside one another.
    static let depthMaximum = 500

    var last: Int { parts.count - 1 }

    /// Adds a part. Returns its index; nil when it would be nested too deeply.
    mutating func add(_ part: Part, at position: Int) -> Int? {
        let inner: Int =
            switch part {
            case .literal, .position: 0
            case .unary(_, let a): depths[a]
            case .binary(_, let a, let b), .element(let a, let b): max(depths[a], depths[b])
            case .conditional(let a, let b, let c): max(depths[a], depths[b], depths[c])
            case .call(_, let of, let arguments): arguments.reduce(depths[of]) { max($0, depths[$1]) }
            }
        if inner >= Self.depthMaximum { return nil }
        parts.append(part)
        positions.append(position)
        depths.append(inner + 1)
        return parts.count - 1
    }
}

/// The methods that expressions can call. Their names come from the Java API of Neo4j 1.8.
enum ExpressionMethod: String, Sendable, CaseIterable {
    // Paths
    case length, startNode, endNode, lastRelationship
    // Nodes and relationships
    case getId, getProperty, hasProperty, hasRelationship
    case getType, getStartNode, getEndNode, getOtherNode, isType
    case name
    // Anything
    case equals, toString
    // Strings
    case toLowerCase, toUpperCase, trim, contains, startsWith, endsWith, equalsIgnoreCase, indexOf, lastIndexOf,
        substring, charAt, concat, replace, isEmpty, compareTo
    // Numbers
    case intValue, longValue, doubleValue, floatValue, booleanValue

    /// The numbers of arguments that the method accepts.
    var argumentCounts: ClosedRange<Int> {
        switch self {
        case .length, .startNode, .endNode, .lastRelationship, .getId, .hasRelationship, .getType, .getStartNode,
            .getEndNode, .name, .toString, .toLowerCase, .toUpperCase, .trim, .isEmpty, .intValue, .longValue,
            .doubleValue, .floatValue, .booleanValue:
            0...0
        case .getProperty, .indexOf, .lastIndexOf, .substring: 1...2
        case .hasProperty, .getOtherNode, .isType, .equals, .contains, .startsWith, .endsWith, .equalsIgnoreCase,
            .charAt, .concat, .compareTo:
            1...1
        case .replace: 2...2
        }
    }
}
