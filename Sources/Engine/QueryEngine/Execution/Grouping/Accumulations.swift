internal import CWords
internal import GraphModel
internal import Storage

/// Most groups get only integers or only floats. Four such sums fit one cache line.
enum Sum: Accumulation {
    case empty
    case whole(Int64)
    case float(Double)
    case wide(Wide)

    /// A sum of values of several kinds, or of integers that exceed 64 bits on the way.
    final class Wide {
        /// Wider than its result, so that the order of the rows does not decide whether it fits.
        fileprivate var whole: Int128?
        fileprivate var float: Double?
        fileprivate var durations: DurationSum?

        fileprivate func add(whole more: Int128) { whole = (whole ?? 0) &+ more }
        fileprivate func add(float more: Double) { float = (float ?? 0) + more }
    }

    @inline(never)
    private mutating func widened() -> Wide {
        if case .wide(let wide) = self { return wide }
        let wide = Wide()
        if case .whole(let whole) = self { wide.whole = Int128(whole) }
        if case .float(let float) = self { wide.float = float }
        self = .wide(wide)
        return wide
    }

    @inline(__always) mutating func add(integer: Int64) {
        switch self {
        case .empty: self = .whole(integer)
        case .whole(let known) where !known.addingReportingOverflow(integer).overflow: self = .whole(known &+ integer)
        default: widened().add(whole: Int128(integer))
        }
    }

    @inline(__always) mutating func add(float: Double) {
        switch self {
        case .empty: self = .float(0 + float)
        case .float(let known): self = .float(known + float)
        default: widened().add(float: float)
        }
    }

    static var takesTotals: Bool { true }

    mutating func add(total: Int64, count: Int) -> Bool {
        add(integer: total)
        return true
    }

    @inline(__always) mutating func add(integer: Int64, times: Int) {
        let (product, overflows) = integer.multipliedReportingOverflow(by: Int64(times))
        if overflows { widened().add(whole: Int128(integer) * Int128(times)) } else { add(integer: product) }
    }

    @inline(__always) mutating func add(float: Double, times: Int) { add(float: float * Double(times)) }

    mutating func add(_ value: Value) throws(GraphError) {
        let wide = widened()
        wide.durations = try DurationSum(value, "sum").adding(wide.durations)
    }

    mutating func add(_ numbers: Vector.Numbers) {
        // Null is 0 in a vector.
        let cells = numbers.cells
        guard cells.rows.contains(where: { !cells.isNull[$0] }) else { return }
        if numbers.areFloats {
            add(float: 0)
            func total(_ start: Double) -> Double { cells.rows.reduce(start) { $0 + cells.float($1) } }
            if case .float(let known) = self { return self = .float(total(known)) }
            let wide = widened()
            wide.float = wide.float.map(total)
        } else if let sum = cells.exactSum {
            add(integer: sum)
        } else {
            let sum = cells.rows.reduce(0) { $0 &+ Int128(cells.words[$1]) }
            if let integer = Int64(exactly: sum) { add(integer: integer) } else { widened().add(whole: sum) }
        }
    }

    /// Adds the integers and the floats apart, so that no branch depends on the kind of a row.
    mutating func add(mixed cells: Vector.Cells) {
        var (whole, float, wholeCount, nullCount) = (0 as Int128, 0.0, 0, 0)
        if case .float(let known) = self { float = known }
        if case .wide(let wide) = self { float = wide.float ?? 0 }
        for row in cells.rows {
            // All bits for an integer. Null is the float 0.
            let mask = 0 &- UInt64(truncatingIfNeeded: cells.lengths[row])
            let bits = UInt64(bitPattern: cells.words[row])
            whole &+= Int128(Int64(Double(bitPattern: bits & mask)))
            float += Double(bitPattern: bits & ~mask)
            (wholeCount, nullCount) = (wholeCount &+ cells.lengths[row], nullCount &+ (cells.isNull[row] ? 1 : 0))
        }
        if wholeCount + nullCount < cells.count { widened().float = float }
        if wholeCount > 0 { widened().add(whole: whole) }
    }

    mutating func absorb(_ other: Sum) {
        switch other {
        case .empty: break
        case .whole(let whole): add(integer: whole)
        case .float(let float): add(float: float)
        case .wide(let other):
            let wide = widened()
            if let whole = other.whole { wide.add(whole: whole) }
            if let float = other.float { wide.add(float: float) }
            if let more = other.durations { wide.durations = more.adding(wide.durations) }
        }
    }

    func result(_ parameter: Value?) throws(GraphError) -> Value {
        switch self {
        case .empty: return .integer(0)
        case .whole(let whole): return .integer(whole)
        case .float(let float): return .float(float)
        case .wide(let wide):
            if let durations = wide.durations {
                return try durations.result("sum", hasNumbers: wide.whole != nil || wide.float != nil)
            }
            guard let whole = Int64(exactly: wide.whole ?? 0) else {
                throw GraphError(.arithmeticError, "sum() does not fit a 64-bit integer").with(.numberOutOfRange)
            }
            return wide.float.map { .float($0 + Double(whole)) } ?? .integer(whole)
        }
    }
}

struct Average: Accumulation {
    private var sum = 0.0
    private var count = 0
    private var durations: DurationSum?

    mutating func add(integer: Int64) { add(float: Double(integer)) }
    mutating func add(float: Double) { (sum, count) = (sum + float, count &+ 1) }
    mutating func add(integer: Int64, times: Int) { add(float: Double(integer), times: times) }
    mutating func add(float: Double, times: Int) { (sum, count) = (sum + float * Double(times), count &+ times) }
    mutating func add(_ value: Value) throws(GraphError) { durations = try DurationSum(value, "avg").adding(durations) }

    mutating func add(_ numbers: Vector.Numbers) {
        // Null is 0 in a vector.
        let cells = numbers.cells
        if !numbers.areFloats, isExact, let more = cells.exactSum {
            sum += Double(more)
        } else {
            sum = cells.rows.reduce(sum) { $0 + numbers[$1] }
        }
        count += numbers.hasNulls ? cells.rows.count { !cells.isNull[$0] } : cells.count
    }

    static var takesTotals: Bool { true }

    mutating func add(total: Int64, count more: Int) -> Bool {
        guard isExact else { return false }
        (sum, count) = (sum + Double(total), count &+ more)
        return true
    }

    /// Whether adding integers rounds in no step. The order of the steps then makes no difference.
    private var isExact: Bool { sum.magnitude < 0x1p52 && sum == Double(Int64(sum)) }

    mutating func absorb(_ other: Average) {
        (sum, count) = (sum + other.sum, count + other.count)
        if let more = other.durations { durations = more.adding(durations) }
    }

    func result(_ parameter: Value?) throws(GraphError) -> Value {
        if let durations { return try durations.result("avg", hasNumbers: count > 0, isAverage: true) }
        return count == 0 ? .null : .float(sum / Double(count))
    }
}

extension Vector.Cells {
    /// The sum of its integers; nil when the sum of some of them might reach 2^52, and for so few that a plain loop is faster.
    fileprivate var exactSum: Int64? {
        count >= 32 && magnitude < UInt64(1 << 52 / count) ? martlet_sum(words, count) : nil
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
        guard isAverage else { return try total.value() }
        return try Self.withWholeDays(try TemporalArithmetic.divide(total, .integer(Int64(count))))
    }

    /// As in Neo4j, an average has less than a day in its seconds.
    private static func withWholeDays(_ average: Value) throws(GraphError) -> Value {
        var parts = try DurationSum(average, "avg").parts
        let nanosecondsPerDay = Int128(LocalDateTime.nanosecondsPerDay)
        parts.days += parts.nanoseconds / nanosecondsPerDay
        parts.nanoseconds %= nanosecondsPerDay
        return try parts.duration()?.value() ?? average
    }
}

/// `min` and `max`.
struct Extreme: Accumulation {
    let wantsLarger: Bool
    let unit: TextUnit
    var best = Value.null
    /// The beginning of `best`, if that is a text and these bytes decide its order.
    var head: UInt64?

    @inline(__always) mutating func add(integer: Int64) {
        if case .integer(let known) = best, wantsLarger ? integer <= known : integer >= known { return }
        add(.integer(integer))
    }

    @inline(__always) mutating func add(float: Double) {
        if case .float(let known) = best, wantsLarger ? float <= known : float >= known { return }
        add(.float(float))
    }

    mutating func add(_ value: Value) {
        guard best.isNull || value.order(best, by: unit).signum() == (wantsLarger ? 1 : -1) else { return }
        (best, head) = (value, nil)
    }

    mutating func add(_ numbers: Vector.Numbers) {
        let cells = numbers.cells
        if numbers.areFloats {
            forEachBetter(cells, cells.float) { $0.add(float: $1) }
        } else if !numbers.hasNulls, cells.count >= 16 {
            let bounds = martlet_bounds(cells.words, cells.count)
            add(integer: wantsLarger ? bounds.greatest : bounds.least)
        } else {
            forEachBetter(cells, { cells.words[$0] }) { $0.add(integer: $1) }
        }
    }

    @inline(__always) mutating func add(text: UnsafeRawBufferPointer) {
        if let head, wantsLarger ? IndexKey.head(text) < head : IndexKey.head(text) > head { return }
        compare(text: text)
    }

    private mutating func compare(text: UnsafeRawBufferPointer) {
        if unit == .codePoint, case .string(let known) = best {
            var bytes = known.text
            let order = bytes.withUTF8 { utf8 in
                head = IndexKey.head(UnsafeRawBufferPointer(utf8))
                return text.order(UnsafeRawBufferPointer(utf8))
            }
            if wantsLarger ? order <= 0 : order >= 0 { return }
        }
        add(.string(String(decoding: text, as: UTF8.self)))
    }

    static func add(texts: Vector, _ groups: Groups, to states: inout States) throws(GraphError) {
        let cells = texts.cells
        guard groups == nil, states[0].unit == .codePoint else { return try addEach(texts: texts, groups, to: &states) }
        // Only the best text of the batch is compared with a value.
        guard var best = cells.rows.first(where: { !cells.isNull[$0] }).map(cells.text) else { return }
        let sign = states[0].wantsLarger ? 1 : -1
        for row in cells.rows where !cells.isNull[row] && cells.text(row).order(best) &* sign > 0 {
            best = cells.text(row)
        }
        states[0].add(text: best)
    }

    /// Calls `add` with each number that may be better than the last one that it got.
    @inline(__always)
    private mutating func forEachBetter<Number: Comparable>(
        _ cells: Vector.Cells, _ number: (Int) -> Number, _ add: (inout Extreme, Number) -> Void
    ) {
        guard let first = cells.rows.first(where: { !cells.isNull[$0] }) else { return }
        var (last, row) = (number(first), first &+ 1)
        add(&self, last)
        while true {
            if wantsLarger {
                while row < cells.count, number(row) <= last { row &+= 1 }
            } else {
                while row < cells.count, number(row) >= last { row &+= 1 }
            }
            if row == cells.count { return }
            if !cells.isNull[row] {
                last = number(row)
                add(&self, last)
            }
            row &+= 1
        }
    }

    mutating func absorb(_ other: Extreme) { if !other.best.isNull { add(other.best) } }
    func result(_ parameter: Value?) -> Value { best }
}

struct Collected: Accumulation {
    static var keepsValues: Bool { true }
    private var values: [Value] = []
    /// Texts that follow `values`, each behind its length. They become values group by group. So the strings of a list lie
    /// side by side in memory, and reading or freeing the list does not miss the cache for each.
    private var texts: ContiguousArray<UInt8> = []

    mutating func add(integer: Int64) { add(.integer(integer)) }
    mutating func add(float: Double) { add(.float(float)) }

    mutating func add(_ numbers: Vector.Numbers) {
        let cells = numbers.cells
        reserve(cells.count)
        if !texts.isEmpty { makeValuesOfTexts() }
        for row in cells.rows where !cells.isNull[row] {
            values.append(numbers.areFloats ? .float(cells.float(row)) : .integer(cells.words[row]))
        }
    }

    mutating func reserve(_ count: Int) { if values.isEmpty { values.reserveCapacity(count) } }

    @inline(__always)
    mutating func add(_ value: Value) {
        if !texts.isEmpty { makeValuesOfTexts() }
        values.append(value)
    }

    mutating func add(text: UnsafeRawBufferPointer) {
        // A short list is not worth a second array.
        guard values.count >= 8, let length = UInt8(exactly: text.count) else {
            return add(.string(String(decoding: text, as: UTF8.self)))
        }
        texts.append(length)
        texts.append(contentsOf: text.assumingMemoryBound(to: UInt8.self))
    }

    private mutating func makeValuesOfTexts() {
        texts.withUnsafeBytes { bytes in
            var start = 0
            while start < bytes.count {
                let text = UnsafeRawBufferPointer(rebasing: bytes[(start + 1)...].prefix(Int(bytes[start])))
                values.append(.string(String(decoding: text, as: UTF8.self)))
                start += 1 + text.count
            }
        }
        texts = []
    }

    mutating func absorb(_ other: Collected) {
        if !other.values.isEmpty { makeValuesOfTexts() }
        values += other.values
        texts += other.texts
    }

    mutating func result(_ parameter: Value?) throws(GraphError) -> Value {
        makeValuesOfTexts()
        return try Frame.limitedInDepth(.list(values))
    }
}
