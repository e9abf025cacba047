internal import FileSystem
internal import GraphModel

/// Records that are written now and read back once, in order. All but the last megabyte waits in a temporary file.
struct RecordSpool {
    var writer = ByteWriter()
    private var parts: [SpillFile.Part] = []
    private var file: SpillFile

    init(_ path: String) { file = SpillFile(path, POSIXFileSystem()) }

    mutating func endRecord() throws(GraphError) {
        if writer.byteCount < 1 << 20 { return }
        let part = writer.bytes.withUnsafeBytes { bytes in Result { () throws(FileError) in try file.append(bytes) } }
        parts.append(try translatingErrors(of: part.get()))
        writer.removeAll()
    }

    /// - Parameter read: consumes one record.
    func forEach(_ read: (inout ByteReader) throws -> Void) throws(GraphError) {
        do {
            for part in parts.map(ImportedRows.Part.spilled) + [.memory(writer.bytes)] {
                var reader = ByteReader(try ImportedRows.bytes(part, file))
                while !reader.isAtEnd { try read(&reader) }
            }
        } catch { throw error as? GraphError ?? GraphError(.storageIO, "\(file.path): \(error)") }
    }
}
