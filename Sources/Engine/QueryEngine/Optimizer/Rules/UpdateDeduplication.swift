internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Where a statement ends by deleting the ends of paths, or by changing their labels, it needs each end only once. So
    /// it need not follow every path.
    func changeEachEntityOnce() {
        guard needed.isEmpty, steps.contains(where: \.hasVariableLength),
            case .eager? = steps.dropLast().last, let last = steps.last, last.reads.allSatisfy(\.isID),
            last.isIdempotent
        else { return }
        steps.insert(.distinct(last.reads.sorted { $0.index < $1.index }), at: steps.count - 2)
    }

}

extension Step {
    /// Whether a step that writes does nothing, and counts nothing, when it gets a row again.
    fileprivate var isIdempotent: Bool {
        func isVariable(_ target: Compiled) -> Bool { if case .slot = target.shape { true } else { false } }
        switch self {
        case .delete(let targets, _): return targets.allSatisfy(isVariable)
        case .update(let updates):
            return updates.allSatisfy { if case .labels(let target, _, _) = $0 { isVariable(target) } else { false } }
        default: return false
        }
    }
}
