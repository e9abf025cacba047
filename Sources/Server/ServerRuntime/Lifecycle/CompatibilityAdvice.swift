internal import FileSystem
internal import Synchronization

/// Says once in the log that a client has connected which needs `martlet.compatibility=neo4j`. Without it such a client fails in
/// ways that do not point to the setting.
final class CompatibilityAdvice: Sendable {
    private let logger: Logger
    private let hasAdvised: Atomic<Bool> = Atomic(false)

    private static let needsRetries: String = "its concurrent transactions fail with Outdated, and it never repeats one"

    /// By a part of the name that the client gives itself.
    private static let reasons: KeyValuePairs<String, String> = [
        "spring-data-neo4j": needsRetries,
        "neo4j-ogm": needsRetries,
        "neo4j-migrations": "it refuses the plans of queries that it checks",
    ]

    init(_ logger: Logger) { self.logger = logger }

    func notice(userAgent: String) {
        if hasAdvised.load(ordering: .relaxed) { return }
        let agent = userAgent.prefix(Self.readCharacterCount).lowercased()
        guard let (client, reason) = Self.reasons.first(where: { agent.contains($0.key) }),
            !hasAdvised.exchange(true, ordering: .relaxed)
        else { return }
        logger.warning("\(client) has connected: set \(Settings.compatibility.name)=neo4j, or \(reason)")
    }

    private static let readCharacterCount: Int = 500
}
