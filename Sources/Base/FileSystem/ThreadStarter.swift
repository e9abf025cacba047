internal import Synchronization

/// Starts threads for work that comes and goes, and frees their stacks afterwards.
///
/// A new thread inherits the priority of the one that creates it, and cannot raise it. So a query's thread, whose
/// priority is low, must not create the thread of a log. This one creates them instead.
package final class ThreadStarter: Sendable {
    /// It has the priority of the thread that uses it first.
    package static let shared: ThreadStarter = ThreadStarter()

    private struct Request: Sendable {
        let name: String
        let niceness: Int32
        let body: @Sendable () -> Void
        let fallback: @Sendable () -> Void
    }

    private enum Event: Sendable {
        case requested(Request)
        case ended(number: UInt64)
    }

    /// Each log and each chore has at most one request here.
    private let events: Monitor<[Event]> = Monitor([])
    private let thread: DedicatedThread

    private init() {
        thread = DedicatedThread(name: "martlet-threads") { [events] in Self.serve(events) }
    }

    /// Has `body` run on a new thread, and does not wait for that.
    ///
    /// - Parameter fallback: runs instead where the system allows no more threads. Other requests wait for it.
    package func start(
        name: String, niceness: Int32 = 0, _ body: @escaping @Sendable () -> Void,
        otherwise fallback: @escaping @Sendable () -> Void
    ) {
        let request = Request(name: name, niceness: niceness, body: body, fallback: fallback)
        events.change { $0.append(.requested(request)) }
    }

    private static func serve(_ events: Monitor<[Event]>) {
        var threads: [UInt64: DedicatedThread] = [:]
        var lastNumber: UInt64 = 0
        while let arrived = events.wait({ $0.isEmpty ? nil : exchange(&$0, with: []) }) {
            for event in arrived {
                switch event {
                case .requested(let request):
                    lastNumber += 1
                    threads[lastNumber] = start(request, number: lastNumber, events)
                case .ended(let number):
                    threads.removeValue(forKey: number)?.join()
                }
            }
        }
    }

    /// nil after the fallback has run.
    private static func start(_ request: Request, number: UInt64, _ events: Monitor<[Event]>) -> DedicatedThread? {
        // The thread frees what the work holds before it reports its end, so that joining it takes no time.
        let work = Mutex<Request?>(request)
        let thread = DedicatedThread(ifPossible: request.name, niceness: request.niceness) {
            work.withLock { $0.take() }?.body()
            events.change { $0.append(.ended(number: number)) }
        }
        if thread == nil { request.fallback() }
        return thread
    }
}
