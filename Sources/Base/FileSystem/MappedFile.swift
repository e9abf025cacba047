internal import Glibc

/// A whole file mapped into memory, read-only. It is unmapped when the last reference to this object goes.
///
/// The system ends a process (SIGBUS) that touches a mapped page which the disk cannot read. Call ``isReadable(_:)``
/// first: it finds such pages without touching them, and loads the others into memory.
public final class MappedFile: Sendable {
    // Safety: the bytes never change and live until deinit.
    public nonisolated(unsafe) let bytes: UnsafeRawBufferPointer
    private let check: @Sendable (UnsafeRawBufferPointer, Range<Int>) -> Bool
    private let release: @Sendable (UnsafeRawBufferPointer) -> Void

    public convenience init(
        bytes: UnsafeRawBufferPointer, release: @escaping @Sendable (UnsafeRawBufferPointer) -> Void
    ) {
        self.init(bytes: bytes, isReadable: { _, _ in true }, release: release)
    }

    package init(
        bytes: UnsafeRawBufferPointer, isReadable: @escaping @Sendable (UnsafeRawBufferPointer, Range<Int>) -> Bool,
        release: @escaping @Sendable (UnsafeRawBufferPointer) -> Void
    ) {
        self.bytes = bytes
        check = isReadable
        self.release = release
    }

    deinit { release(bytes) }

    /// Whether the disk can read this range of the file. Later the system may drop the pages from memory and read them
    /// again.
    ///
    /// - Complexity: reads what is not in memory yet; otherwise one step for each page.
    public func isReadable(_ range: Range<Int>) -> Bool { range.isEmpty || check(bytes, range) }
}

/// Whether all of this mapped memory can be read. A process that touches an unreadable page is ended, but a system call
/// that reads from it only fails, so system calls do the test.
func canRead(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard let start = bytes.baseAddress else { return true }
    let before = Int(bitPattern: start) % pageByteCount
    let pages = UnsafeMutableRawPointer(mutating: start - before)
    // Lets the disk read many pages at once. The next call alone would ask for one page after the other.
    _ = madvise(pages, before + bytes.count, MADV_WILLNEED)
    // 22 is MADV_POPULATE_READ, which the C library's headers lack. It exists from Linux 5.14 on.
    if madvise(pages, before + bytes.count, 22) == 0 { return true }
    return errno == EFAULT ? false : canReadEachPage(bytes)
}

/// Asks the system to give memory that has not been used yet in huge pages. It may refuse, and the content stays the same.
package func preferHugePages(_ start: UnsafeRawPointer, byteCount: Int) {
    let before = (pageByteCount - Int(bitPattern: start) % pageByteCount) % pageByteCount
    guard byteCount - before >= pageByteCount else { return }
    let length = (byteCount - before) / pageByteCount * pageByteCount
    _ = madvise(UnsafeMutableRawPointer(mutating: start + before), length, MADV_HUGEPAGE)
}

private let pageByteCount = Int(sysconf(Int32(_SC_PAGESIZE)))

/// The same test on any Linux: it writes one byte of each page to a pipe, for many pages at a time.
package func canReadEachPage(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard let start = bytes.baseAddress else { return true }
    var ends: (reading: Int32, writing: Int32) = (-1, -1)
    let isOpen = withUnsafeMutableBytes(of: &ends) { pipe($0.baseAddress?.assumingMemoryBound(to: Int32.self)) == 0 }
    // Without a pipe the test is impossible. A damaged part is then found by its checksum.
    guard isOpen else { return true }
    // Keeps the pipe out of programs that another thread starts meanwhile.
    _ = fcntl(ends.reading, F_SETFD, FD_CLOEXEC)
    _ = fcntl(ends.writing, F_SETFD, FD_CLOEXEC)
    defer {
        close(ends.reading)
        close(ends.writing)
    }
    let batchCount = 1024
    return withUnsafeTemporaryAllocation(of: iovec.self, capacity: batchCount) { parts in
        withUnsafeTemporaryAllocation(byteCount: batchCount, alignment: 1) { sink in
            // Takes the first byte, then the first byte of each later page.
            var next = start
            let end = start + bytes.count
            while next < end {
                var count = 0
                while next < end, count < batchCount {
                    parts.initializeElement(
                        at: count, to: iovec(iov_base: UnsafeMutableRawPointer(mutating: next), iov_len: 1))
                    count += 1
                    next += pageByteCount - Int(bitPattern: next) % pageByteCount
                }
                var written = writev(ends.writing, parts.baseAddress, Int32(count))
                while written < 0 && errno == EINTR { written = writev(ends.writing, parts.baseAddress, Int32(count)) }
                guard written == count, read(ends.reading, sink.baseAddress, count) == count else { return false }
            }
            return true
        }
    }
}
