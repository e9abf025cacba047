internal import Cypher
internal import GraphModel

// Comprehensions, quantifiers, reduce, CASE and map projections. Each variable that they bind has a place in the frame.
extension ExpressionCompiler {
    mutating func listComprehension(
        _ variable: String, _ list: Expression, _ predicate: Expression?, _ result: Expression?
    ) throws(GraphError) -> Evaluator {
        let source = try evaluator(ofList: list)
        _ = bind(variable)
        defer { unbind() }
        let test = try predicate.map { own throws(GraphError) in try loopCondition(own, over: list) }
        let map = try result.map { own throws(GraphError) in try loopValue(own, over: list) }
        return { frame, row throws(GraphError) in
            guard var elements = Self.elements(try source(frame, row)) else { return .null }
            if let test {
                var kept: [Value] = []
                kept.reserveCapacity(min(elements.count, 1024))
                try test.forEachTruth(of: elements, frame, row) { place, truth in
                    if truth == .true { kept.append(elements[place]) }
                    return true
                }
                elements = kept
            }
            guard let map else { return try frame.list(elements) }
            var values: [Value] = []
            try frame.requireRoom(forValueOf: elements.count * MemoryLayout<Value>.stride)
            values.reserveCapacity(elements.count)
            var byteCount = 0
            try map.forEachValue(of: elements, frame, row) { value throws(GraphError) in
                byteCount = addSaturating(byteCount, value.byteCount)
                try frame.requireRoom(forValueOf: byteCount)
                values.append(value)
            }
            return try frame.list(values)
        }
    }

    /// The elements that a comprehension goes through; nil for null. As in Neo4j, a single value counts as a list of it.
    static func elements(_ value: Value) -> [Value]? {
        switch value {
        case .null: return nil
        case .list(let list): return list.elements
        case .path(let path): return path.elements
        default: return [value]
        }
    }

    mutating func quantified(
        _ quantifier: Expression.Quantifier, _ variable: String, _ list: Expression, _ predicate: Expression
    ) throws(GraphError) -> Predicate {
        if let counted = counted(quantifier, variable, list, predicate) { return counted }
        let search = quantifier == .any || quantifier == .none ? try membership(variable, list, predicate) : nil
        let source = try evaluator(ofList: list)
        _ = bind(variable)
        defer { unbind() }
        let test = try loopCondition(predicate, over: list)
        return { frame, row throws(GraphError) in
            guard let elements = Self.elements(try source(frame, row)) else { return .unknown }
            if elements.count > 32, let truth = try? search?(frame, row) { return quantifier == .any ? truth : !truth }
            var (hitCount, hasUnknown) = (0, false)
            try test.forEachTruth(of: elements, frame, row) { _, truth in
                if truth == .unknown { hasUnknown = true }
                if truth == Truth(quantifier != .all) { hitCount += 1 }
                return !quantifier.isDecided(hitCount: hitCount)
            }
            return quantifier.truth(hitCount: hitCount, hasUnknown: hasUnknown)
        }
    }

    mutating func reduce(
        _ accumulator: String, _ initial: Expression, _ variable: String, _ list: Expression, _ result: Expression
    ) throws(GraphError) -> Evaluator {
        if let aggregate = result.first(where: \.isAggregate) { throw misplacedAggregate(aggregate) }
        let initial = try evaluator(initial)
        let source = try evaluator(ofList: list)
        let total = bind(accumulator)
        let local = bind(variable)
        defer {
            unbind()
            unbind()
        }
        if !codeUnitsEqual(accumulator, variable), let parts = summands(of: result, addedTo: accumulator) {
            let summands = try parts.map { own throws(GraphError) in try loopValue(own, over: list, boundCount: 2) }
            return { frame, row throws(GraphError) in
                var sum = GrowingSum(try initial(frame, row))
                guard let elements = Self.elements(try source(frame, row)) else { return .null }
                if summands.count == 1 {
                    try summands[0].forEachValue(of: elements, frame, row) { value throws(GraphError) in
                        try sum.add(value, frame)
                    }
                    return try sum.result(frame)
                }
                for element in elements {
                    try frame.step()
                    frame.locals[local] = element
                    for summand in summands { try sum.add(try summand.single(frame, row), frame) }
                }
                return try sum.result(frame)
            }
        }
        let step = try evaluator(result)
        return { frame, row throws(GraphError) in
            let start = try initial(frame, row)
            guard let elements = Self.elements(try source(frame, row)) else { return .null }
            frame.locals[total] = start
            for element in elements {
                try frame.step()
                frame.locals[local] = element
                let next = try step(frame, row)
                frame.locals[total] = next
            }
            return frame.locals[total]
        }
    }

    mutating func conditional(
        _ subject: Expression?, _ branches: [Expression.Branch], _ otherwise: Expression?
    ) throws(GraphError) -> Evaluator {
        let last: Evaluator = if let otherwise { try evaluator(otherwise) } else { { _, _ in .null } }
        guard let subject else {
            var compiled: [(test: Predicate, result: Evaluator)] = []
            for branch in branches { compiled.append((try predicate(branch.condition), try evaluator(branch.result))) }
            let parts = compiled
            return { frame, row throws(GraphError) in
                for part in parts where try part.test(frame, row) == .true { return try part.result(frame, row) }
                return try last(frame, row)
            }
        }
        let value = try evaluator(subject)
        var compiled: [(value: Evaluator, result: Evaluator)] = []
        for branch in branches { compiled.append((try evaluator(branch.condition), try evaluator(branch.result))) }
        let parts = compiled
        return { frame, row throws(GraphError) in
            let wanted = try value(frame, row)
            for part in parts where Comparing.equal(wanted, try part.value(frame, row)) == .true {
                return try part.result(frame, row)
            }
            return try last(frame, row)
        }
    }

    mutating func mapProjection(
        _ subject: Expression, _ items: [Expression.Projected]
    ) throws(GraphError) -> Evaluator {
        let subjectValue = try evaluator(subject)
        var parts: [(key: String, evaluate: Evaluator)?] = []
        for item in items {
            switch item {
            case .property(let key):
                let property = Expression(.property(subject, key: key, missing: .null), at: subject.offset)
                parts.append((key, try evaluator(property)))
            case .allProperties: parts.append(nil)
            case .entry(let key, let expression): parts.append((key, try evaluator(expression)))
            }
        }
        // nil stands for all properties.
        let entriesOf = parts
        // An entry wins over `.*`, wherever it stands.
        let namedKeys = parts.compactMap { $0?.key }
        return { frame, row throws(GraphError) in
            let value = try subjectValue(frame, row)
            if value.isNull { return .null }
            var entries: [(key: String, value: Value)] = []
            for part in entriesOf {
                if let part {
                    Self.set(part.key, try part.evaluate(frame, row), in: &entries)
                } else {
                    func isNamed(_ key: String) -> Bool { namedKeys.contains { codeUnitsEqual($0, key) } }
                    // What an earlier `.*` has added.
                    entries.removeAll { !isNamed($0.key) }
                    entries += try frame.map(value).filter { !isNamed($0.key) }
                }
            }
            return try frame.map(of: entries)
        }
    }

    private static func set(_ key: String, _ value: Value, in entries: inout [(key: String, value: Value)]) {
        entries.removeAll { codeUnitsEqual($0.key, key) }
        entries.append((key, value))
    }
}
