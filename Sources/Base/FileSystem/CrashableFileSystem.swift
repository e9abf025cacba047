internal import Synchronization

/// A disk in memory that crashes, fills up, fails and tears writes on command. Tests and the cluster simulator use it
/// in place of ``POSIXFileSystem``.
///
/// Only what was synced is certain to survive a crash. The rest is decided by chance, as on a journalling file system:
/// - Each write since the file's last sync survives whole, in part or not at all.
/// - The creations, renames and removals since the directory's last sync survive up to some point, in order.
public final class CrashableFileSystem: FileSystem {
    /// A fault to inject at one operation.
    public enum Fault: Sendable {
        /// The machine stops before the operation. This and every later operation fails with `.crashed`.
        case crash
        /// The operation fails once with "no space left". Half of a write may have been done.
        case noSpace
        /// The operation fails once with an I/O error. A failed sync loses the writes that it should have made durable,
        /// and the cache hides the loss, as on Linux: reads still show them until ``File/releaseCache()`` or a crash,
        /// and later syncs succeed without writing them.
        case ioError
    }

    /// The file or directory behind a name. Two names of one file (hard links) share a node.
    final class Node: Sendable {
        struct Content: Sendable {
            /// The content of the cache, which reads show.
            var bytes: [UInt8] = []
            /// The content of the disk.
            var durable: [UInt8] = []
            /// The changes since the last sync, in order: `bytes` written at `offset`, or, when `bytes` is nil, the
            /// file's length set to `offset`.
            var pending: [(offset: Int, bytes: [UInt8]?)] = []
            /// Whether the cache still shows writes that a failed sync lost.
            var hidesLoss = false
            /// The range of bytes that the disk can no longer read.
            var unreadable: Range<Int> = 0..<0
            /// The length of each mapping of the file, by its address.
            var mappings: [UInt: Int] = [:]
        }
        let content = Mutex(Content())
        init() {}
    }

    struct State: Sendable {
        var names: [String: Node] = [:]
        var durableNames: [String: Node] = [:]
        /// Changes of names since the last sync of their directory, in order. Each operation lists the paths that it
        /// changed, with the node that each refers to afterwards, or nil.
        var pendingNames: [(changes: [(path: String, node: Node?)], directory: String)] = []
        var directories: Set<String> = [".", "/", ""]
        var unreadableDirectories: Set<String> = []
        var mountPoints: Set<String> = []
        var locked: Set<String> = []
        var operationCount = 0
        var faults: [Int: Fault] = [:]
        var failsNextSync = false
        var interruption: (@Sendable () -> Void)?
        var hasCrashed = false
        var log: [String] = []
    }

    let state: Mutex<State>

    public init() { state = Mutex(State()) }

    private init(_ initial: sending State) { state = Mutex(initial) }

    /// How many operations that can fail there have been: writes, syncs, truncations, preallocations, renames, links,
    /// removals, creations, syncs of directories.
    public var operationCount: Int { state.withLock { $0.operationCount } }

    /// The kind and path of an operation, for messages of tests.
    public func operationName(_ index: Int) -> String {
        state.withLock { index < $0.log.count ? $0.log[index] : "none" }
    }

    /// Makes the operation with this number (the first is 0) fail.
    public func inject(_ fault: Fault, at operation: Int) { state.withLock { $0.faults[operation] = fault } }

    /// A copy of the disk as it may look after a power failure at this moment. The generator decides which unsynced
    /// data survived.
    public func crashClone(using generator: inout some RandomNumberGenerator) -> CrashableFileSystem {
        let (durable, pending, directories, contents) = state.withLock {
            ($0.durableNames, $0.pendingNames, $0.directories, Self.contents(of: $0))
        }
        var names = durable
        // In each directory the changes of names survive up to some point.
        var survivors: [String: Int] = [:]
        for directory in Set(pending.map(\.directory)).sorted() {
            let count = pending.count { $0.directory == directory }
            survivors[directory] = Int.random(in: 0...count, using: &generator)
        }
        for operation in pending {
            guard let left = survivors[operation.directory], left > 0 else { continue }
            survivors[operation.directory] = left - 1
            for change in operation.changes { names[change.path] = change.node }
        }
        var copies: [ObjectIdentifier: Node] = [:]
        var clone = State()
        for path in names.keys.sorted() {
            guard let node = names[path], let content = contents[ObjectIdentifier(node)] else { continue }
            if let copy = copies[ObjectIdentifier(node)] {
                clone.names[path] = copy
                continue
            }
            let copy = Node()
            let surviving = Self.survivingBytes(content, using: &generator)
            copy.content.withLock {
                $0.bytes = surviving
                $0.durable = surviving
            }
            copies[ObjectIdentifier(node)] = copy
            clone.names[path] = copy
        }
        clone.durableNames = clone.names
        // A directory exists as long as a file in it does.
        clone.directories = directories.union(clone.names.keys.map(parentDirectory))
        return CrashableFileSystem(clone)
    }

    /// Of all files that may survive a crash. Call it under the lock of the state: no operation begins meanwhile, so names and
    /// contents are of one moment, also while other threads write.
    private static func contents(of state: State) -> [ObjectIdentifier: Node.Content] {
        let named = state.pendingNames.flatMap { $0.changes.compactMap(\.node) }
        var contents: [ObjectIdentifier: Node.Content] = [:]
        for node in Array(state.durableNames.values) + named {
            contents[ObjectIdentifier(node)] = node.content.withLock { $0 }
        }
        return contents
    }

    private static func survivingBytes(
        _ content: Node.Content, using generator: inout some RandomNumberGenerator
    ) -> [UInt8] {
        var bytes = content.durable
        for write in content.pending {
            guard let data = write.bytes else {
                if Bool.random(using: &generator) { Self.resize(&bytes, write.offset) }
                continue
            }
            switch Int.random(in: 0..<3, using: &generator) {
            case 0: continue
            case 1: Self.put(&bytes, data, at: write.offset)
            default:
                // Disks tear a write at the boundary of a sector. A write shorter than a sector may be torn anywhere
                // here.
                let sectors = data.count / 512
                let kept =
                    sectors == 0
                    ? Int.random(in: 0...data.count, using: &generator)
                    : Int.random(in: 0...sectors, using: &generator) * 512
                Self.put(&bytes, Array(data[..<kept]), at: write.offset)
            }
        }
        return bytes
    }

    static func resize(_ bytes: inout [UInt8], _ count: Int) {
        if count < bytes.count {
            bytes.removeLast(bytes.count - count)
        } else {
            bytes.append(contentsOf: repeatElement(0, count: count - bytes.count))
        }
    }

    static func put(_ bytes: inout [UInt8], _ data: [UInt8], at offset: Int) {
        if data.isEmpty { return }
        if bytes.count < offset + data.count { resize(&bytes, offset + data.count) }
        bytes.replaceSubrange(offset..<offset + data.count, with: data)
    }

    /// Counts an operation, and throws when a fault is planned for it.
    func operation(_ name: String, _ path: String) throws(FileError) {
        state.withLock { $0.interruption.take() }?()
        let fault = try state.withLock { state throws(FileError) -> Fault? in
            if state.hasCrashed {
                throw FileError(.crashed, operation: name, path: path, detail: "the simulated machine is off")
            }
            var fault = state.faults[state.operationCount]
            if name == "sync", state.failsNextSync {
                state.failsNextSync = false
                fault = fault ?? .ioError
            }
            state.operationCount += 1
            state.log.append("\(name) \(path)")
            if case .crash = fault { state.hasCrashed = true }
            return fault
        }
        switch fault {
        case nil: return
        case .crash: throw FileError(.crashed, operation: name, path: path, detail: "the simulated machine went off")
        case .noSpace: throw FileError(.noSpace, operation: name, path: path, detail: "no space left on device")
        case .ioError: throw Self.unreadable(name, path)
        }
    }

    static func unreadable(_ operation: String, _ path: String) -> FileError {
        FileError(.io, operation: operation, path: path, detail: "input/output error")
    }

    private func requireRunning(_ name: String, _ path: String) throws(FileError) {
        if state.withLock({ $0.hasCrashed }) {
            throw FileError(.crashed, operation: name, path: path, detail: "the simulated machine is off")
        }
    }

    // MARK: FileSystem

    public func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        try requireRunning("open", path)
        if let node = state.withLock({ $0.names[path] }) {
            if mode == .createEmpty {
                try operation("truncate", path)
                node.content.withLock {
                    $0.bytes = []
                    $0.pending.append((0, nil))
                }
            }
            return MemoryFile(self, node, path)
        }
        guard mode != .readOnly else {
            throw FileError(.notFound, operation: "open", path: path, detail: "no such file or directory")
        }
        try operation("create", path)
        let node = Node()
        state.withLock { state in
            state.names[path] = node
            state.pendingNames.append(([(path, node)], parentDirectory(path)))
        }
        return MemoryFile(self, node, path)
    }

    public func exists(_ path: String) -> Bool {
        state.withLock { $0.names[path] != nil || $0.directories.contains(path) }
    }

    public func list(_ directory: String) throws(FileError) -> [String] {
        try requireRunning("list", directory)
        return try state.withLock { state throws(FileError) in
            if state.unreadableDirectories.contains(directory) { throw Self.unreadable("list", directory) }
            return state.names.keys.filter { parentDirectory($0) == directory }
                .map { String($0.dropFirst(directory.count + 1)) }
                .sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        }
    }

    public func createDirectory(_ path: String) throws(FileError) {
        try requireRunning("create directory", path)
        state.withLock { _ = $0.directories.insert(path) }
    }

    public func isMountPoint(_ path: String) -> Bool { state.withLock { $0.mountPoints.contains(path) } }

    public func rename(_ source: String, to target: String) throws(FileError) {
        try operation("rename to \(target)", source)
        guard let node = state.withLock({ $0.names[source] }) else {
            throw FileError(.notFound, operation: "rename", path: source, detail: "no such file or directory")
        }
        state.withLock { state in
            state.names[source] = nil
            state.names[target] = node
            state.pendingNames.append(([(source, nil), (target, node)], parentDirectory(target)))
        }
    }

    public func remove(_ path: String) throws(FileError) {
        try operation("remove", path)
        let found = state.withLock { state in
            state.pendingNames.append(([(path, nil)], parentDirectory(path)))
            return state.names.removeValue(forKey: path) != nil || state.directories.remove(path) != nil
        }
        if !found { throw FileError(.notFound, operation: "remove", path: path, detail: "no such file or directory") }
    }

    public func link(_ existing: String, as name: String) throws(FileError) {
        try operation("link \(existing) as", name)
        try state.withLock { state throws(FileError) in
            guard let node = state.names[existing] else {
                throw FileError(.notFound, operation: "link", path: existing, detail: "no such file or directory")
            }
            guard state.names[name] == nil else {
                throw FileError(.exists, operation: "link", path: name, detail: "file exists")
            }
            state.names[name] = node
            state.pendingNames.append(([(name, node)], parentDirectory(name)))
        }
    }

    public func syncDirectory(_ path: String) throws(FileError) {
        try operation("sync directory", path)
        state.withLock { state in
            for operation in state.pendingNames where operation.directory == path {
                for change in operation.changes { state.durableNames[change.path] = change.node }
            }
            state.pendingNames.removeAll { $0.directory == path }
        }
    }

    public func map(_ path: String) throws(FileError) -> MappedFile {
        try requireRunning("map", path)
        guard let node = state.withLock({ $0.names[path] }) else {
            throw FileError(.notFound, operation: "map", path: path, detail: "no such file or directory")
        }
        let content = node.content.withLock { $0.bytes }
        let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: content.count, alignment: 4096)
        copy.copyBytes(from: content)
        let address = UInt(bitPattern: copy.baseAddress)
        node.content.withLock { $0.mappings[address] = content.count }
        return MappedFile(
            bytes: UnsafeRawBufferPointer(copy),
            isReadable: { _, range in !node.content.withLock { $0.unreadable.overlaps(range) } },
            release: { bytes in
                node.content.withLock { $0.mappings[address] = nil }
                bytes.deallocate()
            })
    }

    public func lock(_ path: String) throws(FileError) -> any FileLock {
        try requireRunning("lock", path)
        let isFree = state.withLock { $0.locked.insert(path).inserted }
        guard isFree else {
            throw FileError(.locked, operation: "lock", path: path, detail: "another process holds the lock")
        }
        return MemoryLock { [weak self] in self?.state.withLock { _ = $0.locked.remove(path) } }
    }

    private final class MemoryLock: FileLock {
        private let release: @Sendable () -> Void
        init(_ release: @escaping @Sendable () -> Void) { self.release = release }
        deinit { release() }
    }
}
