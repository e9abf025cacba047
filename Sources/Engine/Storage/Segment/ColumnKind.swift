internal import GraphModel

/// The form in which a column stores its values.
enum ColumnKind: UInt8, Sendable {
    case boolean = 1
    /// The sign bit is inverted, so that the values have the same order as unsigned integers.
    case integer
    case float
    case string
    /// Values without a kind of their own, encoded by ``ValueCodec``.
    case encoded
    /// Strings that occur often. Each different string is stored once, and each slot has the number of its string.
    case repeatedString
    /// Their ``Temporal/word``, stored as an integer. These and all later kinds need format 3.
    case date, localTime, time, localDateTime, dateTime
    /// Lists of floats, with 8 bytes for each.
    case floatList
    /// The same with 4 bytes, for lists that lose nothing by that.
    case narrowFloatList
    /// In a delta, the slots that have lost the property.
    case tombstone

    init(_ value: Value, allowsFormat3: Bool) {
        switch value {
        case .boolean: self = .boolean
        case .integer: self = .integer
        case .float: self = .float
        case .string: self = .string
        case .temporal(let temporal) where allowsFormat3 && temporal.content.word != nil:
            self = Self(temporal.content.sort)
        case .list(let list) where allowsFormat3 && !list.elements.isEmpty && list.coordinateType == nil:
            self = Self(list: list.elements)
        default: self = .encoded
        }
    }

    init(_ sort: Temporal.Sort) {
        self =
            switch sort {
            case .date: .date
            case .localTime: .localTime
            case .time: .time
            case .localDateTime: .localDateTime
            case .dateTime: .dateTime
            case .duration: .encoded
            }
    }

    private init(list: [Value]) {
        self = .narrowFloatList
        for element in list {
            guard case .float(let float) = element else {
                self = .encoded
                return
            }
            if float.isNaN || Double(Float(float)) != float { self = .floatList }
        }
    }

    var needsFormat3: Bool { rawValue > Self.repeatedString.rawValue }

    /// Whether its numbers are offsets in the blob, with one more for the end.
    var hasOffsets: Bool { self == .string || self == .encoded || self == .floatList || self == .narrowFloatList }

    /// Whether each value refers to a ``StoredZone`` in the blob.
    var hasZones: Bool { self == .time || self == .dateTime }
}
