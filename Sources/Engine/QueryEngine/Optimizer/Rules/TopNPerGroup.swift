internal import Cypher
internal import GraphModel

extension Step {
    /// Leaves out rows that cannot be among the first of their group, before a sort whose rows are collected.
    struct GroupLeaders: Sendable {
        var keys: [Compiled]
        /// The first key of the sort.
        var order: Compiled
        let isDescending: Bool
        /// What is collected. A row in which one of them is null does not count.
        var values: [Compiled]
        /// The number of rows that each group needs.
        let count: Compiled

        static let countMaximum = 1000

        /// The same before a projection; nil when that may fail for a row that is left out.
        fileprivate func before(_ items: [(expression: Compiled, slot: Slot)]) -> GroupLeaders? {
            // A batch for which the order fails keeps all of its rows.
            guard items.allSatisfy({ $0.expression.isLookUp || order.slots == [$0.slot] }),
                let order = order.inlining(items), order.vector != nil, !order.isRandom
            else { return nil }
            var moved = self
            moved.order = order
            moved.keys = keys.compactMap { $0.inlining(items) }
            moved.values = values.compactMap { $0.inlining(items) }
            return moved.keys.count == keys.count && moved.values.count == values.count ? moved : nil
        }
    }
}

extension Planner {
    /// Lets `WITH key, collect(y)[..3]` keep only three values of each group. A sort before it gets only the rows that may be
    /// among these.
    ///
    /// - Parameter clause: the one that was planned last.
    func collectOnlyWhatIsRead(by clause: Clause, followedBy later: ArraySlice<Clause>) {
        guard !context.isWrite, let projection = clause.projection,
            projection.items.contains(where: \.expression.containsAggregate),
            let index = steps.lastIndex(where: \.replacesRows),
            case .aggregate(let keys, var aggregates) = steps[index],
            aggregates.contains(where: { $0.function == .collect })
        else { return }
        let count = max(1, clause.readElementCount(projection, later))
        guard count <= Step.GroupLeaders.countMaximum, context.applies(.topNPerGroup) else { return }
        for (place, own) in aggregates.enumerated()
        where own.function == .collect && !own.isDistinct && own.argument?.mayFail == false {
            aggregates[place].keptCount = count
        }
        steps[index] = .aggregate(keys: keys, aggregates: aggregates)
        guard index > 0, case .sort(let order, _, nil) = steps[index - 1], !order[0].slot.isID,
            !keys.contains(where: \.expression.isRandom), aggregates.allSatisfy({ $0.keptCount != nil })
        else { return }
        let leaders = Step.GroupLeaders(
            keys: keys.map(\.expression), order: .reading(order[0].slot), isDescending: order[0].isDescending,
            values: aggregates.compactMap(\.argument), count: .integer(count))
        steps.insert(leaders, beforeSortAt: index - 1)
    }
}

extension [Step] {
    /// Inserts the step before as many of the sort's projections as it can.
    mutating func insert(_ leaders: Step.GroupLeaders, beforeSortAt index: Int) {
        var (leaders, place) = (leaders, index)
        while place > 0, case .project(let items) = self[place - 1], let moved = leaders.before(items) {
            (leaders, place) = (moved, place - 1)
        }
        insert(.groupLeaders(leaders), at: place)
    }
}

extension Clause {
    var projection: Projection? {
        switch kind {
        case .with(let projection), .return(let projection): projection
        default: nil
        }
    }

    /// How many of the first elements of the lists that it collects are read; `Int.max` for all.
    fileprivate func readElementCount(_ projection: Projection, _ later: ArraySlice<Clause>) -> Int {
        // DISTINCT compares whole lists.
        let isWith = if case .with = kind { !projection.isDistinct } else { false }
        let named = projection.items.filter { isWith && $0.expression.isCollect }
        let names = Set(named.map(\.name))
        func isNamed(_ list: Expression) -> Bool {
            if case .variable(let name) = list.kind { names.contains(name) } else { false }
        }
        let own =
            projection.items.filter { !names.contains($0.name) }.map(\.expression) + projection.order.map(\.expression)
        var count = own.reduce(0) { count, part in max(count, part.readElementCount { $0.isCollect || isNamed($0) }) }
        for clause in later where !names.isEmpty {
            guard let expressions = clause.onlyReadExpressions else { return .max }
            count = expressions.reduce(count) { max($0, $1.readElementCount(of: isNamed)) }
        }
        return count
    }

    /// nil for a clause that may read lists in other ways than by expressions.
    private var onlyReadExpressions: [Expression]? {
        switch kind {
        case .filter(let expression), .unwind(let expression, _): [expression]
        case .with(let projection), .return(let projection):
            projection.includesAll ? nil : projection.items.map(\.expression) + projection.order.map(\.expression)
        case .match(let parts, _): parts.map { Expression(.pattern($0), at: offset) }
        default: nil
        }
    }
}

extension Expression {
    fileprivate var isCollect: Bool { if case .function("collect", _, _) = kind { true } else { false } }

    /// How many of the first elements of some lists it reads; `Int.max` for all.
    fileprivate func readElementCount(of isList: (Expression) -> Bool) -> Int {
        switch kind {
        case _ where isList(self), .subquery: return .max
        case .function("head", _, let lists) where lists.allSatisfy(isList): return 1
        case .subscripted(let list, let index) where isList(list): return index.position.map { $0 + 1 } ?? .max
        case .slice(let list, let from, let to) where isList(list):
            return from == nil || from?.position != nil ? to?.position ?? .max : .max
        // A pattern may follow a list of relationships.
        case .pattern(let part), .patternComprehension(let part, _, _):
            if part.names.contains(where: { isList(Expression(.variable($0), at: offset)) }) { return .max }
        default: break
        }
        return children.reduce(0) { max($0, $1.readElementCount(of: isList)) }
    }

    /// The value of a literal that counts from the beginning of a list.
    private var position: Int? {
        if case .literal(.integer(let number)) = kind, 0..<Int64.max ~= number { Int(number) } else { nil }
    }
}
