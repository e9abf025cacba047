internal import GraphModel
internal import Storage

/// The elements of a list in hash tables, for IN.
final class ListSet {
    let list: ListValue
    private var elements = ValueNumbering()
    private var nodes = IntegerTable()
    private var numbers: ContiguousArray<Int> = []
    private var hasNull = false
    /// Whether `=` is true for equal elements, and never unknown. Null is left out of account.
    private var isPlain = true

    init(_ list: ListValue) {
        self.list = list
        for element in list.elements {
            switch element {
            case .null: hasNull = true
            case .node(let id): if nodes.find(id.key) < 0 { nodes.insert(id.key, 0) }
            // The table would find NaN, which equals nothing.
            case .float(let number) where number.isNaN: isPlain = false
            default:
                isPlain = isPlain && Comparing.isPlain(element)
                _ = elements.number(element)
            }
        }
        elements.isClosed = true
    }

    /// nil when the value has to be compared with each element.
    func contains(_ value: Value) -> Truth? {
        let isFound: Bool
        switch value {
        case .null: return list.elements.isEmpty ? .false : .unknown
        case .node(let id): isFound = nodes.find(id.key) >= 0
        case .boolean, .integer, .float, .string, .bytes, .relationship: isFound = elements.number(value) >= 0
        case .list, .map:
            guard isPlain, Comparing.isPlain(value) else { return nil }
            isFound = elements.number(value) >= 0
        case .temporal, .point, .path: isFound = elements.number(value) >= 0 && Comparing.equal(value, value) == .true
        }
        return isFound ? .true : hasNull ? .unknown : .false
    }

    /// The same for many values.
    func test(_ values: Vector, into result: Vector) -> Bool {
        elements.number(values, into: &numbers)
        result.begin(.boolean, count: numbers.count)
        let cells = result.cells
        for row in cells.rows { cells.words[row] = numbers[row] >= 0 ? 1 : 0 }
        if hasNull { for row in cells.rows where numbers[row] < 0 { result.setNull(row) } }
        if !list.elements.isEmpty { result.takeNulls(of: values) }
        return true
    }

    /// The same for many nodes, with `noID` for null.
    func test(nodes ids: ContiguousArray<UInt64>, into result: Vector) {
        let nodes = nodes
        result.produce(truths: ids.count) { nodes.find(Int64(bitPattern: ids[$0])) >= 0 }
        guard !list.elements.isEmpty, hasNull || ids.mayHaveNoID else { return }
        let (words, hasNull) = (result.cells.words, hasNull)
        for row in ids.indices where ids[row] == noID || hasNull && words[row] == 0 { result.setNull(row) }
    }
}

/// Answers one IN of a query, value by value. It makes a set of a list that it has searched several times in a row.
struct ListSearch {
    private var list: ListValue?
    private var searchCount = 0
    private var set: ListSet?
    /// To make the set costs about as much as so many searches.
    private static let searchCountMaximum = 8

    /// The set of a list, if there is one by now.
    mutating func set(of list: ListValue) -> ListSet? {
        if list !== self.list { (self.list, searchCount, set) = (list, 0, nil) }
        searchCount += 1
        if set == nil, searchCount > Self.searchCountMaximum { set = ListSet(list) }
        return set
    }
}

extension NodeID {
    fileprivate var key: Int64 { Int64(truncatingIfNeeded: rawValue) }
}
