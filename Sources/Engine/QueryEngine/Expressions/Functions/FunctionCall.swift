internal import Cypher
internal import GraphModel

extension ExpressionCompiler {
    func wrongCount(_ name: String, _ wanted: String, _ found: Int, _ offset: Int) -> GraphError {
        context.fail("\(name)() takes \(wanted) argument\(wanted == "1" ? "" : "s"), not \(found)", at: offset)
    }

    mutating func function(
        _ name: String, _ distinct: Bool, _ arguments: [Expression], _ expression: Expression
    ) throws(GraphError) -> Evaluator {
        if Expression.aggregateNames.contains(name) { throw misplacedAggregate(expression) }
        if name == "has" || name == "exists" {
            let test = try predicate(expression)
            return { frame, row throws(GraphError) in try test(frame, row).value }
        }
        guard let function = context.function(named: name) else {
            let advice =
                context.options.extensions.allFunctions.map(\.name).nearest(to: name).map { "did you mean \($0)()?" }
                ?? "SHOW FUNCTIONS lists them"
            throw context.fail("Unknown function '\(name)': \(advice)", at: expression.offset).with(.unknownFunction)
        }
        if expression.isRandom || name.hasSuffix(".realtime") { context.randomCallCount += 1 }
        if distinct {
            throw context.fail("DISTINCT stands only in aggregates, not in \(function.name)()", at: expression.offset)
        }
        guard function.counts.contains(arguments.count) else {
            let (least, most) = (function.counts.lowerBound, function.counts.upperBound)
            let wanted = least == most ? "\(least)" : (most == .max ? "at least \(least)" : "\(least) to \(most)")
            throw wrongCount(function.name, wanted, arguments.count, expression.offset)
        }
        if let slot = context.loadedRow[name] { return read(slot) }
        if let count = evaluator(ofCount: expression) { return count }
        if name == "length", let length = try length(ofPath: arguments[0]) { return length }
        if name == "size", let size = counted(size: arguments[0]) { return size }
        if columns(of: expression) != nil { return try evaluator(ofList: expression) }
        var evaluators: [Evaluator] = []
        for argument in arguments { evaluators.append(try evaluator(argument)) }
        if name == "tail" { evaluators[0] = Self.requiringList(evaluators[0], ifParameter: arguments[0]) }
        switch function.body {
        case .one(let body):
            let argument = evaluators[0]
            return { frame, row throws(GraphError) in try body(frame, try argument(frame, row)) }
        case .two(let body):
            let (a, b) = (evaluators[0], evaluators[1])
            return { frame, row throws(GraphError) in try body(frame, try a(frame, row), try b(frame, row)) }
        case .either(let body, _) where evaluators.count == 1:
            let argument = evaluators[0]
            return { frame, row throws(GraphError) in try body(frame, try argument(frame, row)) }
        case .either(_, let body), .values(let body):
            let arguments = evaluators
            return { frame, row throws(GraphError) in
                var values: [Value] = []
                values.reserveCapacity(arguments.count)
                for argument in arguments { values.append(try argument(frame, row)) }
                return try body(frame, values)
            }
        case .many(let body): return body(evaluators)
        }
    }

    /// Counts the relationships of a path without reading the path; nil when the argument has no ``Variable/path``.
    private mutating func length(ofPath path: Expression) throws(GraphError) -> Evaluator? {
        guard case .variable(let name) = path.kind, local(name) == nil, substitution(path) == nil,
            let parts = try variable(name, path.offset).path?.relationships
        else { return nil }
        let lists = parts.filter { !$0.isID }
        slots.formUnion(lists)
        return { frame, row in
            var count = parts.count - lists.count
            for slot in lists {
                if case .list(let list) = frame.batch.columns[slot.index].values[row] { count += list.elements.count }
            }
            return .integer(Int64(count))
        }
    }
}
