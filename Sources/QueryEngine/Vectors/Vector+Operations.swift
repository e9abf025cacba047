internal import Cypher
internal import GraphModel
internal import Storage

// Operations on numbers and truth values. Each replaces the values of its vector, and returns false when the operands
// have to be taken one by one.
extension Vector {
    func fill(with value: Value, count: Int) -> Bool {
        begin(.null, count: count)
        guard set(0, value) else { return false }
        cells.words.update(repeating: cells.words[0], count: count)
        if kind == .text || hasNulls { cells.lengths.update(repeating: cells.lengths[0], count: count) }
        if hasNulls { cells.isNull.update(repeating: true, count: count) }
        return true
    }

    func assign(ids: ContiguousArray<UInt64>) {
        produce(.integer, ids.count) { Int64(bitPattern: ids[$0]) }
        for row in ids.indices where ids[row] == noID { setNull(row) }
    }

    @inline(__always)
    func produce(_ kind: Kind, _ count: Int, _ word: (Int) -> Int64) {
        begin(kind, count: count)
        let cells = cells
        for row in cells.rows { cells.words[row] = word(row) }
    }

    @inline(__always)
    func produce(truths count: Int, _ test: (Int) -> Bool) { produce(.boolean, count) { test($0) ? 1 : 0 } }

    @inline(__always)
    private func produce(floats count: Int, _ float: (Int) -> Double) {
        produce(.float, count) { Int64(bitPattern: float($0).bitPattern) }
    }

    /// Makes those rows null that are null in an operand.
    func takeNulls(of operand: Vector) {
        guard operand.hasNulls else { return }
        let other = operand.cells
        for row in other.rows where other.isNull[row] { setNull(row) }
    }

    var isNumeric: Bool { kind == .integer || kind == .float }

    /// Reads integers or floats as floats.
    struct Numbers {
        let cells: Cells
        let areFloats: Bool
        /// False only when no row is null.
        let hasNulls: Bool

        func part(_ rows: Range<Int>) -> Numbers {
            Numbers(cells: cells.part(rows), areFloats: areFloats, hasNulls: hasNulls)
        }

        @inline(__always) subscript(row: Int) -> Double { areFloats ? cells.float(row) : Double(cells.words[row]) }
    }

    var numbers: Numbers { Numbers(cells: cells, areFloats: kind == .float, hasNulls: hasNulls) }

    /// Whether floats can stand for the values without rounding.
    var isExactAsFloats: Bool {
        let cells = cells
        return kind == .float || kind == .integer && cells.rows.allSatisfy { cells.words[$0].magnitude <= 1 << 53 }
    }

    // MARK: Comparisons

    @inline(never)
    func compare(_ comparison: Expression.Comparison, _ a: Vector, _ b: Vector, _ unit: TextUnit) -> Bool {
        let (x, y) = (a.cells, b.cells)
        switch (a.kind, b.kind) {
        case (.null, _), (_, .null): begin(.boolean, count: x.count)
        case (.integer, .integer), (.boolean, .boolean): compare(comparison, x.count, { x.words[$0] }, { y.words[$0] })
        case (.float, .float): compare(comparison, x.count, { x.float($0) }, { y.float($0) })
        case (.text, .text) where comparison == .equal || comparison == .notEqual:
            let wanted = comparison == .equal
            produce(truths: x.count) { x.text($0).hasSameBytes(as: y.text($0)) == wanted }
        case (.text, .text) where unit == .codePoint:
            compare(comparison, x.count, { x.text($0).order(y.text($0)) }, { _ in 0 })
        default:
            guard a.isExactAsFloats, b.isExactAsFloats else { return false }
            let (p, q) = (a.numbers, b.numbers)
            compare(comparison, x.count, { p[$0] }, { q[$0] })
        }
        takeNulls(of: a)
        takeNulls(of: b)
        return true
    }

    /// The same with one number for all rows. Returns false when it has no loop for their kinds.
    @inline(never)
    func compare(_ comparison: Expression.Comparison, _ a: Vector, with value: Value) -> Bool {
        let x = a.cells
        switch (a.kind, value) {
        case (.integer, .integer(let b)): compare(comparison, x.count, { x.words[$0] }, { _ in b })
        case (.float, .float(let b)): compare(comparison, x.count, { x.float($0) }, { _ in b })
        case (.float, .integer(let b)) where b.magnitude <= 1 << 53:
            compare(comparison, x.count, { x.float($0) }, { _ in Double(b) })
        default: return false
        }
        takeNulls(of: a)
        return true
    }

    @inline(__always)
    private func compare<T: Comparable>(
        _ comparison: Expression.Comparison, _ count: Int, _ a: (Int) -> T, _ b: (Int) -> T
    ) {
        switch comparison {
        case .equal: produce(truths: count) { a($0) == b($0) }
        case .notEqual: produce(truths: count) { a($0) != b($0) }
        case .less: produce(truths: count) { a($0) < b($0) }
        case .lessOrEqual: produce(truths: count) { a($0) <= b($0) }
        case .greater: produce(truths: count) { a($0) > b($0) }
        case .greaterOrEqual: produce(truths: count) { a($0) >= b($0) }
        }
    }

    // MARK: Logic

    func negate(_ a: Vector) -> Bool {
        let x = a.cells
        produce(.boolean, x.count) { x.words[$0] ^ 1 }
        takeNulls(of: a)
        return a.kind == .boolean
    }

    /// AND, which a single 0 decides, or OR, which a single 1 decides.
    func connect(_ a: Vector, _ b: Vector, decidedBy decisive: Int64) -> Bool {
        guard a.kind == .boolean, b.kind == .boolean else { return false }
        let (x, y) = (a.cells, b.cells)
        produce(.boolean, x.count) { (x.words[$0] &+ y.words[$0] &+ decisive) >> 1 }
        guard a.hasNulls || b.hasNulls else { return true }
        for row in x.rows where x.isNull[row] || y.isNull[row] {
            let other = x.isNull[row] ? y : x
            if other.isNull[row] || other.words[row] != decisive { setNull(row) }
        }
        return true
    }

    func findNulls(_ a: Vector) -> Bool {
        let x = a.cells
        produce(truths: x.count) { x.isNull[$0] }
        return true
    }

    @inline(__always)
    func choose(_ a: Vector, _ b: Vector, takesFirst: (Int) -> Bool) -> Bool {
        let (x, y) = (a.cells, b.cells)
        produce(a.kind, x.count) { takesFirst($0) ? x.words[$0] : y.words[$0] }
        guard accepts(b.kind) else { return false }
        if kind == .text { for row in x.rows { cells.lengths[row] = (takesFirst(row) ? x : y).lengths[row] } }
        if a.hasNulls || b.hasNulls { for row in x.rows where (takesFirst(row) ? x : y).isNull[row] { setNull(row) } }
        return true
    }

    // MARK: Numbers

    func calculate(_ operation: Expression.Arithmetic, _ a: Vector, _ b: Vector) -> Bool {
        if operation == .add, a.kind == .text, b.kind == .text { return join(a, b) }
        guard a.isNumeric, b.isNumeric else { return false }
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
        case .add: integers { $0.addingReportingOverflow($1) }
        case .subtract: integers { $0.subtractingReportingOverflow($1) }
        case .multiply: integers { $0.multipliedReportingOverflow(by: $1) }
        case .divide: integers { $0.dividedReportingOverflow(by: $1) }
        case .modulo: integers { $0.remainderReportingOverflow(dividingBy: $1) }
        case .power, nil:
            let (p, q) = (a.numbers, b.numbers)
            // A loop for each of the cheap ones, so that it uses vector instructions.
            switch operation {
            case .add: produce(floats: x.count) { p[$0] + q[$0] }
            case .subtract: produce(floats: x.count) { p[$0] - q[$0] }
            case .multiply: produce(floats: x.count) { p[$0] * q[$0] }
            case .divide: produce(floats: x.count) { p[$0] / q[$0] }
            case .modulo, .power: produce(floats: x.count) { Calculating.floats(operation, p[$0], q[$0]) }
            }
        }
        takeNulls(of: a)
        takeNulls(of: b)
        return !fails
    }

    func apply(_ function: VectorExpression.Function, _ a: Vector) -> Bool {
        let (x, numbers) = (a.cells, a.numbers)
        switch function {
        case .size where a.kind == .text:
            produce(.integer, x.count) { Int64(x.text($0).reduce(0) { $0 &+ (UTF8.isContinuation($1) ? 0 : 1) }) }
        case .tolower: guard changeCase(a, toUpper: false) else { return false }
        case .toupper: guard changeCase(a, toUpper: true) else { return false }
        case .abs where a.kind == .float: produce(floats: x.count) { abs(x.float($0)) }
        case .abs where a.isExactAsFloats: produce(.integer, x.count) { abs(x.words[$0]) }
        case .tofloat where a.isNumeric: produce(floats: x.count) { numbers[$0] }
        case .reverse: guard reverse(a) else { return false }
        case .trim(let start, let end): guard trim(a, start: start, end: end) else { return false }
        case .tostring where a.kind == .integer: write(integers: x)
        case .sign where a.isNumeric:
            produce(.integer, x.count) { (numbers[$0] > 0 ? 1 : 0) - (numbers[$0] < 0 ? 1 : 0) }
        case .round(0) where a.isNumeric: produce(floats: x.count) { Function.rounded(numbers[$0], places: 0) }
        case .round(let places) where a.isNumeric:
            produce(floats: x.count) { Function.rounded(numbers[$0], places: places) }
        case .float(let body) where a.isNumeric: produce(floats: x.count) { body(numbers[$0]) }
        case .tointeger where a.isNumeric && x.rows.allSatisfy({ abs(numbers[$0]) < 0x1p53 }):
            produce(.integer, x.count) { Int64(numbers[$0]) }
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

    // MARK: Results

    func append(to values: inout ContiguousArray<Value>) {
        let cells = cells
        switch kind {
        case .integer where !hasNulls: values.append(count: cells.count) { .integer(cells.words[$0]) }
        case .float where !hasNulls: values.append(count: cells.count) { .float(cells.float($0)) }
        default: values.append(count: cells.count, value)
        }
    }

    var trueCount: Int {
        let cells = cells
        return cells.rows.reduce(0) { $0 &+ Int(cells.words[$1]) }
    }

    /// Replaces `rows` by those that are true, or with false by all others.
    func select(_ wanted: Bool = true, into rows: inout ContiguousArray<Int>) {
        let (cells, turned) = (cells, wanted ? 0 : 1)
        var count = 0
        rows.overwrite(count: cells.count) { rows in
            for row in cells.rows {
                rows[count] = row
                count &+= Int(cells.words[row] & 1) ^ turned
            }
        }
        rows.removeLast(cells.count - count)
    }
}

extension ContiguousArray where Element: FixedWidthInteger {
    /// Makes the array so long, and lets `body` write all of it.
    @inline(__always)
    mutating func overwrite(count wanted: Int, _ body: (UnsafeMutableBufferPointer<Element>) -> Void) {
        if count > wanted {
            removeLast(count - wanted)
        } else {
            append(contentsOf: repeatElement(0, count: wanted - count))
        }
        withUnsafeMutableBufferPointer { body($0) }
    }
}
