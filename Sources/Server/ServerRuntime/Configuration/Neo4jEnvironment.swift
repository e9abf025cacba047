internal import FileSystem
internal import GraphModel
internal import Security

/// The environment variables of Neo4j's container image.
struct Neo4jEnvironment {
    /// The first password of the user neo4j.
    struct InitialPassword: Sendable {
        let text: String
        let mustChange: Bool
    }

    private static let prefix = "NEO4J_"

    /// In the order in which they apply.
    private(set) var settings: [(key: String, text: String, variable: String)] = []
    private(set) var initialPassword: InitialPassword?

    /// Throws `.configuration`. No message shows a password.
    init(_ environment: [String: String]) throws(GraphError) {
        if let path = environment["NEO4J_AUTH_FILE"], !path.isEmpty {
            let bytes: [UInt8]
            do throws(FileError) { bytes = try readStream(path) } catch {
                throw GraphError(.configuration, "cannot read NEO4J_AUTH_FILE: \(error)")
            }
            try readAuth(String(decoding: bytes, as: UTF8.self).prefix { !$0.isNewline }, "NEO4J_AUTH_FILE")
        } else if let text = environment["NEO4J_AUTH"], !text.isEmpty {
            try readAuth(text[...], "NEO4J_AUTH")
        }
        // Names in upper case, such as NEO4J_URI, are no settings.
        for (variable, text) in environment.sorted(by: <) where variable.hasPrefix(Self.prefix) && !text.isEmpty {
            let name = String(variable.dropFirst(Self.prefix.count))
            guard name.first?.isLowercase ?? false else { continue }
            settings.append((name.replacing("_", with: ".").replacing("..", with: "_"), text, variable))
        }
    }

    /// `none` is the default here. It does not switch off what a setting has switched on.
    private mutating func readAuth(_ text: Substring, _ variable: String) throws(GraphError) {
        if text == "none" { return }
        guard text.hasPrefix("neo4j/") else {
            throw GraphError(.configuration, "\(variable) is not valid; allowed: neo4j/PASSWORD, or none")
        }
        let rest = text.trimmingPrefix("neo4j/")
        let mustChange = rest.lowercased().hasSuffix("/true")
        let password = String(rest.dropLast(mustChange ? "/true".count : 0))
        do throws(GraphError) { try Account.requireAcceptable(password: password) } catch {
            throw GraphError(.configuration, "\(variable) is not valid: \(error.message)")
        }
        initialPassword = InitialPassword(text: password, mustChange: mustChange)
        settings.append((Settings.authEnabled.name, "true", variable))
    }
}
