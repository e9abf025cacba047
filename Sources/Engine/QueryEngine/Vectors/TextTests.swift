internal import Cypher
internal import GraphModel
internal import Storage

/// Answers the parts of an expression that test a property against a constant text, such as `p.country = 'FI'` within an OR
/// or a CASE. Each has a ``CodeMemory``, so it runs once for each string that the segments repeat.
struct TextTests {
    private enum Operation: Equatable {
        case compare(Expression.Comparison)
        case match(Expression.StringMatch)
    }

    private var tests: [(slot: Slot, key: Int, operation: Operation, text: StringValue, memory: CodeMemory)] = []
    /// For each row 0 or 1 for its truth, 2 for null, or -1 where the test has no vector.
    private var answers: ContiguousArray<Int> = []
    private static let countMaximum = 32

    /// Returns false when the expression is no such test, or when codes would not save work.
    mutating func answer(_ expression: VectorExpression, _ frame: Frame, into result: Vector) -> Bool {
        guard frame.batch.rowCount * 8 >= frame.batchRowCount, let index = index(of: expression, frame) else {
            return false
        }
        let hasCodes = try? tests[index].memory.answer(expression, frame, into: &answers) { vectors, answers in
            let truths = vectors.compute(expression, frame)?.cells
            answers.overwrite(count: frame.batch.rowCount) { answers in
                for row in answers.indices {
                    answers[row] = truths.map { $0.isNull[row] ? 2 : Int($0.words[row]) } ?? -1
                }
            }
            return true
        }
        guard hasCodes == true else { return false }
        return answers.withUnsafeBufferPointer { answers in
            result.produce(.boolean, answers.count) { Int64(answers[$0]) }
            let bits = answers.reduce(0, |)
            if bits > 1 { for row in answers.indices where answers[row] == 2 { result.setNull(row) } }
            return bits >= 0
        }
    }

    private mutating func index(of expression: VectorExpression, _ frame: Frame) -> Int? {
        let (slot, key, operation, constant): (Slot, Int, Operation, Evaluator)
        switch expression {
        case .compare(let comparison, .property(let own, let name), .constant(let evaluate)):
            (slot, key, operation, constant) = (own, name, .compare(comparison), evaluate)
        case .match(let match, .property(let own, let name), .constant(let evaluate)):
            (slot, key, operation, constant) = (own, name, .match(match), evaluate)
        default: return nil
        }
        guard case .string(let text)? = try? constant(frame, 0) else { return nil }
        let known = tests.firstIndex {
            $0.slot == slot && $0.key == key && $0.operation == operation && $0.text == text
        }
        if known != nil || tests.count == Self.countMaximum { return known }
        tests.append((slot, key, operation, text, CodeMemory()))
        return tests.count - 1
    }

    /// Forgets the execution.
    mutating func reset() { if !tests.isEmpty { self = TextTests() } }
}
