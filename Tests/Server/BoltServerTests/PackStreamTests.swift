import BoltProtocol
import BoltServer
import GraphModel
import NIOCore
import QueryEngine
import Storage
import TestSupport
import Testing

/// Values as they travel.
@Suite struct PackStreamTests {
    private let form = ValueForm()

    /// The message that a writer made of one value, without its chunks.
    private func message(_ value: Value, _ form: ValueForm = ValueForm()) throws -> ByteBuffer {
        var writer = PackStreamWriter()
        writer.beginMessage(0x71, fieldCount: 1)
        writer.value(value, form, in: try emptyTransaction())
        writer.endMessage()
        return try #require(try unchunked(writer.take()).first)
    }

    private func unchunked(_ bytes: ByteBuffer, byteCountMaximum: Int = 1 << 30) throws -> [ByteBuffer] {
        var chunks = ChunkReader(byteCountMaximum: byteCountMaximum)
        var bytes = bytes
        chunks.append(&bytes)
        var messages: [ByteBuffer] = []
        while let message = try chunks.next() { messages.append(message) }
        return messages
    }

    private func roundTrip(_ value: Value, _ form: ValueForm = ValueForm()) throws -> Value {
        var reader = PackStreamReader(try message(value, form), usesUTC: form.usesUTC)
        let header = try reader.message()
        #expect(header.tag == 0x71 && header.fieldCount == 1)
        let result = try reader.value()
        #expect(reader.isAtEnd)
        return result
    }

    @Test(
        arguments: [
            (0, [0x00]), (127, [0x7F]), (-16, [0xF0]), (-17, [0xC8, 0xEF]), (-128, [0xC8, 0x80]),
            (128, [0xC9, 0x00, 0x80]),
            (-129, [0xC9, 0xFF, 0x7F]), (32768, [0xCA, 0x00, 0x00, 0x80, 0x00]),
            (2_147_483_648, [0xCB, 0, 0, 0, 0, 0x80, 0, 0, 0]),
        ] as [(Int64, [UInt8])])
    func integersTakeAsFewBytesAsTheyCan(_ number: Int64, _ expected: [UInt8]) throws {
        #expect(Array(try message(.integer(number)).readableBytesView.dropFirst(2)) == expected)
        #expect(try roundTrip(.integer(number)).isSame(as: .integer(number)))
    }

    @Test func mapsOfAListHaveTheirOwnKeys() throws {
        let (a, b): ([UInt8], [UInt8]) = ([0x81, 0x61], [0x81, 0x62])
        let longA: [UInt8] = [0xD1, 0, 1, 0x61]
        let rows = [[a, b], [longA, b], [b, a], [a, a], [a, b, a], [a], [[0x82, 0x61, 0x62]]]
        var bytes = [0x90 + UInt8(rows.count)]
        for keys in rows {
            bytes.append(0xA0 + UInt8(keys.count))
            for (index, key) in keys.enumerated() { bytes += key + [UInt8(index)] }
        }
        let wanted: [[(String, Int64)]] = [
            [("a", 0), ("b", 1)], [("a", 0), ("b", 1)], [("b", 0), ("a", 1)], [("a", 1)], [("a", 2), ("b", 1)],
            [("a", 0)], [("ab", 0)],
        ]
        var reader = PackStreamReader(ByteBuffer(bytes: bytes))
        let maps = wanted.map { row in Value.map(MapValue(row.map { ($0.0, .integer($0.1)) })) }
        #expect(try reader.value().isSame(as: .list(maps)))
        for end in bytes.indices {
            var cut = PackStreamReader(ByteBuffer(bytes: bytes[..<end]))
            #expect(throws: GraphError.self) { try cut.value() }
        }
    }

    @Test func everyKindOfValueComesBackAsItWas() throws {
        var generator = SeededGenerator(seed: 20_260_101)
        for _ in 0..<3000 {
            let value = Self.value(depth: 3, &generator)
            #expect(try roundTrip(value).isSame(as: value), "\(value)")
        }
    }

    @Test func datesWithAZoneComeBackInTheOlderFormToo() throws {
        let older = ValueForm(hasElementIDs: false, usesUTC: false)
        // In summer, in the hour that comes twice (the first time), with an offset alone.
        for text in [
            "2024-07-01T12:00+02:00[Europe/Berlin]", "2024-10-27T02:30+02:00[Europe/Berlin]", "2024-01-01T00:00-05:30",
        ] {
            let content = try #require(Temporal(text, .dateTime))
            let value = Value.temporal(try #require(TemporalValue(content)))
            #expect(try roundTrip(value, older).isSame(as: value), "\(text)")
            #expect(try roundTrip(value).isSame(as: value), "\(text)")
        }
    }

    @Test func aLongMessageIsDividedAndPutTogether() throws {
        for byteCount in [65_530, 65_531, 65_532, 65_536, 131_070, 300_000] {
            let value = Value.bytes(BytesValue((0..<byteCount).map { UInt8(truncatingIfNeeded: $0) }))
            #expect(try roundTrip(value).isSame(as: value), "\(byteCount) bytes")
        }
    }

    @Test func chunksMayComeInPieces() throws {
        var writer = PackStreamWriter()
        writer.keepAlive()
        for number in 0..<3 {
            writer.beginMessage(0x71, fieldCount: 1)
            writer.data([UInt8](repeating: UInt8(number), count: 70_000 * number))
            writer.endMessage()
            writer.keepAlive()
        }
        let bytes = writer.take()
        let whole = try unchunked(bytes)
        #expect(whole.count == 3)
        var generator = SeededGenerator(seed: 7)
        var (rest, chunks, messages) = (bytes, ChunkReader(byteCountMaximum: 1 << 20), [ByteBuffer]())
        while rest.readableBytes > 0 {
            let count = min(rest.readableBytes, Int.random(in: 1...20_000, using: &generator))
            var piece = rest.readSlice(length: count) ?? ByteBuffer()
            chunks.append(&piece)
            while let message = try chunks.next() { messages.append(message) }
        }
        #expect(messages == whole)
    }

    @Test func aMessageBeyondTheLimitIsRefusedBeforeItIsThere() throws {
        var chunks = ChunkReader(byteCountMaximum: 100)
        var beginning = ByteBuffer(bytes: [0, 101, 0xB1])
        chunks.append(&beginning)
        #expect(throws: GraphError.self) { try chunks.next() }
    }

    // MARK: What no client should send

    @Test(
        arguments: [
            ("a list that is longer than the message", [0xD6, 0xFF, 0xFF, 0xFF, 0xFF, 0x01]),
            ("a map that is longer than the message", [0xDA, 0x7F, 0xFF, 0xFF, 0xFF, 0x81, 0x61]),
            ("a string that is longer than the message", [0xD2, 0xFF, 0xFF, 0xFF, 0xFF, 0x61]),
            ("data that are longer than the message", [0xCE, 0xFF, 0xFF, 0xFF, 0xFF, 0x61]),
            ("an integer that ends early", [0xCB, 0x00, 0x00]), ("nothing", []), ("an unknown marker", [0xC5]),
            ("a string that is not UTF-8", [0x82, 0xC3, 0x28]), ("a key that is no string", [0xA1, 0x01, 0x01]),
            ("a node as a parameter", [0xB3, 0x4E, 0x01, 0x90, 0xA0]),
            ("a date with two fields", [0xB2, 0x44, 0x01, 0x01]),
            ("a date that is a string", [0xB1, 0x44, 0x81, 0x61]),
            ("a time beyond the day", [0xB1, 0x74, 0xCB, 0x7F, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF]),
            ("an unknown zone", [0xB3, 0x69, 0x01, 0x01, 0x84, 0x4D, 0x6F, 0x6F, 0x6E]),
            (
                "a point without a system",
                [0xB3, 0x58, 0x01] + [0xC1, 0, 0, 0, 0, 0, 0, 0, 0] + [0xC1, 0, 0, 0, 0, 0, 0, 0, 0]
            ),
        ] as [(String, [UInt8])])
    func isRefused(_ what: String, _ bytes: [UInt8]) {
        var reader = PackStreamReader(ByteBuffer(bytes: bytes))
        #expect(throws: GraphError.self, "\(what)") { try reader.value() }
    }

    @Test func nestingHasALimit() throws {
        let limit = PackStreamReader.depthMaximum
        var deepest = PackStreamReader(ByteBuffer(bytes: [UInt8](repeating: 0x91, count: limit) + [0x01]))
        #expect(try deepest.value().depth == limit)
        var deeper = PackStreamReader(ByteBuffer(bytes: [UInt8](repeating: 0x91, count: 1_000_000)))
        #expect(throws: GraphError.self) { try deeper.value() }
    }

    @Test func garbageIsReadOrRefusedButNeverTraps() throws {
        var generator = SeededGenerator(seed: 99)
        let limit = RunLimit()
        var (refusedCount, index) = (0, 0)
        while index < 200_000, limit.allowsMore(after: index, atLeast: 20_000) {
            index += 1
            // Valid messages with some bytes changed reach further than noise.
            var bytes: [UInt8]
            if index % 2 == 0 {
                bytes = Array(try message(Self.value(depth: 2, &generator)).readableBytesView)
                for _ in 0..<Int.random(in: 1...3, using: &generator) where !bytes.isEmpty {
                    bytes[Int.random(in: 0..<bytes.count, using: &generator)] = .random(in: 0...255, using: &generator)
                }
            } else {
                bytes = (0..<Int.random(in: 0...40, using: &generator)).map { _ in
                    .random(in: 0...255, using: &generator)
                }
            }
            do { _ = try BoltRequest(ByteBuffer(bytes: bytes), BoltVersion(5, 4), usesUTC: index % 3 == 0) } catch {
                refusedCount += 1
            }
        }
        #expect(refusedCount > index / 2)
    }

    /// A date, a time or a point. Of a named zone only the name travels: the offset has to be the zone's own.
    private static func sample(_ generator: inout SeededGenerator) -> Value {
        while true {
            let value = SampleValues.value(using: &generator)
            guard case .temporal(let temporal) = value,
                case .dateTime(let seconds, let nanoseconds, _, let zone?) = temporal.content
            else { return value }
            let content = Temporal.dateTime(seconds: seconds, nanoseconds: nanoseconds, inZone: zone)
            if let own = content.flatMap({ TemporalValue($0) }) { return .temporal(own) }
        }
    }

    /// Anything that can be a parameter.
    private static func value(depth: Int, _ generator: inout SeededGenerator) -> Value {
        switch Int.random(in: 0..<(depth > 0 ? 10 : 8), using: &generator) {
        case 0: return .null
        case 1: return .boolean(.random(using: &generator))
        case 2: return .integer(Int64(bitPattern: generator.next()) >> Int64.random(in: 0...63, using: &generator))
        case 3: return .float(Double(bitPattern: generator.next()))
        case 4, 5:
            let length = [0, 1, 15, 16, 255, 256, 3000].randomElement(using: &generator) ?? 0
            return .string(String(repeating: "ä", count: length / 2) + (length % 2 == 1 ? "b" : ""))
        case 6: return .bytes(BytesValue([UInt8](repeating: 7, count: Int.random(in: 0...300, using: &generator))))
        case 7: return sample(&generator)
        case 8:
            let count = [0, 1, 15, 16, 40].randomElement(using: &generator) ?? 0
            return .list((0..<count).map { _ in value(depth: depth - 1, &generator) })
        default:
            let count = [0, 1, 13, 15, 20].randomElement(using: &generator) ?? 0
            return .map(MapValue((0..<count).map { ("key \($0)", value(depth: depth - 1, &generator)) }))
        }
    }
}

extension Value {
    /// Whether every bit is the same.
    func isSame(as other: Value) -> Bool {
        switch (self, other) {
        case (.null, .null): true
        case (.boolean(let a), .boolean(let b)): a == b
        case (.integer(let a), .integer(let b)): a == b
        case (.float(let a), .float(let b)): a.bitPattern == b.bitPattern || a.isNaN && b.isNaN
        case (.string(let a), .string(let b)): a == b
        case (.bytes(let a), .bytes(let b)): a.bytes == b.bytes
        case (.temporal(let a), .temporal(let b)): a.content == b.content
        case (.point(let a), .point(let b)): a.system == b.system && a.description == b.description
        case (.list(let a), .list(let b)):
            a.elements.count == b.elements.count && zip(a.elements, b.elements).allSatisfy { $0.isSame(as: $1) }
        case (.map(let a), .map(let b)):
            a.entries.count == b.entries.count
                && zip(a.entries, b.entries).allSatisfy { $0.key == $1.key && $0.value.isSame(as: $1.value) }
        default: false
        }
    }
}
