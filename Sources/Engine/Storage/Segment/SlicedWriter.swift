internal import FileSystem

/// Writes a new file from its beginning, and holds one slice of it at a time.
struct SlicedWriter {
    /// For a file that is synced only at its end.
    private static let bufferByteCount = 1 << 20

    private let file: any File
    private let sliceByteCount: Int
    private let syncsEachSlice: Bool
    private let isCancelled: () -> Bool
    private var slice: [UInt8] = []
    private var writtenByteCount = 0

    /// - Parameters:
    ///   - syncByteCount: syncs after each slice of this many bytes. A disk that gets much data at once makes the next sync of
    ///     the log wait for all of it.
    ///   - isCancelled: is asked before each slice, which then fails.
    init(_ file: any File, syncByteCount: Int?, isCancelled: @escaping () -> Bool) {
        self.file = file
        self.isCancelled = isCancelled
        sliceByteCount = syncByteCount ?? Self.bufferByteCount
        syncsEachSlice = syncByteCount != nil
    }

    var byteCount: Int { writtenByteCount + slice.count }

    mutating func append(_ bytes: UnsafeRawBufferPointer) throws(FileError) {
        var rest = bytes
        while !rest.isEmpty {
            if slice.count == sliceByteCount { try writeSlice(syncing: syncsEachSlice) }
            let count = min(rest.count, sliceByteCount - slice.count)
            slice.append(contentsOf: UnsafeRawBufferPointer(rebasing: rest[..<count]))
            rest = UnsafeRawBufferPointer(rebasing: rest[count...])
        }
    }

    mutating func append(_ bytes: [UInt8]) throws(FileError) {
        try bytes.withRawBytes { buffer throws(FileError) in try append(buffer) }
    }

    mutating func pad(to offset: Int) throws(FileError) { try append([UInt8](repeating: 0, count: offset - byteCount)) }

    /// Writes the rest, and syncs. The file's name is durable once the directory is synced.
    mutating func finish() throws(FileError) { try writeSlice(syncing: true) }

    private mutating func writeSlice(syncing: Bool) throws(FileError) {
        if isCancelled() { throw FileError(.other, operation: "write", path: file.path, detail: "cancelled") }
        try file.write(slice, at: UInt64(writtenByteCount))
        if syncing { try file.sync() }
        writtenByteCount += slice.count
        slice.removeAll(keepingCapacity: true)
    }
}

extension [UInt8] {
    /// `withUnsafeBytes` with a typed error.
    func withRawBytes<Result>(_ body: (UnsafeRawBufferPointer) throws(FileError) -> Result) throws(FileError) -> Result
    {
        try withUnsafeBufferPointer { buffer throws(FileError) in try body(UnsafeRawBufferPointer(buffer)) }
    }
}
