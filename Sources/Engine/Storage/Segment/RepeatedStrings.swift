internal import FileSystem
internal import GraphModel

/// A column of strings in which each different string is stored once. It is made only when at most a quarter of the
/// strings are different.
///
/// It keeps no string, only where each first occurs in the blob. A hash finds the candidates, and their bytes decide.
struct RepeatedStrings {
    private static let countMinimum = 16
    /// In most columns of names the strings turn out to be different after so many rows.
    private static let trialCount = 512

    /// For each value, the number of its string.
    private(set) var numbers: [UInt64] = []
    /// For each string, where it first occurs.
    private(set) var firstOccurrences: [Range<Int>] = []
    /// By hash. A string whose hash another one has taken gets the next free one.
    private var known: [Int: Int] = [:]

    /// - Parameter begins: where each value begins in the blob.
    init?(_ begins: [UInt64], _ blob: Blob, _ file: SpillFile) throws(FileError) {
        guard begins.count >= Self.countMinimum else { return nil }
        numbers.reserveCapacity(begins.count)
        var isWorthIt = true
        try blob.forEachChunk(in: file) { start, chunk throws(FileError) in
            while isWorthIt, case let index = numbers.count, index < begins.count {
                let end = index + 1 < begins.count ? Int(begins[index + 1]) : blob.count
                guard end <= start + chunk.count else { break }
                let range = Int(begins[index])..<end
                let text = UnsafeRawBufferPointer(rebasing: chunk[range.lowerBound - start..<end - start])
                numbers.append(UInt64(try number(of: text, at: range, blob, file)))
                isWorthIt = firstOccurrences.count <= min(Self.trialCount + 1 + index / 4, begins.count / 4)
            }
            return isWorthIt
        }
        guard isWorthIt else { return nil }
        invariant(numbers.count == begins.count, "the chunks of a blob have all its values")
    }

    /// Where each string begins when they stand one behind the other, and where the last one ends.
    var starts: [UInt64] {
        firstOccurrences.reduce(into: [0]) { starts, range in
            starts.append(starts[starts.count - 1] + UInt64(range.count))
        }
    }

    private mutating func number(of text: UnsafeRawBufferPointer, at range: Range<Int>, _ blob: Blob, _ file: SpillFile)
        throws(FileError) -> Int
    {
        var hasher = Hasher()
        hasher.combine(bytes: text)
        var key = hasher.finalize()
        while let candidate = known[key] {
            if try blob.value(at: firstOccurrences[candidate], equals: text, in: file) { return candidate }
            key &+= 1
        }
        known[key] = firstOccurrences.count
        firstOccurrences.append(range)
        return firstOccurrences.count - 1
    }
}
