internal import MartletTime
internal import GraphModel

/// Values that are structures on the wire and may be parameters, by their tags.
enum ValueStructure: UInt8 {
    case date = 0x44
    case time = 0x54
    case localTime = 0x74
    case localDateTime = 0x64
    /// What a clock shows, with its offset from UTC; before version 5 unless the client can do better.
    case offsetDateTime = 0x46
    /// What a clock shows, with the name of its zone.
    case zonedDateTime = 0x66
    /// An instant, with the offset of a clock from UTC.
    case offsetInstant = 0x49
    /// An instant, with the name of a zone.
    case zonedInstant = 0x69
    case duration = 0x45
    case point = 0x58
    case point3D = 0x59
    case vector = 0x56

    var fieldCount: Int {
        switch self {
        case .date, .localTime: 1
        case .time, .localDateTime, .vector: 2
        case .offsetDateTime, .zonedDateTime, .offsetInstant, .zonedInstant, .point: 3
        case .duration, .point3D: 4
        }
    }

    /// - Throws: `.invalidRequest` for fields of the wrong kind, `.argumentError` for a value that there is not.
    func value(of fields: [Value], usesUTC: Bool) throws(GraphError) -> Value {
        switch self {
        case .point, .point3D: return try point(fields)
        case .vector: return try vector(fields)
        default: break
        }
        guard let content = try temporal(fields, usesUTC) else {
            guard case .string(let zone)? = fields.last else { throw wrongField }
            throw GraphError(
                .argumentError,
                "the time zone \"\(zone.text.prefix(100))\" is unknown here: check its name, or update tzdata")
        }
        guard let value = TemporalValue(content) else {
            throw GraphError(.argumentError, "a \(self) is beyond its range")
        }
        return .temporal(value)
    }

    private func temporal(_ fields: [Value], _ usesUTC: Bool) throws(GraphError) -> Temporal? {
        switch self {
        case .date: return .date(days: try integer(fields[0]))
        case .time: return .time(nanoseconds: try integer(fields[0]), offsetSeconds: try small(fields[1]))
        case .localTime: return .localTime(nanoseconds: try integer(fields[0]))
        case .localDateTime:
            return .localDateTime(seconds: try integer(fields[0]), nanoseconds: try small(fields[1]))
        case .duration:
            // Clients may give both parts of -0.5 s a sign.
            let (seconds, nanoseconds) = (try integer(fields[2]), try integer(fields[3]))
            let whole = nanoseconds >= 0 ? nanoseconds / 1_000_000_000 : (nanoseconds + 1) / 1_000_000_000 - 1
            let (sum, overflow) = seconds.addingReportingOverflow(whole)
            return .duration(
                months: try integer(fields[0]), days: try integer(fields[1]), seconds: overflow ? .max : sum,
                nanoseconds: overflow ? -1 : Int32(nanoseconds - whole * 1_000_000_000))
        case .offsetDateTime, .offsetInstant:
            try requireForm(usesUTC)
            let (seconds, offset) = (try integer(fields[0]), try small(fields[2]) as Int32)
            let (instant, overflow) = seconds.subtractingReportingOverflow(self == .offsetInstant ? 0 : Int64(offset))
            return .dateTime(
                seconds: overflow ? .max : instant, nanoseconds: try small(fields[1]), offsetSeconds: offset, zone: nil)
        case .zonedDateTime, .zonedInstant:
            try requireForm(usesUTC)
            guard case .string(let zone) = fields[2] else { throw wrongField }
            let (seconds, nanoseconds) = (try integer(fields[0]), try small(fields[1]) as Int32)
            return self == .zonedInstant
                ? Temporal.dateTime(seconds: seconds, nanoseconds: nanoseconds, inZone: zone.text)
                : Temporal.dateTime(localSeconds: seconds, nanoseconds: nanoseconds, inZone: zone.text)
        case .point, .point3D, .vector: return nil
        }
    }

    /// The two forms do not mix: who sends the other one means another instant.
    private func requireForm(_ usesUTC: Bool) throws(GraphError) {
        guard usesUTC == (self == .offsetInstant || self == .zonedInstant) else {
            throw PackStreamReader.error(
                "dates with a time zone are sent as \(usesUTC ? "instants" : "what a clock shows") on this connection")
        }
    }

    private func point(_ fields: [Value]) throws(GraphError) -> Value {
        var coordinates: [Double] = []
        for field in fields.dropFirst() {
            guard case .float(let coordinate) = field else { throw wrongField }
            coordinates.append(coordinate)
        }
        guard let number = UInt32(exactly: try integer(fields[0])), let system = PointValue.System(rawValue: number),
            let point = PointValue(system, coordinates)
        else {
            throw GraphError(
                .argumentError,
                "a value is no point: its coordinate system (SRID) is 7203, 4326, 9157 or 4979, and has as many coordinates, within its range"
            )
        }
        return .point(point)
    }

    private func vector(_ fields: [Value]) throws(GraphError) -> Value {
        guard case .bytes(let marker) = fields[0], marker.bytes.count == 1,
            let type = CoordinateType(rawValue: marker.bytes[0]), case .bytes(let data) = fields[1]
        else { throw wrongField }
        guard let vector = type.unpack(data.bytes) else {
            throw GraphError(.argumentError, "a vector must have 1 to 4096 coordinates, all of them finite")
        }
        return vector
    }

    private var wrongField: GraphError { PackStreamReader.error("a field of a \(self) is of the wrong kind") }

    private func integer(_ value: Value) throws(GraphError) -> Int64 {
        guard case .integer(let number) = value else { throw wrongField }
        return number
    }

    /// Nanoseconds of a second, or seconds of an offset. What is longer is no valid value in any case.
    private func small(_ value: Value) throws(GraphError) -> Int32 { Int32(clamping: try integer(value)) }
}
