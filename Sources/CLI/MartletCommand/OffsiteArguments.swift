internal import ArgumentParser
internal import Backup

/// The options for backups in a bucket or a pipe.
struct OffsiteArguments: ParsableArguments {
    static let title = "For s3://bucket/path and pipes"

    enum Addressing: String, ExpressibleByArgument, CaseIterable { case path, virtual }

    @Option(
        help: ArgumentHelp("A file with 64 hexadecimal digits: the backup is encrypted with them.", valueName: "FILE"))
    var encryptionKey: String?

    @Option(
        name: .customLong("s3-endpoint"),
        help: ArgumentHelp("The server of a store that is not Amazon's. Also AWS_ENDPOINT_URL.", valueName: "URL"))
    var endpoint: String?

    @Option(
        name: .customLong("s3-region"), help: ArgumentHelp("Also AWS_REGION; us-east-1 by default.", valueName: "NAME"))
    var region: String?

    @Option(
        name: .customLong("s3-addressing"),
        help: ArgumentHelp(
            "Whether the bucket is in the path, as with an endpoint, or in the host's name.", valueName: "STYLE"))
    var addressing: Addressing?

    @Option(
        name: .customLong("s3-retry-for"),
        help: ArgumentHelp("How long to go on trying while the store fails.", valueName: "SECONDS"))
    var retrySeconds: UInt32 = 120

    var options: OffsiteOptions {
        var options = OffsiteOptions()
        (options.keyPath, options.endpoint, options.region) = (encryptionKey, endpoint, region)
        (options.usesPathStyle, options.patienceSeconds) = (addressing.map { $0 == .path }, Double(retrySeconds))
        return options
    }
}
