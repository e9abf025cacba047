internal import FileSystem
internal import Glibc

/// Memory for large buffers, straight from the kernel. It leaves the process with the last buffer in it, whatever the
/// program's allocator would keep.
///
/// With small pages, getting and returning the memory of a large result takes twice as long as its query. So the
/// successive buffers of a column share mappings of huge pages, where the kernel has those.
final class Mapping {
    private static let hugePageByteCount: Int = 2 << 20
    private static let pageByteCount: Int = Int(getpagesize())
    /// `MADV_POPULATE_WRITE`, of Linux 5.14.
    private static let populateAdvice: Int32 = 23

    private let whole: UnsafeMutableRawBufferPointer
    /// The offset of the first byte that is not handed out.
    private var next: Int = 0

    /// nil if the kernel refuses.
    init?(byteCount: Int, prefersHugePages: Bool) {
        let unit = prefersHugePages ? Self.hugePageByteCount : Self.pageByteCount
        let roomForAlignment = unit - Self.pageByteCount
        let size = Self.roundedUp(byteCount, to: unit) + roomForAlignment
        let mapped = mmap(nil, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
        guard let start = mapped, start != MAP_FAILED else { return nil }
        whole = UnsafeMutableRawBufferPointer(start: start, count: size)
        next = Self.roundedUp(Int(bitPattern: start), to: unit) - Int(bitPattern: start)
        if prefersHugePages { preferHugePages(start, byteCount: size) }
    }

    deinit { munmap(whole.baseAddress, whole.count) }

    /// Bytes that last as long as the mapping; nil if it has not so many left. Only one thread may take any.
    func take(byteCount: Int) -> UnsafeMutableRawPointer? {
        let size = Self.roundedUp(byteCount, to: Self.pageByteCount)
        guard size <= whole.count - next, let start = whole.baseAddress?.advanced(by: next) else { return nil }
        next += size
        // One call instead of a fault for each page. Where it fails, the faults do the work.
        madvise(start, size, Self.populateAdvice)
        return start
    }

    private static func roundedUp(_ number: Int, to unit: Int) -> Int { (number + unit - 1) / unit * unit }
}
