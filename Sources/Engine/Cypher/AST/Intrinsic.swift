/// Functions that the parser writes in place of some syntax. They are not listed, and no statement can call them by name.
package enum Intrinsic: String {
    /// `value IS :: type`, with the type's `literal`.
    case isTyped = "is typed"
    /// The labels of a node, or a list with the type of a relationship.
    case labelsOrType = "labels or type"
    /// A map with one computed key, for `SET n[key] = value`.
    case mapEntry = "map entry"
    /// `text IS NORMALIZED`, with the name of the form.
    case isNormalized = "is normalized"
    /// Whether no node occurs twice in a path. Among the conditions of a pattern it has no argument, and means that path.
    case isAcyclic = "is acyclic"
    /// The values that name the same entity as an element id. Not the parser writes it, but the engine.
    case spellings = "spellings of id"

    // The nodes of ``ExpressionForm``. No plan has them.
    case comparisonChain = "comparison chain"
    case extendedCase = "extended case"
    case labelTest = "label test"
    case allReduce = "all reduce"
    case propertyExists = "property exists"
    case interpolation = "interpolated string"
    case subject = "the subject"

    func call(_ arguments: Expression...) -> Expression.Kind { call(arguments) }

    func call(_ arguments: [Expression]) -> Expression.Kind { .function(rawValue, distinct: false, arguments) }
}
