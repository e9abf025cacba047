internal import GraphAlgorithms
internal import GraphModel

/// Makes a ``NodeColumn`` of values that come by rising node. The first float turns all integers into floats.
final class ColumnBuilder {
    let name: String
    private let job: Job
    /// nil before the first value.
    private var isList: Bool?
    private var integers: GrowingBuffer<Int64>
    private var floats: GrowingBuffer<Double>?
    private var starts: GrowingBuffer<Int>
    private var nodeCount: Int = 0
    /// The defaults that were whole floats, and were taken as integers.
    private var narrowedCount: Int = 0
    private var valueCount: Int = 0

    init(_ name: String, _ job: Job) throws(GraphError) {
        self.name = name
        self.job = job
        integers = try GrowingBuffer(job)
        starts = try GrowingBuffer(job)
        try starts.append(0)
    }

    private var elementCount: Int { floats?.count ?? integers.count }

    func set(_ value: Value, of node: Int) throws(GraphError) {
        invariant(node >= nodeCount, "the values of a column do not come by rising node")
        if value.isNull { return }
        let list: ListValue? = if case .list(let list) = value { list } else { nil }
        guard isList ?? (list != nil) == (list != nil) else {
            throw GraphError(
                .argumentError, "the node property `\(name)` has both numbers and lists: project only one kind")
        }
        isList = list != nil
        try skip(to: node)
        if let list {
            for element in list.elements { try append(element) }
            try starts.append(elementCount)
        } else {
            try append(value)
        }
        nodeCount += 1
        valueCount += 1
    }

    /// A default such as 0.0 turns no integers into floats.
    func setDefault(_ value: Value, of node: Int) throws(GraphError) {
        guard case .float(let number) = value, let whole = Int32(exactly: number) else {
            return try set(value, of: node)
        }
        narrowedCount += 1
        try set(.integer(Int64(whole)), of: node)
    }

    func finished(nodeCount: Int) throws(GraphError) -> NodeColumn {
        if narrowedCount > 0, narrowedCount == valueCount { try turnToFloats() }
        if isList == nil { floats = try GrowingBuffer(job) }
        try skip(to: nodeCount)
        guard isList == true else {
            if let floats { return .floats(try floats.finished()) }
            return .integers(try integers.finished())
        }
        let starts = try starts.finished()
        if let floats { return .floatLists(Lists(starts: starts, elements: try floats.finished())) }
        return .integerLists(Lists(starts: starts, elements: try integers.finished()))
    }

    private func skip(to node: Int) throws(GraphError) {
        while nodeCount < node {
            if isList == true {
                try starts.append(elementCount)
            } else if floats == nil {
                try integers.append(NodeColumn.missingInteger)
            } else {
                try floats?.append(.nan)
            }
            nodeCount += 1
        }
    }

    private func append(_ value: Value) throws(GraphError) {
        switch value {
        case .integer(let number) where floats == nil: try integers.append(number)
        case .integer(let number): try floats?.append(Double(number))
        case .float(let number):
            if floats == nil { try turnToFloats() }
            try floats?.append(number)
        default:
            throw GraphError(
                .argumentError,
                "the node property `\(name)` has a value of type \(value.kindName): only numbers and lists of numbers can be projected"
            )
        }
    }

    private func turnToFloats() throws(GraphError) {
        var converted = try GrowingBuffer<Double>(job)
        for number in integers.elements {
            try converted.append(isList != true && number == NodeColumn.missingInteger ? .nan : Double(number))
        }
        floats = converted
        integers = try GrowingBuffer(job)
    }
}
