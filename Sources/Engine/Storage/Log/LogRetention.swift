/// How much of the transaction log is kept for slaves and incremental backups, beyond what recovery needs. The cases
/// are the forms of the setting `keep_logical_logs` (manual, 21.5).
///
/// Whole files are removed, the oldest first. Three kinds of files always stay: those that recovery needs, those that a
/// running copy of the store has pinned, and the latest one with an entry.
public enum LogRetention: Sendable, Equatable {
    /// Keeps everything.
    case all
    /// Keeps nothing beyond what recovery needs.
    case none
    /// Keeps at most this many files.
    case files(Int)
    /// Keeps at most this many bytes in files that recovery does not need.
    case bytes(UInt64)
    /// Keeps at least this many of the latest transactions.
    case transactions(UInt64)
    /// Keeps all entries of the last milliseconds. Their age is worked out from the time that the master wrote into
    /// them.
    case age(UInt64)

    /// The texts that ``init(_:)`` accepts, for messages.
    public static let allowed =
        "true, false, or a number and a unit: \"10 files\", \"300M size\", \"500k txs\", \"12 hours\", \"7 days\""

    /// Reads the text of a setting; nil when it has none of the allowed forms.
    public init?(_ text: String) {
        let words = text.lowercased().split(whereSeparator: \.isWhitespace)
        if words.count == 1 {
            switch words[0] {
            case "true": self = .all
            case "false": self = .none
            default: return nil
            }
            return
        }
        guard words.count == 2, let unit = words[0].last else { return nil }
        let factors: [Character: UInt64] = ["k": 1000, "m": 1_000_000, "g": 1_000_000_000]
        let isSize = words[1] == "size"
        let binary: [Character: UInt64] = ["k": 1 << 10, "m": 1 << 20, "g": 1 << 30]
        let factor = (isSize ? binary : factors)[unit]
        guard let number = UInt64(factor == nil ? words[0] : words[0].dropLast()), number > 0 else { return nil }
        let (amount, overflow) = number.multipliedReportingOverflow(by: factor ?? 1)
        guard !overflow, amount < 1 << 53 else { return nil }
        switch words[1] {
        case "files" where amount < 1 << 31: self = .files(Int(amount))
        case "size": self = .bytes(amount)
        case "txs": self = .transactions(amount)
        case "hours" where amount < 1 << 31: self = .age(amount * 3_600_000)
        case "days" where amount < 1 << 31: self = .age(amount * 86_400_000)
        default: return nil
        }
    }
}
