internal import GraphModel

/// Waits for a cluster up to a deadline, and says for what.
struct Patience {
    private static let pause: Duration = .milliseconds(100)
    /// What ends sooner is not worth a line.
    private static let noticeInterval: Duration = .seconds(2)

    private let limit: Duration
    private let deadline: ContinuousClock.Instant
    private let say: (String) -> Void

    init(_ limit: Duration, say: @escaping (String) -> Void) {
        self.limit = limit
        self.say = say
        deadline = .now + limit
    }

    /// Throws `.unavailable` with the last obstacle, and what `look` throws.
    ///
    /// - Parameter look: returns what is in the way; nil ends the wait.
    func wait(_ look: () async throws(GraphError) -> String?) async throws(GraphError) {
        var told: (text: String, at: ContinuousClock.Instant) = ("", .now)
        while let obstacle = try await look() {
            guard ContinuousClock.now < deadline else {
                throw GraphError(.unavailable, "after \(limit.components.seconds) s, \(obstacle)")
            }
            if obstacle != told.text, ContinuousClock.now >= told.at + Self.noticeInterval {
                say("  waiting: \(obstacle)")
                told = (obstacle, .now)
            }
            try? await Task.sleep(for: Self.pause)
        }
    }

    /// The same with a fresh survey each time. That no member answers is an obstacle.
    func wait(asking client: AdminClient, _ look: (ClusterSurvey) async throws(GraphError) -> String?)
        async throws(GraphError)
    {
        try await wait { () throws(GraphError) in
            let survey: ClusterSurvey
            do throws(GraphError) { survey = try await ClusterSurvey(client) } catch { return error.message }
            return try await look(survey)
        }
    }

    /// Repeats a step that can be repeated, as while a master changes. A refusal of the request itself is final.
    func repeating(_ step: () async throws(GraphError) -> Void) async throws(GraphError) {
        try await wait { () throws(GraphError) in
            do throws(GraphError) { try await step() } catch {
                if error.code == .invalidRequest || error.code == .configuration { throw error }
                return error.message
            }
            return nil
        }
    }
}
