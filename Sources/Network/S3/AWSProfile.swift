internal import FileSystem
internal import GraphModel

/// What the environment and the files of AWS's tools say. The files are read each time, so renewed credentials count at once.
package struct AWSProfile {
    package struct Credentials: Equatable, Sendable {
        let id: String
        let secret: String
        let sessionToken: String?

        package init(id: String, secret: String, sessionToken: String?) {
            (self.id, self.secret, self.sessionToken) = (id, secret, sessionToken)
        }
    }

    private let environment = processEnvironment().filter { !$0.value.isEmpty }
    private var settings: [String: String] = [:]
    private let name: String

    init() {
        name = environment["AWS_PROFILE"] ?? "default"
        let directory = (environment["HOME"] ?? "") + "/.aws"
        read(
            environment["AWS_CONFIG_FILE"] ?? directory + "/config",
            section: name == "default" ? name : "profile \(name)")
        read(environment["AWS_SHARED_CREDENTIALS_FILE"] ?? directory + "/credentials", section: name)
        if let services = settings["services"] {
            read(
                environment["AWS_CONFIG_FILE"] ?? directory + "/config", section: "services \(services)", service: "s3")
        }
    }

    private mutating func read(_ path: String, section wanted: String, service: String? = nil) {
        func trimmed(_ text: Substring) -> String { text.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
        var (section, group) = ("", "")
        let text = String(decoding: (try? readStream(path)) ?? [], as: UTF8.self).trimmingPrefix("\u{FEFF}")
        for line in text.split(whereSeparator: \.isNewline).map(trimmed) {
            if line.hasPrefix("[") { section = trimmed(line.dropFirst().prefix { $0 != "]" }) }
            let parts = line.split(separator: "=", maxSplits: 1).map(trimmed)
            if parts.count == 1, line.hasSuffix("=") { group = parts[0] }
            if section == wanted, group == service ?? group, parts.count == 2 {
                settings[parts[0].lowercased()] = parts[1]
            }
        }
    }

    var region: String? { environment["AWS_REGION"] ?? environment["AWS_DEFAULT_REGION"] ?? settings["region"] }
    var endpoint: String? {
        environment["AWS_ENDPOINT_URL_S3"] ?? environment["AWS_ENDPOINT_URL"] ?? settings["endpoint_url"]
    }
    static func defaultEndpoint(_ service: String, _ region: String) -> String {
        "https://\(service).\(region).amazonaws.com" + (region.hasPrefix("cn-") ? ".cn" : "")
    }

    var authorityPath: String? { environment["AWS_CA_BUNDLE"] ?? settings["ca_bundle"] }
    var addressingStyle: String? { settings["addressing_style"] }

    /// Throws `.configuration` when there are none.
    func credentials() throws(GraphError) -> Credentials {
        if let id = environment["AWS_ACCESS_KEY_ID"], let secret = environment["AWS_SECRET_ACCESS_KEY"] {
            return Credentials(id: id, secret: secret, sessionToken: environment["AWS_SESSION_TOKEN"])
        }
        let temporary = TemporaryCredentials(
            environment: environment, settings: settings, region: region ?? "us-east-1", authorityPath: authorityPath)
        if let found = try temporary.ofWebIdentity() { return found }
        guard let id = settings["aws_access_key_id"], let secret = settings["aws_secret_access_key"] else {
            if let found = try temporary.ofProcess() { return found }
            if let found = try temporary.ofContainer() { return found }
            if let found = try temporary.ofInstance() { return found }
            throw GraphError(
                .configuration,
                "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the profile \(name) keys in ~/.aws/credentials"
            )
        }
        return Credentials(id: id, secret: secret, sessionToken: settings["aws_session_token"])
    }
}
