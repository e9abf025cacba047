internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Tests the WHERE of a WITH before the values of the WITH are made, so that it can work on vectors.
    func filterBeforeProjecting() {
        var index = 0
        // A calculation may fail. So the first condition has to compute each one for all rows, as the projection would.
        var isFirst = true
        while index + 1 < steps.count {
            defer { index += 1 }
            guard case .project(let items) = steps[index], case .filter(let predicate, false) = steps[index + 1],
                !isFirst || items.allSatisfy({ $0.expression.isLookUp || predicate.slots.contains($0.slot) }),
                let moved = predicate.reading(through: items)
            else {
                isFirst = true
                continue
            }
            (steps[index], steps[index + 1], isFirst) = (.filter(moved, isLenient: false), .project(items), false)
        }
    }

}
