internal import GraphModel
internal import Storage

struct Sum: Accumulation {
    private var float = 0.0
    private var durations: DurationSum?
    /// The 96 bits of ``whole``. They hold the sum of four billion integers of any size, and two sums fit one cache line.
    private var low: UInt64 = 0
    private var high: Int32 = 0
    private var hasFloat = false
    private var hasWhole = false

    /// Wider than its result, so that the order of the rows does not decide whether it fits.
    private var whole: Int128 {
        get { Int128(high) &<< 64 | Int128(low) }
        set { (low, high) = (UInt64(truncatingIfNeeded: newValue), Int32(clamping: newValue >> 64)) }
    }

    mutating func add(integer: Int64) { (whole, hasWhole) = (whole &+ Int128(integer), true) }
    mutating func add(float number: Double) { (float, hasFloat) = (float + number, true) }
    mutating func add(_ value: Value) throws(GraphError) { durations = try DurationSum(value, "sum").adding(durations) }

    mutating func add(_ numbers: Vector) {
        // Null is 0 in a vector.
        let cells = numbers.cells
        guard cells.rows.contains(where: { !cells.isNull[$0] }) else { return }
        if numbers.kind == .float {
            (float, hasFloat) = (cells.rows.reduce(float) { $0 + cells.float($1) }, true)
        } else {
            (whole, hasWhole) = (cells.rows.reduce(whole) { $0 &+ Int128(cells.words[$1]) }, true)
        }
    }

    mutating func absorb(_ other: Sum) {
        (whole, hasWhole) = (whole + other.whole, hasWhole || other.hasWhole)
        if other.hasFloat { add(float: other.float) }
        if let more = other.durations { durations = more.adding(durations) }
    }

    func result(_ parameter: Value?) throws(GraphError) -> Value {
        if let durations { return try durations.result("sum", hasNumbers: hasWhole || hasFloat) }
        guard let whole = Int64(exactly: whole) else {
            throw GraphError(.arithmeticError, "sum() does not fit a 64-bit integer")
        }
        return hasFloat ? .float(float + Double(whole)) : .integer(whole)
    }
}

struct Average: Accumulation {
    private var sum = 0.0
    private var count = 0
    private var durations: DurationSum?

    mutating func add(integer: Int64) { add(float: Double(integer)) }
    mutating func add(float: Double) { (sum, count) = (sum + float, count &+ 1) }
    mutating func add(_ value: Value) throws(GraphError) { durations = try DurationSum(value, "avg").adding(durations) }

    mutating func add(_ numbers: Vector) {
        // Null is 0 in a vector.
        let (cells, floats) = (numbers.cells, numbers.numbers)
        sum = cells.rows.reduce(sum) { $0 + floats[$1] }
        count += numbers.hasNulls ? cells.rows.count { !cells.isNull[$0] } : cells.count
    }

    mutating func absorb(_ other: Average) {
        (sum, count) = (sum + other.sum, count + other.count)
        if let more = other.durations { durations = more.adding(durations) }
    }

    func result(_ parameter: Value?) throws(GraphError) -> Value {
        if let durations { return try durations.result("avg", hasNumbers: count > 0, isAverage: true) }
        return count == 0 ? .null : .float(sum / Double(count))
    }
}

/// A sum of durations. It is an object, so that sums of numbers need no room for it.
private final class DurationSum {
    // Even the largest durations cannot make 128 bits overflow, however many there are.
    private var parts = DurationParts()
    private var count = 1

    /// - Parameter function: its name, for the error when the value is no duration.
    init(_ value: Value, _ function: String) throws(GraphError) {
        guard case .temporal(let temporal) = value,
            case .duration(let months, let days, let seconds, let nanoseconds) = temporal.content
        else { throw Function.wrong(function, "numbers or durations", value) }
        (parts.months, parts.days) = (Int128(months), Int128(days))
        parts.nanoseconds = Int128(seconds) * 1_000_000_000 + Int128(nanoseconds)
    }

    /// Adds another sum to this one, and returns this one.
    func adding(_ other: DurationSum?) -> DurationSum {
        guard let other else { return self }
        parts.months += other.parts.months
        parts.days += other.parts.days
        parts.nanoseconds += other.parts.nanoseconds
        count += other.count
        return self
    }

    /// - Parameter hasNumbers: whether the group also has numbers. That is an error.
    func result(_ function: String, hasNumbers: Bool, isAverage: Bool = false) throws(GraphError) -> Value {
        if hasNumbers { throw GraphError(.typeError, "\(function)() takes numbers or durations, not both together") }
        guard parts.days.magnitude < 1 << 64, let total = parts.duration() else {
            throw DurationParts.tooLong("the sum")
        }
        return isAverage ? try TemporalArithmetic.divide(total, .integer(Int64(count))) : try total.value()
    }
}

/// `min` and `max`.
struct Extreme: Accumulation {
    let wantsLarger: Bool
    let unit: TextUnit
    var best = Value.null

    @inline(__always) mutating func add(integer: Int64) {
        if case .integer(let known) = best, wantsLarger ? integer <= known : integer >= known { return }
        add(.integer(integer))
    }

    @inline(__always) mutating func add(float: Double) {
        if case .float(let known) = best, wantsLarger ? float <= known : float >= known { return }
        add(.float(float))
    }

    mutating func add(_ value: Value) {
        if best.isNull || value.order(best, by: unit).signum() == (wantsLarger ? 1 : -1) { best = value }
    }

    mutating func add(_ numbers: Vector) {
        let cells = numbers.cells
        if numbers.kind == .float {
            forEachBetter(cells, cells.float) { $0.add(float: $1) }
        } else {
            forEachBetter(cells, { cells.words[$0] }) { $0.add(integer: $1) }
        }
    }

    func ignores(_ text: UnsafeRawBufferPointer) -> Bool {
        guard unit == .codePoint, case .string(let known) = best else { return false }
        var bytes = known.text
        let order = bytes.withUTF8 { text.order(UnsafeRawBufferPointer($0)) }
        return wantsLarger ? order <= 0 : order >= 0
    }

    /// Calls `add` with each number that may be better than the last one that it got.
    @inline(__always)
    private mutating func forEachBetter<Number: Comparable>(
        _ cells: Vector.Cells, _ number: (Int) -> Number, _ add: (inout Extreme, Number) -> Void
    ) {
        guard let first = cells.rows.first(where: { !cells.isNull[$0] }) else { return }
        let wantsLarger = wantsLarger
        var last = number(first)
        add(&self, last)
        for row in first..<cells.count where !(wantsLarger ? number(row) <= last : number(row) >= last) {
            if cells.isNull[row] { continue }
            last = number(row)
            add(&self, last)
        }
    }

    mutating func absorb(_ other: Extreme) { if !other.best.isNull { add(other.best) } }
    func result(_ parameter: Value?) -> Value { best }
}

struct Collected: Accumulation {
    static var keepsValues: Bool { true }
    private var values: [Value] = []

    mutating func add(integer: Int64) { values.append(.integer(integer)) }
    mutating func add(float: Double) { values.append(.float(float)) }
    mutating func add(_ value: Value) { values.append(value) }
    mutating func absorb(_ other: Collected) { values += other.values }
    func result(_ parameter: Value?) throws(GraphError) -> Value { try Frame.limitedInDepth(.list(values)) }
}
