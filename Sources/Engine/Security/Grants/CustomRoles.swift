package import GraphModel

/// The roles that commands have made, and `PUBLIC`, which every user has.
package struct CustomRoles: Sendable, Equatable {
    package static let publicName: String = "PUBLIC"
    /// Each change of a role writes all its privileges to the log, and each statement of its users reads them.
    package static let grantCountMaximum: Int = 4096
    private static let byteCountMaximum: Int = 1 << 20

    private static let usualPublicGrants: [Grant] = {
        var access = Grant(.access)
        access.scope = .home
        return [access, Grant(.executeProcedure), Grant(.executeFunction), Grant(.load)]
    }()

    /// By their names, which are ASCII. `PUBLIC` is here only while it differs from the usual one.
    package private(set) var stored: [String: [Grant]] = [:]

    package init() {}

    package var isPublicChanged: Bool { stored[Self.publicName] != nil }

    /// The privileges of a role of any kind; nil if there is no such role.
    package subscript(name: String) -> [Grant]? {
        stored[name] ?? (name == Self.publicName ? Self.usualPublicGrants : Role(name: name)?.grants)
    }

    /// The privileges that hold for a user with these roles. Checks and SHOW USER PRIVILEGES both go by this.
    ///
    /// A user without a role has no ACCESS and no LOAD by the usual privileges of `PUBLIC`. With single sign-on that is anybody who
    /// has a token. They count once `PUBLIC` grants something else of a graph or a database, so only a grant can add them.
    package func held(by names: [String]) -> [(role: String, grants: [Grant])] {
        let own = names.compactMap { name in self[name].map { (role: name, grants: $0) } }
        var ofPublic = self[Self.publicName] ?? []
        let opensData = ofPublic.contains { grant in
            !grant.isDenial && grant.action.level.isOfDatabase && !Self.usualPublicGrants.contains(grant)
        }
        if own.isEmpty, !opensData { ofPublic.removeAll { !$0.isDenial && $0.action.level != .system } }
        return own + [(Self.publicName, ofPublic)]
    }

    /// Whether a rule compares with a date or a time, which releases before 0.5.0 cannot read.
    package var hasTemporalRules: Bool { stored.values.joined().contains(where: \.hasTemporalRule) }

    /// The built-in roles among these names from the lowest on, and then the others that exist, without `PUBLIC`.
    func existing(among names: Set<String>) -> [String] {
        let builtIn = Role.allCases.map(\.name).filter(names.contains)
        return builtIn + names.filter { stored[$0] != nil && $0 != Self.publicName }.sorted()
    }

    /// Does what the log says. nil removes the role.
    package mutating func set(_ name: String, _ grants: [Grant]?) { stored[name] = grants }

    // MARK: Changes by commands. All throw `.argumentError`.

    mutating func create(_ name: String, with grants: [Grant]) throws(GraphError) {
        try Account.requireValid(name, as: "the name of a role")
        guard self[name] == nil else {
            throw GraphError(.argumentError, "Failed to create the specified role '\(name)': Role already exists.")
        }
        stored[name] = grants
    }

    /// Returns its privileges.
    mutating func remove(_ name: String) throws(GraphError) -> [Grant] {
        guard name != Self.publicName else {
            throw GraphError(.argumentError, "the role PUBLIC stays, and every user has it: revoke its privileges")
        }
        defer { stored[name] = nil }
        return try changeableGrants(of: name)
    }

    mutating func change(_ name: String, _ body: (inout [Grant]) -> Void) throws(GraphError) {
        var grants = try changeableGrants(of: name)
        body(&grants)
        let byteCount = grants.reduce(0) { $0 + $1.byteCount }
        guard grants.count <= Self.grantCountMaximum, byteCount <= Self.byteCountMaximum else {
            throw GraphError(
                .argumentError,
                "the role '\(name)' would have \(grants.count) privileges of \(byteCount) bytes, and may have \(Self.grantCountMaximum) of \(Self.byteCountMaximum): divide it into several roles"
            )
        }
        let usual = Self.usualPublicGrants
        let isUsual = name == Self.publicName && grants.count == usual.count && usual.allSatisfy(grants.contains)
        stored[name] = isUsual ? nil : grants
    }

    private func changeableGrants(of name: String) throws(GraphError) -> [Grant] {
        guard Role(name: name) == nil else {
            throw GraphError(
                .argumentError,
                "the role '\(name)' is built in, and stays as it is: make your own with CREATE ROLE … AS COPY OF \(name)"
            )
        }
        return try grants(of: name)
    }

    package func grants(of name: String) throws(GraphError) -> [Grant] {
        guard let grants = self[name] else {
            throw GraphError(.argumentError, "Role '\(name)' does not exist: SHOW ROLES lists them")
        }
        return grants
    }
}
