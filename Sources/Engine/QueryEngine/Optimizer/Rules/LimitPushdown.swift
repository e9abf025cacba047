internal import GraphModel

extension Optimizer {
    /// Lets SKIP and LIMIT come before the projections that they follow, so that values are made only for the rows that
    /// stay. A sort that then comes just before them keeps only few rows.
    func limitEarly() {
        for index in steps.indices {
            switch steps[index] {
            case .skip, .limit: break
            default: continue
            }
            var place = index
            while place > 0, case .project = steps[place - 1] {
                steps.swapAt(place - 1, place)
                place -= 1
            }
        }
        for index in steps.indices.dropLast().reversed() {
            guard case .sort(let keys, _, nil) = steps[index] else { continue }
            if case .limit(let limit) = steps[index + 1], !limit.isRandom {
                steps[index] = .sort(keys, skip: nil, limit: limit)
            } else if case .skip(let skip) = steps[index + 1],
                case .limit(let limit)? = steps.dropFirst(index + 2).first,
                !limit.isRandom
            {
                steps[index...index + 1] = [.sort(keys, skip: skip, limit: limit)]
            }
        }
    }

}

extension Compiled {
    /// The number after LIMIT, with the rows that SKIP leaves out.
    func after(_ skip: Compiled?) -> Compiled {
        guard let skip else { return self }
        let sum: Evaluator = { frame, _ throws(GraphError) in
            .integer(
                Int64(addSaturating(try frame.rowCount(skip.evaluate, "SKIP"), try frame.rowCount(evaluate, "LIMIT"))))
        }
        return Compiled(evaluate: sum, slots: [], text: "\(skip.text) + \(text)")
    }
}
