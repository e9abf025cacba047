internal import GraphModel

/// Writes a duration by the letters of a date pattern. Years, days and hours are totals; months, minutes and seconds are
/// what is left beside the next larger unit. Letters without a meaning stay as they are.
struct DurationFormat {
    private let months: Int64
    private let days: Int64
    private let seconds: Int64
    private let nanoseconds: Int32

    /// Nil for dates and times.
    init?(_ temporal: Temporal) {
        guard case .duration(let months, let days, let seconds, let nanoseconds) = temporal else { return nil }
        self.months = months
        self.days = days
        self.seconds = seconds
        self.nanoseconds = nanoseconds
    }

    func text(_ pattern: String) -> String {
        var text = ""
        // Every second piece is in quotes.
        for (index, piece) in pattern.parts(separatedBy: "'", omittingEmpty: false).enumerated() {
            guard index.isMultiple(of: 2) else {
                text += piece
                continue
            }
            var rest = piece.unicodeScalars[...]
            while let letter = rest.first {
                let run = rest.prefix { $0 == letter }
                rest = rest[run.endIndex...]
                text += field(letter, width: run.count) ?? String(run)
            }
        }
        return text
    }

    private func field(_ letter: Unicode.Scalar, width: Int) -> String? {
        var fraction = String(nanoseconds).padded(to: 9, with: "0")
        switch letter {
        case "S", "n": return String(fraction.prefix(width))
        // The fraction of ISO 8601: without trailing zeros, and nothing for whole seconds.
        case "I":
            while fraction.last == "0" { fraction.removeLast() }
            return fraction.isEmpty ? "" : "." + fraction
        default:
            guard let number = number(letter) else { return nil }
            let sign = number < 0 ? "-" : ""
            return sign + String(number.magnitude).padded(to: width - sign.count, with: "0")
        }
    }

    private func number(_ letter: Unicode.Scalar) -> Int128? {
        let totalNanoseconds = Int128(seconds) * 1_000_000_000 + Int128(nanoseconds)
        switch letter {
        case "y", "Y", "u": return Int128(months / 12)
        case "Q", "q": return Int128(months / 3 % 4)
        case "M", "L": return Int128(months % 12)
        case "w", "W": return Int128(days / 7)
        case "d", "D": return Int128(days)
        case "H", "h", "K", "k": return Int128(seconds / 3600)
        case "m": return Int128(seconds / 60 % 60)
        case "s": return Int128(seconds % 60)
        case "A": return totalNanoseconds / 1_000_000
        case "N": return totalNanoseconds
        default: return nil
        }
    }
}
