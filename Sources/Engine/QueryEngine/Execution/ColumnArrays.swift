internal import GraphModel
internal import Storage

// What operators do with the arrays of a column.

extension ContiguousArray {
    /// Appends an element for each number below `count`. A lazy map would cost two calls for each.
    @inline(__always)
    mutating func append(count: Int, _ element: (Int) -> Element) {
        // As in `grow(by:)`, the empty array must not be written.
        if count == 0 { return }
        makeRoom(for: count)
        #if compiler(>=6.3)
        append(addingCapacity: count) {
            $0.withUnsafeMutableBufferPointer { elements, madeCount in
                for index in 0..<count { elements.initializeElement(at: index, to: element(index)) }
                madeCount = count
            }
        }
        #else
        guard isEmpty, count >= 256 else {
            for index in 0..<count { append(element(index)) }
            return
        }
        // New memory costs less than so many appends.
        self = ContiguousArray(unsafeUninitializedCapacity: Swift.max(count, capacity)) { elements, made in
            for index in 0..<count { elements.initializeElement(at: index, to: element(index)) }
            made = count
        }
        #endif
    }

    /// Keeps only the selected elements. The selection must be in ascending order.
    mutating func keep(_ selection: ContiguousArray<Int>) {
        precondition(selection.last ?? -1 < count, "a column lacks rows")
        withUnsafeMutableBufferPointer { elements in
            // A value is moved. A copy would have to ask whether it holds a reference.
            for (target, source) in selection.enumerated() {
                if Element.self == Value.self {
                    elements.swapAt(target, source)
                } else {
                    elements[target] = elements[source]
                }
            }
        }
        removeLast(count - selection.count)
    }
}

extension ContiguousArray<UInt64> {
    /// False only when no id is `noID`, which has all bits. Without an early end the loop uses vector instructions.
    var mayHaveNoID: Bool { reduce(0, |) == noID }

    /// Appends an id for each number below `count`, without a test of the array for each.
    @inline(__always)
    mutating func appendIDs(count: Int, _ id: (Int) -> UInt64) {
        let start = self.count
        overwrite(count: start + count) { ids in
            for index in 0..<count { ids[start &+ index] = id(index) }
        }
    }
}

extension ContiguousArray<Value> {
    /// Numbers have loops of their own, in which nothing asks each copy whether it holds a reference.
    mutating func append(_ value: Value, count: Int) {
        switch value {
        case .integer(let integer): append(count: count) { _ in .integer(integer) }
        case .float(let float): append(count: count) { _ in .float(float) }
        default: self += repeatElement(value, count: count)
        }
    }

    /// Replaces all values by one that repeats.
    mutating func replace(with value: Value, count: Int) {
        switch value {
        case .integer(let integer): replace(count: count) { _ in .integer(integer) }
        case .float(let float): replace(count: count) { _ in .float(float) }
        default: replace(count: count) { _ in value }
        }
    }

    /// Replaces all values by one for each number below `wanted`. Old numbers are simply overwritten, while `removeAll`
    /// would make two calls for each.
    @inline(__always)
    mutating func replace(count wanted: Int, _ element: (Int) -> Value) {
        if count > wanted { removeLast(count - wanted) }
        let oldCount = count
        withUnsafeMutableBufferPointer { values in
            for index in values.indices {
                if !values[index].isNumber { values.deinitializeElement(at: index) }
                values.initializeElement(at: index, to: element(index))
            }
        }
        append(count: wanted - oldCount) { element(oldCount + $0) }
    }
}

extension Value {
    @inline(__always)
    var isNumber: Bool {
        switch self {
        case .integer, .float: true
        default: false
        }
    }
}
