public import GraphModel

/// A condition on the position of a traversal. It is written in the part of JavaScript that filters of the REST API
/// use.
///
/// No script runs: the text is parsed into a tree, and the tree is evaluated. `docs/using/traversals.md` lists what is
/// possible. Everything else is refused with its name and position. An evaluation only reads the graph, and makes at
/// most 16 MiB of strings. Its time is limited by the length of the expression and of the values that it reads.
public struct TraversalExpression: Sendable {
    private let tree: ExpressionTree
    /// All of them are evaluated. The last one is the result.
    private let roots: [Int]

    /// - Throws: `.syntaxError` when the text is longer than 16384 characters, cannot be parsed, or uses something that
    ///   is not supported.
    public init(_ text: String) throws(GraphError) { (tree, roots) = try ExpressionParser.parse(text) }

    /// Whether the condition is true at a position.
    ///
    /// - Throws: `.propertyNotFound` for a missing property, `.typeError` when the result or a part has the wrong type
    ///   or a method is called on null, `.argumentError` for an invalid argument.
    public func isTrue(at position: TraversalPosition) throws(GraphError) -> Bool {
        var evaluator = ExpressionEvaluator(tree, at: position)
        var value = ExpressionValue.null
        for root in roots { value = try evaluator.evaluate(root) }
        guard case .boolean(let flag) = value else {
            throw GraphError(
                .typeError, "the expression must give true or false, not \(value.kindName)")
        }
        return flag
    }
}

extension Evaluator {
    /// Includes positions at which an expression is true, and continues everywhere.
    public static func including(where expression: TraversalExpression) -> Evaluator {
        .including { position throws(GraphError) in try expression.isTrue(at: position) }
    }

    /// Includes every position, and does not continue where an expression is true.
    public static func pruning(where expression: TraversalExpression) -> Evaluator {
        .pruning { position throws(GraphError) in try expression.isTrue(at: position) }
    }
}
