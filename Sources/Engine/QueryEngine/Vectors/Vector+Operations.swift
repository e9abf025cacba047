internal import CWords
internal import Cypher
internal import GraphModel
internal import Storage

// Comparisons and logic. Each replaces the values of its vector, and returns false when the operands
// have to be taken one by one.
extension Vector {
    func fill(with value: Value, count: Int) -> Bool {
        begin(.null, count: count)
        guard set(0, value) else { return false }
        martlet_count_up(cells.words[0], 0, count, cells.words)
        if kind == .text || hasNulls { cells.lengths.update(repeating: cells.lengths[0], count: count) }
        if hasNulls { cells.isNull.update(repeating: true, count: count) }
        return true
    }

    func assign(ids: ContiguousArray<UInt64>) {
        produce(.integer, ids.count) { Int64(bitPattern: ids[$0]) }
        if ids.mayHaveNoID { for row in ids.indices where ids[row] == noID { setNull(row) } }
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
    func produce(floats count: Int, _ float: (Int) -> Double) {
        produce(.float, count) { Int64(bitPattern: float($0).bitPattern) }
    }

    /// Makes those rows null that are null in an operand.
    func takeNulls(of operand: Vector) {
        guard operand.hasNulls else { return }
        let other = operand.cells
        for row in other.rows where other.isNull[row] { setNull(row) }
    }

    /// Whether all values are integers, or all are floats.
    var isNumeric: Bool { kind == .integer || kind == .float }
    var hasOnlyNumbers: Bool { isNumeric || kind == .mixed }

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

    var numbers: Numbers { Numbers(cells: cells, areFloats: kind != .integer, hasNulls: hasNulls) }

    /// Whether floats can stand for the values without rounding.
    var isExactAsFloats: Bool { kind == .float || kind == .mixed || kind == .integer && cells.magnitude <= 1 << 53 }

    /// Takes the numbers of another vector as floats, or as mixed numbers. Returns false when one might be rounded.
    func convert(_ a: Vector, to kind: Kind) -> Bool {
        let x = a.cells
        begin(kind, count: x.count)
        if a.kind != .integer {
            cells.words.update(from: x.words, count: x.count)
        } else if !martlet_make_floats(x.words, x.count, cells.words) {
            return false
        }
        if kind == .mixed { martlet_count_up(a.kind == .integer ? 1 : 0, 0, x.count, cells.lengthsAsWords) }
        takeNulls(of: a)
        return true
    }

    // MARK: Comparisons

    @inline(never)
    func compare(_ comparison: Expression.Comparison, _ a: Vector, _ b: Vector, _ unit: TextUnit) -> Bool {
        let (x, y) = (a.cells, b.cells)
        switch (a.kind, b.kind) {
        case (.null, _), (_, .null): begin(.boolean, count: x.count)
        case (.integer, .integer), (.boolean, .boolean), (.float, .float):
            begin(.boolean, count: x.count)
            martlet_compare(comparison.inLoops, a.kind == .float, x.words, y.words, false, x.count, cells.words)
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
        var word: Int64
        switch (a.kind, value) {
        case (.integer, .integer(let b)): word = b
        case (.float, .float(let b)): word = Int64(bitPattern: b.bitPattern)
        case (.float, .integer(let b)) where b.magnitude <= 1 << 53: word = Int64(bitPattern: Double(b).bitPattern)
        default: return false
        }
        begin(.boolean, count: a.cells.count)
        martlet_compare(comparison.inLoops, a.kind == .float, a.cells.words, &word, true, cells.count, cells.words)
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
        begin(.boolean, count: x.count)
        martlet_connect(decisive == 1, x.words, y.words, x.count, cells.words)
        guard a.hasNulls || b.hasNulls else { return true }
        for row in x.rows where x.isNull[row] || y.isNull[row] {
            let other = x.isNull[row] ? y : x
            if other.isNull[row] || other.words[row] != decisive { setNull(row) }
        }
        return true
    }

    func connectExclusively(_ a: Vector, _ b: Vector) -> Bool {
        guard a.kind == .boolean, b.kind == .boolean else { return false }
        let (x, y) = (a.cells, b.cells)
        produce(.boolean, x.count) { x.words[$0] ^ y.words[$0] }
        takeNulls(of: a)
        takeNulls(of: b)
        return true
    }

    func findNulls(_ a: Vector) -> Bool {
        let x = a.cells
        produce(truths: x.count) { x.isNull[$0] }
        return true
    }

    /// Takes the value of `a` where a condition is true, and else that of `b`.
    func choose(_ a: Vector, where condition: Vector, else b: Vector) -> Bool {
        let (x, y, truths) = (a.cells, b.cells, condition.cells.words)
        begin(a.kind, count: x.count)
        guard condition.kind == .boolean, accepts(b.kind) else { return false }
        martlet_choose(truths, x.words, y.words, x.count, cells.words)
        if kind == .text || kind == .mixed || kind == .null {
            martlet_choose(truths, x.lengthsAsWords, y.lengthsAsWords, x.count, cells.lengthsAsWords)
        }
        guard a.hasNulls || b.hasNulls else { return true }
        let isNull = cells.isNull
        for row in x.rows { isNull[row] = (truths[row] != 0 ? x.isNull : y.isNull)[row] }
        hasNulls = x.rows.contains { isNull[$0] }
        return true
    }

    // MARK: Results

    /// Replaces the values by those of all rows.
    func write(to values: inout ContiguousArray<Value>) {
        let cells = cells
        switch kind {
        case .integer where !hasNulls: values.replace(count: cells.count) { .integer(cells.words[$0]) }
        case .float where !hasNulls: values.replace(count: cells.count) { .float(cells.float($0)) }
        default: values.replace(count: cells.count, value)
        }
    }

    var trueCount: Int { Int(martlet_sum(cells.words, cells.count)) }

    /// Replaces `rows` by those that are true, or with false by all others.
    func select(_ wanted: Bool = true, into rows: inout ContiguousArray<Int>) {
        var count = 0
        rows.overwrite(count: cells.count) { rows in
            if let rows = rows.baseAddress { count = martlet_select_rows(cells.words, wanted, cells.count, rows) }
        }
        rows.removeLast(cells.count - count)
    }
}

extension Vector.Cells {
    /// The greatest magnitude of its integers.
    var magnitude: UInt64 {
        let bounds = martlet_bounds(words, count)
        return max(bounds.least.magnitude, bounds.greatest.magnitude)
    }

    /// Only for the loops in C.
    fileprivate var lengthsAsWords: UnsafeMutablePointer<Int64> {
        UnsafeMutableRawPointer(lengths).assumingMemoryBound(to: Int64.self)
    }
}

extension Expression.Comparison {
    fileprivate var inLoops: MartletComparison {
        switch self {
        case .equal: .equal
        case .notEqual: .notEqual
        case .less: .less
        case .lessOrEqual: .lessOrEqual
        case .greater: .greater
        case .greaterOrEqual: .greaterOrEqual
        }
    }
}
