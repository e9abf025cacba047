import FileSystem
import GraphModel
import Neo4jStore
import TestSupport
import Testing

@Suite struct RecordParserTests {
    /// A `neostore` file whose fifth slot holds this version.
    private func metadata(_ version: String) -> [UInt8] {
        let word = ([UInt8(version.count)] + version.utf8 + [0]).prefix(8)
        return [UInt8](repeating: 0, count: 37) + word.reversed()
    }

    @Test func versionsAreRecognised() throws {
        #expect(try StoreFormat(metadata: metadata("v0.A.0"), path: "neostore").name == "v0.A.0, Neo4j 1.5 to 1.9")
        #expect(try StoreFormat(metadata: metadata("AF4.3.0"), path: "neostore").name == "AF4.3.0, Neo4j 4.3 or 4.4")
        let unknown = #expect(throws: GraphError.self) {
            try StoreFormat(metadata: metadata("HL4.3.0"), path: "neostore")
        }
        #expect(unknown?.message.contains("--from-bolt") == true)
        let truncated = #expect(throws: GraphError.self) { try StoreFormat(metadata: [1], path: "neostore") }
        #expect(truncated?.code == .corrupt)
    }

    @Test func lengthsAreDecodedAndChecked() throws {
        var reader = BigEndianReader([0x81, 0x01, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F, 0x7F, 0, 0, 0])
        #expect(try [reader.variable(), reader.variable()] == [129, -1])
        #expect(throws: MalformedBytes.self) { try reader.count() }
    }

    @Test(arguments: [1, 3, 8, 13, 63, 64])
    func bitPackedArraysAreDecoded(width: Int) throws {
        var generator = SeededGenerator(seed: UInt64(width))
        let numbers = (0..<11).map { _ -> UInt64 in generator.next() >> (64 - width) }
        let bitCount = numbers.count * width
        var data = [UInt8](repeating: 0, count: (bitCount + 7) / 8)
        for bit in 0..<bitCount {
            let isSet = UInt8(truncatingIfNeeded: numbers[bit / width] >> (bit % width)) & 1
            data[bit / 8] |= isSet << (bit % 8)
        }
        let lastBitCount = (bitCount - 1) % 8 + 1
        var reader = BigEndianReader([6, UInt8(lastBitCount), UInt8(width)] + data)
        let (type, bits) = try reader.numbers()
        #expect(type == .long && bits == numbers)
    }
}
