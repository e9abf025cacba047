import GraphModel
import Security
import Testing

@Suite struct ExternalUserTests {
    private static let hash = PasswordHash(
        .standard, salt: [UInt8](repeating: 0, count: PasswordHash.saltByteCount),
        key: [UInt8](repeating: 0, count: PasswordHash.keyByteCount))

    private static func login(_ roleNames: String...) -> Login {
        Login(name: "ada", voucher: Voucher(.directory, roleNames: Set(roleNames), expiresAt: .max))
    }

    @Test func aMappingGivesTheRolesOfAllGroups() throws {
        let mapping = try #require(GroupMapping(#" "cn=a;b,dc=org" , b = reader , own; c=editor; "#))
        #expect(mapping.roleNames { $0 == "cn=a;b,dc=org" } == ["reader", "own"])
        #expect(mapping.roleNames { ["b", "c"].contains($0) } == ["reader", "own", "editor"])
        #expect(mapping.roleNames { $0 == "reader" } == [])
    }

    @Test(arguments: ["", ";", "a", "a=", "=b", "a=b,", "cn=a,dc=org=reader", #""a=b"#, "a=b;c"])
    func aBrokenMappingIsRefused(text: String) { #expect(GroupMapping(text) == nil) }

    @Test func onlyRolesThatExistRestrict() throws {
        var accounts = Accounts()
        let login = Self.login("editor", "own", "PUBLIC")
        let before = try #require(accounts.access(of: login))
        #expect(!before.isRestricted && before.allows(.write) && !before.allows(.createNames))

        accounts.set(try Account("root", password: Self.hash, mustChangePassword: false, roles: [.admin]))
        var denial = Grant(.write)
        denial.isDenial = true
        try accounts.createRole("own", with: [denial])
        let after = before.renewed(from: accounts)
        #expect(after.roleNames(in: accounts) == ["editor", "own"])
        #expect(after.allows(.read) && !after.allows(.write))
    }

    @Test func workUnderWayGetsNothingOfANewAccountWithItsName() throws {
        var accounts = Accounts()
        let access = try #require(accounts.access(of: Self.login("reader")))
        accounts.set(try Account("ada", password: Self.hash, mustChangePassword: false, roles: [.admin]))
        #expect(!access.renewed(from: accounts).allows(.anyUser))
        #expect(!accounts.isActive(Self.login("reader")))
    }

    @Test func batchesOfAnImpersonationEndWithThePrivilege() throws {
        var accounts = Accounts([try Account("bo", password: Self.hash, mustChangePassword: true, roles: [.editor])])
        try accounts.createRole("proxy", with: [Grant(.impersonate)])
        let access = try #require(accounts.access(of: Self.login("proxy"))).impersonating("bo", in: accounts)
        #expect(access.user == "bo" && access.impersonator == "ada")
        #expect(access.renewed(from: accounts).allows(.write))
        try accounts.dropRole("proxy")
        #expect(!access.renewed(from: accounts).allows(.anyUser))
    }

    @Test func theLowestLimitHoldsButNotThatOfEverybodyForAnAdministrator() {
        let limits = RoleLimits(
            ["PUBLIC": 20, "reader": 30, "own": 10].mapValues { byteCount in
                var limit = RoleLimit()
                limit.queryByteCount = byteCount
                return limit
            })
        let roles = [[], ["reader"], ["reader", "own"], ["admin"], ["admin", "reader"]]
        #expect(roles.map { limits.holding(for: $0)?.queryByteCount } == [20, 20, 10, nil, 30])
    }
}
