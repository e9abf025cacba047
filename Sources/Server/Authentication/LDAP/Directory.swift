internal import FileSystem
package import GraphModel
package import Security
internal import Synchronization

/// An LDAP directory, which knows passwords and groups. It is asked on threads of its own, so only its users wait for it.
package final class Directory: Sendable {
    /// `{0}` stands for a name in all templates and filters.
    package struct Options: Sendable {
        package var hosts: [DirectoryHost] = []
        package var startsTLS: Bool = false
        /// nil for the authorities of the system.
        package var authorityPath: String?
        package var connectionTimeout: Milliseconds = 5000
        /// For all that is asked of one host about one login.
        package var readTimeout: Milliseconds = 5000
        /// For how long a login holds.
        package var lifetime: Milliseconds = 600_000
        /// With 0, the directory is asked about each login.
        package var cachedCountMaximum: Int = 10_000

        /// Gives the name of a user's entry, unless ``nameAttribute`` is set.
        package var entryTemplate: String = ""
        /// The attribute by which a user's entry is searched for.
        package var nameAttribute: String?
        /// Who searches; nil for the user.
        package var systemAccount: (name: String, password: String)?
        package var searchBase: String = ""
        package var userFilter: String = ""
        package var groupAttributes: [String] = []
        /// Finds the groups by the name of the user's entry, in place of ``groupAttributes``.
        package var groupFilter: String?
        /// Only its members may log in.
        package var permittedGroup: String?
        package var mapping: GroupMapping?

        package init() {}
    }

    private let options: Options
    private let library: LDAPLibrary
    private let hosts: [DirectoryHost]
    private let groups: GroupRules
    private let threads: JobThreads
    private let logins: PasswordLogins
    private let trouble: TroubleLog
    /// The index of the host that has answered last. It is asked first.
    private let preferredHost: Atomic<Int> = Atomic(0)
    private let isClosed: Atomic<Bool> = Atomic(false)
    /// When a host has last answered, on the monotonic clock.
    private let answeredAt: Atomic<UInt64> = Atomic(0)
    /// The vouchers that expire up to this time were given before ``forgetLogins()``.
    private let forgottenUntil: Atomic<Int64> = Atomic(0)

    private static let threadCount: Int = 8

    /// Throws `.configuration` when the library is missing.
    package init(_ options: Options, _ limiter: LoginLimiter, log: @escaping @Sendable (String) -> Void)
        throws(GraphError)
    {
        library = try LDAPLibrary()
        self.options = options
        hosts = options.hosts.flatMap { [library] in $0.variants(startsTLS: options.startsTLS, library.machineName) }
        groups = GroupRules(options)
        threads = JobThreads(name: "martlet-ldap", count: Self.threadCount, niceness: 0)
        logins = PasswordLogins(on: threads, limiter, knownCountMaximum: options.cachedCountMaximum)
        trouble = TroubleLog("the directory", log)
    }

    package func close() {
        isClosed.store(true, ordering: .relaxed)
        threads.close()
    }

    /// Has the directory asked again about each user, also for open connections.
    package func forgetLogins() {
        forgottenUntil.store(nextExpiry, ordering: .relaxed)
        logins.forget()
    }

    func hasForgotten(_ voucher: Voucher) -> Bool {
        voucher.source == .directory && voucher.expiresAt <= forgottenUntil.load(ordering: .relaxed)
    }

    /// That of a voucher which is asked for now.
    private var nextExpiry: Int64 {
        max(wallClockMilliseconds() + Int64(options.lifetime.rawValue), forgottenUntil.load(ordering: .relaxed) + 1)
    }

    func logOnAtOnce(_ givenName: String, _ password: String, from address: String) throws(GraphError) -> Login? {
        // A login must outlast the request that it is for.
        let soon = wallClockMilliseconds() + Int64(options.lifetime.rawValue / 10)
        return try logins.remembered(try Self.name(givenName, password), password, from: address) { login in
            login.voucher.map { $0.expiresAt > soon && !hasForgotten($0) } ?? false
        }
    }

    func logOn(_ givenName: String, _ password: String, from address: String) async throws(GraphError) -> Login {
        let name = try Self.name(givenName, password)
        let queuedAt = monotonicNanoseconds()
        return try await logins.compare(name, password, from: address) { [self] () throws(GraphError) in
            // Behind a directory that stands still, the queue would take minutes.
            let progressAt = max(queuedAt, answeredAt.load(ordering: .relaxed))
            guard monotonicNanoseconds() < progressAt + options.readTimeout.rawValue * 1_000_000 else {
                throw trouble.refusal
            }
            return try askAnyHost(name, password)
        }
    }

    /// The name in the one spelling that it has here. Throws `.unauthorized`, also for a password that is not worth asking.
    ///
    /// Directories pass over case, further spaces and many differences of Unicode. Each spelling would have its own count of
    /// wrong passwords. The marks of filters (RFC 4515) and of entries' names (RFC 4514) are refused, so none needs escaping.
    private static func name(_ given: String, _ password: String) throws(GraphError) -> String {
        let marks = #"*()\,+"<>;=#{}"#.utf8
        guard (1...Account.nameByteCountMaximum).contains(given.utf8.count),
            given.utf8.allSatisfy({ (0x20...0x7E).contains($0) && !marks.contains($0) }),
            !given.split(separator: " ", omittingEmptySubsequences: false).contains(""),
            (1...Account.passwordByteCountMaximum).contains(password.utf8.count)
        else { throw Access.unauthorized }
        return given.lowercased()
    }

    // MARK: On the threads

    private func askAnyHost(_ name: String, _ password: String) throws(GraphError) -> Login {
        let first = preferredHost.load(ordering: .relaxed)
        let expiresAt = nextExpiry
        var reasons: [String] = []
        for step in hosts.indices {
            if isClosed.load(ordering: .relaxed) { throw trouble.refusal }
            let index = (first + step) % hosts.count
            let found: [String]?
            do throws(GraphError) { found = try ask(hosts[index], name, password) } catch {
                reasons.append("\(hosts[index].url): \(error.message)")
                continue
            }
            preferredHost.store(index, ordering: .relaxed)
            answeredAt.store(monotonicNanoseconds(), ordering: .relaxed)
            trouble.note(nil)
            guard let roleNames = found.flatMap(groups.roleNames) else { throw Access.unauthorized }
            return Login(name: name, voucher: Voucher(.directory, roleNames: roleNames, expiresAt: expiresAt))
        }
        trouble.note(reasons.joined(separator: "; "))
        throw trouble.refusal
    }

    /// All of the user's groups; nil unless the name means one entry, and the password is right.
    private func ask(_ host: DirectoryHost, _ name: String, _ password: String) throws(GraphError) -> [String]? {
        let session = DirectorySession(library)
        defer { session.close() }
        try session.open(host, options)

        var entryName = options.entryTemplate.replacing("{0}", with: name)
        if let attribute = options.nameAttribute {
            try bindAsSystem(session)
            let found = try session.search(below: options.searchBase, "(\(attribute)=\(name))")
            guard found.count == 1 else { return nil }
            entryName = found[0].distinguishedName
        }
        guard try session.bind(as: entryName, password) else { return nil }

        try bindAsSystem(session)
        let userFilter = options.userFilter.replacing("{0}", with: name)
        let users = try session.search(below: options.searchBase, userFilter, attributes: options.groupAttributes)
        guard users.count == 1 else { return nil }
        guard let groupFilter = options.groupFilter else { return try session.allValues(of: users[0]) }
        let filter = groupFilter.replacing("{0}", with: Self.escaped(users[0].distinguishedName))
        return try session.searchInPages(below: options.searchBase, filter).map(\.distinguishedName)
    }

    private func bindAsSystem(_ session: DirectorySession) throws(GraphError) {
        guard let (name, password) = options.systemAccount, try !session.bind(as: name, password) else { return }
        throw GraphError(.network, "it refuses the name or the password of the system account")
    }

    /// As a value in a filter (RFC 4515, 3).
    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map {
            #"*()\"#.unicodeScalars.contains($0) ? "\\" + String($0.value, radix: 16) : String($0)
        }.joined()
    }
}

/// What the groups of a user come to.
private struct GroupRules {
    private let permitted: DistinguishedName?
    private let mapping: GroupMapping?

    init(_ options: Directory.Options) {
        permitted = options.permittedGroup.map(DistinguishedName.init(ofGroup:))
        mapping = options.mapping
    }

    /// nil for a user who may not log in.
    func roleNames(of names: [String]) -> Set<String>? {
        let groups = Set(names.map(DistinguishedName.init(ofGroup:)))
        if let permitted, !groups.contains(permitted) { return nil }
        return mapping?.roleNames { groups.contains(DistinguishedName(ofGroup: $0)) } ?? []
    }
}
