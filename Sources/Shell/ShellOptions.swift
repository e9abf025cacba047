package import GraphModel
package import Transport

/// What a shell is started with.
package struct ShellOptions: Sendable {
    package enum Script: Sendable {
        case text(String)
        /// `-` is the standard input.
        case file(String)
    }

    let destination: Destination
    package var user: String?
    package var password: String?
    package var database: String?
    package var isReadOnly = false
    /// nil reads the standard input.
    package var script: Script?
    /// Each as `:param` takes it.
    package var parameters: [String] = []
    package var format = ResultFormat.auto
    package var stopsAtError = true
    package var mayPrompt = true
    package var historyPath: String?

    package init(_ destination: Destination) { self.destination = destination }
}

/// How the rows of a statement are printed.
package enum ResultFormat: String, Sendable, CaseIterable { case auto, verbose, plain, csv, json }

/// Where a shell finds its database.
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

/// Why a command has failed.
struct ShellError: Error, CustomStringConvertible {
    /// The server's code, if the server has refused.
    var code: String?
    let description: String

    init(_ message: String, code: String? = nil) { (description, self.code) = (message, code) }

    init(_ error: any Error) {
        self = error as? ShellError ?? ShellError((error as? GraphError)?.message ?? "\(error)")
    }
}
