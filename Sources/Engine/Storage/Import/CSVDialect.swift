internal import GraphModel

/// The layout of a table in its file: which line is the header, and which character separates the fields. Where the
/// user does not say it, it is worked out from the beginning of the file.
struct CSVDialect: Sendable {
    private(set) var separator: UInt8
    /// Whether spaces behind a separator belong to no field. This is so when the header has a space behind each
    /// separator.
    private(set) var skipsBlanks = false
    /// How many lines come before the header or the first row, and how many bytes these have.
    private(set) var skippedLineCount = 0
    private(set) var skippedByteCount = 0
    /// How many lines were taken for a title without the user's word.
    private var titleLineCount = 0
    /// Messages for the user about an unusual layout.
    private(set) var notes: [String] = []
    /// The header at the beginning of the file; nil when there is none, or when it goes on in the next line.
    private(set) var header: Header?

    /// The user's settings for the layout.
    struct Wishes: Sendable {
        let separator: UInt8
        /// Whether to use ``separator`` even when the header makes more sense with another one.
        let separatorIsGiven: Bool
        let quote: UInt8?
        var skippedLineCount: Int
        /// Whether the user did not say which line is the header.
        var guessesHeader: Bool
        let rewriter: DialectRewriter?
        let cleanup: FieldCleanup
    }

    private struct Line {
        let bytes: ArraySlice<UInt8>
        /// The offset where the next line begins.
        let end: Int
    }

    /// The largest number of lines that a user can skip above a header.
    private static let skippedLineCountMaximum = 1_000_000
    /// How many lines are searched for a header.
    private static let lineCountMaximum = 50
    private static let separators: [(byte: UInt8, name: String)] = [
        (UInt8(ascii: ","), "commas"), (UInt8(ascii: ";"), "semicolons"), (0x09, "tabs"),
        (UInt8(ascii: "|"), "vertical bars"),
    ]

    /// The layout of a later file of a table. Its rows continue the table; it may repeat the header or have none.
    ///
    /// - Parameter first: the path of the table's first file, for messages.
    /// - Throws: `.argumentError` when the file has a header with other columns than the first file, or in another
    ///   order.
    init(
        partOf table: CSVDialect, first: String, _ head: ArraySlice<UInt8>, _ wishes: Wishes, path: String
    ) throws(GraphError) {
        (separator, skipsBlanks) = (table.separator, table.skipsBlanks)
        let lines = Self.lines(head, wishes.skippedLineCount + Self.lineCountMaximum)
        var other: Int?
        // The lines above the first file's header may be missing in this one.
        for start in wishes.skippedLineCount > 0 ? [wishes.skippedLineCount, 0] : [0, table.titleLineCount] {
            var number = start
            var possible = [table.separator]
            if !wishes.separatorIsGiven { possible += Self.separators.map { $0.byte } }
            if number < lines.count, let named = Self.namedSeparator(lines[number].bytes) {
                if !wishes.separatorIsGiven { possible.insert(named, at: 0) }
                number += 1
            }
            while number < lines.count, Self.isBlank(lines[number].bytes, table.separator) { number += 1 }
            guard number < lines.count else { continue }
            let line = lines[number].bytes
            for byte in possible {
                guard let header = Header(line, byte, wishes.quote) else { continue }
                if let expected = table.header, header.columns == expected.columns, expected.isSure {
                    (separator, self.header) = (byte, header)
                    skipsBlanks = header.columns.count > 1 && Self.hasBlanks(line, behindEach: byte, wishes.quote)
                    skip(number + 1, lines, head)
                    if start > 0, wishes.guessesHeader { noteTitle(number, path) }
                    if byte != table.separator { noteSeparator(path) }
                    return
                }
                if let expected = table.header, header.isOther(than: expected) { other = other ?? number }
            }
        }
        if let other, let expected = table.header, wishes.guessesHeader || wishes.skippedLineCount > 0 {
            throw GraphError(
                .argumentError,
                "\(path):\(other + 1): the header is \"\(Self.text(lines[other].bytes))\", that of \(first) is \"\(expected.text)\": files that go together have the same columns in one order. Name this one by itself, or say with --skip-rows 0 that the line is a row"
            )
        }
        if let first = lines.first, let named = Self.namedSeparator(first.bytes) {
            if !wishes.separatorIsGiven { separator = named }
            skip(1, lines, head)
        }
    }

    /// The layout of the first file of a table. It begins with the header, or has other lines above it.
    ///
    /// - Throws: `.argumentError` when a line further down looks more like the header, and has no ids. The message names it.
    init(_ head: ArraySlice<UInt8>, _ wishes: Wishes, path: String) throws(GraphError) {
        separator = wishes.separator
        guard (0...Self.skippedLineCountMaximum).contains(wishes.skippedLineCount) else {
            throw GraphError(
                .configuration, "--skip-rows \(wishes.skippedLineCount): expected 0 to \(Self.skippedLineCountMaximum)")
        }
        var lines = Self.lines(head, wishes.skippedLineCount + Self.lineCountMaximum)
        guard lines.count >= wishes.skippedLineCount else {
            throw GraphError(
                .configuration,
                "--skip-rows \(wishes.skippedLineCount): \(path) has \(lines.count) lines, or such long ones that this cannot be the header"
            )
        }
        skip(wishes.skippedLineCount, lines, head)
        lines.removeFirst(wishes.skippedLineCount)
        var named: UInt8?
        if let first = lines.first, let separator = Self.namedSeparator(first.bytes) {
            named = separator
            skip(1, lines, head)
            lines.removeFirst()
        }
        while let first = lines.first, Self.isBlank(first.bytes, wishes.separator) {
            skip(1, lines, head)
            lines.removeFirst()
        }
        guard let header = lines.first else { return }
        if !wishes.separatorIsGiven {
            separator = named ?? Self.separator(of: header.bytes, wishes)
            if separator != wishes.separator { noteSeparator(path) }
        }
        let fields = Self.fields(header.bytes, separator, wishes.quote)
        skipsBlanks = fields.count > 1 && Self.hasBlanks(header.bytes, behindEach: separator, wishes.quote)
        self.header = Header(header.bytes, separator, wishes.quote)
        if wishes.guessesHeader, let line = Self.likelierHeader(lines, fields, separator, wishes) {
            let number = skippedLineCount + line + 1
            var below = wishes
            (below.skippedLineCount, below.guessesHeader) = (number - 1, false)
            if let table = try? CSVDialect(head, below, path: path), table.header?.roles.isEmpty == false,
                !Self.mayBeRow(lines[...line].map { Self.fields($0.bytes, table.separator, wishes.quote) })
            {
                self = table
                noteTitle(number - 1, path)
                return
            }
            throw GraphError(
                .argumentError,
                "\(path):\(skippedLineCount + 1): this line is taken for the header, but line \(number) looks like it: leave out what is above, with --skip-rows \(number - 1), or say with --skip-rows 0 that this is the header"
            )
        }
    }

    /// Whether the last of some lines may also be a row with a value like `a:ID`, because those above make a full table.
    private static func mayBeRow(_ lines: [[String]]) -> Bool {
        guard let first = lines.first, let last = lines.last, areColumns(first), !first.contains("") else {
            return false
        }
        return lines.allSatisfy { $0.count == last.count } && !haveRole([last[0]])
            && last.count { $0.contains(":") } == 1
    }

    private mutating func noteTitle(_ count: Int, _ path: String) {
        titleLineCount = count
        notes.append("\(path): the header is in line \(count + 1); what is above it is left out")
    }

    private mutating func noteSeparator(_ path: String) {
        let byte = separator
        let name =
            Self.separators.first { $0.byte == byte }?.name
            ?? "the character U+\(String(byte, radix: 16, uppercase: true))"
        notes.append("\(path): \(name) separate the fields")
    }

    private mutating func skip(_ count: Int, _ lines: [Line], _ head: ArraySlice<UInt8>) {
        if count == 0 { return }
        skippedLineCount += count
        skippedByteCount = lines[count - 1].end - head.startIndex
    }

    /// The first lines of a text. The last one may be cut off.
    private static func lines(_ text: ArraySlice<UInt8>, _ countMaximum: Int) -> [Line] {
        var lines: [Line] = []
        var start = text.startIndex
        while start < text.endIndex, lines.count < countMaximum {
            let end = text[start...].firstIndex(of: 0x0A) ?? text.endIndex
            let next = min(end + 1, text.endIndex)
            lines.append(Line(bytes: text[start..<end], end: next))
            start = next
        }
        return lines
    }

    /// The line without the `\r` of a Windows line end.
    private static func content(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        line.last == 0x0D ? line.dropLast() : line
    }

    /// The line as text for messages, at most 200 bytes of it.
    fileprivate static func text(_ line: ArraySlice<UInt8>) -> String {
        String(decoding: content(line).prefix(200), as: UTF8.self)
    }

    /// Whether the line has only separators and white space.
    private static func isBlank(_ line: ArraySlice<UInt8>, _ separator: UInt8) -> Bool {
        line.allSatisfy { $0 <= 0x20 || $0 == separator || $0 == UInt8(ascii: ";") }
    }

    /// The separator that a first line such as `sep=;` names. Spreadsheets write and read such lines.
    private static func namedSeparator(_ line: ArraySlice<UInt8>) -> UInt8? {
        let text = content(line).filter { $0 != UInt8(ascii: "\"") }
        guard text.count == 5, String(decoding: text.prefix(4), as: UTF8.self).lowercased() == "sep=" else {
            return nil
        }
        return text[4]
    }

    // MARK: The header

    /// The fields of a line, without their quotes.
    fileprivate static func fields(_ line: ArraySlice<UInt8>, _ separator: UInt8, _ quote: UInt8?) -> [String] {
        var fields: [String] = []
        var field: [UInt8] = []
        var isQuoted = false
        for byte in content(line) {
            if byte == quote {
                isQuoted.toggle()
            } else if byte == separator, !isQuoted {
                fields.append(String(decoding: field, as: UTF8.self))
                field = []
            } else {
                field.append(byte)
            }
        }
        return fields + [String(decoding: field, as: UTF8.self)]
    }

    /// Whether every separator of a line has a space behind it.
    private static func hasBlanks(_ line: ArraySlice<UInt8>, behindEach separator: UInt8, _ quote: UInt8?) -> Bool {
        var isQuoted = false
        var isBehind = false
        for byte in line {
            if isBehind, byte != 0x20 { return false }
            isBehind = false
            if byte == quote { isQuoted.toggle() } else if byte == separator, !isQuoted { isBehind = true }
        }
        return !isBehind && separator != 0x20
    }

    fileprivate static func column(_ field: String) -> ImportColumn? {
        do throws(GraphError) { return try ImportColumn(field, path: "") } catch { return nil }
    }

    /// Whether all these fields can be columns of a header.
    private static func areColumns(_ fields: [String]) -> Bool { fields.allSatisfy { column($0) != nil } }

    /// Whether one of these fields has a role that only headers have, such as `:ID`.
    ///
    /// - Parameter inCapitals: whether the role must be written in capitals, because `rdf:type` may be a value.
    private static func haveRole(_ fields: [String], inCapitals: Bool = false) -> Bool {
        fields.contains { field -> Bool in
            guard let name = column(field)?.role.name else { return false }
            return !inCapitals || field.filter { $0 != " " }.contains(name)
        }
    }

    /// The separator with which the line makes sense as a header. The usual one is preferred.
    private static func separator(of header: ArraySlice<UInt8>, _ wishes: Wishes) -> UInt8 {
        let usual = fields(header, wishes.separator, wishes.quote)
        if usual.count > 1, areColumns(usual) { return wishes.separator }
        var best = (byte: wishes.separator, count: 1)
        var longest = best
        for (byte, _) in separators where byte != wishes.separator && byte != wishes.quote {
            let fields = fields(header, byte, wishes.quote)
            if fields.count > best.count, areColumns(fields) { best = (byte, fields.count) }
            if fields.count > longest.count { longest = (byte, fields.count) }
        }
        if best.count > 1 { return best.byte }
        // The line is a valid header with no separator, so one of its columns is wrong. The separator with the most
        // fields leads to a message about that column, not about the whole line.
        return usual.count == 1 ? longest.byte : wishes.separator
    }

    /// The index of a later line that looks more like a header than the first line; nil when there is none.
    private static func likelierHeader(_ lines: [Line], _ header: [String], _ separator: UInt8, _ wishes: Wishes)
        -> Int?
    {
        if haveRole(header), areColumns(header) || haveRole(header, inCapitals: true) { return nil }
        let possible = wishes.separatorIsGiven ? [separator] : separators.map { $0.byte }
        for (number, line) in lines.enumerated().dropFirst() {
            for byte in possible {
                let fields = fields(line.bytes, byte, wishes.quote)
                if haveRole(fields, inCapitals: true), areColumns(fields) { return number }
            }
        }
        // A table without `:ID` may have a title above it. A title has one field, or names for less than half of the
        // columns, and the lines below it have several fields each.
        let named = header.count { !$0.withoutBlanks.isEmpty }
        guard named * 2 < header.count || header.count == 1 else { return nil }
        let below = lines.enumerated().dropFirst().filter { !isBlank($0.element.bytes, separator) }.prefix(3)
        for byte in possible {
            let rows = below.map { fields($0.element.bytes, byte, wishes.quote) }
            // Plain text and arrays may contain the other separators, so these must occur more often.
            let least = byte == separator ? 2 : header[0].contains(":") ? Int.max : 3
            guard rows.count >= 2, let first = rows.first, first.count >= least,
                first.allSatisfy({ !$0.withoutBlanks.isEmpty })
            else { continue }
            if rows.allSatisfy({ $0.count == first.count }), areColumns(first) { return below.first?.offset }
        }
        return nil
    }
}

extension CSVDialect {
    /// A line that can be a header.
    struct Header: Sendable {
        /// A text for each column that differs when the columns do, as bytes, because the store compares names so. A
        /// separator at the end of the line makes no column.
        let columns: [[UInt8]]
        /// Which of `:ID`, `:START_ID` and `:END_ID` the line has, written in capitals. They show whether a file has
        /// nodes or relationships.
        fileprivate let roles: [String]
        let text: String

        /// Whether an equal line further down must be a repeated header. A list of words may contain its own heading.
        var isSure: Bool { columns.count > 1 || text.contains(":") }

        /// nil when a field cannot be a column, and when the line ends within quotes.
        fileprivate init?(_ line: ArraySlice<UInt8>, _ separator: UInt8, _ quote: UInt8?) {
            if let quote, line.count(where: { $0 == quote }) % 2 != 0 { return nil }
            var columns: [[UInt8]] = []
            var roles: [String] = []
            for field in CSVDialect.fields(line, separator, quote) {
                guard let column = CSVDialect.column(field) else { return nil }
                let zone = String(describing: column.defaults?.zone)
                let system = column.defaults?.system ?? ""
                columns.append(
                    column.isNameless
                        ? [] : Array("\(column.name)\n\(column.role) \(column.typeName) \(zone) \(system)".utf8))
                switch column.role {
                case .id, .startID, .endID:
                    if let name = column.role.name, field.filter({ $0 != " " }).contains(name) { roles.append(name) }
                case .label, .type, .ignore, .property: break
                }
            }
            while columns.count > 1, columns.last?.isEmpty == true { columns.removeLast() }
            self.columns = columns
            self.roles = roles.sorted()
            text = CSVDialect.text(line)
        }

        /// Whether this is a header too, but a different one: the same columns in another order, or other columns for
        /// the same kind of rows.
        func isOther(than header: Header) -> Bool {
            if columns == header.columns { return false }
            let hasAll = columns.count == header.columns.count && Set(columns) == Set(header.columns)
            return (hasAll && columns.count > 1) || (!roles.isEmpty && roles == header.roles)
        }
    }
}

extension ImportColumn.Role {
    /// The role as headers write it; nil for properties and columns that are ignored.
    fileprivate var name: String? {
        switch self {
        case .id: ":ID"
        case .startID: ":START_ID"
        case .endID: ":END_ID"
        case .label: ":LABEL"
        case .type: ":TYPE"
        case .ignore, .property: nil
        }
    }
}
