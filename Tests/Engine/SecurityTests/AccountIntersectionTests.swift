import GraphModel
import Security
import TestSupport
import Testing

/// The users of a standby with a delay: those of its store, and those that it has received since.
@Suite struct AccountIntersectionTests {
    private static let users = ["ann", "bob", "eve"]
    private static let roles = ["sales", "staff", CustomRoles.publicName]
    private static let databases: [(name: String, id: DatabaseID)] = [("one", DatabaseID(2)), ("two", DatabaseID(3))]
    private static let actions: [Action] = [.access, .traverse, .read, .load, .showIndex, .executeProcedure]

    private static func denial(_ action: Action, on element: Grant.Element? = nil) -> Grant {
        var grant = Grant(action, on: element)
        grant.isDenial = true
        return grant
    }

    private static func anyGrant(_ random: inout SeededGenerator) throws -> Grant {
        let action = try #require(actions.randomElement(using: &random))
        var grant = Grant(action, on: action.takesElements ? .node : nil)
        grant.isDenial = Int.random(in: 0..<4, using: &random) == 0
        let scopes: [Grant.Scope] = [.all, .all, .home, .database(DatabaseID(2))]
        if action != .load, action != .executeProcedure {
            grant.scope = try #require(scopes.randomElement(using: &random))
        }
        return grant
    }

    /// As a command would; one that does not fit changes nothing.
    private static func change(_ accounts: inout Accounts, _ random: inout SeededGenerator) throws {
        let user = try #require(users.randomElement(using: &random))
        let role = try #require(roles.randomElement(using: &random))
        let held = try #require((roles + ["reader", "editor"]).randomElement(using: &random))
        let grant = try anyGrant(&random)
        let isSet = Int.random(in: 0..<3, using: &random) > 0
        let home = databases.randomElement(using: &random)?.name
        switch Int.random(in: 0..<16, using: &random) {
        case 0..<3: try? accounts.create(try AccessTests.account(user))
        case 3: if !isSet { try? accounts.drop(user) }
        case 4..<6: try? accounts.createRole(role, with: [])
        case 6: try? accounts.dropRole(role)
        case 7..<10:
            if accounts.roles[held] != nil { try? accounts.change(user) { $0.setRole(held, isHeld: isSet) } }
        case 10..<14: try? accounts.changeRole(role) { $0 = isSet ? $0 + [grant] : Array($0.dropFirst()) }
        case 14: try? accounts.change(user) { $0.home = home }
        default: try? accounts.change(user) { $0.isSuspended = !isSet }
        }
    }

    /// In words. Every user is judged by privileges here, since the built-in roles have theirs too.
    private static func allowed(to user: String, by accounts: Accounts) -> Set<String> {
        guard let account = accounts[user], !account.isSuspended else { return [] }
        let grants = accounts.roles.held(by: account.roleNames).flatMap(\.grants)
        var allowed: Set = ["log in"]
        for (name, id) in databases {
            let rights = Rights(
                grants.filter {
                    $0.scope == .all || $0.scope == .database(id) || $0.scope == .home && account.home == name
                })
            allowed.formUnion(actions.filter(rights.allowsSome).map { "\($0) in \(name)" })
        }
        return allowed
    }

    @Test func nobodyMayDoWhatOneVersionForbids() throws {
        var keptCount = 0
        for seed in 0..<1000 {
            var random = SeededGenerator(seed: UInt64(seed))
            var old = Accounts()
            for _ in 0..<40 { try Self.change(&old, &random) }
            var new = old
            for _ in 0..<Int.random(in: 1...6, using: &random) { try Self.change(&new, &random) }
            let both = old.intersection(withNewer: new)
            for user in Self.users {
                let bound = Self.allowed(to: user, by: old).intersection(Self.allowed(to: user, by: new))
                let allowed = Self.allowed(to: user, by: both)
                #expect(allowed.isSubset(of: bound), "seed \(seed), \(user): \(allowed.subtracting(bound))")
                if bound.count > 1, allowed == bound { keptCount += 1 }
                #expect(Self.allowed(to: user, by: new.intersection(withNewer: new)) == Self.allowed(to: user, by: new))
            }
        }
        #expect(keptCount > 1000)
    }

    @Test func theNewerPasswordAloneCounts() throws {
        let old = Accounts([try AccessTests.account("ann", [.admin, .reader])])
        var new = old
        try new.change("ann") { $0.setPassword(AccessTests.hash, mustChange: false) }
        let both = old.intersection(withNewer: new)
        #expect(both.access(of: Login(try #require(old["ann"]))) == nil)
        #expect(both.access(of: Login(try #require(new["ann"])))?.isAdministrator == true)
        #expect(old.intersection(withNewer: old) == old)
    }

    @Test func aNewRoleThatOnlyDeniesLocksNobodyOut() throws {
        let old = Accounts([try AccessTests.account("ann", [.reader])])
        var new = old
        try new.createRole("blind", with: Grant.Element.allCases.map { Self.denial(.read, on: $0) })
        try new.change("ann") { $0.setRole("blind", isHeld: true) }
        let allowed = Self.allowed(to: "ann", by: old.intersection(withNewer: new))
        #expect(allowed.contains("traverse in one") && !allowed.contains("read in one"))
    }

    @Test(arguments: [false, true]) func aNameThatOneVersionShutsOutStaysClosedToExternalUsers(isNewer: Bool) throws {
        let shut = Accounts([
            try Account("eve", password: AccessTests.hash, mustChangePassword: false, isSuspended: true)
        ])
        let both = isNewer ? Accounts().intersection(withNewer: shut) : shut.intersection(withNewer: Accounts())
        let login = Login(name: "eve", voucher: Voucher(.identityProvider, roleNames: ["reader"], expiresAt: .max))
        #expect(Accounts().access(of: login) != nil)
        #expect(both.access(of: login) == nil)
    }
}
