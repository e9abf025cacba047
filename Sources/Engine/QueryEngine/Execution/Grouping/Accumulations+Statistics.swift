internal import GraphModel
internal import Storage

/// `stDev` and `stDevP`, by Welford's method. It needs a single pass and loses no precision by subtracting large sums.
struct Deviation: Accumulation {
    let isSample: Bool
    var count = 0.0
    var mean = 0.0
    var squares = 0.0

    mutating func add(integer: Int64) { add(float: Double(integer)) }
    func add(_ value: Value) throws(GraphError) {
        throw Function.wrong(isSample ? "stDev" : "stDevP", "numbers", value)
    }

    mutating func add(float: Double) {
        count += 1
        let distance = float - mean
        mean += distance / count
        squares += distance * (float - mean)
    }

    mutating func absorb(_ other: Deviation) {
        guard other.count > 0 else { return }
        let (distance, share) = (other.mean - mean, other.count / (count + other.count))
        squares += other.squares + count * share * distance * distance
        mean += distance * share
        count += other.count
    }

    func result(_ parameter: Value?) -> Value {
        if count == 0 { return .null }
        let divisor = isSample ? count - 1 : count
        return .float(divisor > 0 ? (squares / divisor).squareRoot() : 0)
    }
}

/// `percentileDisc` returns the nearest value, `percentileCont` interpolates between the two nearest.
struct Percentile: Accumulation {
    static var keepsValues: Bool { true }
    let interpolates: Bool
    var integers: ContiguousArray<Int64> = []
    /// As their ``Swift/Double/orderedBits``.
    var floats: ContiguousArray<Int64> = []

    private var name: String { interpolates ? "percentileCont" : "percentileDisc" }

    mutating func add(integer: Int64) {
        integers.makeRoom(for: 1)
        integers.append(integer)
    }

    mutating func add(float: Double) {
        floats.makeRoom(for: 1)
        floats.append(float.orderedBits)
    }

    func add(_ value: Value) throws(GraphError) { throw Function.wrong(name, "numbers", value) }

    mutating func absorb(_ other: Percentile) {
        integers += other.integers
        floats += other.floats
    }

    func result(_ parameter: Value?) throws(GraphError) -> Value {
        guard let parameter else { return .null }
        let share = try Function.number(name, parameter)
        guard (0...1).contains(share) else {
            throw GraphError(.argumentError, "the percentile of \(name)() lies between 0 and 1, \(share) does not")
        }
        let count = integers.count + floats.count
        if count == 0 { return .null }
        if !interpolates { return value(ofRank: max(Int((share * Double(count)).rounded(.up)) - 1, 0)) }
        let position = share * Double(count - 1)
        if position == position.rounded(.down) { return value(ofRank: Int(position)) }
        let below = try Function.number(name, value(ofRank: Int(position)))
        let above = try Function.number(name, value(ofRank: Int(position.rounded(.up))))
        return .float(below + (above - below) * (position - position.rounded(.down)))
    }

    private func value(ofRank rank: Int) -> Value {
        if floats.isEmpty { return .integer(Self.element(ofRank: rank, integers)) }
        if integers.isEmpty { return .float(Double(orderedBits: Self.element(ofRank: rank, floats))) }
        let all = integers.map(Value.integer) + floats.map { .float(Double(orderedBits: $0)) }
        return all.sorted { $0.order($1) < 0 }[rank]
    }

    /// The element that would have this index after sorting. It counts the elements in ranges of values, and goes on
    /// with the range that has the index. That takes linear time whatever the values are.
    private static func element(ofRank rank: Int, _ all: ContiguousArray<Int64>) -> Int64 {
        if all.count <= 64 { return all.sorted()[rank] }
        let (least, most) = all.reduce((Int64.max, Int64.min)) { (min($0.0, $1), max($0.1, $1)) }
        if least == most { return least }
        let bitCount = all.count < 1 << 16 ? 8 : 16
        let shift = UInt64(max(0, 64 - bitCount - (most &- least).leadingZeroBitCount))
        func range(_ element: Int64) -> Int { Int(UInt64(bitPattern: element &- least) &>> shift) }
        var counts = ContiguousArray(repeating: 0, count: 1 << bitCount)
        for element in all { counts[range(element)] &+= 1 }
        var (wanted, rest) = (0, rank)
        while rest >= counts[wanted] {
            rest -= counts[wanted]
            wanted += 1
        }
        return element(ofRank: rest, all.filter { range($0) == wanted })
    }
}

extension Double {
    /// An integer with the same place among others as this float. NaN is the greatest.
    var orderedBits: Int64 {
        let bits = Int64(bitPattern: (isNaN ? .nan : self).bitPattern)
        return bits < 0 ? bits ^ .max : bits
    }

    fileprivate init(orderedBits bits: Int64) {
        self.init(bitPattern: UInt64(bitPattern: bits < 0 ? bits ^ .max : bits))
    }
}
