/// The decision of an evaluator about a position: whether it belongs to the result, and whether the traversal goes on
/// from there.
public enum Evaluation: Sendable, Hashable {
    case includeAndContinue
    case includeAndPrune
    case excludeAndContinue
    case excludeAndPrune

    public init(includes: Bool, continues: Bool) {
        self =
            includes
            ? (continues ? .includeAndContinue : .includeAndPrune)
            : (continues ? .excludeAndContinue : .excludeAndPrune)
    }

    public var includes: Bool { self == .includeAndContinue || self == .includeAndPrune }
    public var continues: Bool { self == .includeAndContinue || self == .excludeAndContinue }

    /// Includes a position only if both do, and continues only if both do.
    func and(_ other: Evaluation) -> Evaluation {
        Evaluation(includes: includes && other.includes, continues: continues && other.continues)
    }
}
