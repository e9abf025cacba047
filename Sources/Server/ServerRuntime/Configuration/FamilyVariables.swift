internal import Security

/// Finds the key of a provider, a role or a database that a variable such as `MARTLET_DBMS_SECURITY_OIDC_FIRM_AUDIENCE` means.
///
/// A variable has lost the case and the marks of the name. It means a name that other settings have, or else the one in lower case.
struct FamilyVariables {
    private let knownNames: [String]

    /// - Parameter keys: those that are set in other ways.
    init(providers: [String], keys: [String]) {
        let ofKeys = keys.flatMap { key in Settings.families.compactMap { $0.member(in: key) } }
        let ofProviders = providers.filter { $0.hasPrefix("oidc-") }.map { String($0.trimmingPrefix("oidc-")) }
        knownNames = ofProviders + [CustomRoles.publicName] + ofKeys.sorted()
    }

    /// nil for a variable of no family.
    func key(for variable: String) -> String? {
        let written = Self.spelling(of: variable)
        let known = Settings.families.lazy.flatMap { family in knownNames.map(family.named) }
        if let key = known.first(where: { Self.spelling(of: $0.environmentName) == written }) { return key.name }
        // `…_FIRM_AUTH_PARAMS` is `auth_params` of `firm`, and not `params` of `firm_auth`.
        let fitting = Settings.families.compactMap { family in family.member(inVariable: variable).map { (family, $0) }
        }
        return fitting.min { $0.1.count < $1.1.count }.map { family, name in family.named(name.lowercased()).name }
    }

    /// With `_` for each mark, since shells take no other.
    private static func spelling(of variable: String) -> String {
        String(variable.map { $0.isLetter || $0.isNumber ? $0 : "_" })
    }
}
