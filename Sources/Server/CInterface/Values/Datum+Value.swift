internal import GraphModel

extension Datum {
    /// The value for a parameter or a property. Throws `.argumentError` for an entity, and for a record that no value has.
    func value() throws(GraphError) -> Value {
        switch self {
        case .null: return .null
        case .boolean(let flag): return .boolean(flag)
        case .integer(let number): return .integer(number)
        case .float(let number): return .float(number)
        case .string(let text): return .string(text)
        case .bytes(let bytes): return .bytes(bytes)
        case .list(let elements): return .list(try elements.map { element throws(GraphError) in try element.value() })
        case .map(let entries):
            return .map(MapValue(try entries.map { entry throws(GraphError) in (entry.key, try entry.value.value()) }))
        case .record(let type, let fields):
            if type.isEntity { throw GraphError(.argumentError, "a \(type.name) cannot be passed in: pass its id") }
            guard let value = type.value(of: fields) else {
                let names = type.fieldNames.joined(separator: ", ")
                throw GraphError(
                    .argumentError, "a field of a \(type.name) (\(names)) is of the wrong kind, or beyond its range")
            }
            return value
        }
    }
}

extension RecordType {
    /// nil unless the fields are those of a valid date, time or duration.
    func temporal(of fields: [Datum]) -> Temporal? {
        var isWellFormed = true
        func number<Number: FixedWidthInteger>(_ index: Int) -> Number {
            if index < fields.count, let number = fields[index].asInteger.flatMap(Number.init(exactly:)) {
                return number
            }
            isWellFormed = false
            return 0
        }
        let temporal: Temporal
        switch self {
        case .date: temporal = .date(days: number(0))
        case .localTime: temporal = .localTime(nanoseconds: number(0))
        case .time: temporal = .time(nanoseconds: number(0), offsetSeconds: number(1))
        case .localDateTime: temporal = .localDateTime(seconds: number(0), nanoseconds: number(1))
        case .dateTime:
            guard let zone = fields.last, zone.isNull || zone.asText != nil else { return nil }
            temporal = .dateTime(
                seconds: number(0), nanoseconds: number(1), offsetSeconds: number(2), zone: zone.asText)
        case .duration:
            temporal = .duration(months: number(0), days: number(1), seconds: number(2), nanoseconds: number(3))
        case .point, .vector, .node, .relationship, .path: return nil
        }
        return isWellFormed && temporal.isValid ? temporal : nil
    }

    fileprivate func value(of fields: [Datum]) -> Value? {
        switch self {
        case .point: Self.point(of: fields)
        case .vector: Self.vector(of: fields)
        default: temporal(of: fields).flatMap(TemporalValue.init).map(Value.temporal)
        }
    }

    private static func point(of fields: [Datum]) -> Value? {
        guard let srid = fields.first?.asInteger.flatMap(UInt32.init(exactly:)),
            let system = PointValue.System(rawValue: srid)
        else { return nil }
        var coordinates: [Double] = []
        for field in fields.dropFirst().dropLast(fields.last?.isNull == true ? 1 : 0) {
            guard case .float(let coordinate) = field else { return nil }
            coordinates.append(coordinate)
        }
        return PointValue(system, coordinates).map(Value.point)
    }

    private static func vector(of fields: [Datum]) -> Value? {
        guard let type = fields.first?.asText.flatMap(CoordinateType.init(name:)),
            case .list(let numbers)? = fields.last, VectorOptions.dimensionCounts.contains(numbers.count)
        else { return nil }
        let coordinates = numbers.compactMap { number in (try? number.value()).flatMap(type.coordinate) }
        return coordinates.count == numbers.count ? .list(ListValue(coordinates, coordinateType: type)) : nil
    }
}
