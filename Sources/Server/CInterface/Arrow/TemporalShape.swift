internal import GraphModel
internal import MartletTime

/// Finds a type of Arrow for dates, times or durations of one kind. It tries each value in both units, there and back.
struct TemporalShape {
    /// From the worst to the best.
    private enum Fit: Comparable {
        case none
        /// The same instant or length, but in another zone, or with other days and seconds.
        case equivalent
        case exact
    }

    private var sort: Temporal.Sort?
    /// Of the first value.
    private var zoneName: String?
    private var zone: Zone?
    private var hasSeveralZones: Bool = false
    private var inMicroseconds: Fit = .exact
    private var inNanoseconds: Fit = .exact

    /// - Parameter temporal: nil for any other record.
    mutating func observe(_ temporal: Temporal?) {
        if let temporal, sort == nil { begin(with: temporal) }
        if case .dateTime(_, _, let offset, let zone)? = temporal, !hasSeveralZones {
            hasSeveralZones = ArrowTime.zoneName(offset: offset, zone: zone) != zoneName
        }
        if inMicroseconds > .none { inMicroseconds = min(inMicroseconds, fit(of: temporal, in: .microsecond)) }
        if inNanoseconds > .none { inNanoseconds = min(inNanoseconds, fit(of: temporal, in: .nanosecond)) }
    }

    mutating func merge(_ other: TemporalShape) {
        if sort == nil {
            sort = other.sort
            zoneName = other.zoneName
            zone = other.zone
        }
        hasSeveralZones = hasSeveralZones || other.hasSeveralZones || zoneName != other.zoneName
        inMicroseconds = min(inMicroseconds, other.inMicroseconds)
        inNanoseconds = min(inNanoseconds, other.inNanoseconds)
    }

    /// nil where only a struct holds all values.
    func type(isExact: Bool) -> ArrowType? {
        if isExact, hasSeveralZones { return nil }
        let needed: Fit = isExact ? .exact : .equivalent
        if inMicroseconds >= needed { return type(in: .microsecond) }
        return inNanoseconds >= needed ? type(in: .nanosecond) : nil
    }

    private mutating func begin(with first: Temporal) {
        sort = first.sort
        guard case .dateTime(_, _, let offset, let name) = first else { return }
        zoneName = ArrowTime.zoneName(offset: offset, zone: name)
        zone = try? ArrowTime.zone(of: .timestamp(.second, zone: zoneName))
    }

    private func type(in unit: TimeUnit) -> ArrowType? {
        switch sort {
        case .date: .date
        case .localTime: .time(unit)
        case .localDateTime: .timestamp(unit, zone: nil)
        case .dateTime: .timestamp(unit, zone: hasSeveralZones || zone == nil ? "UTC" : zoneName)
        case .duration: .duration(unit)
        case .time, nil: nil
        }
    }

    private func fit(of temporal: Temporal?, in unit: TimeUnit) -> Fit {
        guard let temporal, let type = type(in: unit), temporal.nanoseconds % unit.nanosecondCount == 0,
            let number = ArrowTime.number(of: temporal, as: type)
        else { return .none }
        return ArrowTime.temporal(of: number, as: type, in: zone) == temporal ? .exact : .equivalent
    }
}

extension Temporal {
    /// The field of that name.
    fileprivate var nanoseconds: Int64 {
        switch self {
        case .date: 0
        case .localTime(let nanoseconds), .time(let nanoseconds, _): nanoseconds
        case .localDateTime(_, let nanoseconds), .dateTime(_, let nanoseconds, _, _),
            .duration(_, _, _, let nanoseconds):
            Int64(nanoseconds)
        }
    }
}
