internal import Cypher
internal import GraphModel

/// Replaces expansions by walks that meet each node only once. That is possible where the number of equal rows makes no
/// difference later: before DISTINCT, and before aggregates of distinct values.
struct RowMerging {
    private let steps: [Step]
    /// The slots that are needed before each step, and after the last one.
    private let live: [Set<Slot>]
    /// For each step, whether the number of equal rows before it makes no difference.
    private let merges: [Bool]
    private let tellsDistances: Bool

    static func rewrite(_ steps: [Step], needed: Set<Slot>) -> [Step] {
        let rewriter = RowMerging(withDistances(steps, needed), needed)
        return rewriter.merges.contains(true) ? rewriter.rewritten() : steps
    }

    /// The same for steps inside another one, to which equal rows make no difference: those of EXISTS, or of OPTIONAL MATCH
    /// before DISTINCT. Only a variable length is worth it there, because each row outside has a walk of its own.
    static func rewrite(inner steps: [Step], needed: Set<Slot>) -> [Step] {
        guard steps.contains(where: \.hasVariableLength) else {
            return steps
        }
        // The limit keeps a walk from gathering its rows.
        let ending: [Step] = [.distinct(Array(needed)), .limit(.one)]
        return rewrite(steps + ending, needed: needed).dropLast(ending.count)
    }

    /// Lets a walk tell the distance of each node, where `min(length(p))` is all that is asked of its paths.
    private static func withDistances(_ steps: [Step], _ needed: Set<Slot>) -> [Step] {
        var steps = steps
        for end in steps.indices {
            guard case .aggregate(let keys, let aggregates) = steps[end],
                let least = aggregates.firstIndex(where: { $0.leastLength != nil }),
                let list = aggregates[least].leastLength,
                let start = steps[..<end].firstIndex(where: { $0.writes.contains(list) }),
                steps[start..<end].allSatisfy(\.isRowByRow)
            else { continue }
            func with(_ argument: Compiled) -> [Step] {
                var (steps, aggregates) = (steps, aggregates)
                aggregates[least].argument = argument
                steps[end] = .aggregate(keys: keys, aggregates: aggregates)
                return steps
            }
            let unread = RowMerging(with(.one), needed, tellsDistances: true)
            if let shortest = unread.onePath(start) {
                steps[start] = shortest
                continue
            }
            guard case (var walk, let next)? = unread.walk(from: start), next == start + 1,
                walk.reach != nil || walk.hasSeveralLevels
            else { continue }
            // The slot of the list is free now.
            walk.distance = list
            steps = with(.reading(list))
            steps[start] = .distinctWalk(walk)
        }
        return steps
    }

    private init(_ steps: [Step], _ needed: Set<Slot>, tellsDistances: Bool = false) {
        (self.steps, self.tellsDistances) = (steps, tellsDistances)
        live = steps.liveSlots(after: needed)
        var merges = [Bool](repeating: false, count: steps.count + 1)
        for index in steps.indices.reversed() {
            merges[index] = steps[index].ignoresEqualRows ?? (steps[index].isRowByRow && merges[index + 1])
        }
        self.merges = merges
    }

    private func rewritten() -> [Step] {
        var result: [Step] = []
        var index = 0
        while index < steps.count {
            guard var (walk, end) = walk(from: index) else {
                let merged = onePath(index) ?? oneMatch(index) ?? mergedInside(index)
                result.append(merged ?? adapted(steps[index], after: result))
                index += 1
                continue
            }
            // With `WITH DISTINCT` between two patterns, the next walk goes on from all the nodes at once.
            while walk.gathers, walk.carriesNothing, end < steps.count, case .distinct(let slots) = steps[end],
                slots == [walk.to]
            {
                end += 1
                guard walk.reach == nil, !walk.hasSeveralLevels, let (next, nextEnd) = self.walk(from: end),
                    next.from == walk.to, next.carriesNothing, next.reach == nil, !next.hasSeveralLevels, next.gathers
                else { continue }
                walk.append(next)
                end = nextEnd
            }
            result.append(.distinctWalk(walk))
            index = end
        }
        return result
    }

    /// Simplifies a count after a walk that returns each node once. The number of distinct nodes is then the number of
    /// rows. So is the number of distinct values of a property that identifies nodes.
    private func adapted(_ step: Step, after before: [Step]) -> Step {
        guard case .distinctWalk(let walk)? = before.last, walk.gathers, walk.carriesNothing,
            case .aggregate(let keys, let aggregates) = step, keys.isEmpty
        else { return step }
        return .aggregate(
            keys: keys,
            aggregates: aggregates.map { aggregate in
                guard aggregate.function == .count else { return aggregate }
                if aggregate.argumentSlot == walk.to {
                    return .init(
                        function: .count, argument: nil, argumentSlot: nil, isDistinct: false, slot: aggregate.slot,
                        text: aggregate.text)
                }
                guard aggregate.isDistinct, case .nodeProperty(walk.to, let key)? = aggregate.argument?.shape else {
                    return aggregate
                }
                var result = aggregate
                result.identification = .init(key: key, labels: walk.endLabels)
                return result
            })
    }

    /// An expansion of a variable length between two known nodes that ends at the first path; nil for other steps.
    private func onePath(_ index: Int) -> Step? {
        guard case .expand(var expansion) = steps[index], expansion.isInto, let length = expansion.length,
            (length.minimum ?? 1) <= 1, expansion.unique.isEmpty, expansion.hopTests == nil, merges[index + 1],
            live[index + 1].isDisjoint(with: expansion.pathSlots)
        else { return nil }
        expansion.wantsOnePath = true
        return .expand(expansion)
    }

    /// A hash join whose matches nothing reads, as a semi-join; nil for other steps.
    private func oneMatch(_ index: Int) -> Step? {
        guard case .hashJoin(var join) = steps[index], merges[index + 1],
            live[index + 1].isDisjoint(with: join.produced)
        else { return nil }
        join.wantsOneMatch = true
        return .hashJoin(join)
    }

    /// An optional part that does not find equal rows; nil for other steps.
    private func mergedInside(_ index: Int) -> Step? {
        guard case .optional(let inner, let nulls, let row) = steps[index], merges[index + 1] else { return nil }
        let needed = live[index + 1].intersection(nulls).union([row])
        return .optional(Self.rewrite(inner: inner, needed: needed), nulls: nulls, row: row)
    }

    // MARK: Finding walks

    /// The longest walk that begins with this step, and the index of the step after it.
    private func walk(from start: Int) -> (Step.DistinctWalk, end: Int)? {
        guard start < steps.count, case .expand(let first) = steps[start] else { return nil }
        if let reach = reach(first, start) { return (reach, start + 1) }
        var hops: [Step.DistinctWalk.Hop] = []
        var hopOfRelationship: [Slot: [Int]] = [:]
        var produced: Set<Slot> = []
        var from = first.from
        var best: (Step.DistinctWalk, Int)?
        var index = start
        while index < steps.count {
            if case .filter(let predicate, let isLenient) = steps[index] {
                guard !isLenient, let last = hops.indices.last, predicate.slots == [hops[last].slot],
                    !predicate.isRandom
                else { break }
                hops[last].filters.append(predicate)
            } else if case .expand(let expansion) = steps[index], expansion.from == from, !expansion.isInto,
                expansion.hopTests == nil, let length = lengths(expansion),
                let comparable = comparable(expansion, hopOfRelationship)
            {
                if expansion.hasSeveralLengths && index > start { break }
                for step in 1...length.upperBound {
                    let position = hops.count
                    let earlier = step == 1 ? comparable : comparable + (position - step + 1..<position)
                    hops.append(
                        .init(
                            direction: expansion.direction, types: expansion.types, comparable: earlier,
                            patternStart: earlier.map { hops[$0].patternStart }.min() ?? position, filters: [],
                            slot: expansion.to,
                            isReported: step >= length.lowerBound))
                    hopOfRelationship[expansion.relationship, default: []].append(position)
                }
                produced.formUnion(expansion.pathSlots + [expansion.to])
                from = expansion.to
            } else {
                break
            }
            index += 1
            let after = live[index]
            // A single hop for each row is no more than an expansion does.
            let isWorthIt = hops.count > 1 || after.subtracting([from]).isEmpty
            if merges[index], isWorthIt, after.intersection(produced).isSubset(of: [from]) {
                best = (make(hops, first.from, from, after, start: start, end: index, first), index)
            }
            // Conditions on the end apply to all lengths. So they come after the walk.
            if first.hasSeveralLengths { break }
        }
        return best
    }

    private func make(
        _ hops: [Step.DistinctWalk.Hop], _ from: Slot, _ to: Slot, _ after: Set<Slot>, start: Int, end: Int,
        _ first: Step.Expansion
    ) -> Step.DistinctWalk {
        var hops = hops
        let several = first.hasSeveralLengths
        if !several { for index in hops.indices { hops[index].isReported = index == hops.count - 1 } }
        let reportsStart = several && first.length?.minimum == 0
        return Step.DistinctWalk(
            from: from, to: to, hops: hops, reportsStart: reportsStart, reach: nil,
            gathers: isGathered(from: end), carriesNothing: after.subtracting([to]).isEmpty)
    }

    /// The range of lengths of an expansion; nil when it has no limit or more than 12 hops.
    private func lengths(_ expansion: Step.Expansion) -> ClosedRange<Int>? {
        guard let length = expansion.length else { return 1...1 }
        guard let maximum = length.maximum, maximum >= 1, maximum <= 12 else { return nil }
        let minimum = length.minimum ?? 1
        guard minimum <= maximum else { return nil }
        return max(minimum, 1)...maximum
    }

    /// The hops whose relationships an expansion must not use again. nil when it must also differ from relationships
    /// outside of the walk.
    private func comparable(_ expansion: Step.Expansion, _ hops: [Slot: [Int]]) -> [Int]? {
        var result: [Int] = []
        for other in expansion.unique {
            guard let known = hops[other.slot] else { return nil }
            result += known
        }
        return result.sorted()
    }

    /// A walk for a variable length from 0 or 1 on, where only distances matter. nil for other expansions.
    private func reach(_ expansion: Step.Expansion, _ index: Int) -> Step.DistinctWalk? {
        guard let length = expansion.length, (length.minimum ?? 1) <= 1,
            // Without a direction, the way back to a start has a search of its own. That knows no tests and no distances.
            expansion.direction != .both || length.minimum == 0 || expansion.hopTests == nil && !tellsDistances,
            !expansion.isInto, expansion.unique.isEmpty, expansion.hopTests?.imports.isEmpty ?? true,
            expansion.hopTests?.previous == nil,
            steps[index].isRowByRow, merges[index + 1],
            length.maximum ?? 1 >= 1, length.maximum != 1 || length.minimum == 0,
            live[index + 1].isDisjoint(with: expansion.pathSlots)
        else { return nil }
        let hop = Step.DistinctWalk.Hop(
            direction: expansion.direction, types: expansion.types, comparable: [], patternStart: 0, filters: [],
            slot: expansion.to, isReported: true)
        return Step.DistinctWalk(
            from: expansion.from, to: expansion.to, hops: [hop], reportsStart: length.minimum == 0,
            reach: length.maximum ?? Int.max, gathers: isGathered(from: index + 1),
            carriesNothing: live[index + 1].subtracting([expansion.to]).isEmpty, hopTests: expansion.hopTests)
    }

    /// Whether all rows will be needed: no LIMIT comes before a step that collects them anyway.
    private func isGathered(from index: Int) -> Bool {
        for step in steps[index...] {
            switch step {
            case .limit, .skip: return false
            case .aggregate, .sort, .eager: return true
            default: continue
            }
        }
        return true
    }
}

extension Step.Expansion {
    fileprivate var hasSeveralLengths: Bool { length.map { ($0.minimum ?? 1) != ($0.maximum ?? Int.max) } ?? false }
}

extension Step.DistinctWalk {
    /// Labels that all nodes at the end have, as numbers in the plan's ``References``.
    var endLabels: [Int] {
        if hasSeveralLevels || reach != nil { return [] }
        return hops.last?.filters.compactMap(\.label) ?? []
    }

    var hasSeveralLevels: Bool { reportsStart || hops.count(where: \.isReported) > 1 }

    /// Adds another walk, which belongs to another pattern, to the end of this one.
    mutating func append(_ other: Step.DistinctWalk) {
        let offset = hops.count
        for index in hops.indices { hops[index].isReported = false }
        for hop in other.hops {
            var hop = hop
            hop.comparable = hop.comparable.map { $0 + offset }
            hop.patternStart += offset
            hops.append(hop)
        }
        to = other.to
    }
}

extension Step.Aggregate {
    /// Whether the number of equal rows makes no difference to it.
    var ignoresEqualRows: Bool { (isDistinct || function == .min || function == .max) && argument?.isRandom != true }

    /// The slot of the list of relationships, if it asks for their least number.
    fileprivate var leastLength: Slot? {
        if function == .min, case .length(let list)? = argument?.shape { list } else { nil }
    }
}
