package import GraphModel
internal import Synchronization

/// The user's settings for the format of import files. A setting that is left out is worked out from the files, if they
/// show it for certain.
public struct ImportFormat: Sendable {
    /// The encoding of the files. With nil it is UTF-8, or UTF-16 if the file shows it. A byte order mark always wins.
    public var encoding: TextEncoding?
    /// The number of lines above the header that are not part of the table, 0 to 1,000,000. With nil these are the
    /// lines above a header with ids. The import fails when another header seems to be further down.
    public var skippedLineCount: Int?
    /// Texts that stand for a missing value in properties of every type. With nil these are ``defaultNullValues``, and
    /// only for types other than strings.
    public var nullValues: [String]?
    /// Whether ids are integers where the header names no `id-type`.
    public var idsAreIntegers = false
    /// The format of dates that are not written like `2024-02-29`. With nil it is inferred for each column.
    public var dateFormat: ImportDateFormat?
    /// The format of numbers that are not written like `1234.5`.
    public var numberFormat: ImportNumberFormat?
    /// Returns how many seconds the local time of a time zone is ahead of UTC, or nil for an unknown zone.
    /// `localSeconds` is the local time, in seconds since 1970-01-01T00:00. Used for columns whose header names a zone.
    public var zoneOffset: (@Sendable (_ zone: String, _ localSeconds: Int64) -> Int32?)?
    /// Reads a form of ISO 8601 that only Cypher knows, such as `2024-W09-4`, in a zone if the text has none. With it, a time
    /// that gets no zone from the header either is in UTC, as in Cypher.
    package var readTemporal: TemporalReader?
    /// These take the place of the separators of ``BulkImporter/Options``, and need not be ASCII.
    package var separator: Unicode.Scalar?
    package var arraySeparator: Unicode.Scalar?
    /// Whether `\"` is a quote within quotes, and `\\` a backslash.
    package var hasBackslashEscapes: Bool = false
    package var cleanup: FieldCleanup = FieldCleanup()
    /// Whether a first column without a name may have values. pandas writes the numbers of its rows there.
    package var dropsRowNumbers: Bool = false

    package typealias TemporalReader = @Sendable (_ text: String, _ sort: Temporal.Sort, _ zone: String) -> Temporal?

    public init() {}

    /// Texts that stand for a missing value in columns of numbers, dates and other types except strings, in any letter
    /// case.
    public static let defaultNullValues = ["null", "\\n", "n/a", "#n/a", "na", "nan", "none", "nil"]
}

/// The rules by which fields become values. All readers of an import share them.
final class ImportValueRules: Sendable {
    let nullValues: [[UInt8]]
    /// Whether the user has named the null values. They then apply to strings too.
    let hasOwnNullValues: Bool
    let dateFormat: ImportDateFormat?
    let numberFormat: ImportNumberFormat?
    let zoneOffset: (@Sendable (_ zone: String, _ localSeconds: Int64) -> Int32?)?
    let readTemporal: ImportFormat.TemporalReader?
    private let longArraySeparator: [UInt8]?
    private let hasAssumedUTC: Atomic<Bool> = Atomic(false)

    /// The rules for values in JSON, which has its own forms for numbers and null.
    static let plain = ImportValueRules(ImportFormat())

    init(_ format: ImportFormat) {
        nullValues = (format.nullValues ?? ImportFormat.defaultNullValues).map { Array($0.utf8) }
        hasOwnNullValues = format.nullValues != nil
        dateFormat = format.dateFormat
        numberFormat = format.numberFormat
        zoneOffset = format.zoneOffset
        readTemporal = format.readTemporal
        longArraySeparator = format.arraySeparator.map { Array($0.utf8) }
    }

    func noteAssumedUTC() { hasAssumedUTC.store(true, ordering: .relaxed) }

    /// Messages for the user about the values that were read so far.
    var notes: [String] {
        guard hasAssumedUTC.load(ordering: .relaxed) else { return [] }
        return [
            "times without a zone are read as UTC; a header can name another, as in at:datetime{timezone:Europe/Oslo}"
        ]
    }

    /// The elements of an array, or the labels of a field. Empty ones count.
    ///
    /// - Parameter separator: unless the format has one.
    func elements(of bytes: UnsafeBufferPointer<UInt8>, _ separator: UInt8) -> [UnsafeBufferPointer<UInt8>] {
        let first = longArraySeparator?.first ?? separator
        var elements: [UnsafeBufferPointer<UInt8>] = []
        var start = 0
        for index in bytes.indices where bytes[index] == first {
            if let longArraySeparator, !bytes[index...].starts(with: longArraySeparator) { continue }
            elements.append(UnsafeBufferPointer(rebasing: bytes[start..<index]))
            start = index + (longArraySeparator?.count ?? 1)
        }
        elements.append(UnsafeBufferPointer(rebasing: bytes[start...]))
        return elements
    }

    /// Whether this text stands for a missing value. White space around it must have been removed.
    func isNull(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        if hasOwnNullValues { return nullValues.contains { bytes.elementsEqual($0) } }
        guard bytes.count <= 4 else { return false }
        return nullValues.contains { name in
            name.count == bytes.count
                && zip(name, bytes).allSatisfy { $0 == $1 || ($0 == $1 | 0x20 && (0x41...0x5A).contains($1)) }
        }
    }
}

extension UnsafeBufferPointer where Element == UInt8 {
    /// The bytes without spaces and tabs at both ends.
    var withoutBlanks: UnsafeBufferPointer<UInt8> {
        var (start, end) = (0, count)
        while start < end, self[start] == 0x20 || self[start] == 0x09 { start += 1 }
        while end > start, self[end - 1] == 0x20 || self[end - 1] == 0x09 { end -= 1 }
        return end - start == count ? self : UnsafeBufferPointer(rebasing: self[start..<end])
    }
}

// MARK: Numbers

/// The format of numbers: the separator between thousands, and the mark before the fraction.
public struct ImportNumberFormat: Sendable, Equatable {
    let group: [UInt8]
    let point: UInt8

    /// - Parameter example: the number 1234.5 in this format: `1,234.5`, `1.234,5`, `1234,5`, `1 234,5` or `1'234.5`.
    ///   The result is nil for any other text.
    public init?(_ example: String) {
        let bytes = Array(example.utf8)
        guard bytes.count >= 6, bytes.first == 0x31, bytes.last == 0x35 else { return nil }
        let point = bytes[bytes.count - 2]
        let whole = bytes[1..<(bytes.count - 2)]
        guard point == 0x2C || point == 0x2E, whole.suffix(3).elementsEqual([0x32, 0x33, 0x34]) else { return nil }
        let group = Array(whole.dropLast(3))
        guard group.isEmpty || group == [0x2C] || group == [0x2E] || Self.plainGroups.contains(group), group != [point]
        else { return nil }
        self.init(group: group, point: point)
    }

    private init(group: [UInt8], point: UInt8) {
        self.group = group
        self.point = point
    }

    /// Separators that can only stand between thousands: a space, a no-break space or a narrow one, an apostrophe, also
    /// a typographic one.
    private static let plainGroups: [[UInt8]] = [
        [0x20], [0x27], [0xC2, 0xA0], [0xE2, 0x80, 0xAF], [0xE2, 0x80, 0x99],
    ]

    /// Converts a number in this format to the form `-1234.5`; nil when the text is no such number.
    func plain(_ text: [UInt8]) -> [UInt8]? {
        var result: [UInt8] = []
        var index = 0
        if let first = text.first, first == 0x2D || first == 0x2B {
            result.append(first)
            index = 1
        }
        let wholeStart = index
        // The number of digits since the last separator of thousands; nil before the first one.
        var groupLength: Int?
        while index < text.count {
            let byte = text[index]
            if (0x30...0x39).contains(byte) {
                result.append(byte)
                groupLength = groupLength.map { $0 + 1 }
                index += 1
            } else if !group.isEmpty, text[index...].starts(with: group) {
                guard groupLength == 3 || (groupLength == nil && (1...3).contains(index - wholeStart)) else {
                    return nil
                }
                groupLength = 0
                index += group.count
            } else {
                break
            }
        }
        guard index > wholeStart || index < text.count, groupLength == nil || groupLength == 3 else { return nil }
        if index < text.count, text[index] == point {
            result.append(0x2E)
            index += 1
        }
        let rest = text[index...]
        guard rest.allSatisfy({ (0x30...0x39).contains($0) || $0 == 0x65 || $0 == 0x45 || $0 == 0x2D || $0 == 0x2B })
        else { return nil }
        return result + rest
    }

    /// Converts a number to the form `-1234.5` if it can mean only one number: with full-width digits, or with spaces
    /// or apostrophes between thousands. nil for any other text.
    static func unambiguous(_ text: [UInt8]) -> [UInt8]? {
        var narrow: [UInt8] = []
        var index = 0
        while index < text.count {
            // U+FF0B to U+FF19 are the full-width forms of `+ , - . /` and the digits.
            if text[index] == 0xEF, index + 2 < text.count, text[index + 1] == 0xBC,
                (0x8B...0x99).contains(text[index + 2])
            {
                narrow.append(text[index + 2] - 0x60)
                index += 3
            } else {
                narrow.append(text[index])
                index += 1
            }
        }
        for group in plainGroups {
            for point: UInt8 in [0x2E, 0x2C] {
                let format = ImportNumberFormat(group: group, point: point)
                // A comma is certain to be the decimal mark only if there are separators of thousands as well.
                guard let plain = format.plain(narrow) else { continue }
                let hasGroup = plain.count < narrow.count
                if hasGroup || point == 0x2E { return plain }
            }
        }
        return nil
    }

    /// Whether the point in a number could also be a separator of thousands, which would make another number: so in
    /// `1.000`, but not in `1815.000` or `0.000`.
    static func mayBeGrouped(_ number: [UInt8]) -> Bool {
        // Numbers with an exponent have no separators of thousands.
        guard number.contains(0x2E), !number.contains(where: { $0 | 0x20 == UInt8(ascii: "e") }),
            let whole = ImportNumberFormat(group: [0x2E], point: 0x2C).plain(number)
        else { return false }
        return whole.contains { (0x31...0x39).contains($0) }
    }

    /// Advice for a user whose number has commas or points with more than one possible meaning; nil when it has none.
    static func advice(_ text: [UInt8]) -> String? {
        let marks = text.filter { $0 == 0x2C || $0 == 0x2E }
        let isNumber =
            text.contains { (0x30...0x39).contains($0) }
            && text.allSatisfy { (0x30...0x39).contains($0) || $0 == 0x2C || $0 == 0x2E || $0 == 0x2D || $0 == 0x2B }
        guard isNumber, let last = marks.last else { return nil }
        let english = ImportNumberFormat(group: [0x2C], point: 0x2E).plain(text) != nil
        let german = ImportNumberFormat(group: [0x2E], point: 0x2C).plain(text) != nil
        // No advice for a plain fraction, such as 1.5 in a column of integers, nor for text that is no number.
        if !german && (!english || !marks.contains(0x2C)) { return nil }
        if english && german {
            return
                "its \(last == 0x2C ? "comma" : "point") may stand between thousands or before a fraction: say how numbers are written, with --number-format 1,234.5 or --number-format 1.234,5"
        }
        return "say how numbers are written, as in --number-format \(english ? "1,234.5" : "1.234,5")"
    }
}
