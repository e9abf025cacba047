internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {

    /// A plan's beginning that finds all relationships between nodes with some labels.
    struct FirstExpansion {
        let expansion: Step.Expansion
        /// The labels of both ends.
        var fromLabel: String?
        var toLabels: [String] = []
        /// The index of the step after it.
        var end = 2

        /// What must hold for a plan that leaves out the tests of these labels.
        var assumptions: [Plan.Assumption] {
            toLabels.map { .leadsOnlyTo(label: $0, expansion.hop) }
                + (fromLabel.map { [.leadsOnlyTo(label: $0, expansion.hop.reversed)] } ?? [])
        }

        init?(_ steps: [Step], _ references: References) {
            guard steps.count > 2, case .expand(let expansion) = steps[1], expansion.length == nil, !expansion.isInto
            else { return nil }
            self.expansion = expansion
            switch steps[0] {
            case .allNodes(expansion.from): break
            case .nodesByLabel(expansion.from, let label): fromLabel = label
            default: return nil
            }
            while end < steps.count - 1, case .filter(let predicate, false) = steps[end],
                predicate.slots == [expansion.to], let label = predicate.label
            {
                toLabels.append(references.names[label].text)
                end += 1
            }
        }
    }

    func mayAssume(_ assumptions: [Plan.Assumption]) -> Bool {
        assumptions.allSatisfy { options.makesAssumptions && $0.holds(in: transaction, options.statistics) }
    }

}
