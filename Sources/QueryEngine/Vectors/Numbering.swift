internal import GraphModel
internal import Storage

/// Numbers values from 0 on, in the order in which they first appear. Values are equal as they are for DISTINCT, whether
/// they come in a vector or one by one.
struct ValueNumbering {
    private(set) var count = 0
    /// Whether new values get -1 instead of a number.
    var isClosed = false
    /// With the floats that equal an integer.
    private var integers = IntegerTable()
    /// By their bits.
    private var floats = IntegerTable()
    private var texts = TextTable()
    private var others: [Value: Int] = [:]
    private var otherByteCount = 0
    /// The numbers of false, true and null.
    private var constants = SIMD3<Int>(repeating: -1)

    /// Its memory, roughly.
    var byteCount: Int { addSaturating(count * 32 + texts.byteCount, otherByteCount) }

    mutating func number(_ value: Value) -> Int {
        switch value {
        case .null: return number(constant: 2)
        case .boolean(let flag): return number(constant: flag ? 1 : 0)
        case .integer(let integer): return number(integer)
        case .float(let float): return number(float)
        case .string(let string):
            var text = string.text
            return text.withUTF8 { number(UnsafeRawBufferPointer($0)) }
        default:
            if let number = others[value] { return number }
            if isClosed { return -1 }
            others[value] = count
            otherByteCount = addSaturating(otherByteCount, value.byteCount)
            return takeNumber()
        }
    }

    /// Replaces `numbers` by those of all rows.
    mutating func number(_ vector: Vector, into numbers: inout ContiguousArray<Int>) {
        let cells = vector.cells
        numbers.overwrite(count: cells.count) { numbers in
            switch vector.kind {
            case .integer:
                for row in cells.rows {
                    numbers[row] = cells.isNull[row] ? number(constant: 2) : number(cells.words[row])
                }
            case .float:
                for row in cells.rows {
                    numbers[row] = cells.isNull[row] ? number(constant: 2) : number(cells.float(row))
                }
            case .boolean, .null:
                for row in cells.rows { numbers[row] = number(constant: cells.isNull[row] ? 2 : Int(cells.words[row])) }
            case .text: number(texts: cells, into: numbers)
            }
        }
    }

    /// A segment keeps a string that occurs often only once. Its address then tells its number.
    private mutating func number(texts cells: Vector.Cells, into numbers: UnsafeMutableBufferPointer<Int>) {
        withUnsafeTemporaryAllocation(of: Int32.self, capacity: cells.count < 256 ? 256 : 4096) { earlierRows in
            earlierRows.initialize(repeating: 0)
            for row in cells.rows {
                let place = Int(cells.words[row]) & (earlierRows.count &- 1)
                let earlier = Int(earlierRows[place])
                if cells.words[earlier] == cells.words[row], cells.lengths[earlier] == cells.lengths[row], row > 0,
                    cells.lengths[row] > 0
                {
                    numbers[row] = numbers[earlier]
                } else {
                    numbers[row] = cells.isNull[row] ? number(constant: 2) : number(cells.text(row))
                    earlierRows[place] = Int32(truncatingIfNeeded: row)
                }
            }
        }
    }

    @inline(__always)
    mutating func number(_ integer: Int64) -> Int {
        let known = integers.find(integer)
        if known >= 0 || isClosed { return known }
        integers.insert(integer, count)
        return takeNumber()
    }

    private mutating func number(_ float: Double) -> Int {
        if let integer = Int64(exactly: float) { return number(integer) }
        let bits = Int64(bitPattern: (float.isNaN ? .nan : float).bitPattern.byteSwapped)
        let known = floats.find(bits)
        if known >= 0 || isClosed { return known }
        floats.insert(bits, count)
        return takeNumber()
    }

    private mutating func number(_ text: UnsafeRawBufferPointer) -> Int {
        let number = texts.number(text, next: isClosed ? -1 : count)
        return number == count ? takeNumber() : number
    }

    private mutating func number(constant: Int) -> Int {
        if constants[constant] < 0, !isClosed { constants[constant] = takeNumber() }
        return constants[constant]
    }

    private mutating func takeNumber() -> Int {
        count += 1
        return count - 1
    }

    /// Replaces each of `numbers` by the number of the pair that it forms with the same row of `others`.
    mutating func pair(_ numbers: inout ContiguousArray<Int>, _ others: ContiguousArray<Int>) {
        numbers.withUnsafeMutableBufferPointer { numbers in
            for row in numbers.indices {
                let (a, b) = (numbers[row], others[row])
                // Pairs of small numbers become small integers (Szudzik 2006), which need no hashing.
                let larger = max(a, b)
                numbers[row] = a | b < 0 ? -1 : number(Int64(larger &* larger &+ larger &+ a &- b))
            }
        }
    }

    mutating func removeAll() {
        isClosed = false
        if count == 0 { return }
        integers.removeAll()
        floats.removeAll()
        if !texts.isEmpty { texts = TextTable() }
        if !others.isEmpty { others = [:] }
        (count, otherByteCount, constants) = (0, 0, SIMD3(repeating: -1))
    }
}

/// Numbers the combinations of values that rows have for one or more keys, in the order in which they first appear.
struct RowNumbering {
    /// Where the values of a key are, for the rows that were numbered last.
    private enum Source {
        case slot(Slot)
        case vector(Vector)
        case values(ContiguousArray<Value>)
    }

    /// The number of each row.
    private(set) var numbers: ContiguousArray<Int> = []
    /// The first row of each combination that is new.
    private(set) var newRows: ContiguousArray<Int> = []
    /// One for the first key. For each other key one for its values, and one for their pairs with all before.
    private var tables: ContiguousArray<ValueNumbering>
    private var sources: ContiguousArray<Source> = []
    private var others: ContiguousArray<Int> = []
    private var heldByteCount = 0

    init(keyCount: Int) { tables = ContiguousArray(repeating: ValueNumbering(), count: max(0, 2 * keyCount - 1)) }

    var count: Int { tables[tables.count - 1].count }

    /// From now on new combinations get -1.
    mutating func close() { for index in tables.indices { tables[index].isClosed = true } }

    /// Numbers the rows of the frame's batch. Throws what the keys throw, and `.queryMemory`.
    ///
    /// - Parameter groups: numbers that count as one more key, before the others.
    mutating func number(
        _ keys: [Compiled], within groups: ContiguousArray<Int>? = nil, _ frame: Frame, _ vectors: inout VectorEvaluator
    ) throws(GraphError) {
        var next = count
        sources.removeAll(keepingCapacity: true)
        if let groups { numbers = groups }
        for (place, key) in keys.enumerated() {
            let index = groups == nil ? place : place + 1
            if index == 0 {
                sources.append(try Self.number(key, &tables[0], frame, &vectors, into: &numbers))
            } else {
                sources.append(try Self.number(key, &tables[2 * index - 1], frame, &vectors, into: &others))
                tables[2 * index].pair(&numbers, others)
            }
        }
        newRows.removeAll(keepingCapacity: true)
        guard count > next else { return }
        for row in numbers.indices where numbers[row] == next {
            newRows.append(row)
            next += 1
        }
        let byteCount = tables.indices.reduce(0) { addSaturating($0, tables[$1].byteCount) }
        defer { heldByteCount = byteCount }
        try frame.hold(byteCount - heldByteCount)
    }

    private static func number(
        _ key: Compiled, _ table: inout ValueNumbering, _ frame: Frame, _ vectors: inout VectorEvaluator,
        into numbers: inout ContiguousArray<Int>
    ) throws(GraphError) -> Source {
        if case .slot(let slot) = key.shape {
            let column = frame.batch.columns[slot.index]
            numbers.overwrite(count: frame.batch.rowCount) { numbers in
                for row in numbers.indices {
                    // UNWIND and expansions repeat a row's values.
                    if !slot.isID, row > 0, case .string(let text) = column.values[row],
                        case .string(let earlier) = column.values[row - 1], text === earlier
                    {
                        numbers[row] = numbers[row - 1]
                        continue
                    }
                    numbers[row] =
                        slot.isID ? table.number(Int64(bitPattern: column.ids[row])) : table.number(column.values[row])
                }
            }
            return .slot(slot)
        }
        if let vector = vectors.evaluate(key.vector, frame) {
            table.number(vector, into: &numbers)
            return .vector(vector)
        }
        var values: ContiguousArray<Value> = []
        var byteCount = 0
        numbers.removeAll(keepingCapacity: true)
        for row in 0..<frame.batch.rowCount {
            values.append(try key.evaluate(frame, row))
            numbers.append(table.number(values[row]))
            byteCount = addSaturating(byteCount, values[row].byteCount)
            try frame.requireRoom(forValueOf: byteCount)
        }
        return .values(values)
    }

    /// The value of a key in one of the rows that were numbered last.
    func value(ofKey key: Int, _ row: Int, _ frame: Frame) -> Value {
        switch sources[key] {
        case .slot(let slot): frame.batch.value(slot, row)
        case .vector(let vector): vector.value(row)
        case .values(let values): values[row]
        }
    }

    /// The same for all of ``newRows``.
    func newValues(ofKey key: Int, _ frame: Frame) -> [Value] {
        if case .vector(let vector) = sources[key] { return newRows.map { vector.value($0) } }
        return newRows.map { value(ofKey: key, $0, frame) }
    }

    /// Whether the value of a key is null in a row.
    func isNull(key: Int, _ row: Int, _ frame: Frame) -> Bool {
        if case .vector(let vector) = sources[key] {
            vector.cells.isNull[row]
        } else {
            value(ofKey: key, row, frame).isNull
        }
    }

    mutating func removeAll() {
        for index in tables.indices { tables[index].removeAll() }
        if !sources.isEmpty { sources.removeAll(keepingCapacity: true) }
        if numbers.capacity > 1 << 12 { (numbers, newRows, others) = ([], [], []) }
        heldByteCount = 0
    }
}
