/// Functions that the parser writes in place of some syntax. They are not listed, and their names are no identifiers.
package enum Intrinsic: String {
    /// `value IS :: type`, with the type's `literal`.
    case isTyped = "is typed"
    /// The labels of a node, or a list with the type of a relationship.
    case labelsOrType = "labels or type"
    /// A map with one computed key, for `SET n[key] = value`.
    case mapEntry = "map entry"

    func call(_ arguments: Expression...) -> Expression.Kind { .function(rawValue, distinct: false, arguments) }
}
