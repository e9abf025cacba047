internal import Synchronization

/// An open file of a ``CrashableFileSystem``.
final class MemoryFile: File {
    private let fileSystem: CrashableFileSystem
    private let node: CrashableFileSystem.Node
    let path: String

    init(_ fileSystem: CrashableFileSystem, _ node: CrashableFileSystem.Node, _ path: String) {
        self.fileSystem = fileSystem
        self.node = node
        self.path = path
    }

    func close() {}

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        if fileSystem.state.withLock({ $0.hasCrashed }) {
            throw FileError(.crashed, operation: "read", path: path, detail: "the simulated machine is off")
        }
        let (bytes, unreadable) = node.content.withLock { ($0.bytes, $0.unreadable) }
        guard Int(offset) < bytes.count else { return 0 }
        let part = bytes[Int(offset)..<min(bytes.count, Int(offset) + buffer.count)]
        if (part.startIndex..<part.endIndex).overlaps(unreadable) { throw CrashableFileSystem.unreadable("read", path) }
        buffer.copyBytes(from: part)
        return part.count
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError) {
        let data = Array(bytes)
        do throws(FileError) {
            try fileSystem.operation("write", path)
        } catch {
            // A full disk takes half of the write. After a crash the whole write is pending, and `crashClone` decides
            // what of it survived.
            let kept = error.kind == .noSpace ? data.count / 2 : data.count
            if error.kind == .noSpace || error.detail.hasSuffix("went off") { put(Array(data[..<kept]), offset) }
            throw error
        }
        put(data, offset)
    }

    private func put(_ data: [UInt8], _ offset: UInt64) {
        node.content.withLock {
            CrashableFileSystem.put(&$0.bytes, data, at: Int(offset))
            $0.pending.append((Int(offset), data))
        }
    }

    func beginSync(from offset: UInt64, byteCount: UInt64) {}

    func releaseCache() { node.content.withLock { $0.releaseCache() } }

    func sync() throws(FileError) {
        do throws(FileError) { try fileSystem.operation("sync", path) } catch {
            if error.kind == .io { node.content.withLock { $0.loseWrites() } }
            throw error
        }
        node.content.withLock { content in
            // Applies the changes one by one. A copy of the whole content would share its memory, and the next write
            // would have to copy it again.
            for change in content.pending {
                if let bytes = change.bytes {
                    CrashableFileSystem.put(&content.durable, bytes, at: change.offset)
                } else {
                    CrashableFileSystem.resize(&content.durable, change.offset)
                }
            }
            content.pending = []
        }
    }

    func byteCount() throws(FileError) -> UInt64 { node.content.withLock { UInt64($0.bytes.count) } }

    func truncate(to byteCount: UInt64) throws(FileError) {
        try fileSystem.operation("truncate", path)
        node.content.withLock {
            CrashableFileSystem.resize(&$0.bytes, Int(byteCount))
            $0.pending.append((Int(byteCount), nil))
        }
    }

    func preallocate(to byteCount: UInt64) throws(FileError) {
        try fileSystem.operation("preallocate", path)
        node.content.withLock {
            if Int(byteCount) > $0.bytes.count {
                CrashableFileSystem.resize(&$0.bytes, Int(byteCount))
                $0.pending.append((Int(byteCount), nil))
            }
        }
    }
}
