import Gzip
import TestSupport
import Testing

@Suite struct GzipTests {
    /// "graph", as Python's gzip module compresses it.
    private let member: [UInt8] = [
        31, 139, 8, 0, 0, 0, 0, 0, 2, 3, 75, 47, 74, 44, 200, 0, 0, 220, 5, 69, 9, 5, 0, 0, 0,
    ]

    /// nil for damaged or truncated input.
    private func inflate(_ input: [UInt8], step: Int = 7) -> [UInt8]? {
        let inflater = Inflater()
        var (output, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 100))
        for start in stride(from: 0, to: input.count, by: step) {
            let chunk = Array(input[start...].prefix(step))
            inflater.give(chunk, chunk.count)
            while !inflater.needsInput {
                guard case .bytes(let count) = buffer.withUnsafeMutableBytes({ inflater.inflate(into: $0) }) else {
                    return nil
                }
                output += buffer[..<count]
            }
        }
        return inflater.isBetweenMembers ? output : nil
    }

    @Test func membersAreConcatenatedAndPaddingIsIgnored() {
        #expect(inflate(member + member + [0, 0]) == Array("graphgraph".utf8))
    }

    @Test func truncationAndAWrongChecksumAreDetected() {
        for count in member.indices { #expect(inflate(Array(member[..<count])) == nil) }
        var damaged = member
        damaged[member.count - 6] ^= 1
        #expect(inflate(damaged) == nil)
    }

    @Test(arguments: [0, 1, 100, 5000])
    func roundTrip(count: Int) {
        var generator = SeededGenerator(seed: UInt64(count))
        let input = (0..<count).map { _ in UInt8.random(in: 0...3, using: &generator) }
        var compressed: [UInt8] = []
        let isDone = input.withUnsafeBytes { Deflater(level: 6).deflate($0, .finished, into: &compressed) }
        #expect(isDone && inflate(compressed, step: 1) == input)
    }
}
