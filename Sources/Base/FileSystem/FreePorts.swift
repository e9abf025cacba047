internal import Glibc
internal import Synchronization

/// The sockets that keep ports reserved for the callers of ``freePorts(_:)``, the oldest first.
private let heldSockets = Mutex<[Int32]>([])
/// More than any test or local cluster needs at a time.
private let heldSocketCountMaximum = 256

/// Finds `count` TCP ports of the loopback address that nothing uses. The kernel chooses them.
///
/// The ports stay reserved: a bound socket holds each of them until this process ends or has reserved 256 newer ones.
/// Otherwise the kernel might give a port to an outgoing connection before the server listens there. A server can still
/// bind the port, because both sockets set `SO_REUSEADDR` and the reserving one does not listen (socket(7)).
///
/// Throws when the kernel refuses a socket, for example because too many files are open.
public func freePorts(_ count: Int) throws(FileError) -> [Int] {
    var sockets: [Int32] = []
    var ports: [Int] = []
    do throws(FileError) {
        for _ in 0..<count {
            let (descriptor, port) = try boundSocket()
            sockets.append(descriptor)
            ports.append(port)
        }
    } catch {
        for socket in sockets { close(socket) }
        throw error
    }
    heldSockets.withLock { held in
        held += sockets
        let surplus = max(0, held.count - heldSocketCountMaximum)
        for socket in held.prefix(surplus) { close(socket) }
        held.removeFirst(surplus)
    }
    return ports
}

private func boundSocket() throws(FileError) -> (descriptor: Int32, port: Int) {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { throw FileError(errno: errno, operation: "socket", path: "127.0.0.1") }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    var code = withUnsafeMutablePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
            bind(descriptor, $0, length) == 0 ? getsockname(descriptor, $0, &length) : -1
        }
    }
    // The option is set only now, because the kernel may give one port to several sockets that have it from the start.
    var yes: Int32 = 1
    if code == 0 { code = setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size)) }
    guard code == 0 else {
        let error = FileError(errno: errno, operation: "bind", path: "127.0.0.1")
        close(descriptor)
        throw error
    }
    return (descriptor, Int(UInt16(bigEndian: address.sin_port)))
}
