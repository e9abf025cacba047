internal import Glibc
internal import GraphModel

/// The conversation with one server of a directory about one login. Its calls block, and throw `.network` with the reason.
final class DirectorySession {
    struct Entry {
        let distinguishedName: String
        /// Of all attributes that were asked for.
        let values: [String]
    }

    private typealias Option = LDAPLibrary.Option

    private let library: LDAPLibrary
    private let socket: DirectorySocket = DirectorySocket()
    private var handle: LDAPLibrary.Handle?
    private var watchdog: Task<Void, Never>?

    private static let entryCountMaximum: Int32 = 10_000
    private static let systemAuthorityPath: String = "/etc/ssl/certs/ca-certificates.crt"

    init(_ library: LDAPLibrary) { self.library = library }

    func close() {
        if let handle = handle.take() { _ = library.unbind(handle, nil, nil) }
        watchdog?.cancel()
        socket.close()
    }

    func open(_ host: DirectoryHost, _ options: Directory.Options) throws(GraphError) {
        let descriptor = try socket.connect(to: host, within: options.connectionTimeout)
        watchdog = Task.detached { [socket] in
            try? await Task.sleep(nanoseconds: options.readTimeout.rawValue * 1_000_000)
            if !Task.isCancelled { socket.cut() }
        }
        try require(library.initWithSocket(descriptor, LDAPLibrary.tcp, host.url, &handle), "setting up")
        try set(Option.protocolVersion, to: 3)
        // To follow a referral would lead to a host that nobody has configured.
        try require(library.setOption(try opened(), Option.referrals, nil), "setting up")
        guard host.isSecure || options.startsTLS else { return }

        let usualPath = access(Self.systemAuthorityPath, R_OK) == 0 ? Self.systemAuthorityPath : nil
        if let path = options.authorityPath ?? usualPath {
            try require(library.setOption(try opened(), Option.authorityFile, path), "reading \(path)")
        }
        try set(Option.requiresCertificate, to: LDAPLibrary.demandCertificate)
        try set(Option.tlsVersionMinimum, to: LDAPLibrary.tls12)
        try set(Option.newTLSContext, to: 0, "reading the certificates of the authorities")
        let code = host.isSecure ? library.installTLS(try opened()) : library.startTLS(try opened(), nil, nil)
        try require(code, "TLS, for which its certificate must name \(host.name) and be of a trusted authority")
    }

    /// Returns whether the password is right.
    func bind(as distinguishedName: String, _ password: String) throws(GraphError) -> Bool {
        // Servers take a bind without a password as one of nobody, and say that it has succeeded (RFC 4513, 5.1.2).
        if password.isEmpty || password.utf8.contains(0) { return false }
        let code = library.bind(try opened(), distinguishedName, password)
        if LDAPLibrary.refusalsOfUser.contains(code) { return false }
        try require(code, "bind")
        return true
    }

    func search(below base: String, _ filter: String, attributes: [String] = []) throws(GraphError) -> [Entry] {
        let handle = try opened()
        let noAttribute = "1.1"
        let names = (attributes.isEmpty ? [noAttribute] : attributes).map { strdup($0) }
        var result: LDAPLibrary.Handle?
        defer {
            _ = library.freeMessage(result)
            for name in names { free(name) }
        }
        let code = library.search(
            handle, base, LDAPLibrary.subtree, filter, names + [nil], 0, nil, nil, nil, Self.entryCountMaximum, &result)
        try require(code, "search below \(base)")
        guard let first = library.firstEntry(handle, result) else { return [] }
        return sequence(first: first) { [library] in library.nextEntry(handle, $0) }.map { entry in
            let name = library.nameOfEntry(handle, entry)
            defer { library.freeMemory(name) }
            return Entry(
                distinguishedName: name.map { String(cString: $0) } ?? "",
                values: attributes.flatMap { values(of: $0, in: entry, handle) })
        }
    }

    private func values(of attribute: String, in entry: LDAPLibrary.Handle, _ handle: LDAPLibrary.Handle) -> [String] {
        guard let list = library.values(handle, entry, attribute) else { return [] }
        defer { library.freeValues(list) }
        var values: [String] = []
        while let value = list[values.count] { values.append(String(cString: value)) }
        return values
    }

    // MARK: Calls of the library

    private func opened() throws(GraphError) -> LDAPLibrary.Handle {
        guard let handle else { throw GraphError(.network, "there is no connection") }
        return handle
    }

    private func set(_ option: Int32, to number: Int32, _ step: String = "setting up") throws(GraphError) {
        var number = number
        try require(library.setOption(try opened(), option, &number), step)
    }

    private func require(_ code: Int32, _ step: String) throws(GraphError) {
        if code == 0 { return }
        if socket.isCut { throw GraphError(.network, "no answer within dbms.security.ldap.read_timeout") }
        throw GraphError(.network, "\(step): \(library.describe(code).map { String(cString: $0) } ?? String(code))")
    }
}
