import GraphModel
import Tar
import Testing

@Suite struct TarTests {
    private func reader(_ bytes: [UInt8]) -> TarReader {
        var rest = bytes[...]
        let stream = ByteStream("archive") {
            defer { rest = rest.dropFirst(100) }
            return rest.isEmpty ? nil : Array(rest.prefix(100))
        }
        return TarReader(stream)
    }

    private func archive(_ files: [String: [UInt8]]) -> [UInt8] {
        var bytes: [UInt8] = []
        for (name, content) in files {
            let header = TarHeader(file: name, byteCount: UInt64(content.count))
            bytes += header.encode(modifiedAt: 0) + content
            bytes += repeatElement(0, count: header.paddingByteCount)
        }
        return bytes + TarHeader.end
    }

    private func extract(_ bytes: [UInt8]) throws -> [String: [UInt8]] {
        var (reader, files) = (reader(bytes), [String: [UInt8]]())
        while let header = try reader.nextFile() {
            files[header.name] = []
            while let chunk = try reader.nextContent() { files[header.name]? += chunk }
        }
        return files
    }

    @Test func roundTrip() throws {
        let files: [String: [UInt8]] = ["empty": [], "a/ü": [1], "block": Array(repeating: 7, count: 512)]
        #expect(try extract(archive(files)) == files)
    }

    @Test(arguments: [0x1_FFFF_FFFF, 0x2_0000_0000, 1 << 50] as [UInt64])
    func sizesBeyondTheOctalFieldSurvive(size: UInt64) throws {
        let header = TarHeader(file: "large", byteCount: size)
        var reader = reader(header.encode(modifiedAt: 0))
        #expect(try reader.nextFile() == header)
    }

    @Test func truncationAndDamagedHeadersAreDetected() {
        let whole = archive(["a": [1, 2, 3]])
        for count in [0, 511, 513, 1024, 1535] {
            #expect(throws: GraphError.self) { try extract(Array(whole[..<count])) }
        }
        for index in 0..<154 {
            var damaged = whole
            damaged[index] ^= 1
            #expect(throws: GraphError.self, "byte \(index)") { try extract(damaged) }
        }
    }
}
