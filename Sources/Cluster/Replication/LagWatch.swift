package import GraphModel

/// Knows since when the oldest commit that a slave has not applied has been waiting. Under steady load a slave is always a
/// little behind, so the time since it last had everything says nothing.
package struct LagWatch: Sendable {
    /// Commits up to `through` were heard of from `since` on. Oldest first.
    private var marks: [(through: TransactionID, since: Instant)] = []

    package init() {}

    /// nil when it has everything. Too early by a sixteenth of the lag at most, or by 50 ms.
    package var behindSince: Instant? { marks.first?.since }

    package var markCount: Int { marks.count }

    package mutating func note(committed: TransactionID, applied: TransactionID, now: Instant) {
        marks.removeAll { $0.through <= applied }
        guard committed > marks.last?.through ?? applied else { return }
        let resolution = max(50, Milliseconds(now.milliseconds(since: behindSince ?? now).rawValue / 16))
        if let newest = marks.last, now < newest.since + resolution {
            marks[marks.count - 1].through = committed
        } else {
            marks.append((committed, now))
        }
    }
}
