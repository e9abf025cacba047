internal import FileSystem
internal import GraphModel

/// What the environment and the files of AWS's tools say. The files are read each time, so renewed credentials count at once.
package struct AWSProfile {
    package struct Credentials: Equatable, Sendable {
        let id: String
        let secret: String
        let sessionToken: String?
        /// When they expire, in ms since 1970; nil for those that do not tell.
        var expiresAt: Int64?

        package init(id: String, secret: String, sessionToken: String?) {
            self.id = id
            self.secret = secret
            self.sessionToken = sessionToken
        }
    }

    let environment = processEnvironment().filter { !$0.value.isEmpty }
    private(set) var settings: [String: String] = [:]
    let name: String
    /// Whether one of the files has a section for it.
    private(set) var exists = false
    /// Why a file that is there could not be read.
    private(set) var unreadable: FileError?

    /// - Parameter name: nil for the one that the environment names.
    init(named name: String? = nil) {
        let name = name ?? environment["AWS_PROFILE"] ?? environment["AWS_DEFAULT_PROFILE"] ?? "default"
        self.name = name
        let directory = (environment["HOME"] ?? "") + "/.aws"
        let configuration = environment["AWS_CONFIG_FILE"] ?? directory + "/config"
        if name == "default" { read(configuration, section: name) }
        read(configuration, section: "profile \(name)")
        read(environment["AWS_SHARED_CREDENTIALS_FILE"] ?? directory + "/credentials", section: name)
        if let services = settings["services"] { read(configuration, section: "services \(services)", service: "s3") }
    }

    private mutating func read(_ path: String, section wanted: String, service: String? = nil) {
        func trimmed(_ text: Substring) -> String { text.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
        var (section, group) = ("", "")
        var bytes: [UInt8] = []
        do throws(FileError) { bytes = try readStream(path) } catch {
            if POSIXFileSystem().exists(path) { unreadable = error }
        }
        let text = String(decoding: bytes, as: UTF8.self).trimmingPrefix("\u{FEFF}")
        for line in text.split(whereSeparator: \.isNewline).map(trimmed) {
            if line.hasPrefix("[") { section = trimmed(line.dropFirst().prefix { $0 != "]" }) }
            if section == wanted { exists = true }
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
}
