package import Authentication
package import GraphModel
package import Security
internal import Synchronization

/// A user for each role, with its name, and one without any: `guest`.
package final class TestUsers: Sendable {
    package static let names = ["guest"] + Role.allCases.map(\.name)

    private let accounts: Mutex<Accounts>
    // Nobody guesses here.
    private let passwords = PasswordThread(cost: PasswordHash.Cost(rounds: 1) ?? .standard)

    package init() throws(GraphError) {
        var all: [Account] = []
        for name in Self.names {
            let hash = try passwords.hash(Self.password(name))
            let roles = Role(name: name).map { [$0] } ?? []
            all.append(try Account(name, password: hash, mustChangePassword: false, roles: Set(roles)))
        }
        accounts = Mutex(Accounts(all))
    }

    package static func password(_ name: String) -> String { "secret of \(name)" }

    /// The header with which a user logs on over HTTP.
    package static func header(_ name: String, _ password: String? = nil) -> String {
        "Authorization: Basic " + Base64.encode(Array("\(name):\(password ?? Self.password(name))".utf8))
    }

    package func change(_ name: String, _ body: (inout Account) -> Void) throws(GraphError) {
        try accounts.withLock { accounts throws(GraphError) in try accounts.change(name, body) }
    }

    /// Knows these users.
    ///
    /// - Parameter omitted: a check that is left out.
    package func authenticator(omitting omitted: AccessCheck? = nil) -> Authenticator {
        Authenticator(passwords, accounts: { [self] in accounts.withLock { $0 } }, omitting: omitted)
    }

    package func close() { passwords.close() }
}
