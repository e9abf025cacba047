internal import Cypher
internal import GraphModel
internal import Storage

/// Computes expressions for all rows of the frame's batch at once. Each operator has its own.
///
/// It gives up at values of mixed or other kinds, and at anything that would be an error. The operator then computes
/// that batch row by row, so what an expression means is decided in one place only.
struct VectorEvaluator {
    /// The first `usedCount` hold results for this batch.
    private var vectors: [Vector] = []
    private var usedCount = 0
    /// The properties that have been read for this batch.
    private var properties: [(slot: Slot, key: Int, vector: Vector)] = []
    /// The dates or times that were read last, and their property until other rows come.
    private var temporals: TemporalProperty?
    private var temporalsSource: (slot: Slot, key: Int)?
    /// The lists that IN has looked into.
    private var sets: [ListSet] = []
    /// The totals of the loops around the expression that is being computed.
    var totals: [(slot: Slot, vector: Vector)] = []
    /// nil where it computes for a ``CodeMemory``.
    private var textTests: TextTests?
    private static let keptCapacity = 1 << 12

    init(usesCodes: Bool = true) { textTests = usesCodes ? TextTests() : nil }

    /// Begins with other rows. Earlier results are no longer valid.
    mutating func begin() {
        if usedCount == 0 { return }
        usedCount = 0
        properties.removeAll(keepingCapacity: true)
        temporalsSource = nil
    }

    /// Forgets the execution, and frees unusual amounts of memory.
    mutating func reset() {
        if vectors.isEmpty { return }
        begin()
        if !sets.isEmpty { sets = [] }
        temporals = nil
        textTests?.reset()
        if vectors.reduce(0, { $0 + $1.capacity }) > Self.keptCapacity { vectors = [] }
    }

    /// The values for all rows; nil when they have to be computed one by one. The caller must not change them.
    mutating func evaluate(_ expression: VectorExpression?, _ frame: Frame) -> Vector? {
        guard frame.batch.rowCount >= frame.vectorRowCountMinimum, let expression else { return nil }
        let hitCount = frame.hitCount
        let vector = compute(expression, frame, isWhole: true)
        if vector == nil { frame.hitCount = hitCount }
        return vector
    }

    /// How many results there are by now.
    var mark: (vectorCount: Int, propertyCount: Int) { (usedCount, properties.count) }

    /// Lets later results have the memory of those that came after a mark.
    mutating func release(to mark: (vectorCount: Int, propertyCount: Int)) {
        usedCount = mark.vectorCount
        properties.removeLast(properties.count - mark.propertyCount)
        temporalsSource = nil
    }

    /// - Parameter isWhole: whether it is no part of another expression. Operators try the codes of those themselves.
    mutating func compute(_ expression: VectorExpression, _ frame: Frame, isWhole: Bool = false) -> Vector? {
        switch expression {
        case .property(let slot, let key):
            for known in properties where known.slot == slot && known.key == key { return known.vector }
        case .reduced(let start, let total, let rounds): return reduce(start, total: total, rounds, frame)
        case .total(let slot): return totals.last { $0.slot == slot }?.vector
        default: break
        }
        let result = nextVector()
        let hasCodes = !isWhole && textTests?.answer(expression, frame, into: result) == true
        guard hasCodes || fillOnceForEachRun(result, expression, frame) ?? fill(result, expression, frame) else {
            return nil
        }
        // Cypher 1.8 has rules of its own for null.
        if result.hasNulls, frame.missingPropertyIsError { return nil }
        if case .property(let slot, let key) = expression { properties.append((slot, key, result)) }
        return result
    }

    /// Computes a costly function of one property once for each run of rows with the same entity, as an expansion makes
    /// them. nil for other expressions, and where the runs are short.
    private mutating func fillOnceForEachRun(_ result: Vector, _ expression: VectorExpression, _ frame: Frame) -> Bool?
    {
        guard expression.isCostly, totals.isEmpty, let slot = expression.onlyInput?.slot,
            let runs = EntityRuns(in: slot, frame)
        else { return nil }
        let rows = exchange(&frame.batch, with: runs.entities)
        let propertiesOfRows = exchange(&properties, with: [])
        temporalsSource = nil
        defer {
            frame.batch = rows
            properties = propertiesOfRows
            temporalsSource = nil
        }
        guard let values = compute(expression, frame, isWhole: true) else { return false }
        runs.spread(values, into: result)
        return true
    }

    mutating func nextVector() -> Vector {
        if usedCount == vectors.count { vectors.append(Vector()) }
        usedCount += 1
        return vectors[usedCount - 1]
    }

    /// Computes an operation with two operands. Where integers meet floats, it makes floats of them first.
    ///
    /// - Parameter withValue: is tried first where the second operand is a constant.
    private mutating func combine(
        _ a: VectorExpression, _ b: VectorExpression, _ frame: Frame, withValue: (Vector, Value) -> Bool,
        withVector: (Vector, Vector) -> Bool
    ) -> Bool {
        guard let x = compute(a, frame) else { return false }
        if case .constant(let evaluate) = b, let value = try? evaluate(frame, 0), withValue(x, value) { return true }
        guard let y = compute(b, frame) else { return false }
        guard x.kind != y.kind, x.isNumeric, y.isNumeric else { return withVector(x, y) }
        return withVector(converted(x, to: .float), converted(y, to: .float))
    }

    /// The same numbers as another kind; unchanged where that might round one.
    private mutating func converted(_ numbers: Vector, to kind: Vector.Kind) -> Vector {
        if numbers.kind == kind { return numbers }
        let result = nextVector()
        return result.convert(numbers, to: kind) ? result : numbers
    }

    /// Takes the value of `a` where a condition is true, and else that of `b`.
    mutating func choose(_ a: Vector, where condition: Vector, else b: Vector, into result: Vector) -> Bool {
        guard a.kind != b.kind, a.hasOnlyNumbers, b.hasOnlyNumbers else {
            return result.choose(a, where: condition, else: b)
        }
        return result.choose(converted(a, to: .mixed), where: condition, else: converted(b, to: .mixed))
    }

    private mutating func fill(_ result: Vector, _ expression: VectorExpression, _ frame: Frame) -> Bool {
        func one(_ a: VectorExpression, _ body: (Vector) -> Bool) -> Bool { compute(a, frame).map(body) ?? false }
        func two(_ a: VectorExpression, _ b: VectorExpression, _ body: (Vector, Vector) -> Bool) -> Bool {
            guard let x = compute(a, frame), let y = compute(b, frame) else { return false }
            return body(x, y)
        }
        switch expression {
        case .constant(let evaluate):
            return (try? evaluate(frame, 0)).map { result.fill(with: $0, count: frame.batch.rowCount) } ?? false
        case .column(let slot):
            guard slot.isID else { return result.assign(frame.batch.columns[slot.index].values) }
            result.assign(ids: frame.batch.columns[slot.index].ids)
            return true
        case .property(let slot, let key):
            frame.hitCount &+= frame.batch.rowCount
            return frame.transaction.read(
                frame.token(key), of: frame.batch.columns[slot.index].ids, areNodes: slot.holding == .node, into: result
            )
        case .named(let slot, let name):
            guard case .string(let name)? = onlyValue(of: name, frame) else { return false }
            let key = frame.propertyKeys.token(name, frame.transaction) ?? noToken
            let ids = frame.batch.columns[slot.index].ids
            return frame.transaction.read(key, of: ids, areNodes: slot.holding == .node, into: result)
        case .entry(let slot, let key):
            let values = frame.batch.columns[slot.index].values
            guard let (ids, areNodes) = values.entityIDs else { return result.assign(frame.name(key), of: values) }
            frame.hitCount &+= ids.count
            return frame.transaction.read(frame.token(key), of: ids, areNodes: areNodes, into: result)
        case .label(let slot, let name):
            let ids = frame.batch.columns[slot.index].ids
            // A virtual node may have a label that the store does not know.
            if frame.token(name) == noToken, ids.contains(where: { Value.node(NodeID($0)).isVirtual }) { return false }
            frame.transaction.test(frame.token(name), of: ids, into: result)
            return true
        case .ofKind, .reduced, .total: return false
        case .counted(let quantifier, let rounds): return count(quantifier, rounds, frame, into: result)
        case .ofProperty(_, _, let evaluate, _):
            result.begin(.null, count: frame.batch.rowCount)
            return result.cells.rows.allSatisfy { row in
                (try? evaluate(frame, row)).map { result.set(row, $0) } ?? false
            }
        case .degree(let slot, let number, let labels, let used):
            frame.connections[number].degrees(frame, of: frame.batch.columns[slot.index].ids, labels, into: result)
            for relationship in used { relationship.subtract(from: result, of: slot, labels, frame) }
            return true
        case .connected(let from, let to, let number):
            let columns = (from: frame.batch.columns[from.index].ids, to: frame.batch.columns[to.index].ids)
            frame.connections[number].test(frame, from: columns.from, to: columns.to, into: result)
            return true
        case .compare(var comparison, var a, var b):
            if case .constant = a, !b.isGiven { (comparison, a, b) = (comparison.turned, b, a) }
            if case .property(let slot, let key) = a, case .constant(let evaluate) = b,
                case .temporal(let bound)? = try? evaluate(frame, 0)
            {
                return result.compare(comparison, slot, key, with: bound.content, keys: nextVector(), frame)
            }
            if case .property(let slot, let key) = a, case .property(let otherSlot, let otherKey) = b,
                let sort = frame.temporalSort(slot, key)
            {
                let keys = (nextVector(), nextVector())
                return result.compare(comparison, (slot, key), (otherSlot, otherKey), of: sort, keys: keys, frame)
            }
            return combine(
                a, b, frame, withValue: { result.compare(comparison, $0, with: $1) },
                withVector: { result.compare(comparison, $0, $1, frame.textUnit) })
        case .arithmetic(let operation, let a, let b):
            return combine(
                a, b, frame, withValue: { result.divide(operation, $0, by: $1) },
                withVector: { result.calculate(operation, $0, $1) })
        case .not(let a): return one(a, result.negate)
        case .and(let a, let b): return two(a, b) { result.connect($0, $1, decidedBy: 0) }
        case .or(let a, let b): return two(a, b) { result.connect($0, $1, decidedBy: 1) }
        case .xor(let a, let b): return two(a, b, result.connectExclusively)
        case .quantified(let isAny, let condition, let local, let list):
            // Each element takes vectors of its own.
            guard case .list(let list)? = try? list(frame, 0), list.elements.count <= 16 else { return false }
            var truths: Vector?
            for element in list.elements {
                frame.locals[local] = element
                guard let own = compute(condition, frame) else { return false }
                let before = truths
                truths = before == nil ? own : nextVector()
                if let before, truths?.connect(before, own, decidedBy: isAny ? 1 : 0) == false { return false }
            }
            guard let truths else { return result.fill(with: .boolean(!isAny), count: frame.batch.rowCount) }
            return result.connect(truths, truths, decidedBy: 0)
        case .isNull(let a): return one(a, result.findNulls)
        case .choice(let condition, let a, let b):
            guard let test = compute(condition, frame), let x = compute(a, frame), let y = compute(b, frame) else {
                return false
            }
            return choose(x, where: test, else: y, into: result)
        case .coalesce(let a, let b):
            guard let x = compute(a, frame), let y = compute(b, frame) else { return false }
            let nulls = nextVector()
            return nulls.findNulls(x) && choose(y, where: nulls, else: x, into: result)
        case .match(.regularExpression, let a, let pattern):
            guard case .constant(let evaluate) = pattern, case .string(let pattern)? = try? evaluate(frame, 0) else {
                return false
            }
            return one(a) { result.match($0, regularExpression: pattern, frame) }
        case .match(let match, let a, let pattern): return two(a, pattern) { result.match(match, $0, $1) }
        case .contained(let a, let list):
            guard let set = set(of: list, frame) else { return false }
            return one(a) { set.test($0, into: result) }
        case .member(let slot, let list):
            let nodes = frame.batch.columns[slot.index].ids
            guard let set = set(of: list, frame) else {
                guard case .column(let lists) = list, !lists.isID else { return false }
                return result.find(nodes, eachIn: frame.batch.columns[lists.index].values)
            }
            set.test(nodes: nodes, into: result)
            return true
        case .function(.component(let component), _, .property(let slot, let key)):
            return temporals(slot, key, frame)?.compute(component, into: result) ?? false
        case .function(let function, let body, let a):
            return one(a) { x in result.apply(function, x, frame) || body.map { result.call($0, [x], frame) } ?? false }
        case .substring(let a, let start, let length):
            guard let texts = compute(a, frame) else { return false }
            return two(start, length) { result.cut(texts, from: $0, length: $1) }
        case .right(let a, let length): return two(a, length) { result.cut($0, last: $1) }
        case .coordinate(let isX, let system, let given):
            return result.takeCoordinate(isX: isX, system, of: given, frame)
        case .distance(let isOnEarth, let coordinates):
            let vectors = coordinates.compactMap { compute($0, frame) }
            return vectors.count == coordinates.count && result.measure(vectors, isOnEarth: isOnEarth)
        case .call(let body, let arguments):
            let vectors = arguments.compactMap { compute($0, frame) }
            return vectors.count == arguments.count && result.call(body, vectors, frame)
        case .rowCount(let subplan, let row, let join):
            guard let join, let found = frame.nodes(of: join, forRowCount: frame.batch.rowCount) else {
                return subplan.map { frame.countRows(of: $0, row: row, into: result) } ?? false
            }
            found.test(frame.batch.columns[join.node.index].ids, into: result)
            return true
        }
    }

    /// A property as dates or times; nil when it has other values. Its components share one reading.
    private mutating func temporals(_ slot: Slot, _ key: Int, _ frame: Frame) -> TemporalProperty? {
        if let temporalsSource, temporalsSource == (slot, key) { return temporals }
        let property = temporals ?? TemporalProperty()
        temporals = property
        temporalsSource = nil
        frame.hitCount &+= frame.batch.rowCount
        guard property.read(slot, frame.token(key), frame) else { return nil }
        temporalsSource = (slot, key)
        return property
    }

    /// The value of a constant, or the one string or list that all rows of a column share; else nil.
    private func onlyValue(of expression: VectorExpression, _ frame: Frame) -> Value? {
        if case .constant(let evaluate) = expression { return try? evaluate(frame, 0) }
        guard case .column(let slot) = expression, !slot.isID else { return nil }
        let values = frame.batch.columns[slot.index].values
        let areAllFirst = values.allSatisfy { value in
            switch (value, values[0]) {
            case (.list(let own), .list(let first)): own === first
            case (.string(let own), .string(let first)): own === first
            default: false
            }
        }
        return areAllFirst ? values.first : nil
    }

    /// The elements of a list that all rows have; nil when they have different ones.
    private mutating func set(of expression: VectorExpression, _ frame: Frame) -> ListSet? {
        guard case .list(let list)? = onlyValue(of: expression, frame) else { return nil }
        if let known = sets.first(where: { $0.list === list }) { return known }
        if sets.count == 16 { sets.removeFirst() }
        sets.append(ListSet(list))
        return sets.last
    }
}

extension ContiguousArray<Value> {
    /// With `noID` for null; nil unless the other values are all nodes, or all relationships.
    fileprivate var entityIDs: (ids: ContiguousArray<UInt64>, areNodes: Bool)? {
        var (ids, areNodes) = (ContiguousArray<UInt64>(), Bool?.none)
        for value in self {
            switch value {
            case .node where areNodes != false: areNodes = true
            case .relationship where areNodes != true: areNodes = false
            case .null: break
            default: return nil
            }
        }
        ids.append(count: count) { self[$0].entityID }
        return areNodes.map { (ids, $0) }
    }
}

extension Vector {
    /// Takes one entry of each map. Returns false when a value is no map, or the entries do not fit one vector.
    fileprivate func assign(_ key: String, of maps: ContiguousArray<Value>) -> Bool {
        begin(.null, count: maps.count)
        // Rows that were made of one row share its map.
        var (last, entry) = (ObjectIdentifier?.none, Value.null)
        var place = 0
        for row in maps.indices {
            guard case .map(let map) = maps[row] else { return false }
            if ObjectIdentifier(map) != last {
                (last, entry) = (ObjectIdentifier(map), map.value(key, tryingFirst: &place) ?? .null)
            }
            guard set(row, entry) else { return false }
        }
        return true
    }
}
