internal import GraphModel

/// The types of Apache Arrow that have a meaning here. See "The Arrow C data interface" for their formats and layouts.
indirect enum ArrowType: Sendable {
    /// How the bytes of a string or the elements of a list are found.
    enum Offsets: Sendable {
        /// 32 bits.
        case small
        /// 64 bits.
        case large
        /// 16 bytes that hold a short string, or point to a long one.
        case views
    }

    case null
    case boolean
    case integer(byteCount: Int, isSigned: Bool)
    case float(byteCount: Int)
    case string(Offsets)
    case binary(Offsets)
    case fixedBinary(byteCount: Int)
    /// Days in 32 bits.
    case date
    /// Milliseconds in 64 bits.
    case longDate
    case time(TimeUnit)
    case timestamp(TimeUnit, zone: String?)
    case duration(TimeUnit)
    /// Months, days and nanoseconds.
    case interval
    case list(ArrowField, Offsets)
    case fixedList(ArrowField, count: Int)
    case structure([ArrowField])
    case map(key: ArrowField, value: ArrowField)
    case dictionary(index: ArrowType, values: ArrowField)

    static let int64: ArrowType = .integer(byteCount: 8, isSigned: true)
    static let float64: ArrowType = .float(byteCount: 8)

    init(_ coordinates: CoordinateType) {
        let isFloat = coordinates == .float32 || coordinates == .float64
        let byteCount = coordinates.byteCount
        self = isFloat ? .float(byteCount: byteCount) : .integer(byteCount: byteCount, isSigned: true)
    }

    /// The type of a vector's coordinates that are stored so.
    var coordinateType: CoordinateType? { CoordinateType.allCases.first { ArrowType($0).format == format } }

    /// The types without children or parameters.
    private static let plain: [ArrowType] =
        [.null, .boolean, .date, .longDate, .interval]
        + [1, 2, 4, 8].flatMap { [.integer(byteCount: $0, isSigned: true), .integer(byteCount: $0, isSigned: false)] }
        + [2, 4, 8].map { .float(byteCount: $0) }
        + [Offsets.small, .large, .views].flatMap { [.string($0), .binary($0)] }
        + TimeUnit.allCases.flatMap { [.time($0), .duration($0)] }

    var format: String {
        switch self {
        case .null: "n"
        case .boolean: "b"
        case .integer(let byteCount, let isSigned):
            (isSigned ? ["c", "s", "i", "l"] : ["C", "S", "I", "L"])[byteCount.trailingZeroBitCount]
        case .float(let byteCount): ["e", "f", "g"][byteCount.trailingZeroBitCount - 1]
        case .string(let offsets): offsets == .small ? "u" : offsets == .large ? "U" : "vu"
        case .binary(let offsets): offsets == .small ? "z" : offsets == .large ? "Z" : "vz"
        case .fixedBinary(let byteCount): "w:\(byteCount)"
        case .date: "tdD"
        case .longDate: "tdm"
        case .time(let unit): "tt\(unit.rawValue)"
        case .timestamp(let unit, let zone): "ts\(unit.rawValue):\(zone ?? "")"
        case .duration(let unit): "tD\(unit.rawValue)"
        case .interval: "tin"
        case .list(_, let offsets): offsets == .large ? "+L" : "+l"
        case .fixedList(_, let count): "+w:\(count)"
        case .structure: "+s"
        case .map: "+m"
        case .dictionary(let index, _): index.format
        }
    }

    /// nil for a type that has no meaning here, such as a decimal or a union.
    init?(format: String, children: [ArrowField]) {
        func number(after prefix: String) -> Int? {
            format.hasPrefix(prefix) ? UInt16(format.dropFirst(prefix.count)).map(Int.init) : nil
        }
        let onlyChild = children.count == 1 ? children[0] : nil
        if let type = Self.plain.first(where: { $0.format == format }) {
            self = type
        } else if let byteCount = number(after: "w:") {
            self = .fixedBinary(byteCount: byteCount)
        } else if let unit = TimeUnit.allCases.first(where: { format.hasPrefix("ts\($0.rawValue):") }) {
            let zone = format.dropFirst("tsu:".count)
            self = .timestamp(unit, zone: zone.isEmpty ? nil : String(zone))
        } else if format == "+l" || format == "+L", let onlyChild {
            self = .list(onlyChild, format == "+l" ? .small : .large)
        } else if let count = number(after: "+w:"), let onlyChild {
            self = .fixedList(onlyChild, count: count)
        } else if format == "+s" {
            self = .structure(children)
        } else if format == "+m", case .structure(let entry)? = onlyChild?.type, entry.count == 2 {
            self = .map(key: entry[0], value: entry[1])
        } else {
            return nil
        }
    }

    var children: [ArrowField] {
        switch self {
        case .list(let element, _), .fixedList(let element, _): [element]
        case .structure(let fields): fields
        case .map(let key, let value): [ArrowField("entries", .structure([key, value]), isNullable: false)]
        default: []
        }
    }

    /// The name of its kind in messages.
    var kindName: String {
        switch self {
        case .null: "null"
        case .boolean: "boolean"
        case .integer(let byteCount, let isSigned): "\(isSigned ? "" : "u")int\(8 * byteCount)"
        case .float(let byteCount): "float\(8 * byteCount)"
        case .string: "string"
        case .binary, .fixedBinary: "binary"
        case .date, .longDate: "date"
        case .time: "time"
        case .timestamp: "timestamp"
        case .duration: "duration"
        case .interval: "interval"
        case .list, .fixedList: "list"
        case .structure: "struct"
        case .map: "map"
        case .dictionary: "dictionary"
        }
    }
}

struct ArrowField: Sendable {
    /// What a field stands for where its type does not tell.
    enum Meaning: Equatable, Sendable {
        /// A struct with the fields of a record, or a list with the coordinates of a vector.
        case record(RecordType)
        /// A struct with a field for each kind of value, of which a row has one. Parquet has no unions.
        case variant

        /// Its key in the metadata of a field.
        static let key: String = "martlet.type"

        var name: String { if case .record(let type) = self { type.name } else { "variant" } }

        init?(name: String) {
            let all = RecordType.allCases.map(Meaning.record) + [.variant]
            guard let meaning = all.first(where: { $0.name == name }) else { return nil }
            self = meaning
        }
    }

    var name: String
    var type: ArrowType
    var meaning: Meaning?
    var isNullable: Bool

    init(_ name: String, _ type: ArrowType, meaning: Meaning? = nil, isNullable: Bool = true) {
        self.name = name
        self.type = type
        self.meaning = meaning
        self.isNullable = isNullable
    }
}

enum TimeUnit: String, CaseIterable, Sendable {
    case second = "s"
    case millisecond = "m"
    case microsecond = "u"
    case nanosecond = "n"

    var nanosecondCount: Int64 {
        switch self {
        case .second: 1_000_000_000
        case .millisecond: 1_000_000
        case .microsecond: 1000
        case .nanosecond: 1
        }
    }

    /// Whether a time of day has 64 bits.
    var hasLongTimes: Bool { self == .microsecond || self == .nanosecond }
}
