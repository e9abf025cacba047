internal import Glibc

/// Whether another process holds a lock of `fcntl` on any part of a file, as Java programs take them. False when the file
/// cannot be opened.
package func isRecordLocked(_ path: String) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var lock = flock()
    lock.l_type = Int16(F_WRLCK)
    return fcntl(descriptor, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK
}
