internal import FileSystem
internal import Glibc
internal import GraphModel

/// One server of a directory.
package struct DirectoryHost: Sendable, Equatable {
    package let name: String
    let port: UInt16
    /// Whether TLS begins with the connection.
    package let isSecure: Bool
    /// What its certificate must name, if that is not ``name``.
    private var otherName: String?

    /// Reads `ldaps://host:port`, where the port, and the scheme for `ldap://`, may be left out.
    package init?(_ text: String) {
        isSecure = text.hasPrefix("ldaps://")
        var name = text.trimmingPrefix(isSecure ? "ldaps://" : "ldap://")
        if name.hasSuffix("/") { name.removeLast() }
        var port: UInt16? = isSecure ? 636 : 389
        if let colon = name.lastIndex(of: ":"), !name.hasSuffix("]") {
            port = UInt16(name[colon...].dropFirst())
            name = name[..<colon]
        }
        let isBracketed = name.hasPrefix("[") && name.hasSuffix("]")
        if isBracketed { name = name.dropFirst().dropLast() }
        let marks = isBracketed ? ":." : "-._"
        guard let port, !name.isEmpty,
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) })
        else { return nil }
        self.name = String(name)
        self.port = port
    }

    var nameInCertificate: String { otherName ?? name }

    /// The library is given the socket, and takes only the name from this.
    var url: String {
        let host = nameInCertificate.contains(":") ? "[\(nameInCertificate)]" : nameInCertificate
        return "\(isSecure ? "ldaps" : "ldap")://\(host):\(port)"
    }

    /// The certificate of `localhost` may also have the machine's name, as OpenLDAP's own tools want it.
    func variants(startsTLS: Bool, _ machineName: String?) -> [DirectoryHost] {
        guard isSecure || startsTLS, name.lowercased() == "localhost", let machineName else { return [self] }
        var other = self
        other.otherName = machineName
        return [self, other]
    }
}

/// A connection to a directory that is cut when its time is over. The timeouts of `libldap` are for single steps, and do not
/// cover the handshake of TLS in all versions.
final class DirectorySocket: Sendable {
    private struct State {
        /// A duplicate, which stays valid whenever the library closes its own.
        var descriptor: Int32?
        var isCut: Bool = false
    }

    private let state: BriefMutex<State> = BriefMutex(State())

    var isCut: Bool { state.withLock { $0.isCut } }

    /// Blocks. The caller owns the descriptor. Throws `.network`.
    func connect(to host: DirectoryHost, within limit: Milliseconds) throws(GraphError) -> Int32 {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(host.name, String(host.port), &hints, &first)
        guard code == 0, let first else { throw GraphError(.network, String(cString: gai_strerror(code))) }
        defer { freeaddrinfo(first) }
        var reason: Int32 = 0
        for address in sequence(first: first.pointee, next: { $0.ai_next?.pointee }) {
            let descriptor = socket(address.ai_family, address.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), 0)
            // On Linux this also limits connect().
            var time = timeval(tv_sec: Int(limit.rawValue / 1000), tv_usec: Int(limit.rawValue % 1000) * 1000)
            setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &time, socklen_t(MemoryLayout<timeval>.size))
            if Glibc.connect(descriptor, address.ai_addr, address.ai_addrlen) == 0, watch(descriptor) {
                return descriptor
            }
            reason = errno == EINPROGRESS ? ETIMEDOUT : errno
            Glibc.close(descriptor)
        }
        throw GraphError(.network, String(cString: strerror(reason)))
    }

    private func watch(_ descriptor: Int32) -> Bool {
        let duplicate = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
        if duplicate >= 0 { state.withLock { $0.descriptor = duplicate } }
        return duplicate >= 0
    }

    /// Ends every wait for the directory. Can be called on any thread.
    func cut() {
        state.withLock { state in
            guard let descriptor = state.descriptor else { return }
            shutdown(descriptor, Int32(SHUT_RDWR))
            state.isCut = true
        }
    }

    func close() { if let descriptor = state.withLock({ $0.descriptor.take() }) { Glibc.close(descriptor) } }
}
