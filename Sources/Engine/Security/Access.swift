package import GraphModel

/// What the sender of a request may do. This is the one place that decides: every request comes to ``require(_:at:)``
/// before the database is asked.
package struct Access: Sendable, Equatable {
    private enum Standing: Sendable, Equatable {
        case unrestricted
        case nobody
        case user(Role?, mustChangePassword: Bool)
    }

    private let standing: Standing
    /// The name of the account; empty for a sender without one.
    package let user: String
    /// See ``Account/home``.
    package private(set) var home: String?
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

    /// What the owner of an account may do; the same as for nobody while the account is suspended.
    package init(of account: Account) {
        self.init(
            account.isSuspended
                ? .nobody : .user(account.roles.max(), mustChangePassword: account.mustChangePassword),
            user: account.name)
        home = account.home
    }

    /// What the same user may do now, for work that commits more than once. A store without accounts has no say.
    package func renewed(from accounts: Accounts) -> Access {
        guard case .user = standing, !accounts.isEmpty else { return self }
        return (accounts[user].map(Access.init(of:)) ?? .nobody).omitting(omitted)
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
        case .user(let role, let mustChangePassword):
            if privilege == .ownPassword { return nil }
            if mustChangePassword {
                return GraphError(
                    .credentialsExpired,
                    "The credentials you provided were valid, but must be changed before you can use this instance: ALTER CURRENT USER SET PASSWORD FROM … TO …"
                )
            }
            guard let needed = privilege.role, role.map({ $0 < needed }) ?? true else { return nil }
            return GraphError(
                .forbidden, "user '\(user)' may not \(privilege.action): it takes the role \(needed.name)")
        }
    }

    /// The same for unknown names, wrong passwords and suspended accounts, so that nobody learns which it is.
    package static let unauthorized = GraphError(
        .unauthorized, "The client is unauthorized due to authentication failure.")
}
