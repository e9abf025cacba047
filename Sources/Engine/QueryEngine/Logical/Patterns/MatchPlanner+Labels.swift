internal import Cypher
internal import GraphModel

// The labels of a vertex, and the scan for nodes that have one of several.
extension MatchPlanner {
    /// The labels that all nodes of a vertex must have.
    func labels(of vertex: Int) -> [String] {
        var labels: [String] = []
        for case .hasLabels(let subject, let found) in conditionKinds(of: vertex) where subject.isVariable {
            labels += found
        }
        return labels
    }

    /// Scans one label after the other. Each scan leaves out the nodes that an earlier one has found.
    func scan(_ vertex: Int, labels: [String]) throws(GraphError) {
        let name = graph.vertices[vertex].name
        let subject = Expression(.variable(name), at: 0)
        var branches: [Step.Branch] = []
        for (index, label) in labels.enumerated() {
            let slot = planner.context.slot(.node)
            var steps = [Step.nodesByLabel(slot, label: label)]
            var scope = Scope()
            scope.add(Variable(name: name, slot: slot, type: .node))
            for earlier in labels[..<index] {
                var compiler = ExpressionCompiler(planner.context, scope)
                let isNew = Expression(.not(Expression(.hasLabels(subject, [earlier]), at: 0)), at: 0)
                steps.append(.filter(try compiler.compilePredicate(isNew), isLenient: false))
            }
            branches.append(.init(steps: steps, columns: [slot]))
        }
        planner.steps.append(.union(branches, outputs: [graph.vertices[vertex].slot]))
    }
}

extension Expression.Kind {
    /// The labels of a condition such as `n:A OR n:B`, each once; nil for other conditions.
    var alternativeLabels: [String]? {
        guard case .or = self else { return nil }
        var labels: [String] = []
        return collectAlternatives(into: &labels) ? labels : nil
    }

    private func collectAlternatives(into labels: inout [String]) -> Bool {
        switch self {
        case .or(let left, let right):
            return left.kind.collectAlternatives(into: &labels) && right.kind.collectAlternatives(into: &labels)
        case .hasLabels(let subject, let names) where subject.isVariable && names.count == 1:
            if !labels.contains(where: { codeUnitsEqual($0, names[0]) }) { labels.append(names[0]) }
            // Each label costs a scan with a test of all earlier ones.
            return labels.count <= 32
        default: return false
        }
    }
}
