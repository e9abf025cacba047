internal import ArgumentParser
internal import Tools

/// `--tls-ca` of the commands that connect to a server.
struct TrustOptions: ParsableArguments {
    @Option(
        name: .customLong("tls-ca"),
        help: ArgumentHelp("Use TLS, and trust the CA certificates in this PEM file.", valueName: "FILE"))
    var caPath: String?

    /// - Parameter addresses: separated by commas.
    func client(for addresses: String) throws -> AdminClient {
        try AdminClient(addresses.split(separator: ",").map(String.init), caPath: caPath)
    }
}

/// How a `martlet cluster` command reaches the cluster.
struct ClusterOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Any member, or several separated by commas; also as http:// or https:// URL.", valueName: "host:port"))
    var from = "127.0.0.1:7474"

    @OptionGroup var trust: TrustOptions

    func client() throws -> AdminClient { try trust.client(for: from) }
}
