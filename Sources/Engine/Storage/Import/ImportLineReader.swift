package import FileSystem
package import GraphModel

/// Reads text files line by line, leaving out empty lines. The files may be compressed with gzip, and `-` is standard
/// input.
package final class ImportLineReader {
    package struct Line: Sendable {
        /// The index of the file.
        package let file: Int
        /// The number of the line in its file. The first is 1.
        package let number: UInt64
        package var bytes: [UInt8]

        package init(file: Int, number: UInt64, bytes: [UInt8]) {
            (self.file, self.number, self.bytes) = (file, number, bytes)
        }
    }

    /// The size of all files on disk, in bytes. Standard input counts as 0.
    package let byteCount: UInt64
    /// How many of these bytes have been read.
    package private(set) var consumedByteCount: UInt64 = 0
    private let reader: ImportReader

    /// - Parameter encoding: the encoding of the files. With nil it is worked out from each file.
    /// - Throws: `.argumentError` when a file does not exist.
    package init(
        _ paths: [String], encoding: TextEncoding? = nil, fileSystem: any FileSystem = POSIXFileSystem()
    ) throws(GraphError) {
        do throws(FileError) { byteCount = try ImportSource.byteCount(paths, fileSystem) } catch {
            throw GraphError(.argumentError, error.description)
        }
        // The separator is the byte 0, which no text contains. So each line is a row with one field.
        reader = ImportReader(
            .init(paths: paths, table: nil, encoding: encoding, blockByteCount: 1 << 20, earlierByteCount: 0),
            fileSystem)
    }

    deinit { reader.stop() }

    /// The next lines; nil after the last one.
    package func next() throws(GraphError) -> [Line]? {
        guard let batch = try reader.next() else { return nil }
        consumedByteCount = batch.consumedByteCount
        var lines: [Line] = []
        lines.reserveCapacity(batch.rowCount)
        batch.withBytes { bytes in
            for row in 0..<batch.rowCount {
                // A line that does contain the byte 0 is cut there. It would not be valid JSON anyway.
                lines.append(
                    Line(file: batch.file, number: batch.lines[row], bytes: Array(batch.field(row, 0, bytes).bytes)))
            }
        }
        return lines
    }
}
