internal import GraphAlgorithms
internal import GraphModel

/// The numbers are sent to other members.
enum ColumnType: UInt8, Sendable {
    case integer = 1
    case float, integerList, floatList

    var isList: Bool { self == .integerList || self == .floatList }

    /// As a graph's schema shows it.
    var text: String {
        switch self {
        case .integer: "Integer"
        case .float: "Float"
        case .integerList: "List of Integer"
        case .floatList: "List of Float"
        }
    }
}

/// One property of all nodes of a graph. As in Graph Data Science, a node without it has the least integer, NaN or no elements.
enum NodeColumn: Sendable {
    case integers(Buffer<Int64>)
    case floats(Buffer<Double>)
    case integerLists(Lists<Int64>)
    case floatLists(Lists<Double>)

    static var missingInteger: Int64 { .min }

    var type: ColumnType {
        switch self {
        case .integers: .integer
        case .floats: .float
        case .integerLists: .integerList
        case .floatLists: .floatList
        }
    }

    var elementCount: Int {
        switch self {
        case .integers(let numbers): numbers.count
        case .floats(let numbers): numbers.count
        case .integerLists(let lists): lists.elements.count
        case .floatLists(let lists): lists.elements.count
        }
    }

    func isMissing(_ node: Int) -> Bool {
        switch self {
        case .integers(let numbers): numbers[node] == Self.missingInteger
        case .floats(let numbers): numbers[node].isNaN
        case .integerLists(let lists): lists[node].isEmpty
        case .floatLists(let lists): lists[node].isEmpty
        }
    }

    /// How many numbers a node has. A missing number counts, and a missing list does not.
    func width(of node: Int) -> Int {
        switch self {
        case .integers, .floats: 1
        case .integerLists(let lists): lists[node].count
        case .floatLists(let lists): lists[node].count
        }
    }

    /// NaN where it is missing.
    func number(of node: Int, at place: Int) -> Double {
        if isMissing(node) { return .nan }
        return switch self {
        case .integers(let numbers): Double(numbers[node])
        case .floats(let numbers): numbers[node]
        case .integerLists(let lists): Double(lists[node][place])
        case .floatLists(let lists): lists[node][place]
        }
    }

    /// Null where it is missing.
    subscript(node: Int) -> Value {
        if isMissing(node) { return .null }
        return switch self {
        case .integers(let numbers): .integer(numbers[node])
        case .floats(let numbers): .float(numbers[node])
        case .integerLists(let lists): .list(lists[node].map(Value.integer))
        case .floatLists(let lists): .list(lists[node].map(Value.float))
        }
    }

    /// A column whose node `i` has the value of `places[i]`; none where that is ``NodeIndex/none``.
    func gathered(_ places: Buffer<NodeIndex>, _ job: Job) throws(GraphError) -> NodeColumn {
        func gather<Element>(_ numbers: Buffer<Element>, missing: Element) throws(GraphError) -> Buffer<Element> {
            try job.buffer(count: places.count) { places[$0] == .none ? missing : numbers[places[$0]] }
        }
        func gather<Element>(_ lists: Lists<Element>) throws(GraphError) -> Lists<Element> {
            let starts = try job.buffer(repeating: 0, count: places.count + 1)
            for (node, place) in places.enumerated() {
                starts[node + 1] = starts[node] + (place == .none ? 0 : lists[Int(place)].count)
            }
            let elements: Buffer<Element> = try job.buffer(uninitializedCount: starts[places.count])
            for (node, place) in places.enumerated() where place != .none {
                _ = elements.stretch(starts[node]..<starts[node + 1]).update(fromContentsOf: lists[Int(place)])
            }
            return Lists(starts: starts, elements: elements)
        }
        return switch self {
        case .integers(let numbers): .integers(try gather(numbers, missing: Self.missingInteger))
        case .floats(let numbers): .floats(try gather(numbers, missing: .nan))
        case .integerLists(let lists): .integerLists(try gather(lists))
        case .floatLists(let lists): .floatLists(try gather(lists))
        }
    }
}
