package import FileSystem
internal import GraphModel

/// Sorts the entries of an index in bounded memory. Entries that do not fit are sorted and written to files, which are
/// merged at the end.
///
/// The files have names of segments that no manifest mentions, so the next opening of the store removes whatever a
/// crash left. They are never synced: if the disk lost something, a checksum shows it.
package struct EntrySorter {
    private struct Record {
        let head: UInt64
        let offset: Int
        let count: Int
        let id: UInt64
    }
    private var bytes: [UInt8] = []
    private var records: [Record] = []
    private var files: [(name: String, checksum: UInt32)] = []
    private let fileSystem: any FileSystem
    private let path: String
    private let byteCountMaximum: Int

    /// - Parameters:
    ///   - path: the beginning of the files' paths.
    ///   - byteCountMaximum: how much memory the entries may take, in bytes.
    package init(_ fileSystem: any FileSystem, path: String, byteCountMaximum: Int) {
        self.fileSystem = fileSystem
        self.path = path
        self.byteCountMaximum = byteCountMaximum
    }

    package mutating func add(_ key: [UInt8], _ id: UInt64) throws(FileError) {
        records.append(
            Record(head: key.withUnsafeBytes { IndexKey.head($0) }, offset: bytes.count, count: key.count, id: id))
        bytes.append(contentsOf: key)
        if bytes.count + records.count * MemoryLayout<Record>.stride >= byteCountMaximum { try spill() }
    }

    private mutating func sort() {
        bytes.withUnsafeBytes { bytes in
            func key(_ record: Record) -> UnsafeRawBufferPointer {
                UnsafeRawBufferPointer(rebasing: bytes[record.offset..<record.offset + record.count])
            }
            records.sort { a, b in
                if a.head != b.head { return a.head < b.head }
                return IndexKey.order(key(a), a.id, key(b), b.id) < 0
            }
        }
    }

    /// Sorts the entries in memory and writes them to a new file. Each has a `UInt32` length of the key, the `UInt64`
    /// id and the key.
    private mutating func spill() throws(FileError) {
        sort()
        let name = "\(path).\(files.count).sort.seg"
        let file = try fileSystem.open(name, .createEmpty)
        defer { file.close() }
        files.append((name, 0))
        var checksum: UInt32 = 0
        var writer = ByteWriter(reservingByteCount: 1 << 20)
        var offset: UInt64 = 0
        for record in records {
            writer.write(UInt32(record.count))
            writer.write(record.id)
            writer.write(raw: bytes[record.offset..<record.offset + record.count])
            if writer.byteCount >= 1 << 20 {
                checksum = CRC32C.checksum(writer.bytes, continuing: checksum)
                try file.write(writer.bytes, at: offset)
                offset += UInt64(writer.byteCount)
                writer.removeAll()
            }
        }
        try file.write(writer.bytes, at: offset)
        files[files.count - 1].checksum = CRC32C.checksum(writer.bytes, continuing: checksum)
        records.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }

    /// A sorted file that is being merged.
    private struct Spilled {
        let name: String
        let file: MappedFile
        /// The checksum of the file as it was written, and that of the part that was read so far.
        let expected: UInt32
        var checksum: UInt32 = 0
        var offset = 0
        /// The file is known to be readable up to this offset.
        private var readableEnd = 0

        init(_ name: String, _ file: MappedFile, checksum: UInt32) throws(FileError) {
            self.name = name
            self.file = file
            expected = checksum
            try requireFront()
            if front == nil { throw lost }
        }

        private mutating func requireFront() throws(FileError) {
            try requireReadable(12)
            guard offset + 12 <= file.bytes.count else { return }
            let count = Int(UInt32(littleEndian: file.bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
            try requireReadable(12 + count)
        }

        /// Throws when the disk cannot read the next bytes. The system would end a process that touches them.
        private mutating func requireReadable(_ count: Int) throws(FileError) {
            let end = min(file.bytes.count, offset + count)
            if end <= readableEnd { return }
            let next = min(file.bytes.count, max(end, readableEnd + 1 << 20))
            guard file.isReadable(readableEnd..<next) else { throw lost }
            readableEnd = next
        }

        private var lost: FileError {
            FileError(.io, operation: "sort", path: name, detail: "the disk has lost what was written to it")
        }

        /// Moves to the next entry. At the end it throws when the file is not what had been written.
        mutating func advance() throws(FileError) {
            guard let (key, _) = front else { return }
            let end = offset + 12 + key.count
            checksum = CRC32C.checksum(UnsafeRawBufferPointer(rebasing: file.bytes[offset..<end]), continuing: checksum)
            offset = end
            try requireFront()
            if front == nil, offset != file.bytes.count || checksum != expected { throw lost }
        }

        /// The current entry; nil at the end.
        var front: (key: UnsafeRawBufferPointer, id: UInt64)? {
            guard offset + 12 <= file.bytes.count else { return nil }
            let count = Int(UInt32(littleEndian: file.bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
            let id = UInt64(littleEndian: file.bytes.loadUnaligned(fromByteOffset: offset + 4, as: UInt64.self))
            guard offset + 12 + count <= file.bytes.count else { return nil }
            return (UnsafeRawBufferPointer(rebasing: file.bytes[offset + 12..<offset + 12 + count]), id)
        }
    }

    /// Calls `body` with every entry in ascending order, then removes the files. After an error the caller must call
    /// ``removeFiles()``.
    package mutating func finish(_ body: (UnsafeRawBufferPointer, UInt64) throws(FileError) -> Void) throws(FileError) {
        if files.isEmpty {
            sort()
            for record in records {
                var failure: FileError?
                bytes.withUnsafeBytes { bytes in
                    do throws(FileError) {
                        try body(
                            UnsafeRawBufferPointer(rebasing: bytes[record.offset..<record.offset + record.count]),
                            record.id)
                    } catch {
                        failure = error
                    }
                }
                if let failure { throw failure }
            }
            return
        }
        if !records.isEmpty { try spill() }
        var sources: [Spilled] = []
        for (name, checksum) in files {
            sources.append(try Spilled(name, try fileSystem.map(name), checksum: checksum))
        }
        while true {
            var best: (index: Int, key: UnsafeRawBufferPointer, id: UInt64)?
            for (index, source) in sources.enumerated() {
                guard let (key, id) = source.front else { continue }
                if let known = best, IndexKey.order(known.key, known.id, key, id) <= 0 { continue }
                best = (index, key, id)
            }
            guard let best else { break }
            try body(best.key, best.id)
            try sources[best.index].advance()
        }
        sources = []
        try removeFiles()
    }

    /// Removes the temporary files.
    mutating func removeFiles() throws(FileError) {
        for (name, _) in files { try fileSystem.remove(name) }
        files = []
    }
}
