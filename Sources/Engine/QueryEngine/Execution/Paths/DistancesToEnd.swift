internal import GraphModel
internal import Storage

/// Tells a walk between two known nodes where it cannot reach its end in the steps that are left.
///
/// It searches back from the end, level by level. A level is added only when the walk has taken as many steps as the level
/// costs. So it at most doubles the work of a walk that it cannot shorten.
struct DistancesToEnd {
    private let direction: Direction
    private var end = noID
    /// By the id of the node.
    private var distances = IntegerTable()
    /// The nodes at the distance `radius`. All nearer ones are known too.
    private var frontier: ContiguousArray<UInt64> = []
    private var radius = 0
    /// The steps of the walk since the last level, and those after which the next one is considered.
    private var (stepCount, dueCount) = (0, 0)
    private static let stepCountMinimum = 64
    /// A level with more relationships would take too much memory.
    private static let levelCostMaximum = 1 << 20

    /// - Parameter direction: that of the walk.
    init(_ direction: Direction) { self.direction = direction.reversed }

    /// Begins a walk. What is known about the same end is kept until ``reset()``.
    mutating func begin(to end: UInt64) {
        if end == self.end { return }
        reset()
        (self.end, dueCount) = (end, Self.stepCountMinimum)
    }

    mutating func reset() {
        if radius > 0 { (distances, frontier) = (IntegerTable(), []) }
        (end, radius, stepCount) = (noID, 0, 0)
    }

    /// Counts a step of the walk to a node. Returns false when the end is more than `left` steps away from there.
    mutating func mayReachEnd(from node: UInt64, in left: Int, _ types: [TokenID], _ transaction: Transaction) -> Bool {
        stepCount += 1
        if stepCount >= dueCount, left > radius { addLevel(types, transaction) }
        guard radius > 0, left <= radius || frontier.isEmpty else { return true }
        let distance = distances.find(Int64(truncatingIfNeeded: node))
        return distance >= 0 && distance <= left
    }

    private mutating func addLevel(_ types: [TokenID], _ transaction: Transaction) {
        let level = radius == 0 ? [end] : frontier
        let cost = level.reduce(0) { $0 + transaction.degree(NodeID($1), direction, types: types) }
        guard cost <= stepCount, cost <= Self.levelCostMaximum, distances.count <= Self.levelCostMaximum else {
            return dueCount = cost > stepCount ? cost : .max
        }
        if radius == 0 { distances.insert(Int64(truncatingIfNeeded: end), 0) }
        (radius, frontier) = (radius + 1, [])
        var neighbours: ContiguousArray<UInt64> = []
        for node in level { transaction.expand(NodeID(node), direction, types: types, neighbours: &neighbours) }
        for node in neighbours where distances.find(Int64(truncatingIfNeeded: node)) < 0 {
            distances.insert(Int64(truncatingIfNeeded: node), radius)
            frontier.append(node)
        }
        (stepCount, dueCount) = (0, frontier.isEmpty ? .max : frontier.count)
    }
}
