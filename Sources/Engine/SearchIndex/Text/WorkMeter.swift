internal import GraphModel

/// Asks now and then whether a search has to end, for scorers, which do not throw.
final class WorkMeter {
    /// About a millisecond.
    private static let stepsBetweenChecks = 1 << 16

    private let interruptible: any Interruptible
    private var stepCount = 0
    /// Once it is set, scorers match nothing more, and their hits are incomplete.
    private(set) var interruption: GraphError?

    init(_ interruptible: any Interruptible) { self.interruptible = interruptible }

    /// Returns whether the work may go on.
    @inline(__always)
    func admits(steps: Int) -> Bool {
        stepCount += steps
        if stepCount >= Self.stepsBetweenChecks { check() }
        return interruption == nil
    }

    /// The same for work that can throw.
    func count(steps: Int) throws(GraphError) { if !admits(steps: steps), let interruption { throw interruption } }

    private func check() {
        stepCount = 0
        do throws(GraphError) { try interruptible.check() } catch { interruption = error }
    }
}
