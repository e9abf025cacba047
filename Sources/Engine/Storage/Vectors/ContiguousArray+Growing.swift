extension ContiguousArray where Element: FixedWidthInteger {
    /// Appends so many elements. The caller must write each before it reads it.
    @inlinable @inline(__always)
    package mutating func grow(by count: Int) {
        // `append(addingCapacity: 0)` would write the count of the empty array that all threads share.
        if count == 0 { return }
        makeRoom(for: count)
        #if compiler(>=6.3)
        append(addingCapacity: count) { $0.withUnsafeMutableBufferPointer { _, madeCount in madeCount = count } }
        #else
        append(contentsOf: repeatElement(0, count: count))
        #endif
    }

    /// Makes the array so long, and lets `body` write all of it. Until then, the elements that it had keep their values.
    @inlinable @inline(__always)
    package mutating func overwrite(count wanted: Int, _ body: (UnsafeMutableBufferPointer<Element>) -> Void) {
        if count > wanted { removeLast(count - wanted) } else { grow(by: wanted - count) }
        withUnsafeMutableBufferPointer { body($0) }
    }
}

extension ContiguousArray<UInt64> {
    /// Appends so many ids, which `body` must write as the words of a vector.
    @inlinable @inline(__always)
    package mutating func append(count moreCount: Int, asWords body: (UnsafeMutablePointer<Int64>) -> Void) {
        if moreCount == 0 { return }
        let start = count
        overwrite(count: start + moreCount) {
            $0.baseAddress?.advanced(by: start).withMemoryRebound(to: Int64.self, capacity: moreCount, body)
        }
    }

    /// Appends narrower integers, each plus `addend`.
    mutating func append(widening numbers: ArraySlice<UInt32>, adding addend: Int64 = 0) {
        numbers.withUnsafeBufferPointer { numbers in
            append(count: numbers.count) { words in
                for index in numbers.indices { words[index] = Int64(numbers[index]) &+ addend }
            }
        }
    }
}
