package import GraphModel

extension Temporal {
    /// The value without its zone as one number: days, or nanoseconds in UTC. nil for durations, and for date-times outside
    /// the years 1678 to 2261.
    var word: Int64? {
        switch self {
        case .date(let days): days
        case .localTime(let nanoseconds): nanoseconds
        case .time(let nanoseconds, let offset): Self.instant(nanoseconds, offset)
        case .localDateTime(let seconds, let nanoseconds), .dateTime(let seconds, let nanoseconds, _, _):
            seconds.magnitude < 9_223_372_036 ? seconds * 1_000_000_000 + Int64(nanoseconds) : nil
        case .duration: nil
        }
    }

    /// An abbreviated key: of two values of one sort, the one with the lower key is less. Equal keys decide nothing.
    package var orderKey: Int64 {
        switch self {
        case .localDateTime(let seconds, _), .dateTime(let seconds, _, _, _): word ?? (seconds < 0 ? .min : .max)
        default: word ?? 0
        }
    }

    /// The inverse of ``word``.
    init(_ kind: ColumnKind, word: Int64, zone: StoredZone) {
        var (seconds, nanoseconds) = word.quotientAndRemainder(dividingBy: 1_000_000_000)
        if nanoseconds < 0 { (seconds, nanoseconds) = (seconds - 1, nanoseconds + 1_000_000_000) }
        self =
            switch kind {
            case .date: .date(days: word)
            case .localTime: .localTime(nanoseconds: word)
            case .time: .time(nanoseconds: word &+ Int64(zone.offset) * 1_000_000_000, offsetSeconds: zone.offset)
            case .localDateTime: .localDateTime(seconds: seconds, nanoseconds: Int32(nanoseconds))
            default:
                .dateTime(
                    seconds: seconds, nanoseconds: Int32(nanoseconds), offsetSeconds: zone.offset, zone: zone.name)
            }
    }
}

/// Offset and zone of a time or date-time. A column stores each once: `Int32` offset, `UInt8` length, name.
struct StoredZone: Hashable {
    private(set) var offset: Int32 = 0
    private(set) var name: String?

    init() {}

    init(of temporal: Temporal) {
        switch temporal {
        case .time(_, let offset): self.offset = offset
        case .dateTime(_, _, let offset, let name): (self.offset, self.name) = (offset, name)
        default: break
        }
    }

    /// UTC where the bytes are too few.
    init(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count >= 5 else { return }
        offset = bytes.loadUnaligned(as: Int32.self)
        if bytes[4] > 0 { name = String(decoding: bytes[5...].prefix(Int(bytes[4])), as: UTF8.self) }
    }

    var bytes: [UInt8] {
        let nameBytes: [UInt8] = Array((name ?? "").utf8)
        return withUnsafeBytes(of: offset, Array.init) + [UInt8(nameBytes.count)] + nameBytes
    }
}
