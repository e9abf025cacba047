package import GraphModel
package import Transport

/// Where a client finds its database.
package enum Destination: Sendable {
    /// With `isRouted`, another member takes over when this one is gone.
    case server(HostPort, TLSClient?, isRouted: Bool)
    /// Gives a socket that is connected to a database in this process.
    case process(@Sendable () throws(GraphError) -> Int32)

    /// Reads an address such as `neo4j+s://host:7687`; scheme and port are optional. Throws `.configuration`.
    ///
    /// With `+ssc` any certificate is accepted, unless an authority is named.
    ///
    /// - Parameter requiresTLS: also with a scheme that does not ask for it.
    package init(_ address: String, authorityPath: String?, requiresTLS: Bool = false) throws(GraphError) {
        let parts = address.split(separator: "://", maxSplits: 1)
        let (scheme, place) = (parts.count == 2 ? parts[0] : "bolt", String((parts.last ?? "").prefix { $0 != "/" }))
        guard ["bolt", "bolt+s", "bolt+ssc", "neo4j", "neo4j+s", "neo4j+ssc"].contains(scheme),
            let server = HostPort(place) ?? HostPort(place + ":7687")
        else {
            throw GraphError(
                .configuration,
                "the address \(address) must be host:port after bolt:// or neo4j://; add +s to the scheme for TLS, "
                    + "or +ssc for TLS with a self-signed certificate")
        }
        var security: TLSClient?
        if scheme.hasSuffix("+ssc"), authorityPath == nil {
            security = try .unverified(identity: .ofCommands)
        } else if scheme.hasSuffix("+s") || authorityPath != nil || requiresTLS {
            security = try TLSClient(authorityPath: authorityPath, identity: .ofCommands)
        }
        self = .server(server, security, isRouted: scheme.hasPrefix("neo4j"))
    }
}
