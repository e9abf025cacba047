/// Records the operators of a plan while they are made, for EXPLAIN and PROFILE.
final class PlanRecorder {
    struct Node: Sendable {
        let number: Int
        var text: String
        let estimatedRowCount: Double
        /// The plans that the operator runs for its rows.
        var inside: [[Node]]
        /// Those of its expressions.
        var subqueries: [Subquery]
    }

    /// The plan of a subquery in an expression. Its estimates are for one outer row.
    struct Subquery: Sendable {
        var operators: [Node]
        /// Whether it may run in place of another plan, for many rows at once.
        let isAlternative: Bool
    }

    /// Whether the operators will be measured.
    let profiles: Bool
    private(set) var operatorCount = 0
    /// The outermost plan that has ended last.
    private(set) var operators: [Node] = []
    /// The rows that the next operator gets; nil at the start of a plan that runs once.
    var rows: RowEstimate?
    /// The variables by the indexes of their slots.
    private var names: [Int: String] = [:]
    /// The indexes of the slots of each variable that the planner has made up. A pattern that is planned twice has two.
    private var hiddenSlots: [String: Set<Int>] = [:]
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

    func endOperator(_ number: Int, _ step: Step) {
        guard let inner = inside.popLast(), !plans.isEmpty else { return }
        plans[plans.count - 1].append(
            Node(
                number: number, text: step.text, estimatedRowCount: rows?.count ?? 1, inside: inner,
                subqueries: step.subqueries))
    }

    /// Remembers the first name of each slot.
    func name(_ scope: Scope) {
        for variable in scope.variables.suffix(PatternGraph.elementCountMaximum) {
            if variable.isHidden {
                hiddenSlots[variable.name, default: []].insert(variable.slot.index)
            } else if names[variable.slot.index] == nil, !variable.name.contains(where: ".( ".contains) {
                // A column without an alias has its expression as its name.
                names[variable.slot.index] = variable.name
            }
        }
    }

    /// What the text of an expression has for such a variable, until ``namedOperators`` puts its slot there.
    static func reference(toHidden name: String) -> String { "#(\(name))" }

    /// The operators with variables in place of the numbers of slots.
    var namedOperators: [Node] { operators.map(named) }

    private func named(_ node: Node) -> Node {
        var node = node
        // Every second piece is within a string literal.
        node.text = node.text.split(separator: "'", omittingEmptySubsequences: false).enumerated()
            .map { $0.isMultiple(of: 2) ? named($1) : String($1) }.joined(separator: "'")
        node.text = SymbolTable.readable(node.text)
        node.inside = node.inside.map { $0.map(named) }
        node.subqueries = node.subqueries.map {
            Subquery(operators: $0.operators.map(named), isAlternative: $0.isAlternative)
        }
        return node
    }

    private func named(_ text: Substring) -> String {
        let pieces = text.split(separator: "#", omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(into: String(pieces[0])) { result, piece in
            if piece.hasPrefix("(  "), let end = piece.firstIndex(of: ")") {
                let slots = hiddenSlots[String(piece[..<end].dropFirst())] ?? []
                result += (slots.count == 1 ? slots.first.map { "anon_\($0)" } : nil) ?? "()"
                result += piece[end...].dropFirst()
                return
            }
            let digits = piece.prefix(while: \.isNumber)
            let name = Int(digits).map { names[$0] ?? "anon_\($0)" } ?? "#"
            result += name + piece[digits.endIndex...]
        }
    }
}

extension Step {
    fileprivate var subqueries: [PlanRecorder.Subquery] {
        switch self {
        case .filter(let predicate, _): predicate.subqueries
        case .project(let items): items.flatMap(\.expression.subqueries)
        case .unwind(let value, _), .nodesByID(_, let value, _), .forEach(let value, _, _): value.subqueries
        case .aggregate(let keys, let aggregates):
            (keys.map(\.expression) + aggregates.compactMap(\.argument)).flatMap(\.subqueries)
        case .aggregateEach(_, let aggregates, _): aggregates.compactMap(\.argument).flatMap(\.subqueries)
        case .distinctWalk(let walk):
            (walk.hops.flatMap(\.filters) + (walk.hopTests?.conditions ?? [])).flatMap(\.subqueries)
        case .expand(let expansion): expansion.hopTests?.conditions.flatMap(\.subqueries) ?? []
        case .update(let updates):
            updates.flatMap { update -> [PlanRecorder.Subquery] in
                switch update {
                case .property(_, _, let value): value.subqueries
                case .properties(_, let all): all.flatMap(\.value.subqueries)
                default: []
                }
            }
        default: []
        }
    }
}
