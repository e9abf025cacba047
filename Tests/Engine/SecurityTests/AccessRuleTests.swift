import GraphModel
import Security
import Testing

/// The rules of the manual's 24.1, as configuration.
@Suite struct AccessRuleTests {
    private static func code(_ rule: String, _ path: String, from address: String = "127.0.0.1", _ access: Access)
        throws
        -> ErrorCode?
    {
        let rule = try #require(AccessRule(rule))
        do throws(GraphError) { try rule.check(path: path, from: address, access) } catch { return error.code }
        return nil
    }

    /// The patterns of the manual, with what they are about and what not.
    @Test(arguments: [
        ("/* nobody", ["/", "/db/data", "/a/b/c"], [String]()),
        ("/users* nobody", ["/users", "/users/fred", "/usersandmore"], ["/user", "/db/users"]),
        ("/users*type* nobody", ["/users/fred/type/premium", "/userstype"], ["/users/fred", "/type"]),
        ("/protected/* nobody", ["/protected", "/protected/x/y/z/something/else"], ["/protect", "/db/protected/x"]),
        ("/db/*/tx* nobody", ["/db/neo4j/tx", "/db/neo4j/tx/commit"], ["/db/data/node"]),
    ])
    func aStarStandsForAnyPart(rule: String, closed: [String], open: [String]) throws {
        for path in closed { #expect(try Self.code(rule, path, .unrestricted) == .unauthorized, "\(path)") }
        for path in open { #expect(try Self.code(rule, path, .nobody) == nil, "\(path)") }
    }

    @Test func rolesAndAddressesCountTogether() throws {
        let admin = Access(of: try AccessTests.account("root", [.admin]))
        let reader = Access(of: try AccessTests.account("eve", [.reader]))
        let rule = "/db/manage/* admin from 10.0.0.0/8 ::1"
        #expect(try Self.code(rule, "/db/manage/server", from: "10.1.2.3", admin) == nil)
        #expect(try Self.code(rule, "/db/manage/server", from: "::1", admin) == nil)
        #expect(try Self.code(rule, "/db/manage/server", from: "11.1.2.3", admin) == .unauthorized)
        #expect(try Self.code(rule, "/db/manage/server", from: "", admin) == .unauthorized)
        #expect(try Self.code(rule, "/db/manage/server", from: "10.1.2.3", reader) == .forbidden)
        #expect(try Self.code(rule, "/db/manage/server", from: "10.1.2.3", .nobody) == .unauthorized)
    }

    @Test(arguments: [
        "", "my.rules.PermanentlyFailingSecurityRule", "/db/*", "/db/* owner", "/db/* admin 10.0.0.1", "/db/* from",
        "/db/* from 10.0.0.300", "db/* nobody", "/db/* admin from 10.0.0.0/33",
    ])
    func otherTextIsNoRule(text: String) { #expect(AccessRule(text) == nil) }

    @Test(arguments: [
        ("10.0.0.0/8", "10.255.0.1", true), ("10.0.0.0/8", "11.0.0.1", false), ("10.0.0.0/8", "::ffff:10.1.1.1", true),
        ("192.168.4.0/22", "192.168.7.255", true), ("192.168.4.0/22", "192.168.8.0", false),
        ("127.0.0.1", "127.0.0.1", true), ("127.0.0.1", "127.0.0.2", false), ("0.0.0.0/0", "8.8.8.8", true),
        ("0.0.0.0/0", "::1", false), ("::/0", "::1", true), ("fd00::/16", "fd00:1::2", true),
        ("fd00::/16", "fd01::2", false), ("fe80::1", "fe80::1%eth0", true),
        ("2001:db8:0:0:0:0:0:1", "2001:db8::1", true),
        ("::1", "localhost", false),
    ])
    func ranges(range: String, address: String, isIn: Bool) throws {
        #expect(try #require(AddressRange(range)).contains(address) == isIn)
    }

    @Test(arguments: [
        "", "10.0.0", "10.0.0.0.0", "1::2::3", "12345::", ":::", "10.0.0.1/", "::1/129", "a.b.c.d", "1:2",
    ])
    func otherTextIsNoAddress(text: String) { #expect(AddressRange(text) == nil) }
}
