extension Accounts {
    /// Users and roles that allow only what both these and a newer version of them allow.
    ///
    /// A standby with a delay serves old data. The old users alone would keep a revoked privilege in force. The newer ones alone
    /// would let a new grant open data that was deleted before it.
    ///
    /// An action is allowed where one role grants it and none denies it. So each user gets no grant that one version lacks, and
    /// keeps every denial that one version has. A user for whom roles cannot express that is suspended.
    package func intersection(withNewer newer: Accounts) -> Accounts {
        var result = Accounts()
        result.roles = roles.intersection(newer.roles)
        for account in all + newer.all where result[account.name] == nil {
            guard let old = self[account.name], let new = newer[account.name] else {
                // Even so its name stays closed to external users, as it is in the version that has it.
                result.set(account.withoutAccess)
                continue
            }
            result.set(old.intersection(withNewer: new, among: result.roles))
        }
        return result
    }
}

extension CustomRoles {
    fileprivate func intersection(_ other: CustomRoles) -> CustomRoles {
        var result = CustomRoles()
        for name in Set(stored.keys).union(other.stored.keys) {
            let (own, others) = (self[name], other[name])
            let allowed = own?.filter { !$0.isDenial && others?.contains($0) == true } ?? []
            var denied = own?.filter(\.isDenial) ?? []
            denied += others?.filter { $0.isDenial && !denied.contains($0) } ?? []
            if own != nil, others != nil {
                result.set(name, allowed + denied)
            } else if !denied.isEmpty {
                // Any role lets an external user have the usual LOAD of `PUBLIC`, and one version has no such role.
                result.set(name, denied.contains(Self.denialOfLoad) ? denied : denied + [Self.denialOfLoad])
            }
        }
        return result
    }

    private static let denialOfLoad: Grant = {
        var grant = Grant(.load)
        grant.isDenial = true
        return grant
    }()
}

extension Account {
    fileprivate var withoutAccess: Account {
        var account = self
        account.isSuspended = true
        account.roles = []
        account.customRoles = []
        account.tokens = []
        return account
    }

    /// The password, the tokens and the home are the newer ones.
    ///
    /// - Parameter sharedRoles: the intersection of the roles of both versions.
    fileprivate func intersection(withNewer newer: Account, among sharedRoles: CustomRoles) -> Account {
        var result = newer
        result.isSuspended = isSuspended || newer.isSuspended
        // Each built-in role includes the lower ones.
        if roles != newer.roles {
            result.roles = Set(zip(roles.sorted(by: >), newer.roles.sorted(by: >)).map { min($0, $1) })
        }
        result.customRoles = customRoles.intersection(newer.customRoles)
        let hasSharedRole = !result.roleNames.isEmpty
        for name in customRoles.symmetricDifference(newer.customRoles) {
            guard let grants = sharedRoles[name], grants.contains(where: \.isDenial) else { continue }
            // A user's first role also brings the usual privileges of `PUBLIC`.
            let onlyRestricts = hasSharedRole && grants.allSatisfy(\.isDenial)
            if onlyRestricts { result.customRoles.insert(name) } else { result.isSuspended = true }
        }
        if home != newer.home, result.dependsOnHome(among: sharedRoles) { result.isSuspended = true }
        return result
    }

    private func dependsOnHome(among sharedRoles: CustomRoles) -> Bool {
        let hasAccessToAll = !roles.isEmpty
        return sharedRoles.held(by: roleNames).flatMap(\.grants).contains { grant in
            let addsNothing = hasAccessToAll && grant.action == .access && !grant.isDenial
            return grant.scope == .home && !addsNothing
        }
    }
}
