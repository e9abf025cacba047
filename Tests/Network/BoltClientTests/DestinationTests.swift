import BoltClient
import GraphModel
import Transport
import Testing

@Suite struct DestinationTests {
    @Test(arguments: [
        ("a.test", "a.test:7687"), ("bolt://[::1]:9/", "[::1]:9"), ("neo4j://a.test", "a.test:7687 routed"),
        ("bolt+ssc://a.test:1", "a.test:1 TLS"), ("neo4j+s://a.test", "a.test:7687 TLS routed"),
    ])
    func theSchemeSelectsRoutingAndTLS(address: String, expected: String) throws {
        guard case .server(let server, let tls, let isRouted) = try Destination(address, authorityPath: nil) else {
            throw ClientError("\(address) names no server")
        }
        let found = "\(server)\(tls == nil ? "" : " TLS")\(isRouted ? " routed" : "")"
        #expect(found == expected)
    }

    @Test(arguments: ["", "http://a.test:7474", "bolt+x://a.test"])
    func isRefused(address: String) {
        let error = #expect(throws: GraphError.self) { try Destination(address, authorityPath: nil) }
        #expect(error?.code == .configuration)
    }
}
