internal import GraphModel

/// Searches breadth first from one node along the stretches of a pattern, only as far as it is asked to.
///
/// A *state* is a node together with a place in the pattern. The search records the distance of each state, and all
/// arcs that lead to it. It lets a way use a relationship twice, so a distance is only the least length that a path can
/// have. ``TrailSearch`` finds the paths.
final class PatternSearch {
    struct Place {
        let node: UInt64
        /// The index of the stretch; behind the last one the pattern is complete.
        let stretch: Int
        /// The matches of that stretch so far, as long as their number matters.
        let matchCount: Int
    }

    struct State {
        let place: Place
        /// In relationships.
        var distance: Int
        /// The arcs that lead to it, in the order in which they were found. So one on a shortest way comes early.
        var firstArc: Int?
        fileprivate var lastArc: Int?
    }

    /// Which of the arcs that lead to a state are recorded.
    enum KeptArcs { case all, shortest, first }

    struct Arc {
        /// The state from which it comes.
        let source: Int
        /// A match of the source's stretch; nil where the arc goes on to the next stretch.
        let match: Int?
        /// The arc to the same state that was found next.
        var next: Int?
    }

    let frame: Frame
    let matchers: [StretchMatcher]
    /// The most relationships that a path can have.
    let lengthMaximum: Int
    /// The first one is where the search began.
    private(set) var states: [State] = []
    private(set) var arcs: [Arc] = []
    /// The matches that it has looked at, as a measure of its work.
    private(set) var matchCount = 0
    /// The numbers of the states, by the stretch, the count of matches and the node of their place.
    private var numbers: [[IntegerTable]]
    private let keptArcs: KeptArcs
    private var heldByteCount = 0
    /// The states that have not been visited, by distance.
    private var waiting: [[Int]] = [[0]]
    private var distance = 0
    /// States at the end of the pattern that have not been handed out.
    private var ends: ArraySlice<Int> = []
    /// With only one stretch of several lengths, `lengthMaximum` keeps its upper bound, which saves many states.
    private let countsToMaximum: Bool
    private let mayEnd: (_ stretch: Int, _ node: UInt64) throws(GraphError) -> Bool
    private let mayReachEnd: ((_ node: UInt64, _ left: Int) -> Bool)?
    /// Roughly the memory of an arc, of a state with its entries in `numbers` and `waiting`, and of an empty table.
    private static let byteCounts = (arc: 48, state: 128, table: 1024)

    /// - Parameters:
    ///   - lengthLimit: longer paths are not wanted.
    ///   - mayReachEnd: false where no path can end within so many relationships of a node.
    ///   - mayEnd: whether a stretch may end at a node.
    init(
        from node: UInt64, _ matchers: [StretchMatcher], _ frame: Frame, lengthLimit: Int, keptArcs: KeptArcs = .all,
        mayReachEnd: ((UInt64, Int) -> Bool)?, mayEnd: @escaping (Int, UInt64) throws(GraphError) -> Bool
    ) {
        self.mayReachEnd = mayReachEnd
        self.keptArcs = keptArcs
        self.frame = frame
        self.matchers = matchers
        self.mayEnd = mayEnd
        let steps = matchers.map(\.step)
        lengthMaximum = min(lengthLimit, steps.lengthMaximum)
        countsToMaximum = steps.count { $0.minimum != $0.maximum } > 1
        states = [State(place: Place(node: node, stretch: 0, matchCount: 0), distance: 0)]
        numbers = Array(repeating: [IntegerTable()], count: matchers.count + 1)
        numbers[0][0].insert(Int64(bitPattern: node), 0)
    }

    /// Gives back the memory that the search has counted.
    func close() {
        frame.release(heldByteCount)
        for matcher in matchers { matcher.forget(from: 0) }
    }

    /// Whether all states have been visited.
    var isComplete: Bool { distance == waiting.count }

    /// The next state at the end of the pattern, the nearest first; nil when there is no other.
    func nextEnd() throws(GraphError) -> Int? {
        while ends.isEmpty, !isComplete { try explore(through: distance) }
        return ends.popFirst()
    }

    /// Finds all arcs that a path of this length can have.
    func explore(through length: Int) throws(GraphError) {
        while distance <= length, !isComplete {
            // Matches cost most, so they are looked for only when longer paths are asked for.
            if distance > 0 {
                for state in waiting[distance - 1] where states[state].distance == distance - 1 {
                    try match(from: state)
                }
                waiting[distance - 1] = []
            }
            var index = 0
            while index < waiting[distance].count {
                let state = waiting[distance][index]
                if states[state].distance == distance { try endStretch(at: state) }
                index += 1
            }
            distance += 1
            if index > 0, distance == waiting.count { waiting.append([]) }
        }
    }

    private func endStretch(at state: Int) throws(GraphError) {
        let place = states[state].place
        guard place.stretch < matchers.count else { return ends.append(state) }
        guard place.matchCount >= matchers[place.stretch].step.minimum, try mayEnd(place.stretch, place.node) else {
            return
        }
        try reach(
            Place(node: place.node, stretch: place.stretch + 1, matchCount: 0), at: distance, from: state, by: nil)
    }

    private func match(from state: Int) throws(GraphError) {
        let place = states[state].place
        guard place.stretch < matchers.count else { return }
        let matcher = matchers[place.stretch]
        let (minimum, maximum) = (matcher.step.minimum, matcher.step.maximum)
        let length = states[state].distance + matcher.step.hopCount
        guard place.matchCount < maximum, length <= lengthMaximum else { return }
        let count = min(place.matchCount + 1, countsToMaximum && maximum != .max ? maximum : minimum)
        for match in try matcher.matches(from: place.node) {
            let next = Place(node: matcher.end(of: match), stretch: place.stretch, matchCount: count)
            matchCount += 1
            try frame.step()
            if mayReachEnd?(next.node, lengthMaximum - length) == false { continue }
            try reach(next, at: length, from: state, by: match)
        }
    }

    private func hold(_ byteCount: Int) throws(GraphError) {
        heldByteCount += byteCount
        try frame.hold(byteCount)
    }

    /// The state of a place. It is made if there is none.
    private func state(at place: Place) throws(GraphError) -> Int {
        if place.matchCount == numbers[place.stretch].count {
            numbers[place.stretch].append(IntegerTable())
            try hold(Self.byteCounts.table)
        }
        let known = numbers[place.stretch][place.matchCount].find(Int64(bitPattern: place.node))
        guard known < 0 else { return known }
        numbers[place.stretch][place.matchCount].insert(Int64(bitPattern: place.node), states.count)
        states.append(State(place: place, distance: .max))
        try hold(Self.byteCounts.state)
        return states.count - 1
    }

    private func reach(_ place: Place, at length: Int, from source: Int, by match: Int?) throws(GraphError) {
        let state = try state(at: place)
        if keptArcs != .all, length + (keptArcs == .first ? 1 : 0) > states[state].distance { return }
        if let last = states[state].lastArc {
            arcs[last].next = arcs.count
        } else {
            states[state].firstArc = arcs.count
        }
        arcs.append(Arc(source: source, match: match))
        try hold(Self.byteCounts.arc)
        states[state].lastArc = arcs.count - 1
        guard length < states[state].distance else { return }
        states[state].distance = length
        while waiting.count <= length { waiting.append([]) }
        waiting[length].append(state)
    }
}
