package import GraphModel

/// Reads headers and values that are strings already, by the rules of an import. It is for callers that load a table row by row.
package struct ImportTextReader {
    private let rules: ImportValueRules
    private let arraySeparator: UInt8

    /// - Parameter zoneOffset: the offset that a zone of this name has at a local time; nil for an unknown zone.
    package init(
        arraySeparator: UInt8, zoneOffset: @escaping @Sendable (_ zone: String, _ localSeconds: Int64) -> Int32?
    ) {
        var format = ImportFormat()
        format.zoneOffset = zoneOffset
        rules = ImportValueRules(format)
        self.arraySeparator = arraySeparator
    }

    /// - Parameter file: what messages call the table.
    /// - Throws: `.argumentError` for an unknown type or zone.
    package func column(_ header: String, idsAreIntegers: Bool = false, file: String) throws(GraphError) -> ImportColumn
    {
        try ImportColumn(header, idsAreIntegers: idsAreIntegers, path: file)
    }

    /// The value of a text as if it stood in quotes; nil for an empty text that is no string and no array.
    package func value(of text: String, in column: ImportColumn) throws(BadField) -> Value? {
        try Array(text.utf8).withUnsafeBufferPointer { bytes throws(BadField) in
            try column.value(CSVField(bytes: bytes, isQuoted: true), arraySeparator: arraySeparator, rules)
        }
    }
}
