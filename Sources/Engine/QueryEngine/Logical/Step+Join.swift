extension Step {
    /// A scan of nodes that may leave out those whose keys differ from the row's, and those that fail a test.
    struct Join: Sendable {
        let slot: Slot
        let label: String?
        var nodeKeys: [Compiled] = []
        var rowKeys: [Compiled] = []
        /// Conditions that read nothing but the node.
        var tests: [CompiledPredicate] = []
        /// The equalities among the keys and tests that have just a property of the node on one side.
        var properties: [PropertyEntry] = []
        /// Only without keys: a node must meet one of these.
        var probes: [Probe] = []
        /// Steps in place of the scan, which find the node, or a relationship, with a whole part of the pattern. They
        /// read nothing of the row.
        var part: [Step] = []
        /// Whether the rows are the elements of a list. They are then likely to be far fewer than what the scan finds.
        var followsList = false

        var reads: Set<Slot> { Set((rowKeys + probes.flatMap(\.values)).flatMap(\.slots)) }
    }

    /// Compares a value of a node with values of the row.
    struct Probe: Sendable {
        enum Wanted: Sendable {
            case equal(Compiled)
            case among(Compiled)
            /// The bounds themselves are included.
            case range(lower: Compiled?, upper: Compiled?)
            /// A calculation with the node's value and `operand` has a certain result.
            case solving(Formula, operand: Compiled, result: Compiled)
        }

        enum Formula: Sendable {
            /// `abs(key - operand) <= result`
            case distance
            /// `key + operand = result`
            case sum
            /// `key - operand = result`
            case keyLessOperand
            /// `operand - key = result`
            case operandLessKey
        }

        let nodeKey: Compiled
        let wanted: Wanted

        /// Those of the row.
        var values: [Compiled] {
            switch wanted {
            case .equal(let value), .among(let value): [value]
            case .range(let lower, let upper): [lower, upper].compactMap { $0 }
            case .solving(_, let operand, let result): [operand, result]
            }
        }

        var text: String {
            switch wanted {
            case .equal(let value): "\(nodeKey.text) = \(value.text)"
            case .among(let list): "\(nodeKey.text) IN \(list.text)"
            case .range(let lower, let upper):
                [lower, nodeKey, upper].compactMap { $0?.text }.joined(separator: " <= ")
            case .solving(let formula, let operand, let result):
                switch formula {
                case .distance: "abs(\(nodeKey.text) - \(operand.text)) <= \(result.text)"
                case .sum: "\(nodeKey.text) + \(operand.text) = \(result.text)"
                case .keyLessOperand: "\(nodeKey.text) - \(operand.text) = \(result.text)"
                case .operandLessKey: "\(operand.text) - \(nodeKey.text) = \(result.text)"
                }
            }
        }
    }
}

extension [Step] {
    /// Whether the steps give a row for each element of a list. Only the last of their batches is short then.
    var onlyUnwind: Bool {
        var unwinds = false
        for step in self {
            switch step {
            case .unwind, .unwindRange: unwinds = true
            case .project: continue
            default: return false
            }
        }
        return unwinds
    }

    /// The keys of the join with which the steps of a subquery begin, if they read nothing else of their row. Otherwise
    /// none.
    ///
    /// - Parameter needed: the slots that are read behind the steps.
    func joinKeys(needing needed: Set<Slot>) -> [Compiled] {
        guard case .join(let join)? = first, allSatisfy(\.isRowByRow) else { return [] }
        var own = self[0].writes
        for step in dropFirst() {
            switch step {
            case .filter(let predicate, _) where predicate.joinedSlot == join.slot: continue
            case .filter, .expand, .project: guard step.reads.isSubset(of: own) else { return [] }
            default: return []
            }
            own.formUnion(step.writes)
        }
        return needed.isSubset(of: own) ? join.rowKeys : []
    }
}
