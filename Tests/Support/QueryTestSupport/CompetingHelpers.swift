package import FileSystem
package import GraphModel
package import QueryEngine
package import Storage
package import Synchronization

/// Takes some morsels before the query's thread goes on, and competes with it for the others. From query to query these are
/// none, a few or all.
package final class CompetingHelpers: QueryHelping {
    /// Swift 6.2 takes an import for unused if only `throws` in a parameter names one of its types.
    package typealias Failure = GraphError

    package let settings: [SettingDescription] = []
    package let servers: [ServerDescription] = []
    package let helperCountMaximum = 1
    package let hasIdleCore = true
    package let threads = Mutex<[DedicatedThread]>([])

    package init() {}

    package func wait(_ control: ExecutionControl, untilSchema isMet: (Transaction) throws(Failure) -> Bool) {}

    package func help(_ work: @escaping @Sendable () -> Bool) {
        for _ in 0..<threads.withLock({ $0.count % 13 }) { _ = work() }
        threads.withLock { $0.append(DedicatedThread(name: "helper") { while work() {} }) }
    }
}
