internal import FileSystem
internal import GraphModel
internal import Security

/// The environment variables of Neo4j's container image.
struct Neo4jEnvironment {
    /// The first password of the user neo4j.
    struct InitialPassword: Sendable {
        let text: String
        let mustChange: Bool
        let variable: String

        /// Throws `.configuration`.
        func requireAcceptable(characterCountMinimum: Int) throws(GraphError) {
            do throws(GraphError) {
                try Account.requireAcceptable(password: text, characterCountMinimum: characterCountMinimum)
            } catch {
                let remedy = text.count < characterCountMinimum ? " \(Settings.passwordLength.name) allows fewer" : ""
                throw GraphError(.configuration, "\(variable) is not valid: \(error.message)\(remedy)")
            }
        }
    }

    private static let prefix = "NEO4J_"
    /// A variable with this ending names a file that holds the value.
    private static let fileSuffix = "_FILE"
    /// Variables in upper case that the image or the tools obey.
    private static let known: Set = [
        "AUTH", "AUTH_FILE", "AUTH_PATH", "CONF", "HOME", "URI", "ADDRESS", "USERNAME", "PASSWORD", "DATABASE",
    ]

    /// In the order in which they apply.
    private(set) var settings: [(key: String, text: String, variable: String)] = []
    private(set) var initialPassword: InitialPassword?
    /// The variable that says `none`, if one does.
    private(set) var variableWithoutLogins: String?
    /// Those that are neither settings nor known otherwise.
    private(set) var ignoredVariables: [String] = []

    /// Throws `.configuration`. No message shows a password.
    init(_ environment: [String: String]) throws(GraphError) {
        let variables = environment.filter { $0.key.hasPrefix(Self.prefix) && !$0.value.isEmpty }
        if let variable = ["NEO4J_AUTH_PATH", "NEO4J_AUTH_FILE"].first(where: variables.keys.contains) {
            try readAuth(try Self.firstLine(of: variables[variable] ?? "", variable), variable)
        } else if let text = variables["NEO4J_AUTH"] {
            try readAuth(text, "NEO4J_AUTH")
        }
        // Sorted, so the variable that names a file comes after the one that it overrides.
        for (variable, text) in variables.sorted(by: <) {
            let name = variable.dropFirst(Self.prefix.count)
            if name.first?.isLowercase != true {
                if !Self.known.contains(String(name)) { ignoredVariables.append(variable) }
            } else if name.hasSuffix(Self.fileSuffix) {
                let key = Self.key(name.dropLast(Self.fileSuffix.count))
                let hasLines = key.hasSuffix(".group_to_role_mapping")
                let value = hasLines ? try Self.contents(of: text, variable) : try Self.firstLine(of: text, variable)
                settings.append((key, value, variable))
            } else {
                settings.append((Self.key(name), String(text.trimmingSpaces), variable))
            }
        }
    }

    private static func key(_ name: Substring) -> String {
        String(name).replacing("_", with: ".").replacing("..", with: "_")
    }

    private static func firstLine(of path: String, _ variable: String) throws(GraphError) -> String {
        String(try contents(of: path, variable).prefix { !$0.isNewline })
    }

    private static func contents(of path: String, _ variable: String) throws(GraphError) -> String {
        do throws(FileError) {
            return String(decoding: try readStream(path), as: UTF8.self)
        } catch {
            throw GraphError(.configuration, "cannot read \(variable): \(error)\(ownerHint(for: path))")
        }
    }

    private mutating func readAuth(_ text: String, _ variable: String) throws(GraphError) {
        if text == "none" {
            variableWithoutLogins = variable
            return
        }
        guard text.hasPrefix("neo4j/") else {
            throw GraphError(.configuration, "\(variable) is not valid; allowed: neo4j/PASSWORD, or none")
        }
        let rest = text.trimmingPrefix("neo4j/")
        let mustChange = rest.lowercased().hasSuffix("/true")
        let password = String(rest.dropLast(mustChange ? "/true".count : 0))
        initialPassword = InitialPassword(text: password, mustChange: mustChange, variable: variable)
        settings.append((Settings.authEnabled.name, "true", variable))
    }
}
