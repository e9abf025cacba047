package import GraphModel

// What stands in for a value of another type, in operators, functions and procedures alike.
extension Value {
    /// The value where an integer is meant; nil if it is no number, or too large.
    ///
    /// A float loses its fraction. JavaScript's driver sends every number as one.
    package var coercedInteger: Int64? {
        switch self {
        case .integer(let number): number
        case .float(let number): Int64(exactly: number.rounded(.towardZero))
        default: nil
        }
    }

    /// The value where a list is meant; nil for null. Any other value than a list counts as a list of one.
    package var coercedElements: [Value]? {
        switch self {
        case .null: nil
        case .list(let list): list.elements
        default: [self]
        }
    }
}
