internal import Cypher
internal import Synchronization

/// What a brief plan needs. A plan is brief when its work does not grow with the graph or with a value in its text: it finds
/// entities by keys or ids, computes without loops, and changes what it has found. Such a statement may run on an event loop.
///
/// What the plan cannot tell, such as how many entities have a key, is checked while it runs: see
/// ``ExecutionControl/briefly(_:)``.
package struct Brevity: Sendable {
    package private(set) var createsNodes = false
    package private(set) var createsRelationships = false

    private static let textByteCountMaximum = 4 << 10

    /// Functions whose time follows the size of their arguments, and that read no file.
    private static let functions: Set<String> = [
        "id", "elementid", "labels", "type", "keys", "properties", "startnode", "endnode", "exists", "coalesce", "size",
        "head", "last", "isempty", "tostring", "tointeger", "tofloat", "toboolean", "tolower", "toupper", "trim",
        "left",
        "right", "substring", "abs", "ceil", "floor", "round", "sign", "sqrt", "rand", "randomuuid", "timestamp",
        "date",
        "datetime", "localdatetime", "time", "localtime", "duration", "point",
    ]

    /// nil for a plan that is not brief.
    init?(_ query: Query, _ steps: [Step]) {
        guard query.mode == .run, query.source.count <= Self.textByteCountMaximum,
            case .query(let body) = query.statement, body.branches.count == 1,
            body.branches[0].allSatisfy(Self.isBrief), admits(steps)
        else { return nil }
    }

    // MARK: Steps

    private mutating func admits(_ steps: [Step]) -> Bool { steps.allSatisfy { admits($0) } }

    private mutating func admits(_ step: Step) -> Bool {
        switch step {
        case .indexSeek(let seek): if case .equal = seek.probe { return true } else { return false }
        case .nodesByID(_, _, let mode), .relationshipsByID(_, _, let mode): return mode != .start && !mode.takesList
        case .expand(let expansion): return expansion.isInto && expansion.length == nil
        case .endpoints, .entity, .filter, .project, .limit, .eager, .update: return true
        case .optional(let inner, _, _): return admits(inner)
        case .delete(_, let detach): return !detach
        case .create(let creations): return admits(creations)
        case .merge(let merge): return admits(merge.match) && admits(merge.creations)
        default: return false
        }
    }

    private mutating func admits(_ creations: [Step.Creation]) -> Bool {
        for creation in creations {
            if case .node = creation { createsNodes = true } else { createsRelationships = true }
        }
        return true
    }

    // MARK: Expressions

    private static func isBrief(_ clause: Clause) -> Bool {
        guard clause.isPlain, let expressions = expressions(of: clause) else { return false }
        return expressions.allSatisfy { $0.first(where: mayLoop) == nil }
    }

    /// nil for a clause that is never brief.
    private static func expressions(of clause: Clause) -> [Expression]? {
        switch clause.kind {
        case .match(let parts, _), .create(let parts): parts.flatMap(\.expressions)
        case .merge(let part, let onCreate, let onMatch): part.expressions + (onCreate + onMatch).flatMap(expressions)
        case .set(let items), .remove(let items): items.flatMap(expressions)
        case .filter(let condition): [condition]
        case .delete(let targets, _): targets
        case .with(let projection), .return(let projection):
            projection.items.map(\.expression) + projection.order.map(\.expression)
                + [projection.skip, projection.limit].compactMap { $0 }
        case .start, .unwind, .createUnique, .forEach, .call, .subquery, .inTransactions: nil
        }
    }

    private static func expressions(of item: SetItem) -> [Expression] {
        switch item.kind {
        case .property(let target, _, let value): [target, value]
        case .all(_, let map, _): [map]
        case .labels: []
        case .dynamicLabels(_, _, let labels): labels
        }
    }

    /// Looks at the expression itself, not at its children.
    private static func mayLoop(_ expression: Expression) -> Bool {
        switch expression.kind {
        case .function(let name, _, _): !functions.contains(name)
        case .stringMatch(let match, _, _): match == .regularExpression
        case .countAll, .listComprehension, .quantifier, .reduce, .pattern, .patternComprehension, .subquery: true
        case .literal, .parameter, .variable, .property, .list, .map, .mapProjection, .not, .negate, .and, .or, .xor,
            .compare, .arithmetic, .in, .isNull, .hasLabels, .subscripted, .slice, .conditional:
            false
        }
    }
}

/// Spares a plan the brief tries that come to nothing, by exponential backoff: each miss doubles the number of runs that make
/// no such try, and each success halves it. Threads may lose each other's updates, which only changes a few tries.
struct BriefTries: ~Copyable, Sendable {
    private let pauseCount = Atomic(0)
    private let skippedCount = Atomic(0)
    private static var pauseCountMaximum: Int { 1024 }

    func takeTurn() -> Bool {
        let left = skippedCount.load(ordering: .relaxed)
        if left > 0 { skippedCount.store(left - 1, ordering: .relaxed) }
        return left == 0
    }

    func note(isMiss: Bool) {
        let pause = pauseCount.load(ordering: .relaxed)
        if isMiss {
            skippedCount.store(pause, ordering: .relaxed)
            pauseCount.store(min(2 * pause + 1, Self.pauseCountMaximum), ordering: .relaxed)
        } else if pause > 0 {
            pauseCount.store(pause / 2, ordering: .relaxed)
        }
    }
}
