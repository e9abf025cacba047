package import NIOCore
internal import NIOPosix

/// Runs tasks on one event loop. So a request is parsed, answered and written on the thread that has read it. Otherwise
/// every `await` on the connection would switch threads twice.
package final class EventLoopExecutor: TaskExecutor {
    private let eventLoop: any EventLoop

    private init(_ eventLoop: any EventLoop) { self.eventLoop = eventLoop }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let executor = asUnownedTaskExecutor()
        eventLoop.execute { job.runSynchronously(on: executor) }
    }

    /// The executors for the process's event loops. They live as long as the process, because tasks do not keep them
    /// alive.
    private static let all = Dictionary(
        uniqueKeysWithValues: MultiThreadedEventLoopGroup.singleton.makeIterator().map {
            (ObjectIdentifier($0), EventLoopExecutor($0))
        })

    /// - Parameter eventLoop: must belong to the process's own group.
    package static func of(_ eventLoop: any EventLoop) -> EventLoopExecutor {
        guard let executor = all[ObjectIdentifier(eventLoop)] else {
            preconditionFailure("\(eventLoop) is not an event loop of the process's own group")
        }
        return executor
    }
}
