internal import FileSystem
internal import GraphModel

/// Tells the server's log when a provider begins to fail, fails otherwise, and works again. Clients learn no details.
final class TroubleLog: Sendable {
    private let subject: String
    private let log: @Sendable (String) -> Void
    private let trouble: BriefMutex<String?> = BriefMutex(nil)

    init(_ subject: String, _ log: @escaping @Sendable (String) -> Void) {
        self.subject = subject
        self.log = log
    }

    var hasTrouble: Bool { trouble.withLock { $0 != nil } }

    var refusal: GraphError {
        GraphError(.authProviderFailed, "\(subject) cannot be asked: try again later; the server's log says why")
    }

    /// - Parameter reason: nil when the provider has answered.
    func note(_ reason: String?) {
        guard trouble.withLock({ exchange(&$0, with: reason) }) != reason else { return }
        log(reason.map { "\(subject) cannot be asked: \($0)" } ?? "\(subject) answers again")
    }
}
