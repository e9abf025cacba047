/// Who has logged on, as a connection remembers it. What it is worth is asked anew for each request:
/// ``Accounts/access(of:)``.
package struct Login: Sendable, Equatable {
    package let name: String
    package let passwordID: UInt64

    /// The token that the client has shown, if it gave no password. The login ends with it.
    package let token: AccessToken?
    /// Set for a user who has no account.
    package let voucher: Voucher?

    /// One that another member has checked.
    package init(name: String, passwordID: UInt64, token: AccessToken?) {
        self.name = name
        self.passwordID = passwordID
        self.token = token
        voucher = nil
    }

    package init(_ account: Account, token: AccessToken? = nil) {
        self.init(name: account.name, passwordID: account.passwordID, token: token)
    }

    package init(name: String, voucher: Voucher) {
        self.name = name
        self.voucher = voucher
        passwordID = 0
        token = nil
    }
}

/// What a directory or an identity provider has said of a user. Nothing of it is stored.
package final class Voucher: Sendable, Equatable {
    package enum Source: Sendable {
        case directory, identityProvider
    }

    package let source: Source
    /// They need not exist.
    package let roleNames: Set<String>
    /// Milliseconds since 1970.
    package let expiresAt: Int64
    /// Whether the user has the roles of the account with the same name instead, and needs one.
    package let isForAccount: Bool

    package init(_ source: Source, roleNames: Set<String>, expiresAt: Int64, isForAccount: Bool = false) {
        self.isForAccount = isForAccount
        self.source = source
        self.roleNames = roleNames
        self.expiresAt = expiresAt
    }

    package static func == (left: Voucher, right: Voucher) -> Bool {
        left.source == right.source && left.roleNames == right.roleNames && left.expiresAt == right.expiresAt
            && left.isForAccount == right.isForAccount
    }
}
