internal import Cypher
internal import GraphModel
internal import Storage

// The selectivities of the conditions of a MATCH: by an index, by a sample, or guessed.
extension MatchPlanner {
    /// The number of nodes that a look-up finds, by a sample; nil when its values are not known yet.
    func sampledRowCount(_ seek: SeekCandidate, of name: String) -> Double? {
        let (context, served) = (planner.context, seek.conditions.map { conditions[$0].expression })
        guard served.allSatisfy({ $0.canBeSampled && $0.variables == [name] }) else { return nil }
        let key = ([seek.name] + served.map(\.text)).map(CodeUnitKey.init)
        if let known = context.sampledRowCounts[key] { return known }
        let sample = Sample(of: .node, planner.transaction.token(.label, seek.name), context)
        context.sampledRowCounts[key] = sample.share(of: name, meeting: served).map { $0 * Double(count(seek.name)) }
        return context.sampledRowCounts[key]
    }

    /// The rarest label of a vertex, and the number of its nodes.
    func population(_ vertex: Int) -> (label: String?, count: Double) {
        let label = labels(of: vertex).min { count($0) < count($1) }
        return (label, Double(label.map(count) ?? planner.transaction.nodeCount()))
    }

    /// The nodes that ids or an index give for a vertex, and the conditions that they serve; nil without either.
    func soughtNodes(_ vertex: Int) -> (count: Double, conditions: [Int], isRange: Bool)? {
        if let seek = idSeek(of: graph.vertices[vertex].name) {
            return (
                seek.mode.takesList ? length(of: seek.ids) ?? RowEstimate.guessedLength : 1, [seek.condition], false
            )
        }
        guard let seek = seek(vertex: vertex) else { return nil }
        switch seek.probe {
        case .equal, .list: return (seek.rowCount, seek.conditions, false)
        case .range, .prefix, .search: return (seek.rowCount, seek.conditions, true)
        }
    }

    /// The length of a list that the query writes out or collects.
    func length(of list: Expression) -> Double? {
        switch list.kind {
        case .list(let elements): Double(elements.count)
        // A longer one would rest on guesses, and must not make a scan look better than an index.
        case .variable(let name):
            planner.scope.find(name).flatMap { planner.rowEstimate.listLengths[$0.slot] }.map { min(1000, max(2, $0)) }
        default: nil
        }
    }

    /// Tries the conditions on one element on a sample of its label or type, unless an index has told their selectivity.
    mutating func sampleConditions(on name: String, _ type: VariableType, _ token: TokenID?) {
        let tried = conditions.indices.filter { index in
            let own = conditions[index]
            return !own.isSettled && !own.isMeasured && own.expression.canBeSampled
                && own.expression.variables == [name]
        }
        guard !tried.isEmpty,
            let share = Sample(of: type, token, planner.context).share(
                of: name, meeting: tried.map { conditions[$0].expression })
        else { return }
        setSelectivity(share, of: tried, isMeasured: true)
    }

    /// Gives several conditions one selectivity together.
    mutating func setSelectivity(_ share: Double, of indexes: [Int], isMeasured: Bool) {
        for index in indexes where !conditions[index].isMeasured {
            conditions[index].selectivity = index == indexes[0] ? min(1, share) : 1
            conditions[index].isMeasured = isMeasured
        }
    }
}
