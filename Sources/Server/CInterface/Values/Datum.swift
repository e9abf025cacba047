internal import GraphModel

/// A value that needs no transaction: an entity has its labels and properties with it.
///
/// Whatever is neither a scalar nor a container is a record with fixed fields. So C and Arrow have one form for all of them.
enum Datum: Sendable {
    case null
    case boolean(Bool)
    case integer(Int64)
    case float(Double)
    case string(StringValue)
    case bytes(BytesValue)
    case list([Datum])
    case map([(key: String, value: Datum)])
    case record(RecordType, [Datum])

    /// The most containers within containers that a caller may pass: as many as over Bolt.
    static let depthMaximum: Int = 200

    static func string(_ text: String) -> Datum { .string(StringValue(text)) }

    var isNull: Bool { if case .null = self { true } else { false } }
    var asInteger: Int64? { if case .integer(let number) = self { number } else { nil } }
    var asText: String? { if case .string(let string) = self { string.text } else { nil } }

    /// The name of its kind in messages.
    var kindName: String {
        switch self {
        case .null: "null"
        case .boolean: "boolean"
        case .integer: "integer"
        case .float: "float"
        case .string: "string"
        case .bytes: "bytes"
        case .list: "list"
        case .map: "map"
        case .record(let type, _): type.name
        }
    }
}

/// The raw values are those of martlet.h.
enum RecordType: UInt8, CaseIterable, Sendable {
    case date = 16
    case localTime, time, localDateTime, dateTime, duration, point, vector, node, relationship, path

    /// As it stands in the metadata of an Arrow field, and so in Parquet files. It must not change.
    var name: String {
        switch self {
        case .date: "date"
        case .localTime: "local_time"
        case .time: "time"
        case .localDateTime: "local_datetime"
        case .dateTime: "datetime"
        case .duration: "duration"
        case .point: "point"
        case .vector: "vector"
        case .node: "node"
        case .relationship: "relationship"
        case .path: "path"
        }
    }

    var fieldNames: [String] {
        switch self {
        case .date: ["days"]
        case .localTime: ["nanoseconds"]
        case .time: ["nanoseconds", "offset"]
        case .localDateTime: ["seconds", "nanoseconds"]
        case .dateTime: ["seconds", "nanoseconds", "offset", "zone"]
        case .duration: ["months", "days", "seconds", "nanoseconds"]
        case .point: ["srid", "x", "y", "z"]
        case .vector: ["type", "coordinates"]
        case .node: ["id", "labels", "properties"]
        case .relationship: ["id", "type", "start", "end", "properties"]
        case .path: ["nodes", "relationships"]
        }
    }

    var isEntity: Bool { self == .node || self == .relationship || self == .path }
}

extension Datum {
    init(_ temporal: Temporal) {
        func record(_ type: RecordType, _ fields: Int64...) -> Datum { .record(type, fields.map(Datum.integer)) }
        switch temporal {
        case .date(let days): self = record(.date, days)
        case .localTime(let nanoseconds): self = record(.localTime, nanoseconds)
        case .time(let nanoseconds, let offset): self = record(.time, nanoseconds, Int64(offset))
        case .localDateTime(let seconds, let nanoseconds): self = record(.localDateTime, seconds, Int64(nanoseconds))
        case .dateTime(let seconds, let nanoseconds, let offset, let zone):
            let name: Datum = zone.map(Datum.string) ?? .null
            self = .record(.dateTime, [.integer(seconds), .integer(Int64(nanoseconds)), .integer(Int64(offset)), name])
        case .duration(let months, let days, let seconds, let nanoseconds):
            self = record(.duration, months, days, seconds, Int64(nanoseconds))
        }
    }

    init(_ point: PointValue) {
        let height: Datum = point.system.dimensionCount == 3 ? .float(point.z) : .null
        self = .record(.point, [.integer(Int64(point.system.rawValue)), .float(point.x), .float(point.y), height])
    }

    static func vector(_ type: CoordinateType, _ coordinates: [Datum]) -> Datum {
        .record(.vector, [.string(type.name), .list(coordinates)])
    }
}
