package import GraphModel
package import Replication
import Synchronization

/// Work that waits for a node's engine.
package final class Mailbox: Sendable {
    package typealias Work = @Sendable (MemberEngine, Instant) -> Void
    // A closure that is itself the state of a mutex is wrapped anew by every access.
    private struct Letter { let work: Work }
    private let letters = Mutex<[Letter]>([])
    private let failure = Mutex<GraphError?>(nil)

    package init() {}

    package var put: @Sendable (@escaping Work) -> Void {
        { [self] work in letters.withLock { $0.append(Letter(work: work)) } }
    }

    /// The store takes no more writes.
    func reportFailure(_ error: GraphError) { failure.withLock { $0 = $0 ?? error } }

    func takeFailure() -> GraphError? {
        failure.withLock { failure in
            defer { failure = nil }
            return failure
        }
    }

    package func take() -> [Work] {
        letters.withLock { letters in
            defer { letters = [] }
            return letters.map(\.work)
        }
    }
}
