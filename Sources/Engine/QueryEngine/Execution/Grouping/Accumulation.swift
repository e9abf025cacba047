internal import CMartlet
internal import GraphModel
internal import Storage

/// What an aggregate knows of one group. It never gets null.
protocol Accumulation {
    /// One for each group.
    typealias States = ContiguousArray<Self>

    /// Whether it keeps all values until the end.
    static var keepsValues: Bool { get }
    /// Whether it needs only the sum and the number of integers.
    static var takesTotals: Bool { get }
    mutating func add(_ value: Value) throws(GraphError)
    mutating func add(integer: Int64) throws(GraphError)
    /// Adds integers by their sum, which is below 2^52. Returns false when it needs them one by one.
    mutating func add(total: Int64, count: Int) -> Bool
    mutating func add(float: Double)
    mutating func add(integer: Int64, times: Int) throws(GraphError)
    mutating func add(float: Double, times: Int)
    /// Adds all integers or floats of some rows.
    mutating func add(_ numbers: Vector.Numbers) throws(GraphError)
    /// Adds all mixed numbers of some rows.
    mutating func add(mixed cells: Vector.Cells) throws(GraphError)
    /// Adds a string by its UTF-8 bytes.
    mutating func add(text: UnsafeRawBufferPointer) throws(GraphError)
    /// Prepares for so many more values.
    mutating func reserve(_ count: Int)
    /// Adds what another one has made of later rows.
    mutating func absorb(_ other: Self) throws(GraphError)
    /// - Parameter parameter: the second argument of the aggregate, if it has one and there were rows.
    mutating func result(_ parameter: Value?) throws(GraphError) -> Value

    // No type implements the following itself. As requirements they are compiled for each type; as methods of a generic
    // class they would look the type up for each row.
    func fill(_ states: inout States, to count: Int)
    static func add(_ value: Value, _ group: Int, to states: inout States) throws(GraphError)
    static func add(numbers: Vector, _ groups: Groups, to states: inout States) throws(GraphError)
    static func add(numbers: Vector, times: Int, _ groups: Groups, to states: inout States) throws(GraphError)
    static func add(texts: Vector, _ groups: Groups, to states: inout States) throws(GraphError)
    static func add(
        entities: ContiguousArray<UInt64>, _ holding: Slot.Holding, _ groups: Groups, to states: inout States)
        throws(GraphError)
    static func absorb(_ others: States, _ groups: ContiguousArray<Int>, into states: inout States) throws(GraphError)
    static func appendResults(
        _ states: inout States, _ groups: Range<Int>, _ parameter: Value?, to values: inout ContiguousArray<Value>
    ) throws(GraphError)
    static func clear(_ states: inout States, keepingAtMost count: Int)
}

extension Accumulation {
    static var keepsValues: Bool { false }
    static var takesTotals: Bool { false }

    func add(total: Int64, count: Int) -> Bool { false }

    func fill(_ states: inout States, to count: Int) { states.extend(with: self, count: count - states.count) }

    static func add(_ value: Value, _ group: Int, to states: inout States) throws(GraphError) {
        switch value {
        case .integer(let integer): try states[group].add(integer: integer)
        case .float(let float): states[group].add(float: float)
        default: try states[group].add(value)
        }
    }

    static func add(numbers: Vector, _ groups: Groups, to states: inout States) throws(GraphError) {
        if numbers.kind == .mixed { return try add(mixed: numbers.cells, groups, to: &states) }
        guard let groups else { return try states[0].add(numbers.numbers) }
        if groups.hasLongRuns {
            // Each row would have to wait for the one before it to store its result.
            let (all, count) = (numbers.numbers, groups.count)
            if takesTotals, numbers.kind == .integer, !numbers.hasNulls, all.cells.magnitude < UInt64(1 << 52 / count) {
                return try add(totalsOf: all, groups, to: &states)
            }
            var start = 0
            while start < count {
                var end = start + 1
                while end < count, groups[end] == groups[start] { end &+= 1 }
                try states[groups[start]].add(all.part(start..<end))
                start = end
            }
            return
        }
        let (cells, areFloats) = (numbers.cells, numbers.kind == .float)
        let (prefetchEnd, hasNulls) = (states.count > 8192 ? cells.count - 16 : 0, numbers.hasNulls)
        try states.withUnsafeMutableBufferPointer { states throws(GraphError) in
            try groups.withUnsafeBufferPointer { groups throws(GraphError) in
                let states = states
                @inline(__always) func addEach(_ add: (inout Self, Int) throws(GraphError) -> Void) throws(GraphError) {
                    var row = 0
                    // Where the states do not fit the cache, that of a later row is loaded meanwhile.
                    while row < prefetchEnd {
                        martlet_prefetch(states.baseAddress.unsafelyUnwrapped + groups[row &+ 16])
                        if !hasNulls || !cells.isNull[row] { try add(&states[groups[row]], row) }
                        row &+= 1
                    }
                    for row in row..<cells.count where !hasNulls || !cells.isNull[row] {
                        try add(&states[groups[row]], row)
                    }
                }
                if areFloats { return try addEach { $0.add(float: cells.float($1)) } }
                try addEach { state, row throws(GraphError) in try state.add(integer: cells.words[row]) }
            }
        }
    }

    /// Finds the ends and the sums of all runs in one loop, in which no branch depends on the length of a run.
    private static func add(
        totalsOf integers: Vector.Numbers, _ groups: ContiguousArray<Int>, to states: inout States
    ) throws(GraphError) {
        let (words, last) = (integers.cells.words, groups.count - 1)
        let runs = UnsafeMutablePointer<(end: Int, total: Int64)>.allocate(capacity: groups.count)
        defer { runs.deallocate() }
        var (runCount, total) = (0, 0 as Int64)
        groups.withUnsafeBufferPointer { groups in
            for row in 0..<last {
                total &+= words[row]
                runs[runCount] = (row &+ 1, total)
                runCount &+= groups[row] == groups[row &+ 1] ? 0 : 1
            }
        }
        runs[runCount] = (last + 1, total &+ words[last])
        var before = (end: 0, total: 0 as Int64)
        for run in UnsafeBufferPointer(start: runs, count: runCount + 1) {
            let group = groups[before.end]
            if !states[group].add(total: run.total &- before.total, count: run.end &- before.end) {
                try states[group].add(integers.part(before.end..<run.end))
            }
            before = run
        }
    }

    static func add(
        entities: ContiguousArray<UInt64>, _ holding: Slot.Holding, _ groups: Groups, to states: inout States
    ) throws(GraphError) {
        var start = 0
        while start < entities.count {
            let group = groups?[start] ?? 0
            let end = groups?[start...].firstIndex { $0 != group } ?? entities.count
            states[group].reserve(end - start)
            for id in entities[start..<end] where id != noID {
                try states[group].add(holding == .node ? .node(NodeID(id)) : .relationship(RelationshipID(id)))
            }
            start = end
        }
    }

    func reserve(_ count: Int) {}

    mutating func add(integer: Int64, times: Int) throws(GraphError) {
        for _ in 0..<times { try add(integer: integer) }
    }

    mutating func add(float: Double, times: Int) { for _ in 0..<times { add(float: float) } }

    mutating func add(_ value: Value, times: Int, _ frame: Frame) throws(GraphError) {
        if case .integer(let integer) = value { return try add(integer: integer, times: times) }
        if case .float(let float) = value { return add(float: float, times: times) }
        for _ in 0..<times {
            try frame.step()
            try add(value)
        }
    }

    static func add(numbers: Vector, times: Int, _ groups: Groups, to states: inout States) throws(GraphError) {
        let (cells, areFloats) = (numbers.cells, numbers.kind == .float)
        try states.withUnsafeMutableBufferPointer { states throws(GraphError) in
            for row in cells.rows where !cells.isNull[row] {
                if areFloats {
                    states[groups?[row] ?? 0].add(float: cells.float(row), times: times)
                } else {
                    try states[groups?[row] ?? 0].add(integer: cells.words[row], times: times)
                }
            }
        }
    }

    private static func add(mixed cells: Vector.Cells, _ groups: Groups, to states: inout States) throws(GraphError) {
        guard let groups else { return try states[0].add(mixed: cells) }
        for row in cells.rows where !cells.isNull[row] { try states[groups[row]].add(row, ofMixed: cells) }
    }

    mutating func add(mixed cells: Vector.Cells) throws(GraphError) {
        for row in cells.rows where !cells.isNull[row] { try add(row, ofMixed: cells) }
    }

    @inline(__always)
    private mutating func add(_ row: Int, ofMixed cells: Vector.Cells) throws(GraphError) {
        if cells.lengths[row] == 1 { try add(integer: Int64(cells.float(row))) } else { add(float: cells.float(row)) }
    }

    mutating func add(text: UnsafeRawBufferPointer) throws(GraphError) {
        try add(.string(String(decoding: text, as: UTF8.self)))
    }

    static func add(texts: Vector, _ groups: Groups, to states: inout States) throws(GraphError) {
        try addEach(texts: texts, groups, to: &states)
    }

    static func addEach(texts: Vector, _ groups: Groups, to states: inout States) throws(GraphError) {
        let cells = texts.cells
        for row in cells.rows where !cells.isNull[row] { try states[groups?[row] ?? 0].add(text: cells.text(row)) }
    }

    mutating func add(_ numbers: Vector.Numbers) throws(GraphError) {
        let cells = numbers.cells
        if numbers.areFloats {
            for row in cells.rows where !cells.isNull[row] { add(float: cells.float(row)) }
        } else {
            for row in cells.rows where !cells.isNull[row] { try add(integer: cells.words[row]) }
        }
    }

    static func absorb(_ others: States, _ groups: ContiguousArray<Int>, into states: inout States) throws(GraphError) {
        for (index, group) in groups.enumerated() { try states[group].absorb(others[index]) }
    }

    static func appendResults(
        _ states: inout States, _ groups: Range<Int>, _ parameter: Value?, to values: inout ContiguousArray<Value>
    ) throws(GraphError) {
        for group in groups { values.append(try states[group].result(parameter)) }
    }

    static func clear(_ states: inout States, keepingAtMost count: Int) {
        states.removeAll(keepingCapacity: states.count < count)
    }
}

extension ContiguousArray<Int> {
    /// Whether most elements equal the one before, as far as the first ones tell.
    fileprivate var hasLongRuns: Bool { count > 64 && (0..<64).count { self[$0] != self[$0 + 1] } < 10 }
}
