internal import Cypher
internal import GraphModel

extension PhysicalPlanner {
    /// Operators call one another, and helpers have no more stack than the query's thread.
    private static let pipelineLengthMaximum = 64
    private static let entryCountMaximum = 8
    /// The rows that an exchange needs, where a later one is likely to get more at little cost, and where not.
    private static let manyRowCount = 256
    private static let fewRowCount = 4

    /// Lets threads share each run of operators that take each row on its own, if a grouping or a sort needs all its rows.
    ///
    /// PROFILE measures a single thread. A value join chooses its table by the size of a batch, and each helper would scan for
    /// one of its own. So threads begin only behind the last one, and never where an expression has one.
    ///
    /// - Parameter stages: those of a statement that only reads.
    func parallelising(_ stages: [Stage]) -> [any OperatorPlan] {
        guard recorder?.profiles != true, !context.hasValueJoinInExpression, context.isGraphSteady,
            context.allows(.morselParallelism),
            !stages.contains(where: \.endsEarly)
        else { return stages.flatMap(\.operators) }
        var result: [any OperatorPlan] = []
        var start = 0
        while start < stages.count {
            let end = stages[start...].firstIndex { !$0.steps.allSatisfy(\.isShareable) } ?? stages.count
            guard end > start, let pipeline = pipeline(stages, start..<end) else {
                let next = max(end, start + 1)
                result += stages[start..<next].flatMap(\.operators)
                start = next
                continue
            }
            context.record(.morselParallelism)
            result.append(pipeline)
            start = pipeline.gathering == nil ? end : end + 1
        }
        return result
    }

    private func pipeline(_ stages: [Stage], _ range: Range<Int>) -> ParallelPipelinePlan? {
        guard range.count <= Self.pipelineLengthMaximum, Self.needAllRows(stages[range.upperBound...]) else {
            return nil
        }
        let next = stages[range.upperBound]
        let gathering = next.isAbsorbing ? next.operators.first : nil
        let firstTally = stages[range].firstIndex { $0.steps.contains(where: \.isTally) }
        // Neither a buffer nor an exchange knows weights.
        guard gathering != nil || firstTally == nil else { return nil }
        let scan = range.lowerBound == 0 ? stages[0].operators.first as? ScanPlan : nil
        let lastJoin = stages[range].lastIndex { $0.steps.contains(where: \.hasValueJoin) }
        let places = (range.lowerBound...(firstTally ?? range.upperBound)).filter { place in
            guard place > lastJoin ?? -1 else { return false }
            if place == range.lowerBound { return place > 0 }
            guard stages[place - 1].steps.contains(where: \.multipliesRows) else { return false }
            guard place == range.upperBound else { return true }
            // An expansion gives a grouping its values once for each node, unless something stands between them.
            let givesRuns = stages[place - 1].operators.last is ExpandPlan && gathering is AggregatePlan
            return gathering != nil && !givesRuns && (!next.inputs.isEmpty || scan != nil && place == 1)
        }.prefix(Self.entryCountMaximum)
        guard !places.isEmpty else { return nil }

        let entries = places.map { place in
            let following = places.first { $0 > place }
            let steps = stages[place..<(following ?? range.upperBound + 1)].flatMap(\.steps)
            let isLastChance = following == nil && steps.contains(where: \.multipliesRows)
            return ParallelPipelinePlan.Entry(
                position: stages[range.lowerBound..<place].reduce(0) { $0 + $1.operators.count },
                slots: stages[place].inputs,
                rowCountMinimum: isLastChance || steps.contains(where: \.mayTakeLong)
                    ? Self.fewRowCount : Self.manyRowCount)
        }
        return ParallelPipelinePlan(
            operators: stages[range].flatMap(\.operators), entries: entries,
            scan: entries[0].position == 1 ? scan : nil, gathering: gathering, outputs: next.inputs,
            helpAfterNanoseconds: context.options.helpAfterNanoseconds)
    }

    /// Whether a grouping or a sort comes before any limit.
    private static func needAllRows(_ stages: ArraySlice<Stage>) -> Bool {
        for step in stages.lazy.flatMap(\.steps) {
            switch step {
            case .aggregate, .sort: return true
            case .limit: return false
            default: continue
            }
        }
        return false
    }
}

extension PhysicalPlanner.Stage {
    /// Whether it is a single operator that can absorb partial results.
    fileprivate var isAbsorbing: Bool {
        switch steps.last {
        case .aggregate(_, let aggregates): !aggregates.contains { $0.isDistinct || $0.function == .graphProjection }
        case .sort(_, _, let limit): limit != nil
        default: false
        }
    }

    /// Whether it is a sort that stops the seek of an index.
    fileprivate var endsEarly: Bool {
        if case .sort(let keys, _, _)? = steps.last { keys.contains(where: \.isIndexOrder) } else { false }
    }
}

extension Step {
    /// Whether the rows may be divided among several copies of its operator.
    fileprivate var isShareable: Bool {
        switch self {
        case .tally: true
        // A later step may rely on getting each node only once.
        case .distinctWalk(let walk): !walk.carriesNothing
        case .optional(let inner, _, _): inner.allSatisfy { $0.isShareable || $0.isDistinctWalk }
        default: keepsRowsApart
        }
    }

    private var isDistinctWalk: Bool { if case .distinctWalk = self { true } else { false } }
    fileprivate var isTally: Bool { if case .tally = self { true } else { false } }

    fileprivate var hasValueJoin: Bool {
        switch self {
        case .join: true
        case .optional(let inner, _, _), .aggregateEach(let inner, _, _): inner.contains(where: \.hasValueJoin)
        default: false
        }
    }

    fileprivate var multipliesRows: Bool {
        switch self {
        case .filter, .project, .entity, .path, .endpoints, .countMatches, .aggregateEach, .tally, .aggregate, .sort,
            .distinct:
            false
        case .expand(let expansion): !expansion.isInto || expansion.length != nil
        default: true
        }
    }

    /// Whether a single row may be worth a thread.
    fileprivate var mayTakeLong: Bool {
        switch self {
        case .distinctWalk, .optional, .aggregateEach, .shortestPath, .dependentJoin, .countMatches: true
        case .expand(let expansion): expansion.length != nil
        case .filter(let predicate, _): predicate.source?.first(where: \.looksAround) != nil
        case .project(let items): items.contains { $0.expression.source?.first(where: \.looksAround) != nil }
        default: false
        }
    }
}
