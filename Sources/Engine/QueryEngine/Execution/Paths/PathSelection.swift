internal import GraphModel
internal import Storage

/// `SHORTEST k`: for each node at which the pattern can end, tries one length after the other until it has enough
/// paths.
struct PathSelectionPlan: OperatorPlan {
    let step: Step.PathSelection
    let stretches: [StretchPlan]
    /// Allows every hop of the pattern.
    let commonHop: (direction: Direction, types: [Int])?
    let wholeTests: Subplan?
    let carried: [Slot]
    let produced: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { PathSelectionOperator(frame, next: next, self) }
}

private final class PathSelectionOperator: BatchingOperator {
    private let plan: PathSelectionPlan
    private let matchers: [StretchMatcher]
    /// One row: what came in, and the path that is being tested.
    private let candidate: Batch
    private let inputs: [Slot]
    private let pathSlots: [Slot]
    private var distances: DistancesToEnd
    private var types: TypeNumbers
    /// Each length up to this one may get a search of its own.
    private static let ownSearchLengthMaximum = 12

    init(_ frame: Frame, next: Operator, _ plan: PathSelectionPlan) {
        self.plan = plan
        matchers = plan.stretches.map { StretchMatcher($0, frame) }
        candidate = Batch(slotCount: frame.slotCount)
        inputs = Array(plan.step.reads.union(plan.carried))
        pathSlots = Array(plan.step.writes)
        distances = DistancesToEnd(plan.commonHop?.direction ?? .both)
        types = TypeNumbers(plan.commonHop?.types ?? [])
        super.init(frame, next: next, carried: plan.carried, produced: plan.produced)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let given = try plan.step.count.evaluate(frame, 0)
        guard case .integer(let count) = given, count > 0 else {
            throw GraphError(.argumentError, "a selector takes an integer of 1 or more, not \(given.notation)")
        }
        defer { distances.reset() }
        for row in 0..<batch.rowCount {
            candidate.clear(inputs)
            candidate.append(row, of: batch, inputs)
            candidate.rowCount = 1
            if node(plan.step.from) == noID || matchers.contains(where: { $0.step.isInto && node($0.step.to) == noID })
            {
                continue
            }
            for matcher in matchers { matcher.begin(row, of: batch) }
            let last = matchers[matchers.count - 1].step
            if try !(last.isInto ? select(count, toKnownEnd: node(last.to)) : selectToAllEnds(count)) { return false }
        }
        return true
    }

    private func selectToAllEnds(_ count: Int64) throws(GraphError) -> Bool {
        let (start, first) = (node(plan.step.from), matchers[0].step)
        // Then a shortest way to another node has no node twice. So it is a path, and no longer way is needed.
        let isPlain =
            count == 1 && matchers.count == 1 && first.hopCount == 1 && first.minimum <= 1 && plan.wholeTests == nil
            && plan.commonHop != nil
        // Without a direction, the shortest way back to the start takes one relationship twice.
        let isStartApart = isPlain && first.minimum == 1 && plan.commonHop?.direction == .both
        if isStartApart, try mayEnd(0, at: start), try !select(count, toKnownEnd: start) { return false }
        let search = PatternSearch(
            from: start, matchers, frame, lengthLimit: .max,
            keptArcs: !isPlain ? .all : plan.step.countsGroups ? .shortest : .first, mayReachEnd: nil, mayEnd: mayEnd)
        defer { search.close() }
        while let end = try search.nextEnd() {
            if isStartApart, search.states[end].place.node == start { continue }
            var missingCount = count
            if try !select(&missingCount, to: end, search) { return false }
        }
        return true
    }

    /// Searches anew for each length, and leaves out the nodes that are too far from the end for that length. Once these
    /// searches have cost a good part of a whole one, a last search takes all other lengths.
    private func select(_ count: Int64, toKnownEnd last: UInt64) throws(GraphError) -> Bool {
        let types = plan.commonHop == nil ? nil : types.resolve(frame)
        let mayReachEnd = types.map { types in
            { [self] (node: UInt64, left: Int) in distances.mayReachEnd(from: node, in: left, types, frame.transaction)
            }
        }
        distances.begin(to: last)
        func mayEnd(_ stretch: Int, at end: UInt64) throws(GraphError) -> Bool {
            end == last || stretch < matchers.count - 1 ? try self.mayEnd(stretch, at: end) : false
        }
        let lastLength = min(plan.step.stretches.lengthMaximum, Self.ownSearchLengthMaximum)
        var (missingCount, length, budget) = (count, 0, frame.transaction.estimatedRelationshipCount / 4)
        while missingCount > 0 {
            let isLast = types == nil || budget < 0 || length >= lastLength
            let search = PatternSearch(
                from: node(plan.step.from), matchers, frame, lengthLimit: isLast ? .max : length,
                mayReachEnd: mayReachEnd, mayEnd: mayEnd)
            defer { search.close() }
            if let end = try search.nextEnd(), try !select(&missingCount, to: end, search, lengthMinimum: length) {
                return false
            }
            if isLast { break }
            (length, budget) = (length + 1, budget - search.matchCount)
        }
        return true
    }

    private func node(_ slot: Slot) -> UInt64 { candidate.columns[slot.index].ids[0] }

    private func mayEnd(_ stretch: Int, at end: UInt64) throws(GraphError) -> Bool {
        let slot = matchers[stretch].step.to
        if matchers[stretch].step.isInto {
            if node(slot) != end { return false }
        } else {
            candidate.columns[slot.index].ids.removeAll(keepingCapacity: true)
            candidate.columns[slot.index].ids.append(end)
        }
        frame.batch = candidate
        for condition in plan.step.endTests[stretch] where try condition.test(frame, 0) != .true { return false }
        return true
    }

    /// Passes on the shortest paths to one end. Returns false when no more rows are wanted.
    private func select(
        _ missingCount: inout Int64, to end: Int, _ search: PatternSearch, lengthMinimum: Int = 0
    ) throws(GraphError) -> Bool {
        var length = max(lengthMinimum, search.states[end].distance)
        while missingCount > 0, length <= search.lengthMaximum {
            var trails = try TrailSearch(to: end, length: length, allowsRepeats: plan.step.allowsRepeats, search)
            var hasFound = false
            while missingCount > 0, try trails.advance() {
                guard fill(trails.matches), try passesWholeTests() else { continue }
                output.append(0, of: candidate, carried)
                output.append(0, of: candidate, produced)
                output.rowCount += 1
                if try !flushIfFull(addedElementCount: length * produced.count) { return false }
                hasFound = true
                if !plan.step.countsGroups { missingCount -= 1 }
            }
            if hasFound, plan.step.countsGroups { missingCount -= 1 }
            guard trails.mayBeLonger else { break }
            length += 1
        }
        return true
    }

    /// Puts a path into the candidate. Returns false when a variable that occurs twice would get two nodes.
    private func fill(_ matches: [[Int]]) -> Bool {
        candidate.clear(pathSlots)
        var end = node(plan.step.from)
        for (matcher, path) in zip(matchers, matches) {
            if let last = path.last { end = matcher.end(of: last) }
            let column = matcher.step.to.index
            if candidate.columns[column].ids.isEmpty { candidate.columns[column].ids.append(end) }
            guard node(matcher.step.to) == end else { return false }
            matcher.write(path, plan.wholeTests == nil ? produced : pathSlots, into: candidate)
        }
        return true
    }

    private func passesWholeTests() throws(GraphError) -> Bool {
        guard let tests = plan.wholeTests else { return true }
        var passes = false
        try frame.run(tests, 0, of: candidate) { _ throws(GraphError) in
            passes = true
            return true
        }
        return passes
    }

    override func reset() {
        for matcher in matchers { matcher.reset() }
        candidate.trim()
        super.reset()
    }
}
