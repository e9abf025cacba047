internal import Glibc

/// The stack of a thread, mapped as Linux maps that of the main thread.
///
/// `ulimit -d` counts all 8 MiB of a stack that the C library makes, although a thread touches a few pages of it. A pool of
/// some dozen threads would use up a small limit. A mapping that grows down is not counted.
struct StackMapping: Sendable {
    private let address: UInt
    private let byteCount: Int

    /// Makes one of the size that `attributes` have, and puts it into them. nil where the system refuses.
    init?(for attributes: inout pthread_attr_t) {
        var byteCount = 0
        guard pthread_attr_getstacksize(&attributes, &byteCount) == 0 else { return nil }
        let flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK | MAP_GROWSDOWN
        guard let start = mmap(nil, byteCount, PROT_READ | PROT_WRITE, flags, -1, 0), start != MAP_FAILED else {
            return nil
        }
        address = UInt(bitPattern: start)
        self.byteCount = byteCount
        let guardByteCount = 64 << 10
        guard mprotect(start, guardByteCount, PROT_NONE) == 0,
            pthread_attr_setstack(&attributes, start + guardByteCount, byteCount - guardByteCount) == 0
        else {
            unmap()
            return nil
        }
    }

    /// Call it once the thread has been joined.
    func unmap() { munmap(UnsafeMutableRawPointer(bitPattern: address), byteCount) }
}
