internal import GraphModel

/// Lists the paths of one length that lead to a state of a ``PatternSearch``. No relationship occurs twice in a path,
/// unless repeats are allowed.
///
/// It goes backwards, depth first, and leaves a way as soon as the distances show that it would become too long.
struct TrailSearch {
    private struct Level {
        let state: Int
        /// The match that leads from this state to that of the level before.
        let match: Int?
        var nextArc: Int?
    }

    private let search: PatternSearch
    private let length: Int
    private let allowsRepeats: Bool
    private var levels: [Level]
    private var trail = RelationshipTrail()
    /// States from which only a relationship of the trail leads back to the start.
    private var cutOff: Set<Int> = []
    /// After the last path: false when there is certainly no longer one.
    private(set) var mayBeLonger: Bool

    /// Up to so many relationships beyond the shortest way, longer paths are taken for granted. To know better takes
    /// a search of all that can be reached.
    private static let detourWithoutProof = 2

    init(to end: Int, length: Int, allowsRepeats: Bool, _ search: PatternSearch) throws(GraphError) {
        self.allowsRepeats = allowsRepeats
        self.search = search
        self.length = length
        mayBeLonger = length <= search.states[end].distance + Self.detourWithoutProof
        try search.explore(through: mayBeLonger ? length : .max)
        levels = [Level(state: end, match: nil, nextArc: search.states[end].firstArc)]
    }

    /// The matches of each stretch in the path that was found last, in the order in which they are followed.
    var matches: [[Int]] {
        var result = [[Int]](repeating: [], count: search.matchers.count)
        for level in levels.reversed() {
            if let match = level.match { result[search.states[level.state].place.stretch].append(match) }
        }
        return result
    }

    /// Finds the next path. Returns false when there is none.
    mutating func advance() throws(GraphError) -> Bool {
        while let level = levels.last {
            try search.frame.step()
            guard let index = level.nextArc else {
                if level.match != nil { matcher(at: level.state).removeLastMatch(from: &trail) }
                levels.removeLast()
                if !cutOff.isEmpty { cutOff = [] }
                continue
            }
            let arc = search.arcs[index]
            levels[levels.count - 1].nextArc = arc.next
            let hopCount = arc.match == nil ? 0 : matcher(at: arc.source).step.hopCount
            guard trail.count + hopCount + search.states[arc.source].distance <= length else {
                if !mayBeLonger, isFree(arc) { mayBeLonger = try leadsToStart(arc.source) }
                continue
            }
            guard isFree(arc) else { continue }
            if let match = arc.match { matcher(at: arc.source).add(match, to: &trail) }
            // Without this, the search would try all trails of a part of the graph from which none leads back.
            if isLongDetour, try !leadsToStart(arc.source) {
                levels.append(Level(state: arc.source, match: arc.match, nextArc: nil))
                continue
            }
            levels.append(Level(state: arc.source, match: arc.match, nextArc: search.states[arc.source].firstArc))
            if arc.source == 0, trail.count == length { return true }
        }
        return false
    }

    private var isLongDetour: Bool { length > search.states[levels[0].state].distance + Self.detourWithoutProof }

    private func matcher(at state: Int) -> StretchMatcher { search.matchers[search.states[state].place.stretch] }

    /// Whether the trail may go on by an arc.
    private func isFree(_ arc: PatternSearch.Arc) -> Bool {
        if allowsRepeats { return true }
        return arc.match.map { !matcher(at: arc.source).overlaps($0, trail) } ?? true
    }

    /// Whether free arcs lead from the start to a state. It tries the oldest arc first, which is on a shortest way.
    private mutating func leadsToStart(_ state: Int) throws(GraphError) -> Bool {
        var seen: Set<Int> = []
        var open = [state]
        while let state = open.popLast() {
            if state == 0 { return true }
            guard !cutOff.contains(state), seen.insert(state).inserted else { continue }
            var next = search.states[state].firstArc
            let start = open.count
            while let index = next {
                try search.frame.step()
                if isFree(search.arcs[index]) { open.append(search.arcs[index].source) }
                next = search.arcs[index].next
            }
            open[start...].reverse()
        }
        cutOff.formUnion(seen)
        return false
    }
}
