internal import GraphModel
package import Security

/// What the claims of a token must say, and how they give a user and roles.
package struct ClaimRules: Sendable {
    /// The token must be for one of these.
    package var audiences: [String]
    package var nameClaim: String = "sub"
    package var groupsClaim: String?
    /// nil gives the roles that are called as the groups are.
    package var mapping: GroupMapping?
    /// Whether users have the roles of the accounts with their names, and no groups.
    package var usesAccounts: Bool = false

    /// By so much the provider's clock may be ahead.
    private static let leewayMilliseconds: Int64 = 60_000

    package init(audiences: [String]) { self.audiences = audiences }

    /// Throws `.unauthorized` and `.tokenExpired`.
    ///
    /// - Parameters:
    ///   - claims: their issuer and signature are checked.
    ///   - now: milliseconds since 1970.
    func login(_ claims: MapValue, now: Int64) throws(GraphError) -> Login {
        let meant = Self.texts(claims["aud"]) ?? []
        guard meant.contains(where: { one in audiences.contains { codeUnitsEqual($0, one) } }) else {
            throw .refusedToken("is for another audience")
        }
        guard let expiresAt = Self.milliseconds(claims["exp"]) else { throw .refusedToken("does not expire") }
        guard now < expiresAt else { throw .expiredToken }
        if let beginning = claims["nbf"], Self.milliseconds(beginning) ?? .max > now + Self.leewayMilliseconds {
            throw .refusedToken("is not valid yet")
        }
        let name = try name(in: claims)
        try requireVerifiedAddress(in: claims)
        let voucher = Voucher(
            .identityProvider, roleNames: usesAccounts ? [] : try roleNames(in: claims), expiresAt: expiresAt,
            isForAccount: usesAccounts)
        return Login(name: name, voucher: voucher)
    }

    private func name(in claims: MapValue) throws(GraphError) -> String {
        guard case .string(let string)? = Self.claim(nameClaim, in: claims), case let name = string.text,
            (1...Account.nameByteCountMaximum).contains(name.utf8.count),
            !name.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else {
            throw .refusedToken("has no name of 1 to \(Account.nameByteCountMaximum) bytes in its claim \(nameClaim)")
        }
        return name
    }

    /// At some providers people enter any address. Some write the claim as a string.
    private func requireVerifiedAddress(in claims: MapValue) throws(GraphError) {
        guard nameClaim == "email" || groupsClaim == "email", let verified = claims["email_verified"] else { return }
        guard verified.isNull || verified == .boolean(true) || verified == .string("true") else {
            throw .refusedToken("has an address that is not verified")
        }
    }

    private func roleNames(in claims: MapValue) throws(GraphError) -> Set<String> {
        guard let groupsClaim else { return [] }
        guard let claim = Self.claim(groupsClaim, in: claims), !claim.isNull else {
            // So Entra ID says that a user has more groups than fit.
            let isElsewhere = Self.claim("_claim_names." + groupsClaim, in: claims) != nil
            guard isElsewhere || groupsClaim == "groups" && claims["hasgroups"] != nil else { return [] }
            throw .refusedToken(
                "lacks its claim \(groupsClaim), which is too long: have the provider send only the groups of this application"
            )
        }
        // To pass over a group might lose a denial.
        guard let groups = Self.texts(claim) else {
            throw .refusedToken("has something else than strings in its claim \(groupsClaim)")
        }
        // Swift takes some other strings for equal to one in ASCII, as the names of roles are.
        guard let mapping else { return Set(groups.filter { $0.unicodeScalars.allSatisfy(\.isASCII) }) }
        return mapping.roleNames { wanted in groups.contains { codeUnitsEqual($0, wanted) } }
    }

    // MARK: Values

    /// The claim of this name, or else the one that a path such as `realm_access.roles` leads to.
    private static func claim(_ name: String, in claims: MapValue) -> Value? {
        if let value = claims[name] { return value }
        guard let dot = name.firstIndex(of: "."), case .map(let inner)? = claims[String(name[..<dot])] else {
            return nil
        }
        return claim(String(name[dot...].dropFirst()), in: inner)
    }

    /// One string, or a list of them; nil for anything else.
    private static func texts(_ value: Value?) -> [String]? {
        guard let value else { return nil }
        let elements = if case .list(let list) = value { list.elements } else { [value] }
        let texts = elements.compactMap { if case .string(let string) = $0 { string.text } else { nil } }
        return texts.count == elements.count ? texts : nil
    }

    /// Tokens count seconds.
    private static func milliseconds(_ value: Value?) -> Int64? {
        switch value {
        case .integer(let seconds)?: Int64(exactly: Double(seconds) * 1000)
        case .float(let seconds)?: Int64(exactly: (seconds * 1000).rounded(.down))
        default: nil
        }
    }
}
