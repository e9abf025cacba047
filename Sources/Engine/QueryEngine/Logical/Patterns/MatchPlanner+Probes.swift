internal import Cypher
internal import GraphModel

// Joins by OR, by IN, by a range, and by a sum or a difference of both sides.
extension MatchPlanner {
    /// Comparisons between a vertex alone and what the rows have by now, of which each wanted node meets at least one.
    func probes(of vertex: Int) throws(GraphError) -> [Step.Probe] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        let name = graph.vertices[vertex].name
        let joining = conditions.filter {
            !$0.isSettled && $0.names.subtracting(available) == [name] && $0.expression.variables != [name]
        }.map(\.expression)
        for condition in joining {
            var probes: [Step.Probe] = []
            for alternative in condition.disjuncts {
                guard let probe = try equality(among: alternative.conjuncts, vertex) else { break }
                probes.append(probe)
            }
            if probes.count == condition.disjuncts.count, probes.count <= 8 { return probes }
        }
        let range = try range(among: joining, vertex)
        if let range, range.values.count == 2 { return [range] }
        return try (formula(among: joining, vertex) ?? range).map { [$0] } ?? []
    }

    /// The first condition such as `abs(a.x - b.x) < 1` or `a.x - b.x = 7`.
    private func formula(among conditions: [Expression], _ vertex: Int) throws(GraphError) -> Step.Probe? {
        for condition in conditions {
            guard case .compare(let written, let left, let right) = condition.kind else { continue }
            for (comparison, term, result) in [(written, left, right), (written.turned, right, left)] {
                for (formula, key, operand) in term.formulas(comparison) {
                    guard let (own, operand) = try sides(key, operand, vertex),
                        let (_, result) = try sides(key, result, vertex)
                    else { continue }
                    return Step.Probe(nodeKey: own, wanted: .solving(formula, operand: operand, result: result))
                }
            }
        }
        return nil
    }

    /// One that reads the row goes first, because a constant mostly leaves far more nodes.
    private func equality(among conditions: [Expression], _ vertex: Int) throws(GraphError) -> Step.Probe? {
        for condition in conditions.sorted(by: { $0.variables.count > $1.variables.count }) {
            switch condition.kind {
            case .compare(.equal, let left, let right):
                for (key, value) in [(left, right), (right, left)] {
                    guard let (own, other) = try sides(key, value, vertex) else { continue }
                    return Step.Probe(nodeKey: own, wanted: .equal(other))
                }
            case .in(let element, let list):
                guard let (own, other) = try sides(element, list, vertex) else { continue }
                return Step.Probe(nodeKey: own, wanted: .among(other))
            default: continue
            }
        }
        return nil
    }

    /// The first range with two bounds, or else the first with one.
    private func range(among conditions: [Expression], _ vertex: Int) throws(GraphError) -> Step.Probe? {
        var ranges: [(key: Expression, own: Compiled, lower: Compiled?, upper: Compiled?)] = []
        for condition in conditions {
            guard case .compare(let written, let left, let right) = condition.kind, written != .equal,
                written != .notEqual
            else { continue }
            for (comparison, key, bound) in [(written, left, right), (written.turned, right, left)] {
                guard let (own, other) = try sides(key, bound, vertex) else { continue }
                let place = ranges.firstIndex { $0.key.isSame(as: key) } ?? ranges.count
                if place == ranges.count { ranges.append((key, own, nil, nil)) }
                if comparison == .less || comparison == .lessOrEqual {
                    ranges[place].upper = other
                } else {
                    ranges[place].lower = other
                }
            }
        }
        let best = ranges.first { $0.lower != nil && $0.upper != nil } ?? ranges.first
        return best.map { Step.Probe(nodeKey: $0.own, wanted: .range(lower: $0.lower, upper: $0.upper)) }
    }

    /// nil unless the one is computed from the vertex alone, and the other without it.
    private func sides(_ own: Expression, _ other: Expression, _ vertex: Int) throws(GraphError) -> (
        Compiled, Compiled
    )? {
        let name = graph.vertices[vertex].name
        guard own.variables == [name], !own.isVariable, !other.variables.contains(name) else { return nil }
        let (key, value) = (try planner.compile(own), try planner.compile(other))
        return key.slots == [graph.vertices[vertex].slot] && !key.isRandom && !value.isRandom ? (key, value) : nil
    }
}

extension Expression {
    /// The ways to read it as a formula, when it stands on the left of a comparison.
    fileprivate func formulas(_ comparison: Comparison) -> [(Step.Probe.Formula, key: Expression, operand: Expression)]
    {
        switch (kind, comparison) {
        case (.arithmetic(.add, let a, let b), .equal): return [(.sum, a, b), (.sum, b, a)]
        case (.arithmetic(.subtract, let a, let b), .equal): return [(.keyLessOperand, a, b), (.operandLessKey, b, a)]
        case (.function("abs", false, let arguments), _) where [.less, .lessOrEqual, .equal].contains(comparison):
            guard case .arithmetic(.subtract, let a, let b)? = arguments.first?.kind else { return [] }
            return [(.distance, a, b), (.distance, b, a)]
        default: return []
        }
    }
}
