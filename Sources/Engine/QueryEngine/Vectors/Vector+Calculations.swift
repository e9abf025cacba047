internal import CWords
internal import Cypher
internal import GraphModel
internal import Storage

// Arithmetic and functions. Each replaces the values of its vector, and returns false when the operands have to be taken
// one by one.
extension Vector {
    func calculate(_ operation: Expression.Arithmetic, _ a: Vector, _ b: Vector) -> Bool {
        if operation == .add, a.kind == .text, b.kind == .text { return join(a, b) }
        guard a.hasOnlyNumbers, b.hasOnlyNumbers else { return false }
        if a.kind == .mixed || b.kind == .mixed, a.kind != .float, b.kind != .float, operation != .power {
            return calculate(operation, mixed: a, b)
        }
        let (x, y) = (a.cells, b.cells)
        var fails = false
        @inline(__always) func integers(_ body: (Int64, Int64) -> (partialValue: Int64, overflow: Bool)) {
            produce(.integer, x.count) { row in
                let result = body(x.words[row], y.words[row])
                if result.overflow, !y.isNull[row] { fails = true }
                return result.partialValue
            }
        }
        switch a.kind == .integer && b.kind == .integer ? operation : nil {
        case .add, .subtract:
            begin(.integer, count: x.count)
            fails = !martlet_add(operation == .subtract, x.words, y.words, x.count, cells.words)
        case .multiply: integers { $0.multipliedReportingOverflow(by: $1) }
        case .divide: integers { $0.dividedReportingOverflow(by: $1) }
        case .modulo: integers { $0.remainderReportingOverflow(dividingBy: $1) }
        case .power, nil:
            if a.kind != .integer, b.kind != .integer, let operation = operation.inLoops {
                begin(.float, count: x.count)
                martlet_calculate_floats(operation, x.words, y.words, x.count, cells.words)
            } else {
                let (p, q) = (a.numbers, b.numbers)
                produce(floats: x.count) { Calculating.floats(operation, p[$0], q[$0]) }
            }
        }
        takeNulls(of: a)
        takeNulls(of: b)
        return !fails
    }

    /// Divides small integers by one number with a multiplication (Lemire, Kaser, Kurz 2019). Returns false for other
    /// operations, and unless all numbers are between 0 and 2^32.
    func divide(_ operation: Expression.Arithmetic, _ a: Vector, by value: Value) -> Bool {
        let x = a.cells
        guard operation == .divide || operation == .modulo, a.kind == .integer, case .integer(let divisor) = value,
            divisor > 1, x.rows.reduce(divisor, { $0 | x.words[$1] }) >> 32 == 0
        else { return false }
        let inverse = UInt64.max / UInt64(divisor) + 1
        @inline(__always) func quotient(_ row: Int) -> Int64 {
            Int64(bitPattern: UInt64(bitPattern: x.words[row]).multipliedFullWidth(by: inverse).high)
        }
        if operation == .divide {
            produce(.integer, x.count, quotient)
        } else {
            produce(.integer, x.count) { x.words[$0] &- quotient($0) &* divisor }
        }
        takeNulls(of: a)
        return true
    }

    /// Returns false where two integers are divided, or give a result that a float may not hold exactly.
    private func calculate(_ operation: Expression.Arithmetic, mixed a: Vector, _ b: Vector) -> Bool {
        guard a.isExactAsFloats, b.isExactAsFloats else { return false }
        let (p, q, wholes) = (a.numbers, b.numbers, (a.wholes, b.wholes))
        begin(.mixed, count: a.cells.count)
        let (cells, divides) = (cells, operation == .divide || operation == .modulo)
        for row in cells.rows {
            let (result, isWhole) = (Calculating.floats(operation, p[row], q[row]), wholes.0[row] & wholes.1[row])
            if isWhole == 1, divides || result.magnitude >= 0x1p53 { return false }
            // Integers have no -0.
            cells.set(row, isWhole == 1 ? result + 0 : result)
            cells.lengths[row] = isWhole
        }
        takeNulls(of: a)
        takeNulls(of: b)
        return true
    }

    /// Gives 1 for each row with an integer, and 0 for each with a float.
    private struct Wholes {
        let cells: Cells
        /// The answer for all rows; nil when they differ.
        let ofAll: Int?

        @inline(__always) subscript(row: Int) -> Int { ofAll ?? cells.lengths[row] }
    }

    private var wholes: Wholes { Wholes(cells: cells, ofAll: kind == .mixed ? nil : kind == .integer ? 1 : 0) }

    func apply(_ function: VectorExpression.Function, _ a: Vector, _ frame: Frame) -> Bool {
        let (x, numbers) = (a.cells, a.numbers)
        switch function {
        case .size where a.kind == .text:
            produce(.integer, x.count) { Int64(x.text($0).codePointCount) }
        case .tolower: guard changeCase(a, toUpper: false) else { return false }
        case .toupper: guard changeCase(a, toUpper: true) else { return false }
        case .abs where a.kind == .float: produce(floats: x.count) { abs(x.float($0)) }
        case .abs where a.kind == .integer && a.isExactAsFloats: produce(.integer, x.count) { abs(x.words[$0]) }
        case .tofloat where a.hasOnlyNumbers: produce(floats: x.count) { numbers[$0] }
        case .reverse: guard reverse(a) else { return false }
        case .trim(let start, let end): guard trim(a, start: start, end: end) else { return false }
        case .replace(let search, let replacement):
            return frame.withText(search) { search in
                frame.withText(replacement) { replace(search, in: a, by: $0) }
            }
        case .part(let index, let delimiter):
            guard case .integer(let index)? = try? index(frame, 0) else { return false }
            return frame.withText(delimiter) { part(Int(index), of: a, splitBy: $0) }
        case .partCount(let delimiter): return frame.withText(delimiter) { countParts(of: a, splitBy: $0) }
        case .hasPart(let part, let delimiter):
            return frame.withText(part) { part in frame.withText(delimiter) { find(part, in: a, splitBy: $0) } }
        case .tostring where a.kind == .integer: write(integers: x)
        case .sign where a.hasOnlyNumbers:
            produce(.integer, x.count) { (numbers[$0] > 0 ? 1 : 0) - (numbers[$0] < 0 ? 1 : 0) }
        case .round(0) where a.kind == .float: produce(floats: x.count) { Function.rounded(x.float($0), places: 0) }
        case .round(let places) where a.hasOnlyNumbers:
            produce(floats: x.count) { Function.rounded(numbers[$0], places: places) }
        case .float(let body) where a.hasOnlyNumbers: produce(floats: x.count) { body(numbers[$0]) }
        case .tointeger where a.hasOnlyNumbers && x.rows.allSatisfy({ abs(numbers[$0]) < 0x1p53 }):
            produce(.integer, x.count) { Int64(numbers[$0]) }
        case .tointeger where a.kind == .text: guard read(digits: x) else { return false }
        default: return false
        }
        takeNulls(of: a)
        return true
    }

    /// Calls a function with the values of each row.
    func call(_ body: FunctionBody, _ arguments: [Vector], _ frame: Frame) -> Bool {
        let first = arguments[0]
        begin(.null, count: first.cells.count)
        var values: [Value] = []
        for row in cells.rows {
            let result: Value?
            switch body {
            case .one(let one): result = try? one(frame, first.value(row))
            case .either(let one, _) where arguments.count == 1: result = try? one(frame, first.value(row))
            case .two(let two): result = try? two(frame, first.value(row), arguments[1].value(row))
            case .either(_, let more), .values(let more):
                if row == 0 { values = arguments.map { _ in .null } }
                for index in arguments.indices { values[index] = arguments[index].value(row) }
                result = try? more(frame, values)
            case .many: result = nil
            }
            guard let result, set(row, result) else { return false }
        }
        return true
    }
}

extension Expression.Arithmetic {
    fileprivate var inLoops: MartletArithmetic? {
        switch self {
        case .add: .add
        case .subtract: .subtract
        case .multiply: .multiply
        case .divide: .divide
        case .modulo, .power: nil
        }
    }
}

extension Frame {
    /// Calls `body` with the bytes of a constant. Returns false when that is no string.
    fileprivate func withText(_ constant: Evaluator, _ body: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        guard case .string(let string)? = try? constant(self, 0) else { return false }
        var text = string.text
        return text.withUTF8 { body(UnsafeRawBufferPointer($0)) }
    }
}
