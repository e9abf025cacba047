/// Knows which file operations are under way, so that another thread can tell when one hangs.
///
/// It reads no clock: whoever looks says how much time has passed. So a process that was stopped finds no hang afterwards.
package final class DiskMonitor: Sendable {
    /// The operation that is most overdue.
    package struct Hang: Sendable, CustomStringConvertible {
        package let operation: String
        package let path: String
        /// Beyond what its size explains.
        package let nanoseconds: UInt64
        /// Whether it waits for room on a full disk.
        package let lacksSpace: Bool

        package var description: String {
            "\(operation) \(path) has waited \(lacksSpace ? "for room " : "")for \(nanoseconds / 1_000_000_000) s"
        }
    }

    private struct Operation {
        let number: UInt64
        let name: StaticString
        let path: String
        let allowedNanoseconds: UInt64
        /// nil until somebody has looked.
        var nanoseconds: UInt64?
        var lacksSpace: Bool = false

        var overdueNanoseconds: UInt64 { max(nanoseconds ?? 0, allowedNanoseconds) - allowedNanoseconds }
    }

    private struct State {
        var operations: [Operation] = []
        var lastNumber: UInt64 = 0
    }

    /// For the files that this process writes lines to. No client waits for those.
    package static let ofLogFiles: DiskMonitor = DiskMonitor()

    /// A disk that writes 4 MB a second is slow, but does not hang.
    private static let nanosecondsPerByte: UInt64 = 250

    private let state: BriefMutex<State> = BriefMutex(State())

    package init() {}

    /// - Parameter byteCount: what the operation has to bring to the disk.
    package func watching<Result, Failure: Error>(
        _ name: StaticString, _ path: String, byteCount: Int = 0, lacksSpace: Bool = false,
        _ work: () throws(Failure) -> Result
    ) throws(Failure) -> Result {
        let allowedNanoseconds = UInt64(byteCount) * Self.nanosecondsPerByte
        let number = state.withLock { state in
            state.lastNumber += 1
            state.operations.append(
                Operation(
                    number: state.lastNumber, name: name, path: path, allowedNanoseconds: allowedNanoseconds,
                    lacksSpace: lacksSpace))
            return state.lastNumber
        }
        defer { state.withLock { $0.operations.removeAll { $0.number == number } } }
        return try work()
    }

    /// nil if nothing that was under way at the last look still is, and is overdue.
    package func look(afterNanoseconds elapsed: UInt64) -> Hang? {
        let slowest = state.withLock { state in
            for index in state.operations.indices {
                state.operations[index].nanoseconds = state.operations[index].nanoseconds.map { $0 + elapsed } ?? 0
            }
            return state.operations.max { $0.overdueNanoseconds < $1.overdueNanoseconds }
        }
        guard let slowest, slowest.overdueNanoseconds > 0 else { return nil }
        return Hang(
            operation: "\(slowest.name)", path: slowest.path, nanoseconds: slowest.overdueNanoseconds,
            lacksSpace: slowest.lacksSpace)
    }
}
