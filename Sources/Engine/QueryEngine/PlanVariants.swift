internal import Cypher
internal import FileSystem
internal import GraphModel

/// The plans of one query for the ways in which some of its parameters can be null.
///
/// A search form sends `WHERE $name IS NULL OR p.name = $name`. No index serves that. An index does serve the plan that
/// knows that `$name` has a value. Each variant is planned when it is first needed.
final class PlanVariants: Sendable {
    private let query: Query
    private let options: QueryEngine.Options
    private let tested: [String]
    /// All parameters of the query. A variant may not read some of them.
    private let required: [String]
    /// By a bit for each tested parameter that is null.
    private let known = BriefMutex([UInt64: PreparedQuery]())
    /// Further ways run the plan for any parameters.
    private static let countMaximum = 16

    /// nil when the plan tests no parameter for null.
    init?(_ query: Query, _ options: QueryEngine.Options, _ context: PlanContext) {
        if context.nullTestedParameters.isEmpty { return nil }
        (self.query, self.options) = (query, options)
        tested = Array(context.nullTestedParameters.prefix(UInt64.bitWidth))
        required = context.references.parameters
    }

    var all: [PreparedQuery] { known.withLock { Array($0.values) } }

    /// The variant for these parameters. nil when one is missing, or when there are too many variants.
    func variant(
        for parameters: [String: Value], prepare: (Query, QueryEngine.Options) -> PreparedQuery?
    ) -> PreparedQuery? {
        guard required.allSatisfy({ parameters[$0] != nil }) else { return nil }
        let key = tested.reduce(UInt64(0)) { $0 << 1 | (parameters[$1]?.isNull == true ? 1 : 0) }
        let (found, count) = known.withLock { ($0[key], $0.count) }
        if found != nil || count >= Self.countMaximum { return found }
        var own = options
        own.nullParameters = Dictionary(
            tested.map { (CodeUnitKey($0), parameters[$0]?.isNull == true) }, uniquingKeysWith: { first, _ in first })
        let made = prepare(query, own)
        if let made { known.withLock { $0[key] = made } }
        return made
    }
}
