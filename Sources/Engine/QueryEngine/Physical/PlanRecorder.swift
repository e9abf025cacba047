/// Records the operators of a plan while they are made, for EXPLAIN and PROFILE.
final class PlanRecorder {
    struct Node: Sendable {
        let number: Int
        let text: String
        /// The plans that the operator runs for its rows.
        let inside: [[Node]]
    }

    /// Whether the operators will be measured.
    let profiles: Bool
    private(set) var operatorCount = 0
    private(set) var operators: [Node] = []
    /// The plans that are being made, the innermost one last. `inside` has the inner plans of each operator that is
    /// being made.
    private var plans: [[Node]] = []
    private var inside: [[[Node]]] = []

    init(profiles: Bool) { self.profiles = profiles }

    func beginPlan() { plans.append([]) }

    func endPlan() {
        guard let plan = plans.popLast() else { return }
        if inside.isEmpty { operators = plan } else { inside[inside.count - 1].append(plan) }
    }

    /// Begins an operator. Returns its number.
    func beginOperator() -> Int {
        inside.append([])
        defer { operatorCount += 1 }
        return operatorCount
    }

    func endOperator(_ number: Int, _ text: String) {
        guard let inner = inside.popLast(), !plans.isEmpty else { return }
        plans[plans.count - 1].append(Node(number: number, text: text, inside: inner))
    }
}
