import GraphModel
import HTTPClient
import Transport
import Testing

@Suite struct AddressTests {
    @Test func portsHaveDefaultsAndQueriesStayOutOfMessages() throws {
        let address = try WebAddress("https://[::1]/a?signature=1#top")
        #expect(address.server == HostPort(host: "::1", port: 443) && address.path == "/a?signature=1")
        #expect(address.description == "https://[::1]/a")
    }

    @Test(arguments: [
        "ftp://a.test/", "http://", "http://u@a.test/", "http://a.test/a b", "http://a.test\\b", "http://a.test/\r\n",
    ])
    func isRefused(url: String) {
        #expect(throws: GraphError.self) { try WebAddress(url) }
    }

    @Test(arguments: [
        ("c", "https://a.test/x/c"), ("/c", "https://a.test/c"), ("//b.test/c", "https://b.test/c"),
        ("http://b.test", "http://b.test/"),
    ])
    func redirectsResolve(location: String, expected: String) throws {
        #expect(try WebAddress("https://a.test/x/y?q").following(location).description == expected)
    }

    @Test func cookiesStayInTheirDomain() throws {
        var jar = CookieJar()
        jar.store(
            ["own=1", "shared=2; Domain=.a.test", "foreign=3; Domain=b.test"], from: try WebAddress("http://x.a.test"))
        let fields = try ["x.a", "y.a", "b"].map { jar.field(for: try WebAddress("http://\($0).test")) }
        #expect(fields == ["own=1; shared=2", "shared=2", nil])
    }

    @Test func theSchemeSelectsTheProxy() throws {
        let environment = ["HTTP_PROXY": "plain.test:1", "https_proxy": "http://u:p%40:@secure.test:2/"]
        #expect(Proxy(for: try WebAddress("http://a.test"), environment: environment)?.server.port == 1)
        let address = try WebAddress("https://a.test")
        let proxy = try #require(Proxy(for: address, environment: environment))
        #expect(proxy.server.description == "secure.test:2")
        #expect(proxy.authorization == basicAuthorization(user: "u", password: "p@:"))
        #expect(Proxy(for: address, environment: [:]) == nil)
        #expect(Proxy(for: address, environment: ["https_proxy": "socks5://a.test:1"]) == nil)
    }

    @Test(arguments: [
        ("localhost", true), ("127.0.0.9", true), ("[::1]", true), ("a.test", true), ("x.A.test", true),
        ("xa.test", false), ("b.test:81", true), ("b.test", false), ("192.0.2.127", true), ("192.0.2.128", false),
    ])
    func exclusionsConnectDirectly(host: String, isDirect: Bool) throws {
        let environment = ["http_proxy": "proxy.test:1", "NO_PROXY": ".a.test, b.test:81,192.0.2.0/25"]
        let proxy = Proxy(for: try WebAddress("http://" + host), environment: environment)
        #expect((proxy == nil) == isDirect)
    }
}
