import GraphModel
import Security
import Testing

@Suite struct RightsTests {
    private static func account(_ name: String, _ roles: String...) throws -> Account {
        let hash = PasswordHash(
            .standard, salt: [UInt8](repeating: 3, count: 16), key: [UInt8](repeating: 4, count: 32))
        var account = try Account(name, password: hash, mustChangePassword: false)
        for role in roles { account.setRole(role, isHeld: true) }
        return account
    }

    private static func denial(_ action: Action, _ name: String? = nil, in scope: Grant.Scope = .all) -> Grant {
        var grant = Grant(action, on: action.takesElements ? .node : nil)
        grant.isDenial = true
        grant.name = name
        grant.scope = scope
        return grant
    }

    private static func access(_ builtIn: Role, with grants: [Grant]) throws -> Access {
        var roles = CustomRoles()
        roles.set("own", grants)
        return Access(of: try account("ada", builtIn.name, "own"), roles)
    }

    @Test(arguments: Role.allCases) func anEmptyRoleChangesNothingOfABuiltInOne(role: Role) throws {
        let plain = Access(of: try Self.account("ada", role.name))
        let restricted = try Self.access(role, with: []).within(.default, isHome: true)
        #expect(!plain.isRestricted && restricted.isRestricted && restricted.filter == nil)
        for privilege in Privilege.allCases {
            #expect(restricted.allows(privilege) == plain.allows(privilege), "\(privilege)")
            let hasPart = (try? restricted.require(privilege, or: [.part(privilege)], at: .statement)) != nil
            #expect(hasPart == plain.allows(privilege), "\(privilege)")
        }
    }

    @Test func aDenialHoldsInItsDatabaseAndWhereNoneIsNamed() throws {
        let access = try Self.access(.editor, with: [Self.denial(.traverse, "Secret", in: .database(.firstCreated))])
        #expect(access.within(.default, isHome: true).allows(.write))
        #expect(!access.within(.firstCreated, isHome: false).allows(.read))
        #expect(access.within(.firstCreated, isHome: false).filter != nil)
        #expect(!access.allows(.read))
    }

    @Test func withoutAccessNothingIsRead() throws {
        let rights = try #require(try Self.access(.admin, with: [Self.denial(.access)]).filter)
        #expect(rights.grants(for: .traverse, on: .node).isEmpty && !rights.writesAll)
    }

    @Test func patternsIgnoreCase() throws {
        let rights = try #require(
            try Self.access(.reader, with: [Self.denial(.executeProcedure, "apoc.l??d.*")]).rights)
        #expect(!rights.allows(.executeProcedure, for: "APOC.load.json"))
        #expect(rights.allows(.executeProcedure, for: "apoc.loaded.json"))
    }

    @Test func oneAdministratorCanAlwaysRevoke() throws {
        var accounts = Accounts([try Self.account("root", "admin")])
        let lockOut = Self.denial(.privilegeManagement)
        #expect(throws: GraphError.self) { try accounts.changeRole("PUBLIC") { $0.append(lockOut) } }
        try accounts.createRole("tied", with: [lockOut])
        #expect(throws: GraphError.self) { try accounts.change("root") { $0.setRole("tied", isHeld: true) } }
        try accounts.create(try Self.account("second", "admin", "tied"))
        #expect(throws: GraphError.self) { try accounts.drop("root") }
    }
}
