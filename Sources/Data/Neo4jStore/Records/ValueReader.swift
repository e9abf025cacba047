internal import FileSystem
internal import GraphModel

extension PropertyType {
    /// nil for values that lie in their records.
    var fileOfLongValues: StoreFile? { self == .string ? .strings : self == .array ? .arrays : nil }
}

/// Reads chains of property records, and turns their contents into values.
final class ValueReader {
    private let records: Records
    private let zonedTime: Neo4jStore.ZonedTime
    /// What values have lost, and how many of them.
    private var losses: [Omission: Int] = [:]

    var omissions: [Omission] {
        losses.sorted { $0.key.what < $1.key.what }.map { Omission("\($0.what), in \($1) values", why: $0.why) }
    }

    init(_ records: Records, zonedTime: @escaping Neo4jStore.ZonedTime) {
        self.records = records
        self.zonedTime = zonedTime
    }

    /// Calls `take` with the number of each property's key and its value. It returns false for a key that does not exist.
    func properties(from first: UInt64?, _ take: (Int, Value) -> Bool) throws(GraphError) {
        var next = first
        while let id = next {
            let record = try records.property(id) ?? PropertyRecord(wordCount: 0)
            var index = 0
            // What follows a word without a type is old data.
            while index < record.wordCount, let type = PropertyType(rawValue: record.words[index][24, 27]) {
                var words = PropertyWords(record, from: index)
                let key = Int(words.first[0, 23])
                let value = try value(type, &words, id)
                guard value.isNull || take(key, value) else {
                    throw records.properties.damage(id, "there is no property key \(key)")
                }
                index += words.usedCount
            }
            guard index > 0 else { throw records.properties.damage(id, "something points to it, but it is not in use") }
            next = record.next
        }
    }

    /// Null for a value that is left out.
    private func value(_ type: PropertyType, _ words: inout PropertyWords, _ id: UInt64) throws(GraphError) -> Value {
        if let file = type.fileOfLongValues {
            return try records.chain(file, from: words.first[28, 63]) { bytes throws(MalformedBytes) in
                try value(type, decoding: bytes)
            }
        }
        do throws(MalformedBytes) { return try inline(type, &words) } catch {
            throw records.properties.damage(id, error.detail)
        }
    }

    /// A long string or an array, from the bytes of its parts.
    func value(_ type: PropertyType, decoding bytes: [UInt8]) throws(MalformedBytes) -> Value {
        type == .string ? .string(try text(utf8: bytes)) : try array(decoding: bytes)
    }

    /// A value that lies in its record.
    func inline(_ type: PropertyType, _ words: inout PropertyWords) throws(MalformedBytes) -> Value {
        let word = words.first
        switch type {
        case .long: return .integer(Int64(bitPattern: word[28, 28] == 1 ? word[29, 63] : try words.next()))
        case .double: return .float(Double(bitPattern: try words.next()))
        case .shortString: return try words.shortString()
        case .shortArray: return try array(words.shortArray())
        case .point:
            var coordinates: [UInt64] = []
            for _ in 0..<word[32, 35] { coordinates.append(try words.next()) }
            return try point(code: word[40, 55], coordinates[...])
        case .temporal: return try temporal(&words)
        default:
            if type == .character { noteSurrogates([word[28, 43]]) }
            return type.value(bits: word[28, 63]) ?? .null
        }
    }

    private func array(decoding bytes: [UInt8]) throws(MalformedBytes) -> Value {
        var reader = BigEndianReader(bytes)
        var elements: [Value] = []
        switch bytes.first.flatMap({ PropertyType(rawValue: UInt64($0)) }) {
        case .string:
            try reader.skip(1)
            for _ in 0..<(try reader.count()) { elements.append(.string(try reader.utf8(reader.count()))) }
        case .point:
            try reader.skip(2)
            let (dimensionCount, _, code) = try (Int(reader.byte()), reader.byte(), UInt64(reader.read(UInt16.self)))
            for coordinates in try Self.groups(of: dimensionCount, reader.numbers().bits) {
                elements.append(try point(code: code, coordinates))
            }
        case .temporal:
            try reader.skip(1)
            let kind = try TemporalKind(UInt64(reader.byte()))
            for fields in try Self.groups(of: kind.fieldCount, reader.numbers().bits) {
                elements.append(try value(kind, fields.map(Int64.init(bitPattern:))))
            }
        default: return try array(reader.numbers())
        }
        return elements.contains(where: \.isNull) ? .null : .list(elements)
    }

    private func array(_ numbers: (type: PropertyType, bits: [UInt64])) throws(MalformedBytes) -> Value {
        if numbers.type == .character { noteSurrogates(numbers.bits) }
        return try numbers.type.array(bits: numbers.bits)
    }

    private func noteSurrogates(_ units: [UInt64]) {
        guard units.contains(where: { 0xD800...0xDFFF ~= $0 }) else { return }
        losses[Omission("halves of UTF-16 pairs", why: "a string cannot hold one; U+FFFD stands there"), default: 0] +=
            1
    }

    private static func groups(of length: Int, _ numbers: [UInt64]) throws(MalformedBytes) -> [ArraySlice<UInt64>] {
        guard length > 0, numbers.count % length == 0 else {
            throw MalformedBytes("\(numbers.count) numbers make no elements of \(length)")
        }
        return stride(from: 0, to: numbers.count, by: length).map { numbers[$0..<$0 + length] }
    }

    private func point(code: UInt64, _ coordinates: ArraySlice<UInt64>) throws(MalformedBytes) -> Value {
        let coordinates = coordinates.map(Double.init(bitPattern:))
        guard let system = PointValue.System(rawValue: UInt32(code)) else {
            throw MalformedBytes("a point has the unknown coordinate system \(code)")
        }
        guard coordinates.count == system.dimensionCount else {
            throw MalformedBytes("\(coordinates) is no point of \(system.name)")
        }
        if let point = PointValue(system, coordinates) { return .point(point) }
        let loss = Omission("points beyond 90° of latitude or 180° of longitude", why: "a property cannot hold one")
        losses[loss, default: 0] += 1
        return .null
    }

    // MARK: Dates and times

    private enum TemporalKind: UInt64 {
        case date = 1
        case localTime, localDateTime, time, dateTime, duration

        init(_ number: UInt64) throws(MalformedBytes) {
            guard let kind = Self(rawValue: number) else {
                throw MalformedBytes("\(number) is no kind of date or time")
            }
            self = kind
        }

        /// The numbers that an element of an array has.
        var fieldCount: Int { [1, 1, 2, 2, 3, 4][Int(rawValue) - 1] }
    }

    private static let nanosecondsPerDay: Int64 = 86_400_000_000_000

    /// Brings a single value into the form that the elements of arrays have.
    private func temporal(_ words: inout PropertyWords) throws(MalformedBytes) -> Value {
        let word = words.first
        let kind = try TemporalKind(word[28, 31])
        let high = Int64(Int32(truncatingIfNeeded: word[32, 63]))
        func next() throws(MalformedBytes) -> Int64 { Int64(bitPattern: try words.next()) }
        switch kind {
        case .date, .localTime: return try value(kind, [word[32, 32] == 1 ? Int64(word[33, 63]) : next()])
        case .localDateTime: return try value(kind, [next(), high])
        case .time:
            let local = (try next() &+ high * 1_000_000_000) % Self.nanosecondsPerDay
            return try value(kind, [local < 0 ? local + Self.nanosecondsPerDay : local, high])
        case .dateTime: return try value(kind, [next(), Int64(word[33, 63]), next() << 1 | Int64(word[32, 32])])
        case .duration: return try value(kind, [next(), next(), next(), high])
        }
    }

    private func value(_ kind: TemporalKind, _ fields: [Int64]) throws(MalformedBytes) -> Value {
        let content: Temporal =
            switch kind {
            case .date: .date(days: fields[0])
            case .localTime: .localTime(nanoseconds: fields[0])
            case .localDateTime: .localDateTime(seconds: fields[0], nanoseconds: Int32(clamping: fields[1]))
            case .time: .time(nanoseconds: fields[0], offsetSeconds: Int32(clamping: fields[1]))
            case .dateTime: dateTime(fields[0], Int32(clamping: fields[1]), zone: fields[2])
            case .duration:
                .duration(
                    months: fields[0], days: fields[1], seconds: fields[2] &- (fields[3] < 0 ? 1 : 0),
                    nanoseconds: Int32(clamping: fields[3] < 0 ? fields[3] + 1_000_000_000 : fields[3]))
            }
        guard let value = TemporalValue(content) else {
            throw MalformedBytes("\(fields) is beyond the range of a \(kind)")
        }
        return .temporal(value)
    }

    /// - Parameter zone: an offset in seconds if the lowest bit is set, else the number of a zone; both in the other bits.
    private func dateTime(_ seconds: Int64, _ nanoseconds: Int32, zone: Int64) -> Temporal {
        let offset = zone & 1 == 1 ? Int32(clamping: zone >> 1) : 0
        let plain = Temporal.dateTime(seconds: seconds, nanoseconds: nanoseconds, offsetSeconds: offset, zone: nil)
        guard zone & 1 == 0, plain.isValid else { return plain }
        let name = TimeZoneNumbers.name(zone >> 1)
        if let name, let zoned = zonedTime(seconds, nanoseconds, name) { return zoned }
        let reason = name == nil ? "this release does not know it" : "this machine has no rules for it"
        let loss = Omission("the time zone \(name ?? "number \(zone >> 1)")", why: "\(reason); UTC stands there")
        losses[loss, default: 0] += 1
        return plain
    }
}
