internal import Cypher
internal import GraphModel
internal import Storage

/// An index in which an element of a pattern can be looked up, and how it is used for that.
struct SeekCandidate {
    let name: String
    let keys: [String]
    /// The values of the first keys.
    var leading: [Expression] = []
    var probe = Probe.equal
    /// The conditions that the look-up guarantees, by index.
    var conditions: [Int] = []
    /// The expected number of entities.
    var rowCount = 0.0
    /// Whether it is a range whose bounds the planner does not know. It may then find far fewer entities than expected.
    var isGuessed = false

    enum Probe {
        case equal
        case list(Expression)
        case range(lower: (Expression, isIncluded: Bool)?, upper: (Expression, isIncluded: Bool)?)
        case prefix(Expression)
        case search(IndexSearch, [Expression])
    }
}

/// The values that a condition allows for one property of an element.
private enum Demand {
    case equal(Expression)
    case list(Expression)
    case lower(Expression, isIncluded: Bool)
    case upper(Expression, isIncluded: Bool)
    case prefix(Expression)
    case search(IndexSearch, [Expression])
}

extension MatchPlanner {
    /// The best index for a vertex, given the names that have a value by now. nil when no index fits.
    func seek(vertex: Int) -> SeekCandidate? {
        seek(graph.vertices[vertex].name, labels(of: vertex), .label) { planner.transaction.indexedKeys(label: $0) }
    }

    /// The same for an edge.
    func seek(edge: Int) -> SeekCandidate? {
        let pattern = graph.edges[edge].pattern
        guard pattern.types.count == 1, pattern.length == nil, !pattern.isOptional, !isBound(edge: edge) else {
            return nil
        }
        return seek(graph.edges[edge].name, pattern.types, .relationshipType) {
            planner.transaction.indexedKeys(relationshipType: $0)
        }
    }

    /// The same with one index.
    func seek(_ element: String, by name: String, _ kind: TokenKind, keys: [String]) -> SeekCandidate? {
        let transaction = planner.transaction
        let wanted = keys.map { transaction.token(.propertyKey, $0) }
        return seek(element, [name], kind) { token in
            let all =
                kind == .label
                ? transaction.indexedKeys(label: token) : transaction.indexedKeys(relationshipType: token)
            return all.filter { $0 == wanted }
        }
    }

    private func seek(
        _ element: String, _ names: [String], _ kind: TokenKind, _ indexes: (TokenID) -> [[TokenID]]
    ) -> SeekCandidate? {
        guard planner.options.usesIndexes, !planner.context.dialect.missingPropertyIsError, !names.isEmpty else {
            return nil
        }
        let demands = demands(on: element)
        if demands.isEmpty { return nil }
        var candidates: [SeekCandidate] = []
        for name in names {
            guard let token = planner.transaction.token(kind, name) else { continue }
            for keys in indexes(token) {
                let texts = keys.map { planner.transaction.name(.propertyKey, $0) }
                let variants = planner.transaction.indexVariants(kind == .label ? .node : .relationship, token, keys)
                guard var candidate = candidate(name, texts, demands) ?? search(name, texts, demands, variants) else {
                    continue
                }
                let index =
                    kind == .label
                    ? planner.transaction.index(label: token, keys: keys)
                    : planner.transaction.index(relationshipType: token, keys: keys)
                guard let index else { continue }
                candidate.rowCount = estimate(candidate, planner.transaction.statistics(index))
                refineEstimate(&candidate, in: index)
                candidates.append(candidate)
            }
        }
        let areLarge = candidates.allSatisfy {
            !$0.isGuessed && $0.rowCount >= Double(planner.options.sampledRowCountMinimum)
        }
        for index in candidates.indices where candidates.count > 1 && areLarge && kind == .label {
            if let count = sampledRowCount(candidates[index], of: element) { candidates[index].rowCount = count }
        }
        return candidates.min { $0.rowCount < $1.rowCount }
    }

    /// Chooses conditions for the keys of an index. The index contains only entities that have all of its properties,
    /// so there must be a condition on every key.
    private func candidate(
        _ name: String, _ keys: [String], _ demands: [(key: String, demand: Demand, condition: Int)]
    ) -> SeekCandidate? {
        var candidate = SeekCandidate(name: name, keys: keys)
        for (position, key) in keys.enumerated() {
            let own = demands.filter { codeUnitsEqual($0.key, key) }
            if let (value, condition) = own.lazy.compactMap({ own -> (Expression, Int)? in
                if case .equal(let value) = own.demand { (value, own.condition) } else { nil }
            }).first {
                candidate.leading.append(value)
                candidate.conditions.append(condition)
                continue
            }
            guard position == keys.count - 1 else { return nil }
            var lower: (Expression, isIncluded: Bool)?
            var upper: (Expression, isIncluded: Bool)?
            // A list or a prefix takes the place of the range, whose conditions then still have to be tested.
            var bounds: [Int] = []
            for (_, demand, condition) in own {
                switch demand {
                case .equal, .search: break
                case .list(let list):
                    candidate.probe = .list(list)
                    candidate.conditions.append(condition)
                    return candidate
                case .prefix(let text):
                    candidate.probe = .prefix(text)
                    candidate.conditions.append(condition)
                    return candidate
                case .lower(let value, let isIncluded):
                    if lower != nil { continue }
                    lower = (value, isIncluded)
                    bounds.append(condition)
                case .upper(let value, let isIncluded):
                    if upper != nil { continue }
                    upper = (value, isIncluded)
                    bounds.append(condition)
                }
            }
            if lower == nil && upper == nil { return nil }
            candidate.probe = .range(lower: lower, upper: upper)
            candidate.conditions += bounds
        }
        return candidate
    }

    private func search(
        _ name: String, _ keys: [String], _ demands: [(key: String, demand: Demand, condition: Int)],
        _ variants: [SchemaVariant]
    ) -> SeekCandidate? {
        for case (let key, .search(let search, let operands), let condition) in demands
        where variants.contains(search.variant) && codeUnitsEqual(key, keys[0]) {
            return SeekCandidate(name: name, keys: keys, probe: .search(search, operands), conditions: [condition])
        }
        return nil
    }

    private func estimate(_ candidate: SeekCandidate, _ statistics: IndexStatistics) -> Double {
        let entries = Double(statistics.entryCount)
        let perKey = entries / Double(max(statistics.distinctKeyCount, 1))
        switch candidate.probe {
        case .equal: return perKey
        case .list(let list):
            return min(entries, perKey * (length(of: list) ?? 10))
        case .range(let lower, let upper):
            let share = lower != nil && upper != nil ? 0.1 : 0.3
            return max(entries * share * (candidate.leading.isEmpty ? 1 : 0.1), perKey)
        case .prefix, .search: return max(entries * 0.05 * (candidate.leading.isEmpty ? 1 : 0.1), perKey)
        }
    }

    /// Counts the entries of a range between literals, if they are few.
    private func refineEstimate(_ candidate: inout SeekCandidate, in index: SchemaRuleID) {
        let limit = planner.options.sampledRowCountMinimum
        var isKnown = true
        func value(_ expression: Expression) -> Value {
            if case .literal(let value) = expression.kind { return value }
            isKnown = false
            return .null
        }
        let leading = candidate.leading.map(value)
        var range: IndexRange?
        switch candidate.probe {
        case .equal, .list, .search: return
        case .range(let lower, let upper):
            let bounds = [lower, upper].map { $0.map { IndexRange.Bound(value($0.0), isIncluded: $0.isIncluded) } }
            range = .between(bounds[0], bounds[1], after: leading)
        case .prefix(let text):
            if case .string(let prefix) = value(text) { range = .prefix(prefix.text, after: leading) }
        }
        candidate.isGuessed = !isKnown
        guard let range, isKnown, candidate.rowCount >= Double(limit) else { return }
        var (cursor, found) = (IndexCursor(), ContiguousArray<UInt64>())
        let hasMore = try? planner.transaction.scan(
            index, range, order: .ascending, cursor: &cursor, limit: limit, into: &found)
        if hasMore == false { candidate.rowCount = Double(max(found.count, 1)) }
    }

    /// The conditions on the properties of an element that compare them with something already known.
    private func demands(on element: String) -> [(key: String, demand: Demand, condition: Int)] {
        var result: [(key: String, demand: Demand, condition: Int)] = []
        func key(_ expression: Expression) -> String? {
            if case .subscripted(let entity, let key) = expression.kind, case .literal(.string(let key)) = key.kind {
                return entity.isSame(as: Expression(.variable(element), at: 0)) ? key.text : nil
            }
            guard case .property(let entity, let key, let missing) = expression.kind, missing != .null,
                case .variable(let name) = entity.kind, codeUnitsEqual(name, element)
            else { return nil }
            return key
        }
        for (index, condition) in conditions.enumerated()
        where !condition.isSettled && condition.names.contains(element) {
            guard condition.names.subtracting([element]).isSubset(of: available) else { continue }
            func add(_ side: Expression, _ other: Expression, _ demand: (Expression) -> Demand?) {
                guard let key = key(side), !other.variables.contains(element), let demand = demand(other) else {
                    return
                }
                result.append((key, demand, index))
            }
            for (search, subject, operands) in condition.expression.indexSearches {
                add(subject, Expression(.list(operands), at: 0)) {
                    $0.first(where: \.isRandom) == nil ? .search(search, operands) : nil
                }
            }
            switch condition.expression.asMembership.kind {
            case .compare(let comparison, let left, let right):
                add(left, right) { Self.demand(comparison, $0) }
                add(right, left) { Self.demand(comparison.turned, $0) }
            case .in(let value, let list): add(value, list) { .list($0) }
            case .stringMatch(.startsWith, let text, let prefix): add(text, prefix) { .prefix($0) }
            default: continue
            }
        }
        return result
    }

    private static func demand(_ comparison: Expression.Comparison, _ value: Expression) -> Demand? {
        switch comparison {
        case .equal: .equal(value)
        case .notEqual: nil
        // `rand() < n.chance` needs a number for each node.
        case _ where value.first(where: \.isRandom) != nil: nil
        case .less: .upper(value, isIncluded: false)
        case .lessOrEqual: .upper(value, isIncluded: true)
        case .greater: .lower(value, isIncluded: false)
        case .greaterOrEqual: .lower(value, isIncluded: true)
        }
    }

    /// Adds the step for a look-up, and settles the conditions that it guarantees.
    mutating func add(_ candidate: SeekCandidate, _ slot: Slot, of element: String) throws(GraphError) {
        var served = candidate.conditions.map { conditions[$0].expression }
        for index in candidate.conditions { conditions[index].isSettled = true }
        let subject = Expression(.variable(element), at: 0)
        if slot.holding == .node {
            served.append(Expression(.hasLabels(subject, [candidate.name]), at: 0))
            for index in conditions.indices where conditions[index].names == [element] {
                if case .hasLabels(let subject, [candidate.name]) = conditions[index].expression.kind,
                    subject.isVariable
                {
                    conditions[index].isSettled = true
                }
            }
        }
        var leading: [Compiled] = []
        for value in candidate.leading { leading.append(try planner.compile(value)) }
        let probe: Step.IndexSeek.Probe
        switch candidate.probe {
        case .equal: probe = .equal
        case .search(let search, let operands): probe = .search(search, try planner.compile(operands))
        case .list(let list): probe = .list(try planner.compile(searchedList: list))
        case .prefix(let text): probe = .prefix(try planner.compile(text))
        case .range(let lower, let upper): probe = .range(try bound(lower), try bound(upper))
        }
        var compiler = planner.compiler()
        let all = served.dropFirst().reduce(served[0]) { Expression(.and($0, $1), at: $0.offset) }
        planner.steps.append(
            .indexSeek(
                .init(
                    slot: slot, name: candidate.name, keys: candidate.keys, leading: leading, probe: probe,
                    test: try compiler.compilePredicate(all), estimatedRowCount: candidate.rowCount)))
    }

    private func bound(_ bound: (Expression, isIncluded: Bool)?) throws(GraphError) -> Step.IndexSeek.Bound? {
        guard let bound else { return nil }
        return .init(value: try planner.compile(bound.0), isIncluded: bound.isIncluded)
    }
}

extension Expression.Comparison {
    /// The comparison with its sides exchanged.
    var turned: Expression.Comparison {
        switch self {
        case .equal, .notEqual: self
        case .less: .greater
        case .lessOrEqual: .greaterOrEqual
        case .greater: .less
        case .greaterOrEqual: .lessOrEqual
        }
    }
}
