// Faults that a test can cause on a simulated disk without the program under test noticing at first.
extension CrashableFileSystem {
    /// Flips the bits of `mask` in one byte of a file, for tests of checksums.
    public func corrupt(_ path: String, at offset: Int, xor mask: UInt8) {
        state.withLock { $0.names[path] }?.content.withLock {
            if offset < $0.bytes.count { $0.bytes[offset] ^= mask }
            if offset < $0.durable.count { $0.durable[offset] ^= mask }
            for (address, count) in $0.mappings where offset < count {
                UnsafeMutablePointer<UInt8>(bitPattern: address)?[offset] ^= mask
            }
        }
    }

    /// Loses all writes to a file since its last sync, and tells nobody. This is what happens when the kernel fails to
    /// write pages back and then drops them from its cache.
    public func loseUnsynced(_ path: String) {
        state.withLock { $0.names[path] }?.content.withLock {
            $0.loseWrites()
            $0.releaseCache()
        }
    }

    /// From now on reading any byte of this range of the file fails with an I/O error.
    public func makeUnreadable(_ path: String, _ range: Range<Int>) {
        state.withLock { $0.names[path] }?.content.withLock { $0.unreadable = range }
    }

    /// From now on listing the directory fails with an I/O error. Files in it can still be opened by name.
    public func makeUnreadable(directory: String) {
        state.withLock { _ = $0.unreadableDirectories.insert(directory) }
    }

    /// Lets all directories be listed again.
    public func makeDirectoriesReadable() { state.withLock { $0.unreadableDirectories = [] } }

    /// Makes the next sync of any file fail with an I/O error.
    public func failNextSync() { state.withLock { $0.failsNextSync = true } }

    /// Runs `body` once, on the thread of the next operation that can fail.
    package func beforeNextOperation(_ body: @escaping @Sendable () -> Void) {
        state.withLock { $0.interruption = body }
    }

    /// Makes the directory a mount point, so that it cannot be renamed.
    public func mount(at directory: String) {
        state.withLock {
            $0.mountPoints.insert(directory)
            $0.directories.insert(directory)
        }
    }

    /// Goes on after an injected `.crash` as if only the process had ended, not the machine: unsynced writes are still
    /// in the cache, and all locks are free.
    public func restartProcess() {
        state.withLock {
            $0.hasCrashed = false
            $0.locked = []
        }
    }
}

extension CrashableFileSystem.Node.Content {
    /// Carries out what a failed sync does. The writes since the last sync stay in the cache, which now takes them for
    /// written, and never reach the disk. Only the file's length does: it belongs to the metadata, which survives.
    mutating func loseWrites() {
        for change in pending {
            let end = change.offset + (change.bytes?.count ?? 0)
            if change.bytes == nil || end > durable.count { CrashableFileSystem.resize(&durable, end) }
        }
        hidesLoss = hidesLoss || !pending.isEmpty
        pending = []
    }

    /// Drops the cache: from now on reads show what is on the disk, with the writes that still wait for a sync.
    mutating func releaseCache() {
        guard hidesLoss else { return }
        hidesLoss = false
        bytes = durable
        for change in pending {
            if let data = change.bytes {
                CrashableFileSystem.put(&bytes, data, at: change.offset)
            } else {
                CrashableFileSystem.resize(&bytes, change.offset)
            }
        }
    }
}
