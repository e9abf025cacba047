package import GraphModel
package import Transport

/// Where a client finds its database.
package enum Destination: Sendable {
    /// With `isRouted`, another member takes over when this one is gone.
    case server(HostPort, TLSClient?, isRouted: Bool)
    /// Gives a socket that is connected to a database in this process.
    case process(@Sendable () throws(GraphError) -> Int32)

    /// Reads an address such as `neo4j+s://host:7687`; scheme and port are optional. Throws `.configuration`.
    package init(_ address: String, authorityPath: String?) throws(GraphError) {
        let parts = address.split(separator: "://", maxSplits: 1)
        let (scheme, place) = (parts.count == 2 ? parts[0] : "bolt", String((parts.last ?? "").prefix { $0 != "/" }))
        guard ["bolt", "bolt+s", "neo4j", "neo4j+s"].contains(scheme),
            let server = HostPort(place) ?? HostPort(place + ":7687")
        else {
            throw GraphError(
                .configuration,
                "the address \(address) must be host:port after bolt://, neo4j://, bolt+s:// or neo4j+s://; "
                    + "--tls-ca names a self-signed certificate")
        }
        let isSecure = scheme.hasSuffix("+s") || authorityPath != nil
        let security = isSecure ? try TLSClient(authorityPath: authorityPath, identity: nil) : nil
        self = .server(server, security, isRouted: scheme.hasPrefix("neo4j"))
    }
}
