package import GraphModel

/// What the sender of a request may do. This is the one place that decides: every request comes to ``require(_:at:)``
/// before the database is asked.
///
/// A user who has only built-in roles is judged by the highest of them. Any other one is judged by his privileges, and is
/// *restricted*.
package struct Access: Sendable, Equatable {
    private enum Standing: Sendable, Equatable {
        case unrestricted
        case nobody
        /// A web page of another site, at a server where nobody logs in.
        case foreignPage
        case user(Role?, mustChangePassword: Bool)
    }

    /// On the heap, because every request copies its ``Access`` several times.
    private final class Particulars: Sendable, Equatable {
        let voucher: Voucher?
        let impersonator: Access?
        let limits: RoleLimits?

        init(voucher: Voucher? = nil, impersonator: Access? = nil, limits: RoleLimits? = nil) {
            self.voucher = voucher
            self.impersonator = impersonator
            self.limits = limits
        }

        static func == (left: Particulars, right: Particulars) -> Bool {
            left.voucher == right.voucher && left.impersonator == right.impersonator && left.limits == right.limits
        }
    }

    private let standing: Standing
    /// The name of the user; empty for a sender who is none.
    package let user: String
    /// See ``Account/home``.
    package private(set) var home: String?
    /// The privileges of each role of a restricted user; empty for all others.
    private var grants: [[Grant]] = []
    /// Whether the user has a role beside the built-in ones and `PUBLIC`.
    package private(set) var hasCustomRoles: Bool = false
    /// See ``within(_:isHome:needsEveryLabel:)``.
    private var resolved: Rights?
    /// nil for most users.
    private var particulars: Particulars?
    /// A check that tests leave out.
    private var omitted: AccessCheck?

    private init(_ standing: Standing, user: String) {
        self.standing = standing
        self.user = user
    }

    /// For programs that embed the database, and for everybody while authentication is off.
    package static let unrestricted = Access(.unrestricted, user: "")

    /// For a sender who has not logged on.
    package static let nobody = Access(.nobody, user: "")

    /// For a web page that may only read. Its origin serves as its name, so it owns nobody else's transactions and named graphs.
    package static func foreignPage(of origin: String) -> Access { Access(.foreignPage, user: origin) }

    /// nil for anybody but such a page.
    package var foreignOrigin: String? { standing == .foreignPage ? user : nil }

    /// What the owner of an account may do; the same as for nobody while the account is suspended.
    package init(of account: Account, _ roles: CustomRoles = CustomRoles()) {
        self.init(
            account.isSuspended
                ? .nobody : .user(account.roles.max(), mustChangePassword: account.mustChangePassword),
            user: account.name)
        home = account.home
        guard !account.isSuspended, !account.customRoles.isEmpty || roles.isPublicChanged else { return }
        hasCustomRoles = !account.customRoles.isEmpty
        grants = roles.held(by: account.roleNames).map(\.grants)
    }

    /// What a user without an account may do.
    init(of name: String, _ voucher: Voucher, _ roles: CustomRoles) {
        let names = roles.existing(among: voucher.roleNames)
        let builtIn = names.compactMap(Role.init(name:))
        self.init(.user(builtIn.max(), mustChangePassword: false), user: name)
        particulars = Particulars(voucher: voucher)
        guard builtIn.count < names.count || roles.isPublicChanged else { return }
        hasCustomRoles = builtIn.count < names.count
        grants = roles.held(by: names).map(\.grants)
    }

    /// What a user may do whom an identity provider knows, and whose roles are those of an account.
    init(of account: Account, _ voucher: Voucher, _ roles: CustomRoles) {
        var account = account
        account.mustChangePassword = false
        self.init(of: account, roles)
        particulars = Particulars(voucher: voucher)
    }

    /// Without `PUBLIC`.
    package func roleNames(in accounts: Accounts) -> [String] {
        if let voucher = particulars?.voucher, !voucher.isForAccount {
            return accounts.roles.existing(among: voucher.roleNames)
        }
        return accounts[user]?.roleNames ?? []
    }

    /// Whether a directory or an identity provider knows the user.
    package var isExternal: Bool { particulars?.voucher != nil }

    // MARK: Limits

    package var limits: RoleLimits? { particulars?.limits }

    /// The same with those of a server's limits that hold for the user.
    package func limited(by all: RoleLimits, in accounts: Accounts) -> Access {
        guard !all.byRole.isEmpty, let limits = all.holding(for: roleNames(in: accounts)) else { return self }
        var access = self
        access.particulars = Particulars(
            voucher: particulars?.voucher, impersonator: particulars?.impersonator, limits: limits)
        return access
    }

    // MARK: Impersonation

    /// Who has logged on, if that is another user.
    package var impersonator: String? { particulars?.impersonator?.user }

    /// What the user may do in the name of an account: what its owner may, and no more.
    ///
    /// - Throws: `.forbidden`. Only who has the privilege learns whether the account exists.
    package func impersonating(_ name: String, in accounts: Accounts) throws(GraphError) -> Access {
        try require(.manageUsers, or: [.impersonation(name)], at: .otherUser)
        guard var account = accounts[name], !account.isSuspended else {
            throw GraphError(
                .forbidden,
                "'\(name.prefix(Account.nameByteCountMaximum))' cannot be impersonated: there is no such active user in SHOW USERS"
            )
        }
        // The owner may never log on.
        account.mustChangePassword = false
        var access = Access(of: account, accounts.roles).omitting(omitted)
        access.particulars = Particulars(impersonator: self)
        return access
    }

    /// For commands that change users, roles or databases.
    package func requireOwnName() throws(GraphError) {
        guard let impersonator else { return }
        throw GraphError(
            .forbidden,
            "user '\(impersonator)' cannot change users, roles or databases while impersonating '\(user)': use another session"
        )
    }

    // MARK: Restricted users

    package var isRestricted: Bool { !grants.isEmpty }

    /// Whether the user can undo whatever is denied to anybody.
    package var isAdministrator: Bool { role == .admin && rights?.allows(.removePrivilege) ?? true }

    /// What the same user may do in one database.
    package func within(_ database: DatabaseID, isHome: Bool, needsEveryLabel: Bool = false) -> Access {
        guard isRestricted else { return self }
        var access = self
        access.resolved = Rights(
            grants.joined().filter {
                $0.scope == .all || $0.scope == .database(database) || $0.scope == .home && isHome
            }, needsEveryLabel: needsEveryLabel)
        return access
    }

    /// nil unless the user is restricted. Before a database is named, they allow only what all databases allow.
    package var rights: Rights? {
        guard isRestricted else { return nil }
        return resolved ?? Rights(grants.joined().filter { $0.isDenial || $0.scope == .all })
    }

    /// The rights by which the graph must be filtered; nil where the user may read all of it.
    package var filter: Rights? { rights.flatMap { $0.readsAll || omits(.filter) ? nil : $0 } }

    /// Whether the user may see or end a transaction.
    package func allows(_ action: Action, ofTransactionOf owner: String?) -> Bool {
        if owner == user { return true }
        guard let rights, !omits(.otherQueries) else { return allows(.operate, at: .otherQueries) }
        return rights.allows(action, for: owner ?? "")
    }

    /// Decides about a statement, or a part of it.
    ///
    /// - Parameters:
    ///   - privilege: what a user needs who is not restricted.
    ///   - needs: what a restricted one needs.
    package func require(
        _ privilege: Privilege, or needs: @autoclosure () -> [Need], at check: AccessCheck
    ) throws(GraphError) {
        guard let rights else { return try require(privilege, at: check) }
        try require(min(privilege, .anyUser), at: check)
        for need in needs() where check != omitted {
            if let lack = rights.lack(of: need) { throw refusal(lacking: lack) }
        }
    }

    /// - Parameter lack: a privilege in the words of a command.
    package func refusal(lacking lack: String) -> GraphError {
        GraphError(.forbidden, "user '\(user)' lacks the privilege \(lack): SHOW USER PRIVILEGES lists the user's own")
    }

    // MARK: All users

    /// Whether it depends on the users and roles.
    package var isOfUser: Bool { if case .user = standing { true } else { false } }

    /// Limits do not count.
    package func hasSameRights(as other: Access) -> Bool {
        standing == other.standing && home == other.home && grants == other.grants
    }

    /// What the same user may do now, for work that commits more than once. A store without accounts has no say.
    package func renewed(from accounts: Accounts) -> Access {
        guard case .user = standing, !accounts.isEmpty else { return self }
        if let impersonator = particulars?.impersonator {
            return (try? impersonator.renewed(from: accounts).impersonating(user, in: accounts)) ?? .nobody
        }
        if let voucher = particulars?.voucher {
            return (accounts.access(of: Login(name: user, voucher: voucher)) ?? .nobody).omitting(omitted)
        }
        return (accounts[user].map { Access(of: $0, accounts.roles) } ?? .nobody).omitting(omitted)
    }

    /// The same without one of the checks, for tests.
    package func omitting(_ check: AccessCheck?) -> Access {
        var access = self
        access.omitted = check
        return access
    }

    /// The highest role; nil for a user without any, and for nobody.
    var role: Role? {
        switch standing {
        case .unrestricted: .admin
        case .nobody: nil
        case .foreignPage: .reader
        case .user(let role, _): role
        }
    }

    package func allows(_ privilege: Privilege) -> Bool { refusal(of: privilege) == nil }

    package func allows(_ privilege: Privilege, at check: AccessCheck) -> Bool { omits(check) || allows(privilege) }

    /// Whether a test has left this check out.
    package func omits(_ check: AccessCheck) -> Bool { check == omitted }

    /// - Throws: `.unauthorized` for a sender who has to log on first, `.credentialsExpired` while the password must be
    ///   changed, `.forbidden` for a user without the privilege.
    package func require(_ privilege: Privilege, at check: AccessCheck) throws(GraphError) {
        if check != omitted, let refusal = refusal(of: privilege) { throw refusal }
    }

    private func refusal(of privilege: Privilege) -> GraphError? {
        if privilege == .anybody { return nil }
        switch standing {
        case .unrestricted: return nil
        case .nobody: return Self.unauthorized
        case .foreignPage:
            if privilege <= .read { return nil }
            return GraphError(
                .forbidden,
                "a web page of \(user) may only read here: if it is to \(privilege.action), add its origin to martlet.http.allowed_origins, or have clients log in"
            )
        case .user(let role, let mustChangePassword):
            if privilege == .ownPassword { return nil }
            if mustChangePassword {
                return GraphError(
                    .credentialsExpired,
                    "The credentials you provided were valid, but must be changed before you can use this instance: ALTER CURRENT USER SET PASSWORD FROM … TO …"
                )
            }
            if privilege > .anyUser, let rights { return rights.lack(of: .whole(privilege)).map(refusal(lacking:)) }
            guard let needed = privilege.role, role.map({ $0 < needed }) ?? true else { return nil }
            return GraphError(
                .forbidden, "user '\(user)' may not \(privilege.action): it takes the role \(needed.name)")
        }
    }

    /// The same for unknown names, wrong passwords and suspended accounts, so that nobody learns which it is.
    package static let unauthorized = GraphError(
        .unauthorized, "The client is unauthorized due to authentication failure.")
}
