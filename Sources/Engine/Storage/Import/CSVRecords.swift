package import GraphModel

/// Fills a buffer with the next bytes of a document. Returns their number: fewer than fit only at the end.
package typealias DocumentBytes = (UnsafeMutableRawBufferPointer) throws(GraphError) -> Int

/// The rows of a CSV document as strings, on the caller's thread. Unlike an import it guesses no separator, and skips
/// nothing but empty lines. The document may be compressed, as for an import.
package struct CSVRecords {
    private let name: String
    private var text: ImportText
    private var tokenizer: CSVTokenizer
    /// The beginning of a row that is not complete yet.
    private var rest: [UInt8] = []
    private var batch = CSVBatch(file: 0, bytes: [])
    private let hasBackslashEscapes: Bool
    private var row = 0
    private var isAtEnd = false
    private static let blockByteCount = 64 << 10
    private static let rowByteCountMaximum = 16 << 20

    /// - Parameter name: what messages call the document.
    /// - Throws: what ``next()`` throws.
    package init(
        _ bytes: @escaping DocumentBytes, name: String, separator: Unicode.Scalar, hasBackslashEscapes: Bool = false
    ) throws(GraphError) {
        let quote = UInt8(ascii: "\"")
        self.name = name
        self.hasBackslashEscapes = hasBackslashEscapes
        tokenizer = CSVTokenizer(separator: DialectRewriter.byte(of: separator), quote: quote)
        text = try ImportText(
            try ImportSource(bytes, name: name, blockByteCount: Self.blockByteCount), name: name, encoding: nil,
            quote: quote,
            rewriter: DialectRewriter(separator: separator, quote: quote, hasBackslashEscapes: hasBackslashEscapes))
    }

    /// The next row with the number of its line; nil after the last one. An empty field without quotes is null.
    ///
    /// - Throws: `.externalResource` for wrong quotes, a row of more than 16 MiB, and bytes that are no text.
    package mutating func next() throws(GraphError) -> (line: UInt64, fields: [Value])? {
        while row == batch.rowCount {
            if isAtEnd { return nil }
            try readBlock()
        }
        defer { row += 1 }
        let line = batch.lines[row]
        if let malformed = batch.malformed.first, malformed.row == row {
            let other = hasBackslashEscapes ? "" : ", or as \\\" with dbms.import.csv.legacy_quote_escaping=true"
            throw fail(line, "\(malformed.what); a quote within a field is written twice\(other)")
        }
        var fields: [Value] = []
        try batch.withBytes { bytes throws(GraphError) in
            for column in 0..<batch.fieldCount(row) {
                let field = batch.field(row, column, bytes)
                guard let text = String(validating: field.bytes, as: UTF8.self) else {
                    throw fail(line, "field \(column + 1) is not UTF-8: save the file as UTF-8")
                }
                fields.append(field.isMissing ? .null : .string(text))
            }
        }
        return (line, fields)
    }

    private mutating func readBlock() throws(GraphError) {
        guard rest.count < Self.rowByteCountMaximum else {
            throw fail(tokenizer.line, "the row has more than \(Self.rowByteCountMaximum) bytes: is a quote missing?")
        }
        // A long row is split anew with each block, so the blocks grow with it.
        var block = [UInt8](repeating: 0, count: max(Self.blockByteCount, rest.count))
        let count = try block.withUnsafeMutableBufferPointer { buffer throws(GraphError) in
            try text.read(into: UnsafeMutableRawBufferPointer(buffer))
        }
        isAtEnd = count < block.count
        rest += block[..<count]
        batch = tokenizer.rows(of: &rest, file: 0, isAtEnd: isAtEnd)
        row = 0
    }

    private func fail(_ line: UInt64, _ what: String) -> GraphError {
        GraphError(.externalResource, "\(name), line \(line): \(what)")
    }
}
