internal import Glibc

/// The memory that this process has for itself, in bytes; mapped files are left out. nil where the system does not tell.
public func processMemoryByteCount() -> UInt64? {
    guard let bytes = try? readStream("/proc/self/statm") else { return nil }
    // In pages: the address space, what of it is in memory, what of that is shared with files and other processes.
    let fields = String(decoding: bytes, as: UTF8.self).split(separator: " ")
    guard fields.count > 2, let resident = UInt64(fields[1]), let shared = UInt64(fields[2]), resident >= shared else {
        return nil
    }
    return (resident - shared) * UInt64(sysconf(Int32(_SC_PAGESIZE)))
}
