internal import GraphModel
internal import Storage

/// Finds the shortest path that satisfies conditions, or all such paths of that length, for each row.
struct TestedShortestPathPlan: OperatorPlan {
    let step: Step.ShortestPath
    let tests: Step.PathTests
    let types: [Int]
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { TestedShortestPathOperator(frame, next: next, self) }
}

private final class TestedShortestPathOperator: BatchingOperator {
    private let plan: TestedShortestPathPlan
    private let search: TestedPathSearch
    private var types: TypeNumbers

    init(_ frame: Frame, next: Operator, _ plan: TestedShortestPathPlan) {
        self.plan = plan
        search = TestedPathSearch(frame, plan.step, plan.tests)
        types = TypeNumbers(plan.types)
        super.init(frame, next: next, carried: plan.carried, produced: [plan.step.relationships])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let types = types.resolve(frame)
        let column = plan.step.relationships.index
        for row in 0..<batch.rowCount {
            let from = batch.columns[plan.step.from.index].ids[row]
            let to = batch.columns[plan.step.to.index].ids[row]
            // The shortest path from a node to itself is the empty one. When that is too short, there is no other.
            if from == noID || to == noID || from == to && plan.step.minimum > 0 { continue }
            guard types != nil || from == to else { continue }
            var wantsMore = true
            try search.find(from, to, types, batch, row) { path throws(GraphError) in
                output.columns[column].values.append(.list(path))
                output.append(row, of: batch, carried)
                output.rowCount += 1
                wantsMore = try flushIfFull(addedElementCount: path.count)
                return wantsMore
            }
            if !wantsMore { return false }
        }
        return true
    }

    override func reset() {
        search.reset()
        super.reset()
    }
}

/// Finds the shortest paths that satisfy conditions.
///
/// It searches from both ends, and only uses nodes and relationships that satisfy the conditions for single elements.
/// When a condition on the whole path refuses all that it finds, it tries one length after the other. For that it notes
/// how far each node is away from the end. A path then goes on only where it can still reach the end within its length.
final class TestedPathSearch {
    private let frame: Frame
    private let step: Step.ShortestPath
    private let tests: Step.PathTests
    private let testsNodes: Bool
    private let testsRelationships: Bool
    private var types: [TokenID]? = []
    private var batch: Batch
    private var row = 0
    /// For each node the fewest relationships that lead from it to the end.
    private var distances: [UInt64: Int] = [:]
    private var frontier: [UInt64] = []
    private var depth = 0
    private var nodeAnswers: [UInt64: Bool] = [:]
    private var relationshipAnswers: [UInt64: Bool] = [:]
    /// Whether there may be longer paths.
    private var mayGoOn = false
    private var neighbours: ContiguousArray<UInt64> = []
    private var relationships: ContiguousArray<UInt64> = []
    private lazy var fromBothEnds = ShortestPathSearch(frame, step.direction) {
        [unowned self] relationship, node throws(GraphError) in
        if try !passes(relationship: relationship) { return false }
        return try passes(node: node)
    }

    init(_ frame: Frame, _ step: Step.ShortestPath, _ tests: Step.PathTests) {
        self.frame = frame
        self.step = step
        self.tests = tests
        testsNodes = tests.elements.contains(where: \.isNode)
        testsRelationships = tests.elements.contains { !$0.isNode }
        batch = frame.batch
    }

    func reset() {
        distances = [:]
        frontier = []
        nodeAnswers = [:]
        relationshipAnswers = [:]
        fromBothEnds.reset()
        batch = frame.batch
    }

    /// Calls `body` with the relationships of each path until it returns false.
    ///
    /// - Parameter types: nil when none of the wanted types exists.
    func find(
        _ from: UInt64, _ to: UInt64, _ types: [TokenID]?, _ batch: Batch, _ row: Int,
        _ body: ([Value]) throws(GraphError) -> Bool
    ) throws(GraphError) {
        (self.types, self.batch, self.row) = (types, batch, row)
        nodeAnswers.removeAll(keepingCapacity: true)
        relationshipAnswers.removeAll(keepingCapacity: true)
        guard try passes(node: from), try passes(node: to) else { return }
        if from != to, let types, try findFromBothEnds(from, to, types, body) { return }
        distances.removeAll(keepingCapacity: true)
        distances[to] = 0
        frontier = [to]
        depth = 0
        while distances[from] == nil {
            guard depth < step.maximum, !frontier.isEmpty else { return }
            try widen()
        }
        var length = distances[from] ?? 0
        while length <= step.maximum {
            while depth < length, !frontier.isEmpty { try widen() }
            mayGoOn = false
            if try walk(from, length, body) || !mayGoOn { return }
            length += 1
        }
    }

    /// Returns false when there are paths, but conditions on the whole path refuse all of the shortest ones.
    private func findFromBothEnds(
        _ from: UInt64, _ to: UInt64, _ types: [TokenID], _ body: ([Value]) throws(GraphError) -> Bool
    ) throws(GraphError) -> Bool {
        let needsAll = step.findsAll || !tests.whole.isEmpty
        guard try fromBothEnds.find(from, to, types, maximum: step.maximum, findsAll: needsAll) else { return true }
        guard needsAll else {
            _ = try body(try fromBothEnds.path())
            return true
        }
        var hasFound = false
        _ = try fromBothEnds.forEachPath { path throws(GraphError) in
            if !tests.whole.isEmpty, try !passes(path.map(\.entityID), from: from) { return true }
            hasFound = true
            return try body(path) && step.findsAll
        }
        return hasFound
    }

    /// Adds the next level of nodes around the end.
    private func widen() throws(GraphError) {
        try frame.checkControl()
        var next: [UInt64] = []
        depth += 1
        for node in frontier {
            try frame.step()
            try forEachRelationship(of: node, step.direction.reversed) { neighbour, relationship throws(GraphError) in
                guard distances[neighbour] == nil else { return }
                guard try passes(relationship: relationship), try passes(node: neighbour) else { return }
                distances[neighbour] = depth
                next.append(neighbour)
            }
        }
        frontier = next
    }

    private struct Fork {
        let node: UInt64
        var steps: [(neighbour: UInt64, relationship: UInt64)]
        var next = 0
    }

    /// Tries every path of a length. Returns whether one satisfied the conditions.
    private func walk(
        _ from: UInt64, _ length: Int, _ body: ([Value]) throws(GraphError) -> Bool
    ) throws(GraphError) -> Bool {
        var path: [UInt64] = []
        var hasFound = false
        if length == 0 {
            mayGoOn = true
            guard try passes(path, [from]) else { return false }
            _ = try body([])
            return true
        }
        var forks = [Fork(node: from, steps: try steps(from, left: length - 1, path))]
        while let last = forks.indices.last {
            try frame.step()
            guard forks[last].next < forks[last].steps.count else {
                forks.removeLast()
                if !path.isEmpty { path.removeLast() }
                continue
            }
            let (neighbour, relationship) = forks[last].steps[forks[last].next]
            forks[last].next += 1
            path.append(relationship)
            if path.count < length {
                forks.append(Fork(node: neighbour, steps: try steps(neighbour, left: length - path.count - 1, path)))
                continue
            }
            mayGoOn = true
            if try passes(path, forks.map(\.node) + [neighbour]) {
                hasFound = true
                let wantsMore = try body(path.map { .relationship(RelationshipID($0)) })
                if !wantsMore || !step.findsAll { return true }
            }
            path.removeLast()
        }
        return hasFound
    }

    /// The ways on from a node from which the end can be reached with at most `left` more relationships.
    private func steps(
        _ node: UInt64, left: Int, _ path: [UInt64]
    ) throws(GraphError) -> [(neighbour: UInt64, relationship: UInt64)] {
        var result: [(neighbour: UInt64, relationship: UInt64)] = []
        try forEachRelationship(of: node, step.direction) { neighbour, relationship throws(GraphError) in
            guard let distance = distances[neighbour], distance <= left else {
                // This neighbour is too far away from the end, or its distance is not known yet.
                if distances[neighbour] != nil || !frontier.isEmpty { mayGoOn = true }
                return
            }
            if path.contains(relationship) { return }
            if try passes(relationship: relationship) { result.append((neighbour, relationship)) }
        }
        return result
    }

    private func forEachRelationship(
        of node: UInt64, _ direction: Direction,
        _ body: (_ neighbour: UInt64, _ relationship: UInt64) throws(GraphError) -> Void
    ) throws(GraphError) {
        guard let types else { return }
        var pieces = Hubs.pieces(of: node, direction, types, frame)
        while pieces.next(&neighbours, &relationships) {
            for (neighbour, relationship) in zip(neighbours, relationships) { try body(neighbour, relationship) }
        }
    }

    // MARK: Conditions

    private func passes(node: UInt64) throws(GraphError) -> Bool {
        if !testsNodes { return true }
        if let known = nodeAnswers[node] { return known }
        let answer = try passes(.node(NodeID(node)), isNode: true)
        nodeAnswers[node] = answer
        return answer
    }

    private func passes(relationship: UInt64) throws(GraphError) -> Bool {
        if !testsRelationships { return true }
        if let known = relationshipAnswers[relationship] { return known }
        let answer = try passes(.relationship(RelationshipID(relationship)), isNode: false)
        relationshipAnswers[relationship] = answer
        return answer
    }

    private func passes(_ element: Value, isNode: Bool) throws(GraphError) -> Bool {
        // The receiver of the last path may have set other rows.
        frame.batch = batch
        for test in tests.elements where test.isNode == isNode {
            frame.locals[test.local] = element
            if try test.test.test(frame, row) != .true { return false }
        }
        return true
    }

    private func passes(_ path: [UInt64], from start: UInt64) throws(GraphError) -> Bool {
        var nodes = [start]
        for link in path.compactMap({ frame.transaction.relationship(RelationshipID($0)) }) {
            nodes.append((link.start.rawValue == nodes.last ? link.end : link.start).rawValue)
        }
        return try passes(path, nodes)
    }

    private func passes(_ path: [UInt64], _ nodes: [UInt64]) throws(GraphError) -> Bool {
        if tests.whole.isEmpty { return true }
        frame.batch = batch
        let relationships = path.map { RelationshipID($0) }
        for test in tests.whole {
            frame.locals[test.relationships] = .list(relationships.map { .relationship($0) })
            if let local = test.path {
                frame.locals[local] = .path(Path(nodes: nodes.map { NodeID($0) }, relationships: relationships))
            }
            if try test.test.test(frame, row) != .true { return false }
        }
        return true
    }
}
