/// Writes lines to a standard stream that may block, as a full pipe or a file on a hung disk does.
///
/// A thread of its own writes. The caller waits for its line, so that a crash loses none, but only briefly, and not at all
/// while the stream is behind.
package final class QueuedStream: Sendable {
    private struct State {
        var bytes: [UInt8] = []
        var addedCount: UInt64 = 0
        var writtenCount: UInt64 = 0
        var droppedCount: Int = 0
        var isBehind: Bool = false
        var isClosed: Bool = false
    }

    /// Half of a master's usual lease.
    private static let patienceNanoseconds: UInt64 = 500_000_000
    private static let closingNanoseconds: UInt64 = 5_000_000_000
    private static let waitingByteCountMaximum: Int = 8 << 20

    private let stream: StandardStream
    private let state: Monitor<State> = Monitor(State())

    package init(_ stream: StandardStream) {
        self.stream = stream
        _ = DedicatedThread(name: "martlet-lines") { [state] in while Self.writeNext(to: stream, state) {} }
    }

    deinit { state.change { $0.isClosed = true } }

    /// Adds a line, without its line break.
    package func write(_ line: String) {
        let awaited: UInt64? = state.withLock { state in
            guard state.bytes.count + line.utf8.count < Self.waitingByteCountMaximum else {
                state.droppedCount += 1
                return nil
            }
            state.bytes += line.utf8
            state.bytes.append(UInt8(ascii: "\n"))
            state.addedCount += 1
            return state.isBehind ? nil : state.addedCount
        }
        state.signal()
        guard let awaited, !wait(for: awaited, nanoseconds: Self.patienceNanoseconds) else { return }
        state.withLock { $0.isBehind = $0.writtenCount < $0.addedCount }
    }

    /// Returns once everything is written, or after a few seconds.
    package func flush() { _ = wait(for: state.withLock { $0.addedCount }, nanoseconds: Self.closingNanoseconds) }

    private func wait(for count: UInt64, nanoseconds: UInt64) -> Bool {
        state.wait(untilNanoseconds: monotonicNanoseconds() + nanoseconds) { $0.writtenCount >= count ? true : nil }
            ?? false
    }

    /// Returns false when there will be no more.
    private static func writeNext(to stream: StandardStream, _ state: Monitor<State>) -> Bool {
        let work = state.wait { state -> (bytes: [UInt8], count: UInt64, droppedCount: Int)? in
            if state.bytes.isEmpty, !state.isClosed { return nil }
            return (exchange(&state.bytes, with: []), state.addedCount, exchange(&state.droppedCount, with: 0))
        }
        guard let work, !work.bytes.isEmpty else { return false }
        DiskMonitor.ofLogFiles.watching("write", stream == .output ? "standard output" : "standard error") {
            _ = stream.write(work.bytes)
            if work.droppedCount > 0 {
                stream.writeLine("\(work.droppedCount) lines are missing here: nobody read them")
            }
        }
        state.change { state in
            state.writtenCount = work.count
            if state.writtenCount == state.addedCount { state.isBehind = false }
        }
        return true
    }
}
