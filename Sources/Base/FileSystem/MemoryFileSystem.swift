internal import Synchronization

/// Files in the heap, for a store that need not outlast its process. Directories cannot be renamed.
package final class MemoryFileSystem: FileSystem {
    private let files = Mutex<[String: HeapFile]>([:])

    private final class Lock: FileLock {}

    package init() {}

    private func file(_ path: String) throws(FileError) -> HeapFile {
        guard let file = files.withLock({ $0[path] }) else {
            throw FileError(.notFound, operation: "open", path: path, detail: "no such file or directory")
        }
        return file
    }

    package func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        files.withLock {
            if mode == .createEmpty || mode == .readWrite && $0[path] == nil { $0[path] = HeapFile(path) }
        }
        return try file(path)
    }

    package func exists(_ path: String) -> Bool { files.withLock { $0[path] != nil } || !list(path).isEmpty }

    package func list(_ directory: String) -> [String] {
        files.withLock { $0.keys.filter { parentDirectory($0) == directory } }.map(lastPathComponent).sorted()
    }

    package func rename(_ source: String, to target: String) throws(FileError) {
        let file = try file(source)
        files.withLock { ($0[source], $0[target]) = (nil, file) }
    }

    package func link(_ existing: String, as name: String) throws(FileError) {
        let file = try file(existing)
        files.withLock { $0[name] = file }
    }

    package func map(_ path: String) throws(FileError) -> MappedFile {
        let file = try file(path)
        let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: Int(file.byteCount()), alignment: 4096)
        _ = file.read(at: 0, into: copy)
        return MappedFile(bytes: UnsafeRawBufferPointer(copy)) { $0.deallocate() }
    }

    package func remove(_ path: String) { files.withLock { $0[path] = nil } }
    package func createDirectory(_ path: String) {}
    package func syncDirectory(_ path: String) {}
    package func lock(_ path: String) -> any FileLock { Lock() }
}

private final class HeapFile: File {
    let path: String
    /// The file has zeros from the end of `bytes` to its length.
    private let content = Mutex((bytes: [UInt8](), length: 0))

    init(_ path: String) { self.path = path }

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let (bytes, length) = content.withLock { $0 }
        let count = max(0, min(buffer.count, length - Int(offset)))
        let stored = bytes.dropFirst(Int(offset)).prefix(count)
        buffer.copyBytes(from: stored)
        buffer[stored.count..<count].initializeMemory(as: UInt8.self, repeating: 0)
        return count
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) {
        let (data, end) = (Array(bytes), Int(offset) + bytes.count)
        content.withLock {
            $0.bytes += repeatElement(0, count: max(0, end - $0.bytes.count))
            $0.bytes.replaceSubrange(Int(offset)..<end, with: data)
            $0.length = max($0.length, end)
        }
    }

    func truncate(to byteCount: UInt64) {
        content.withLock { $0 = (Array($0.bytes.prefix(Int(byteCount))), Int(byteCount)) }
    }
    func preallocate(to byteCount: UInt64) { content.withLock { $0.length = max($0.length, Int(byteCount)) } }
    func byteCount() -> UInt64 { UInt64(content.withLock { $0.length }) }
    func sync() {}
    func beginSync(from offset: UInt64, byteCount: UInt64) {}
    func releaseCache() {}
    func close() {}
}
