internal import Transport

/// Neo4j's keys `dbms.ssl.policy.bolt.*` and `dbms.ssl.policy.https.*`, which name a certificate and its key.
enum TLSPolicy: String, CaseIterable {
    case bolt, https

    private static let keyNames: [String] = ["enabled", "base_directory", "private_key", "public_certificate"]

    var prefix: String { "dbms.ssl.policy.\(rawValue)." }

    static func covers(_ key: String) -> Bool {
        allCases.contains { policy in keyNames.contains { key == policy.prefix + $0 } }
    }

    /// nil unless it is enabled, and where Martlet's own settings name a certificate.
    func identity(in configuration: Configuration) -> TLSIdentity? {
        func text(_ name: String) -> String? {
            configuration.neo4jEntries[prefix + name].flatMap { Parse.text($0.text) }
        }
        guard text("enabled").flatMap(Parse.boolean) == true, configuration.value(Settings.certificate) == nil else {
            return nil
        }
        let directory = Self.locate(text("base_directory") ?? "certificates/" + rawValue, configuration)
        func path(_ name: String) -> String { name.hasPrefix("/") ? name : directory + "/" + name }
        return TLSIdentity(
            certificatePath: path(text("public_certificate") ?? "public.crt"),
            keyPath: path(text("private_key") ?? "private.key"))
    }

    private static func locate(_ directory: String, _ configuration: Configuration) -> String {
        guard let image = configuration.image else { return configuration.absolute(directory) }
        let inHome = directory.hasPrefix("/") ? directory : image.home + "/" + directory
        let usual = image.home + "/certificates"
        guard (inHome + "/").hasPrefix(usual + "/") else { return inHome }
        return image.certificateDirectory + inHome.dropFirst(usual.count)
    }
}
