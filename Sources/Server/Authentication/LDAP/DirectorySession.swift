internal import Glibc
internal import GraphModel

/// The conversation with one server of a directory about one login. Its calls block, and throw `.network` with the reason.
final class DirectorySession {
    struct Entry {
        let distinguishedName: String
        /// The name of one may have options, as in `memberOf;range=0-1499`.
        let attributes: [(name: String, values: [String])]
    }

    private typealias Option = LDAPLibrary.Option

    private let library: LDAPLibrary
    private let socket: DirectorySocket = DirectorySocket()
    private var handle: LDAPLibrary.Handle?
    private var watchdog: Task<Void, Never>?

    private static let entryCountMaximum: Int32 = 10_000
    /// Below the usual limits of OpenLDAP and Active Directory.
    private static let pageEntryCount: Int32 = 250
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
        try require(
            code, "TLS, for which its certificate must name \(host.nameInCertificate) and be of a trusted authority")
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

    // MARK: Searches

    func search(below base: String, _ filter: String, attributes: [String] = []) throws(GraphError) -> [Entry] {
        try search(base, LDAPLibrary.subtree, filter, attributes)
    }

    /// For a search that may find more than a server sends at once (RFC 2696).
    func searchInPages(below base: String, _ filter: String) throws(GraphError) -> [Entry] {
        let handle = try opened()
        var entries: [Entry] = []
        var cookie: [UInt] = [0, 0]
        func freeCookie() {
            library.freeMemory(UnsafeMutableRawPointer(bitPattern: cookie[1]))
            cookie = [0, 0]
        }
        defer { freeCookie() }
        repeat {
            var control: LDAPLibrary.Handle?
            try require(library.makePageControl(handle, Self.pageEntryCount, cookie, 0, &control), "asking for a page")
            defer { library.freeControl(control) }
            freeCookie()
            entries += try search(base, LDAPLibrary.subtree, filter, [], control) { result throws(GraphError) in
                try readCookie(of: result, into: &cookie)
            }
            guard entries.count <= Self.entryCountMaximum else { throw Self.tooManyGroups }
        } while cookie[0] > 0
        return entries
    }

    /// A server that knows no pages sends no cookie.
    private func readCookie(of result: LDAPLibrary.Handle?, into cookie: inout [UInt]) throws(GraphError) {
        var controls: LDAPLibrary.Handle?
        try require(library.readResult(try opened(), result, nil, nil, nil, nil, &controls, 0), "reading a page")
        defer { library.freeControls(controls) }
        guard let control = library.findControl(LDAPLibrary.pagedResults, controls, nil) else { return }
        var estimate: Int32 = 0
        try require(library.readPageControl(try opened(), control, &estimate, &cookie), "reading a page")
    }

    /// Those of all attributes. Active Directory sends many values in ranges, each of which has to be asked for.
    func allValues(of entry: Entry) throws(GraphError) -> [String] {
        var all: [String] = []
        for (name, values) in entry.attributes {
            all += values
            var range = try ValueRange(name)
            while let present = range, let next = present.next {
                let wanted = "\(present.attribute);range=\(next)-*"
                let found = try search(entry.distinguishedName, LDAPLibrary.onlyBase, "(objectClass=*)", [wanted])
                let more = found.first?.attributes.first { !$0.values.isEmpty }
                range = try more.flatMap { more throws(GraphError) in try ValueRange(more.name) }
                guard let more, range?.first == next else { throw GraphError(.network, "it does not send \(wanted)") }
                all += more.values
                guard all.count <= Self.entryCountMaximum else { throw Self.tooManyGroups }
            }
        }
        return all
    }

    private static let tooManyGroups: GraphError = GraphError(
        .network, "a user is in more than \(entryCountMaximum) groups: narrow the search for them")

    private func search(
        _ base: String, _ scope: Int32, _ filter: String, _ attributes: [String], _ control: LDAPLibrary.Handle? = nil,
        look: (_ result: LDAPLibrary.Handle?) throws(GraphError) -> Void = { _ in }
    ) throws(GraphError) -> [Entry] {
        let handle = try opened()
        let noAttribute = "1.1"
        let names = (attributes.isEmpty ? [noAttribute] : attributes).map { strdup($0) }
        var result: LDAPLibrary.Handle?
        defer {
            _ = library.freeMessage(result)
            for name in names { free(name) }
        }
        let code = library.search(
            handle, base, scope, filter, names + [nil], 0, [control, nil], nil, nil, Self.entryCountMaximum, &result)
        try require(code, "search below \(base)")
        try look(result)
        guard let first = library.firstEntry(handle, result) else { return [] }
        return sequence(first: first) { [library] in library.nextEntry(handle, $0) }.map { entry in
            let name = library.nameOfEntry(handle, entry)
            defer { library.freeMemory(name) }
            return Entry(
                distinguishedName: name.map { String(cString: $0) } ?? "",
                attributes: attributeNames(in: entry, handle).map { ($0, values(of: $0, in: entry, handle)) })
        }
    }

    private func attributeNames(in entry: LDAPLibrary.Handle, _ handle: LDAPLibrary.Handle) -> [String] {
        var cursor: LDAPLibrary.Handle?
        defer { library.freeCursor(cursor, 0) }
        var names: [String] = []
        var next = library.firstAttribute(handle, entry, &cursor)
        while let name = next {
            names.append(String(cString: name))
            library.freeMemory(name)
            next = library.nextAttribute(handle, entry, cursor)
        }
        return names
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

/// The option in the name of an attribute that has only some of its values, as in `memberOf;range=0-1499`.
private struct ValueRange {
    let attribute: Substring
    let first: UInt32
    /// The first of those that are left; nil if there are none.
    let next: UInt32?

    /// nil for a name without it.
    init?(_ name: String) throws(GraphError) {
        let sides = name.lowercased().split(separator: ";range=")
        guard sides.count > 1 else { return nil }
        let bounds = sides[1].split(separator: "-")
        let unknown = GraphError(.network, "it sends the attribute \(name), whose range is not understood")
        guard bounds.count == 2, let first = UInt32(bounds[0]) else { throw unknown }
        attribute = sides[0]
        self.first = first
        guard bounds[1] != "*" else {
            next = nil
            return
        }
        guard let last = UInt32(bounds[1]), last >= first, last < .max else { throw unknown }
        next = last + 1
    }
}
