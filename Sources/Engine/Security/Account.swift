package import GraphModel

/// A user as the database keeps it.
package struct Account: Sendable, Equatable {
    package let name: String
    package var password: PasswordHash
    /// Drawn when a password is set. Whoever logged on before then has to log on again. A stronger hash of the same
    /// password leaves it as it is.
    package var passwordID: UInt64
    /// Whether the owner must choose another password before anything else.
    package var mustChangePassword: Bool
    package var isSuspended = false
    package var roles: Set<Role> = []
    /// The names of its ``CustomRoles``, without `PUBLIC`.
    package var customRoles: Set<String> = []
    package var tokens: [AccessToken] = []
    /// The database of sessions that name none, in lower case; nil for the default one. It need not exist.
    package var home: String?

    package init(
        _ name: String, password: PasswordHash, mustChangePassword: Bool, isSuspended: Bool = false,
        roles: Set<Role> = []
    ) throws(GraphError) {
        self.name = name
        self.password = password
        passwordID = .random(in: .min ... .max)
        self.mustChangePassword = mustChangePassword
        self.isSuspended = isSuspended
        self.roles = roles
        try requireValidName()
    }

    /// As it was stored.
    package init(
        stored name: String, password: PasswordHash, passwordID: UInt64, mustChangePassword: Bool, isSuspended: Bool,
        roles: Set<Role>, tokens: [AccessToken]
    ) {
        self.name = name
        self.password = password
        self.passwordID = passwordID
        self.mustChangePassword = mustChangePassword
        self.isSuspended = isSuspended
        self.roles = roles
        self.tokens = tokens
    }

    /// The built-in roles from the lowest on, and then the others by name.
    package var roleNames: [String] { roles.sorted().map(\.name) + customRoles.sorted() }

    /// Gives it a role of any kind, or takes it.
    package mutating func setRole(_ name: String, isHeld: Bool) {
        if let role = Role(name: name) {
            if isHeld { roles.insert(role) } else { roles.remove(role) }
        } else if name != CustomRoles.publicName {
            if isHeld { customRoles.insert(name) } else { customRoles.remove(name) }
        }
    }

    /// Sets another password. Tokens that were issued before end with the old one.
    package mutating func setPassword(_ hash: PasswordHash, mustChange: Bool) {
        password = hash
        passwordID = .random(in: .min ... .max)
        mustChangePassword = mustChange
        tokens = []
    }

    // MARK: Rules

    package static let nameByteCountMaximum = 256
    package static let passwordCharacterCountMinimum = 8
    /// Longer ones only cost time.
    package static let passwordByteCountMaximum = 1024

    /// A suspended account shuts an external user out, so it can have any name that such a user has.
    func requireValidName() throws(GraphError) {
        guard isSuspended else { return try Self.requireValid(name, as: "the name of a user who is not suspended") }
        // The order of unassigned characters may change with the version of Unicode.
        let isPrintable = name.unicodeScalars.allSatisfy {
            ![.control, .unassigned].contains($0.properties.generalCategory)
        }
        guard isPrintable, (1...Self.nameByteCountMaximum).contains(name.utf8.count) else {
            throw GraphError(
                .argumentError, "a username has 1 to \(Self.nameByteCountMaximum) bytes of printable characters")
        }
    }

    /// Names have the characters that Neo4j allows. HTTP divides name and password by a colon.
    static func requireValid(_ name: String, as what: String) throws(GraphError) {
        let isValid = name.utf8.allSatisfy { byte in
            (0x21...0x7E).contains(byte) && byte != UInt8(ascii: ",") && byte != UInt8(ascii: ":")
        }
        guard isValid, (1...nameByteCountMaximum).contains(name.utf8.count) else {
            throw GraphError(
                .argumentError,
                "\(what) has 1 to \(nameByteCountMaximum) ASCII characters that are not ',', ':' or whitespace")
        }
    }

    /// - Throws: `.argumentError` for a password that nobody should have. The message does not repeat it.
    package static func requireAcceptable(
        password: String, characterCountMinimum: Int = passwordCharacterCountMinimum
    ) throws(GraphError) {
        guard password.count >= characterCountMinimum, password.utf8.count <= passwordByteCountMaximum else {
            throw GraphError(
                .argumentError,
                "A password must be at least \(characterCountMinimum) characters, and at most \(passwordByteCountMaximum) bytes."
            )
        }
    }
}

/// A secret that stands for name and password of an account until it expires. Only its digest is kept.
package struct AccessToken: Sendable, Equatable {
    /// SHA-256 of the token, 32 bytes.
    package let digest: [UInt8]
    /// Milliseconds since 1970.
    package let expiresAt: Int64

    package init(digest: [UInt8], expiresAt: Int64) {
        self.digest = digest
        self.expiresAt = expiresAt
    }
}
