internal import Coordination
internal import FileSystem
package import GraphModel

/// A length of time that grows with the clock, so that it stays true while nobody updates it.
package struct Age: Sendable, Equatable {
    private let known: Milliseconds
    private let knownAt: Instant

    package init(_ known: Milliseconds, at now: Instant) {
        self.known = known
        knownAt = now
    }

    package func value(at now: Instant) -> Milliseconds { known + now.milliseconds(since: knownAt) }
}

/// Measures how old a commit of the primary may be that one database of the standby lacks.
///
/// The source says regularly how far it is. Once the standby has come as far, it lacks nothing that is older than that
/// message. This needs no common clock, and leaves out only the message's own way.
struct LagMeter {
    private struct Mark {
        let transaction: TransactionID
        let age: Age
    }

    /// Beyond it every second mark is dropped, so the lag falls in larger steps.
    private static let markCountMaximum: Int = 512

    /// Those that the standby has not reached, oldest first.
    private var marks: [Mark] = []
    /// That of the last mark that it has reached.
    private(set) var reached: Age?

    /// - Parameter age: how far the source itself was behind its master.
    mutating func mark(_ transaction: TransactionID, age: Milliseconds, now: Instant) {
        if marks.last?.transaction == transaction { marks.removeLast() }
        if marks.count == Self.markCountMaximum { marks = stride(from: 0, to: marks.count, by: 2).map { marks[$0] } }
        marks.append(Mark(transaction: transaction, age: Age(age, at: now)))
        invariant(marks.count <= Self.markCountMaximum, "the marks are bounded")
    }

    mutating func advance(to applied: TransactionID) {
        let count = marks.firstIndex { $0.transaction > applied } ?? marks.count
        guard count > 0 else { return }
        reached = marks[count - 1].age
        marks.removeFirst(count)
    }
}
