internal import FileSystem

/// What a server did in the last hour, day and month. Each has the same number of moments at most, so it never grows.
package struct ActivityHistory: Sendable, Equatable {
    package enum Span: String, CaseIterable, Sendable {
        case hour, day, month

        /// Between two moments, in seconds.
        package var interval: Int64 {
            switch self {
            case .hour: 10
            case .day: 240
            case .month: 7200
            }
        }
    }

    package struct Moment: Sendable, Equatable {
        /// Seconds since 1970.
        package let time: Int64
        /// In the order of ``ActivityHistory/names``; nil for what was not known.
        package let values: [UInt64?]

        package init(time: Int64, values: [UInt64?]) {
            self.time = time
            self.values = values
        }
    }

    /// What is known of each moment. Requests and transactions are counted from a beginning on, the others are what was
    /// there.
    package static let names = [
        "node_count", "relationship_count", "request_count", "transaction_count", "memory_bytes", "store_bytes",
    ]
    package static let momentCountMaximum = 360

    private var moments: [Span: [Moment]] = [:]

    package init() {}

    /// The oldest first.
    package func moments(of span: Span) -> [Moment] { moments[span] ?? [] }

    /// Adds a moment to every span whose last one is long enough ago.
    package mutating func add(_ moment: Moment) {
        for span in Span.allCases { Self.add(moment, to: &moments[span, default: []], span.interval) }
    }

    private static func add(_ moment: Moment, to list: inout [Moment], _ interval: Int64) {
        // What lies in the future was seen before the clock was set back.
        while let last = list.last, last.time >= moment.time { list.removeLast() }
        if let last = list.last, moment.time - last.time < interval { return }
        list.append(moment)
        let oldest = moment.time - interval * Int64(momentCountMaximum)
        list.removeFirst(list.prefix { $0.time <= oldest }.count)
    }

    // MARK: Text

    private static let heading = "martlet activity 1"

    /// A line for each moment, such as `hour 1766520000 12 9 4711 - 1048576 2097152`, and the checksum of all in the last one.
    package func encode() -> [UInt8] {
        var text = Self.heading + "\n"
        for span in Span.allCases {
            for moment in moments(of: span) {
                let values = moment.values.map { value in value.map { String($0) } ?? "-" }
                text += "\(span.rawValue) \(moment.time) \(values.joined(separator: " "))\n"
            }
        }
        return Array((text + Self.lastLine(of: Array(text.utf8))).utf8)
    }

    private static func lastLine(of text: [UInt8]) -> String { "crc32c \(String(CRC32C.checksum(text), radix: 16))\n" }

    /// nil for what is damaged, or was written by another version.
    package init?(decoding bytes: [UInt8]) {
        let end = bytes.dropLast().lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        guard bytes[end...].elementsEqual(Self.lastLine(of: Array(bytes[..<end])).utf8) else { return nil }
        let lines = String(decoding: bytes[..<end], as: UTF8.self).split(separator: "\n")
        guard let first = lines.first, first == Self.heading else { return nil }
        for line in lines.dropFirst() {
            let fields = line.split(separator: " ")
            guard fields.count == Self.names.count + 2, let span = Span(rawValue: String(fields[0])),
                let time = Int64(fields[1])
            else { return nil }
            moments[span, default: []].append(Moment(time: time, values: fields[2...].map { UInt64($0) }))
        }
    }
}
