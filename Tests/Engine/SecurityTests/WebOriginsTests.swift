import Security
import Testing

@Suite struct WebOriginsTests {
    @Test(arguments: ["http://localhost", "https://app.localhost:8443", "http://127.0.0.2:80", "http://[::1]:3000"])
    func pagesOfThisMachineAreKnown(origin: String) { #expect(WebOrigins.isLoopback(origin)) }

    @Test(arguments: [
        "", "null", "file://", "http://", "localhost", "http://localhost.example", "http://127.0.0.1.example",
        "http://notlocalhost", "http://10.0.0.1", "http://[::2]", "app://localhost",
    ])
    func othersAreNot(origin: String) { #expect(!WebOrigins.isLoopback(origin)) }
}
