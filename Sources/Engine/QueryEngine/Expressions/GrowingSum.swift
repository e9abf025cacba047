internal import Cypher
internal import GraphModel

/// The total of `reduce(s = …, x IN list | s + …)`. A list or a text grows in place, where `+` would copy it for each element.
struct GrowingSum {
    /// While it is a list or a text, only its kind counts, and `elements` or `text` has its content.
    private var value: Value
    private var elements: [Value] = []
    private var text = ""
    private var byteCount = 0

    init(_ value: Value) {
        self.value = value
        if case .list(let list) = value { (elements, byteCount) = (list.elements, list.byteCount) }
        if case .string(let string) = value { text = string.text }
    }

    /// Throws what `+` throws in openCypher.
    mutating func add(_ more: Value, _ frame: Frame) throws(GraphError) {
        switch (value, more) {
        case (.float(let a), .float(let b)): value = .float(a + b)
        case (.integer(let a), .integer(let b)) where !a.addingReportingOverflow(b).overflow: value = .integer(a + b)
        case (.string, .string), (.string, .integer), (.string, .float):
            try frame.requireRoom(forValueOf: addSaturating(text.utf8.count, more.byteCount))
            text += Converting.text(more)
        case (.list, _) where !more.isNull:
            byteCount = addSaturating(byteCount, more.byteCount)
            try frame.requireRoom(forValueOf: byteCount)
            guard case .list(let list) = more else { return elements.append(more) }
            try frame.step(list.elements.count)
            elements += list.elements
        default:
            let sum = try Calculating.calculate(.add, try result(frame), more, .cypher9, frame)
            switch sum {
            case .list, .string: self = GrowingSum(sum)
            default: value = sum
            }
        }
    }

    func result(_ frame: Frame) throws(GraphError) -> Value {
        switch value {
        case .list: try frame.list(elements)
        case .string: .string(text)
        default: value
        }
    }
}

extension ExpressionCompiler {
    /// `a` and `b` of `total + a + b`; nil for other expressions, and when these read the total.
    func summands(of result: Expression, addedTo total: String) -> [Expression]? {
        var (first, others) = (result, [Expression]())
        while case .arithmetic(.add, let left, let right) = first.kind {
            (first, others) = (left, [right] + others)
        }
        guard case .variable(let name) = first.kind, codeUnitsEqual(name, total),
            others.allSatisfy({ !$0.variables.contains(total) && $0.first(where: \.looksAround) == nil }),
            context.applies(.loopOptimisation)
        else { return nil }
        return others
    }
}
