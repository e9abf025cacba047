internal import GraphModel
internal import Storage

/// One property of a batch as dates or times. It computes their components, and codes for their periods.
final class TemporalProperty {
    private let values = TemporalVector()
    /// Numbers the periods in the order in which they come.
    private var periods = IntegerTable()
    private var calendars: [TemporalComponent: CalendarMemo] = [:]
    static let periodCountMaximum = 1 << 16

    private static var nanosecondsPerSecond: Int64 { 1_000_000_000 }
    private static var nanosecondsPerMillisecond: Int64 { 1_000_000 }
    private static var secondsPerMinute: Int64 { 60 }
    private static var secondsPerHour: Int64 { 3600 }
    private static var secondsPerDay: Int64 { 86400 }
    /// The key of a period has the number of its zone from this bit on. No period of a date or time reaches it.
    private static var zoneShift: Int64 { 48 }

    /// nil when all rows are null.
    var sort: Temporal.Sort? { values.sort }

    /// Reads the rows of the frame's batch. Returns false unless they are dates or times of one sort.
    func read(_ slot: Slot, _ key: TokenID, _ frame: Frame) -> Bool {
        values.read(
            key, of: frame.batch.columns[slot.index].ids, areNodes: slot.holding == .node, in: frame.transaction)
    }

    /// Returns false for a component that is no number, or that the sort lacks.
    func compute(_ component: TemporalComponent, into result: Vector) -> Bool {
        let cells = values.words.cells
        let offsets = values.offsets
        guard let sort else { return result.fill(with: .null, count: cells.count) }
        @inline(__always) func produce(_ number: (_ word: Int64, _ offset: Int32) -> Int64) {
            result.produce(.integer, cells.count) { number(cells.words[$0], offsets[cells.lengths[$0]]) }
        }
        switch component {
        case .year, .quarter, .month, .week, .weekYear, .day, .ordinalDay, .weekDay, .dayOfWeek, .dayOfQuarter,
            .quarterDay:
            if sort == .time || sort == .localTime { return false }
            produce { word, offset in sort == .date ? word : Self.period(Self.secondsPerDay, word, offset) }
            calendars[component, default: CalendarMemo(component)].replaceDays(in: result.cells)
        case .hour, .minute, .second, .millisecond, .microsecond, .nanosecond:
            if sort == .date { return false }
            produce { component.number(nanoseconds: Self.nanosecondOfDay($0, $1)) }
        case .epochSeconds where sort == .dateTime:
            produce { word, _ in word.flooredQuotient(Self.nanosecondsPerSecond) }
        case .epochMillis where sort == .dateTime:
            produce { word, _ in word.flooredQuotient(Self.nanosecondsPerMillisecond) }
        case .epochSeconds, .epochMillis, .timezone, .offset, .offsetMinutes, .offsetSeconds: return false
        }
        result.takeNulls(of: values.words)
        return true
    }

    /// Whether rows can have codes for an expression of this grain. A date is a period of its own.
    func hasCodes(_ grain: TemporalGrain) -> Bool { grain != .exact || sort == .date || sort == nil }

    /// Gives rows of the same period and zone the same code, from 1 on. Null gets 0. Periods beyond
    /// ``periodCountMaximum`` get -1.
    func findCodes(_ grain: TemporalGrain, into codes: Vector) {
        let cells = values.words.cells
        let offsets = values.offsets
        periods.expect(cells.count)
        @inline(__always) func produce(_ period: (_ word: Int64, _ offset: Int32) -> Int64) {
            codes.produce(.integer, cells.count) { row in
                if cells.isNull[row] { return 0 }
                let zone = cells.lengths[row]
                return code(of: period(cells.words[row], offsets[zone]) &+ Int64(zone) << Self.zoneShift)
            }
        }
        // A loop for each length, so that it divides by a constant.
        switch grain {
        case _ where sort == .date, .exact: produce { word, _ in word }
        case .minute: produce { Self.period(Self.secondsPerMinute, $0, $1) }
        case .hour: produce { Self.period(Self.secondsPerHour, $0, $1) }
        case .day: produce { Self.period(Self.secondsPerDay, $0, $1) }
        }
    }

    @inline(__always)
    private func code(of key: Int64) -> Int64 {
        let known = periods.find(key)
        if known >= 0 { return Int64(known) }
        guard periods.count < Self.periodCountMaximum else { return -1 }
        periods.insert(key, periods.count + 1)
        return Int64(periods.count)
    }

    /// The number of the period of local time in which a word of nanoseconds lies.
    ///
    /// - Parameter length: in seconds.
    @inline(__always)
    private static func period(_ length: Int64, _ word: Int64, _ offset: Int32) -> Int64 {
        localSeconds(word, offset).flooredQuotient(length)
    }

    @inline(__always)
    private static func nanosecondOfDay(_ word: Int64, _ offset: Int32) -> Int64 {
        let secondOfDay = localSeconds(word, offset).flooredRemainder(secondsPerDay)
        return secondOfDay * nanosecondsPerSecond + word.flooredRemainder(nanosecondsPerSecond)
    }

    @inline(__always)
    private static func localSeconds(_ word: Int64, _ offset: Int32) -> Int64 {
        word.flooredQuotient(nanosecondsPerSecond) + Int64(offset)
    }
}

/// Remembers one component of the calendar for recent days, in a direct-mapped cache. The calendar takes several divisions,
/// and most properties have the days of a few years.
private struct CalendarMemo {
    private static var placeCount: Int { 1 << 12 }

    private let component: TemporalComponent
    /// Empty until there have been as many rows as it has places.
    private var places: ContiguousArray<(day: Int64, number: Int64)> = []
    private var rowCount = 0

    init(_ component: TemporalComponent) { self.component = component }

    /// Replaces days since 1970 by their component.
    mutating func replaceDays(in cells: Vector.Cells) {
        let component = component
        rowCount += cells.count
        guard rowCount >= Self.placeCount else {
            for row in cells.rows { cells.words[row] = component.number(days: cells.words[row]) }
            return
        }
        if places.isEmpty { places += repeatElement((day: .min, number: 0), count: Self.placeCount) }
        places.withUnsafeMutableBufferPointer { places in
            for row in cells.rows {
                let day = cells.words[row]
                let place = Int(truncatingIfNeeded: day) & (Self.placeCount - 1)
                if places[place].day != day { places[place] = (day, component.number(days: day)) }
                cells.words[row] = places[place].number
            }
        }
    }
}
