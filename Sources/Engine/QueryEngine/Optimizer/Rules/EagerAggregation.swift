internal import Cypher
internal import GraphModel

extension Step {
    /// Counts the rows that are at the same node and have the same values, and passes on one of them: see ``TallyPlan``.
    struct Tally: Sendable {
        let node: Slot
        /// All else that later steps read of a row.
        var values: [Compiled] = []
        /// Where two such nodes are the same, a later expansion may meet a relationship that the row has used.
        var apartWhereEqual: [(Slot, Slot)] = []
        /// Whether only a degree follows, which takes far less time than an expansion.
        var savesLittle = false
        /// The likely label of the nodes, as a number in the plan's ``References``.
        var label: Int?
    }
}

extension Optimizer {
    /// Puts a tally before expansions whose rows end in counts, sums or averages, if several rows may be at the same node.
    func tallyRows() {
        for end in steps.indices.reversed() {
            guard case .aggregate(let keys, let aggregates) = steps[end], steps[end].ignoresEqualRows == false,
                aggregates.allSatisfy(\.takesWeights), !keys.contains(where: \.expression.isRandom)
            else { continue }
            // From the back, so that the indexes before stay as they are.
            var (start, last) = (end, end)
            while start > 0, steps[start - 1].passesWeightsOn {
                start -= 1
                guard case (let place, var tally)? = tally(behind: start, upTo: last) else { continue }
                tally.label = estimator.label(of: tally.node).map { context.references.name(.label, $0) }
                steps.insert(.tally(tally), at: place)
                last += 1
            }
        }
    }

    /// A tally and its place, behind an expansion and its conditions; nil where it would not save work.
    private func tally(behind index: Int, upTo end: Int) -> (place: Int, Step.Tally)? {
        guard case .expand(let arrival) = steps[index] else { return nil }
        let place = steps[(index + 1)...].firstIndex { !$0.isFilter || $0.readsDegree(of: arrival.to) } ?? end
        var reading = TallyReading(Step.Tally(node: arrival.to), later: Set(steps[place..<end].flatMap(\.writes)))
        guard steps[place...end].allSatisfy({ reading.add($0) }) else { return nil }
        var tally = reading.tally
        if case .expand(let next) = steps[place] {
            return next.from == arrival.to && areMany(next) ? (place, tally) : nil
        }
        guard steps[place].readsDegree(of: arrival.to), tally.values.isEmpty, areMany(arrival) else { return nil }
        tally.savesLittle = true
        return (place, tally)
    }

    /// Whether the average node has several relationships of an expansion's types.
    private func areMany(_ expansion: Step.Expansion) -> Bool {
        estimator.relationshipCount(expansion.types) >= Double(options.sampledRowCountMinimum)
            && estimator.fanOut(of: expansion) >= 2
    }
}

/// Finds out what later steps read of the rows at a tally.
private struct TallyReading {
    private(set) var tally: Step.Tally
    /// The slots that are filled behind the tally.
    private let later: Set<Slot>
    private var known: [(slot: Slot, key: Int?)] = []

    init(_ tally: Step.Tally, later: Set<Slot>) { (self.tally, self.later) = (tally, later) }

    /// Returns false when the step tells all rows apart.
    mutating func add(_ step: Step) -> Bool {
        switch step {
        case .expand(let expansion):
            return add(expansion.from)
                && expansion.unique.allSatisfy { other in
                    guard !later.contains(other.slot) else { return other.onlyWhereFromIs.map { add($0) } ?? true }
                    return other.onlyWhereFromIs.map { keepApart($0, expansion.from) } ?? false
                }
        case .filter(let predicate, _): return add(predicate.vector, predicate.slots)
        case .project(let items): return items.allSatisfy { add($0.expression.vector, $0.expression.slots) }
        case .aggregate(let keys, let aggregates):
            return (keys.map(\.expression) + aggregates.compactMap(\.argument)).allSatisfy { add($0.vector, $0.slots) }
        case .tally: return true
        default: return step.reads.allSatisfy { add($0) }
        }
    }

    /// Returns false when the tally cannot compare the two nodes.
    private mutating func keepApart(_ a: Slot, _ b: Slot) -> Bool {
        guard !later.contains(a), !later.contains(b) else { return false }
        if !tally.apartWhereEqual.contains(where: { $0 == (a, b) }) { tally.apartWhereEqual.append((a, b)) }
        return a != b
    }

    /// - Parameter slots: those that the whole expression reads.
    private mutating func add(_ vector: VectorExpression?, _ slots: Set<Slot>) -> Bool {
        switch vector {
        case nil, .rowCount: return slots.sorted { $0.index < $1.index }.allSatisfy { add($0) }
        case .property(let slot, let key), .ofProperty(let slot, let key, _, _): return add(slot, key: key)
        case .column(let slot), .entry(let slot, _), .label(let slot, _), .ofKind(let slot): return add(slot)
        case .connected(let a, let b, _): return add(a) && add(b)
        case .degree(let node, _, _, let used):
            return add(node)
                && used.allSatisfy { other in
                    later.contains(other.far) ? add(other.near) : keepApart(other.near, node)
                }
        case let vector?: return vector.allOperands { add($0, slots) }
        }
    }

    /// Notes a column, or a property of its entities.
    private mutating func add(_ slot: Slot, key: Int? = nil) -> Bool {
        if slot == tally.node || later.contains(slot) || known.contains(where: { $0 == (slot, key) }) { return true }
        known.append((slot, key))
        tally.values.append(key.map { .property($0, of: slot) } ?? .reading(slot))
        return key != nil || slot.holding != .relationship
    }
}

extension Step {
    /// Whether its operator knows ``Operator/weigh(_:)``, and makes the same of equal rows.
    fileprivate var passesWeightsOn: Bool {
        switch self {
        case .expand(let expansion): expansion.length == nil && !expansion.isInto
        case .filter, .project, .entity, .countMatches: isRowByRow
        default: false
        }
    }

    fileprivate func readsDegree(of node: Slot) -> Bool {
        guard case .filter(let predicate, _) = self, case .compare(_, .degree(node, _, _, _), _)? = predicate.vector
        else { return false }
        return true
    }
}

extension Step.Aggregate {
    /// Whether one row can stand for many, in any order.
    var takesWeights: Bool { [.count, .sum, .avg, .min, .max].contains(function) && argument?.isRandom != true }
}

extension Compiled {
    /// A property of the entities in a slot, by the number of its name.
    fileprivate static func property(_ key: Int, of slot: Slot) -> Compiled {
        Compiled(
            evaluate: ExpressionCompiler.property(key, of: slot, missingIsError: false), slots: [slot],
            text: "#\(slot.index)", vector: .property(slot, key: key))
    }
}
