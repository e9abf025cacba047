import GraphModel
import Security
import Testing

@Suite struct AccountsTests {
    private static func accounts() throws -> Accounts {
        Accounts([try AccessTests.account("root", [.admin]), try AccessTests.account("eve", [.reader])])
    }

    private static func isArgumentError(_ error: any Error) -> Bool { (error as? GraphError)?.code == .argumentError }

    @Test(arguments: ["neo4j", "a", "alice.smith@example.org", "O'Neil", String(repeating: "x", count: 256)])
    func names(name: String) throws { #expect(try AccessTests.account(name).name == name) }

    @Test(arguments: ["", "a b", "a,b", "a:b", "é", "line\n", String(repeating: "x", count: 257)])
    func otherTextIsNoName(name: String) {
        #expect(performing: { _ = try AccessTests.account(name) }, throws: Self.isArgumentError)
    }

    @Test func aNameIsTakenOnce() throws {
        var accounts = try Self.accounts()
        #expect(performing: { try accounts.create(AccessTests.account("eve")) }, throws: Self.isArgumentError)
        try accounts.create(AccessTests.account("Eve"))
        #expect(accounts.all.map(\.name) == ["Eve", "eve", "root"])
    }

    @Test func whatIsNotThereCannotBeChanged() throws {
        var accounts = try Self.accounts()
        #expect(performing: { try accounts.change("bob") { $0.isSuspended = true } }, throws: Self.isArgumentError)
        #expect(performing: { try accounts.drop("bob") }, throws: Self.isArgumentError)
    }

    /// Otherwise nobody could make another one.
    @Test func theLastAdministratorStays() throws {
        var accounts = try Self.accounts()
        let before = accounts
        #expect(performing: { try accounts.drop("root") }, throws: Self.isArgumentError)
        #expect(performing: { try accounts.change("root") { $0.isSuspended = true } }, throws: Self.isArgumentError)
        #expect(performing: { try accounts.change("root") { $0.roles = [.architect] } }, throws: Self.isArgumentError)
        #expect(accounts == before)
        try accounts.change("eve") { $0.roles.insert(.admin) }
        try accounts.drop("root")
        #expect(accounts.hasAdministrator)
    }

    @Test func aLoginEndsWithItsPassword() throws {
        var accounts = try Self.accounts()
        let login = Login(try #require(accounts["eve"]))
        #expect(accounts.access(of: login)?.allows(.read) == true)
        // A stronger hash of the same password.
        try accounts.change("eve") {
            $0.password = PasswordHash(.standard, salt: $0.password.key, key: $0.password.key)
        }
        #expect(accounts.access(of: login) != nil)
        try accounts.change("eve") { $0.setPassword(AccessTests.hash, mustChange: false) }
        #expect(accounts.access(of: login) == nil)
    }

    @Test func aLoginHasTheRolesOfTheMoment() throws {
        var accounts = try Self.accounts()
        let login = Login(try #require(accounts["eve"]))
        try accounts.change("eve") { $0.roles = [.editor] }
        #expect(accounts.access(of: login)?.allows(.write) == true)
        try accounts.change("eve") { $0.isSuspended = true }
        #expect(accounts.access(of: login) == nil)
        try accounts.change("eve") { $0.isSuspended = false }
        #expect(accounts.access(of: login) != nil)
        try accounts.drop("eve")
        #expect(accounts.access(of: login) == nil)
        // Another one of the same name.
        try accounts.create(AccessTests.account("eve", [.admin]))
        #expect(accounts.access(of: login) == nil)
    }
}
