/// Splits blocks of a CSV file into rows and fields (RFC 4180: a quoted field may contain separators, doubled quotes
/// and line breaks). Lines without any value are skipped, and so is a header that is repeated further down.
struct CSVTokenizer {
    let separator: UInt8
    /// The quoting character; nil when no character has this meaning.
    let quote: UInt8?
    /// Whether spaces behind a separator belong to no field.
    let skipsBlanks: Bool
    /// The number of the next line. The first line of a file is 1.
    private(set) var line: UInt64
    /// The fields of the table's header without their quotes, once it has been read. Empty when an ordinary row may be
    /// equal to it.
    private var header: [[UInt8]]
    /// The length of the header's first field, to compare before the fields themselves.
    private var firstHeaderByteCount: UInt32
    private(set) var columnCount: Int
    private(set) var repeatedHeaderCount = 0
    /// Whether the header is still to come. It is the first row.
    private var awaitsHeader: Bool

    /// Whether to decide about an open quote at the end of a block without reading more. It applies only to a quote in
    /// the block's first row.
    var givesUpQuotes = false

    /// Whether a line of nothing but separators and spaces is a row.
    private var keepsBlankRows = false

    /// So many valid rows below an open quote show that the quote was a mistake, and that they are not part of a long
    /// text.
    private static let sureRowCount = 100

    /// An error in the quotes of a row.
    private struct Problem {
        let what: String
        /// Whether the field has no closing quote in the bytes that were read.
        let isOpen: Bool
        /// Where the quoted field begins, and how many lines of the row end before it.
        let opening: Int
        let lineCount: UInt64
    }

    /// For files that are no tables. Each line becomes a row with one field, unless it contains the separator.
    init(lineSeparator separator: UInt8) {
        self.separator = separator
        (quote, skipsBlanks, line, columnCount, awaitsHeader) = (nil, false, 1, 0, false)
        (header, firstHeaderByteCount) = ([], .max)
    }

    /// For a table in which every line is a row unless it is empty.
    init(separator: UInt8, quote: UInt8) {
        self.separator = separator
        self.quote = quote
        (skipsBlanks, line, columnCount, awaitsHeader) = (false, 1, 0, false)
        (header, firstHeaderByteCount) = ([], .max)
        keepsBlankRows = true
    }

    /// - Parameter table: the tokenizer of the table's first file when this is a later file of the same table.
    init(_ dialect: CSVDialect, quote: UInt8?, after table: CSVTokenizer?) {
        separator = dialect.separator
        self.quote = quote
        skipsBlanks = dialect.skipsBlanks
        line = UInt64(dialect.skippedLineCount) + 1
        header = table?.header ?? []
        firstHeaderByteCount = table?.firstHeaderByteCount ?? .max
        columnCount = table?.columnCount ?? 0
        awaitsHeader = table == nil
        // The dialect has skipped the repeated header together with the lines above the rows.
        if table != nil, dialect.header != nil { repeatedHeaderCount = 1 }
    }

    /// Finds the rows in `bytes` and moves them into a batch. An incomplete row at the end stays in `bytes`, to be
    /// completed by the next block. At the end of the file nothing stays.
    mutating func rows(of bytes: inout [UInt8], file: Int, isAtEnd: Bool) -> CSVBatch {
        var batch = CSVBatch(file: file, bytes: [])
        batch.fields.reserveCapacity(min(bytes.count / 4, 1 << 18))
        batch.lines.reserveCapacity(min(bytes.count / 16, 1 << 16))
        batch.rowFields.reserveCapacity(min(bytes.count / 16, 1 << 16))
        var escaped: [Int] = []
        var consumed = 0
        bytes.withUnsafeMutableBufferPointer { buffer in
            var (index, plainStart) = (0, 0)
            while index < buffer.count {
                if index >= plainStart, !awaitsHeader, !skipsBlanks {
                    let plain = PlainRows(
                        separator: separator, quote: quote, headerStart: (firstHeaderByteCount, header.first?.first))
                    let (count, end) = plain.split(UnsafeBufferPointer(buffer), from: index, into: &batch)
                    batch.lines += line..<line + UInt64(count)
                    (line, index) = (line + UInt64(count), end)
                    // Where most rows have quotes, it is not tried for each.
                    if count < 4 { plainStart = index + 4096 }
                    continue
                }
                let firstField = batch.fields.count
                var lines: UInt64 = 1
                var problem: Problem?
                if !escaped.isEmpty { escaped.removeAll(keepingCapacity: true) }
                guard
                    var end = row(
                        UnsafeBufferPointer(buffer), from: index, isAtEnd, &batch.fields, &escaped, &lines, &problem)
                else {
                    batch.fields.removeSubrange(firstField...)
                    break
                }
                if let problem {
                    guard
                        let lost = resume(after: problem, UnsafeBufferPointer(buffer), isAtEnd, &end, &lines)
                    else {
                        batch.fields.removeSubrange(firstField...)
                        break
                    }
                    batch.fields.removeSubrange(firstField...)
                    let what = lost == 0 ? problem.what : "\(problem.what): \(lost) more lines are lost with it"
                    batch.malformed.append(.init(row: batch.lines.count, what: what, lostLineCount: lost))
                    batch.lines.append(line + problem.lineCount)
                    batch.rowFields.append(UInt32(batch.fields.count))
                } else if isNoRow(batch.fields, firstField, UnsafeBufferPointer(buffer)) {
                    batch.fields.removeSubrange(firstField...)
                } else {
                    for field in escaped { unescape(&batch.fields[field], buffer) }
                    batch.lines.append(line)
                    batch.rowFields.append(UInt32(batch.fields.count))
                }
                line += lines
                index = end
            }
            consumed = index
        }
        let rest = Array(bytes[consumed...])
        batch.bytes = bytes
        bytes = rest
        return batch
    }

    /// Whether the row has no value, or repeats the header. Remembers the first row as the header.
    @inline(__always)
    private mutating func isNoRow(
        _ fields: ContiguousArray<(start: UInt32, end: UInt32)>, _ firstField: Int, _ bytes: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        let (fieldStart, fieldEnd) = fields[firstField]
        if fieldStart == fieldEnd || bytes[Int(fieldStart)] <= 0x20, isBlank(fields[firstField...], bytes) {
            return !keepsBlankRows || fieldStart == fieldEnd && fields.count == firstField + 1
        }
        if (fieldEnd & ~CSVBatch.quoted) - fieldStart != firstHeaderByteCount {
            if awaitsHeader { recordHeader(fields[firstField...], bytes) }
            return false
        }
        guard isHeader(fields[firstField...], bytes) else { return false }
        repeatedHeaderCount += 1
        return true
    }

    private mutating func recordHeader(
        _ fields: ArraySlice<(start: UInt32, end: UInt32)>, _ bytes: UnsafeBufferPointer<UInt8>
    ) {
        columnCount = fields.count
        awaitsHeader = false
        let names = fields.map { Array(bytes[Int($0.start)..<Int($0.end & ~CSVBatch.quoted)]) }
        // A list of words may contain its own heading.
        guard names.count > 1 || names[0].contains(UInt8(ascii: ":")) else { return }
        header = names
        firstHeaderByteCount = UInt32(names[0].count)
    }

    /// Whether the row has the same fields as the header, with or without quotes.
    private func isHeader(
        _ fields: ArraySlice<(start: UInt32, end: UInt32)>, _ bytes: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        guard fields.count == header.count else { return false }
        for (field, name) in zip(fields, header) {
            guard bytes[Int(field.start)..<Int(field.end & ~CSVBatch.quoted)].elementsEqual(name) else { return false }
        }
        return true
    }

    private func isBlank(
        _ fields: ArraySlice<(start: UInt32, end: UInt32)>, _ bytes: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        for (start, end) in fields {
            if end & CSVBatch.quoted != 0 { return false }
            for index in start..<end where bytes[Int(index)] > 0x20 { return false }
        }
        return true
    }

    /// Decides where to go on after a row with wrong quotes. When the lines below the opening quote are certainly rows
    /// of their own, reading goes on there. Otherwise it goes on behind everything that the quoted field took in.
    ///
    /// - Returns: how many lines of other rows are lost; nil when more of the file must be read to decide.
    private func resume(
        after problem: Problem, _ bytes: UnsafeBufferPointer<UInt8>, _ isAtEnd: Bool, _ end: inout Int,
        _ lines: inout UInt64
    ) -> Int? {
        let goesOn = problem.isOpen && !isAtEnd
        guard let lineEnd = bytes[problem.opening..<end].firstIndex(of: 0x0A), lineEnd + 1 < end else {
            return goesOn ? nil : 0
        }
        if columnCount > 1 {
            // A line of a long text may have as many fields as a row by chance, and its quote may be closed further
            // down.
            let wantedRowCount = goesOn ? Self.sureRowCount : 1
            var rowCount = 0
            var start = lineEnd + 1
            while rowCount < wantedRowCount {
                var fields: ContiguousArray<(start: UInt32, end: UInt32)> = []
                var escaped: [Int] = []
                var lineCount: UInt64 = 1
                var next: Problem?
                guard let rowEnd = row(bytes, from: start, isAtEnd, &fields, &escaped, &lineCount, &next)
                else { return nil }
                guard next == nil, fields.count == columnCount else { break }
                rowCount += 1
                start = rowEnd
            }
            if rowCount == wantedRowCount {
                end = lineEnd + 1
                lines = problem.lineCount + 1
                return 0
            }
        }
        return goesOn ? nil : bytes[lineEnd + 1..<end].split(separator: 0x0A).count
    }

    /// Finds the fields of one row and returns where the next row begins. Returns nil when the row is not complete yet.
    @inline(__always)
    private func row(
        _ bytes: UnsafeBufferPointer<UInt8>, from start: Int, _ isAtEnd: Bool,
        _ fields: inout ContiguousArray<(start: UInt32, end: UInt32)>, _ escaped: inout [Int], _ lines: inout UInt64,
        _ problem: inout Problem?
    ) -> Int? {
        let newline = UInt8(ascii: "\n")
        var index = start
        while true {
            if skipsBlanks { while index < bytes.count, bytes[index] == 0x20 { index += 1 } }
            var fieldStart = index
            var fieldEnd: Int
            var mark: UInt32 = 0
            if let quote, index < bytes.count, bytes[index] == quote {
                let linesBefore = lines - 1
                mark = CSVBatch.quoted
                index += 1
                fieldStart = index
                var hasDoubled = false
                while true {
                    guard index < bytes.count else {
                        if !isAtEnd, !givesUpQuotes || start > 0 { return nil }
                        problem = Problem(
                            what: problem?.what ?? "the closing quote is missing", isOpen: true,
                            opening: problem?.opening ?? fieldStart, lineCount: problem?.lineCount ?? linesBefore)
                        return index
                    }
                    let byte = bytes[index]
                    if byte == quote {
                        if index + 1 >= bytes.count && !isAtEnd { return nil }
                        guard index + 1 < bytes.count, bytes[index + 1] == quote else { break }
                        hasDoubled = true
                        index += 1
                    } else if byte == newline {
                        lines += 1
                    }
                    index += 1
                }
                fieldEnd = min(index, bytes.count)
                if hasDoubled { escaped.append(fields.count) }
                index = min(index + 1, bytes.count)
                let tail = index
                while index < bytes.count, bytes[index] != separator, bytes[index] != newline { index += 1 }
                if index >= bytes.count && !isAtEnd { return nil }
                if index > tail, !bytes[tail..<index].allSatisfy({ $0 == 0x20 || $0 == 0x0D }) {
                    problem =
                        problem
                        ?? Problem(
                            what: "there is text after a closing quote", isOpen: false, opening: fieldStart,
                            lineCount: linesBefore)
                }
            } else {
                while index < bytes.count, bytes[index] != separator, bytes[index] != newline { index += 1 }
                if index >= bytes.count && !isAtEnd { return nil }
                fieldEnd = index
                let isLast = index >= bytes.count || bytes[index] == newline
                if isLast, fieldEnd > fieldStart, bytes[fieldEnd - 1] == UInt8(ascii: "\r") { fieldEnd -= 1 }
            }
            fields.append((UInt32(fieldStart), UInt32(fieldEnd) | mark))
            if index >= bytes.count { return index }
            index += 1
            if bytes[index - 1] == newline { return index }
        }
    }

    /// Replaces each doubled quote by a single one, in place.
    private func unescape(_ field: inout (start: UInt32, end: UInt32), _ bytes: UnsafeMutableBufferPointer<UInt8>) {
        let end = Int(field.end & ~CSVBatch.quoted)
        var target = Int(field.start)
        var source = target
        while source < end {
            bytes[target] = bytes[source]
            if bytes[source] == quote { source += 1 }
            source += 1
            target += 1
        }
        field.end = UInt32(target) | CSVBatch.quoted
    }
}
