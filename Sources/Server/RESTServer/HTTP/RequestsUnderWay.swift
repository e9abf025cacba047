internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import NIOPosix

/// Counts the requests that a stop waits for.
final class RequestsUnderWay: Sendable {
    private struct State {
        var count = 0
        var hasGivenUp = false
        var waiting: [CheckedContinuation<Void, Never>] = []

        mutating func takeWaiting() -> [CheckedContinuation<Void, Never>] {
            let taken = waiting
            waiting = []
            return taken
        }
    }
    private let state = BriefMutex(State())

    func begin() { state.withLock { $0.count += 1 } }

    func end() {
        let waiting = state.withLock { state -> [CheckedContinuation<Void, Never>] in
            state.count -= 1
            return state.count == 0 ? state.takeWaiting() : []
        }
        for continuation in waiting { continuation.resume() }
    }

    /// Returns at the first moment without any, at the latest after `limit`.
    func untilNone(limit: Milliseconds) async {
        let timer = MultiThreadedEventLoopGroup.singleton.next().scheduleTask(
            in: .milliseconds(Int64(clamping: limit.rawValue))
        ) { [self] in giveUp() }
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isOver = state.withLock { state -> Bool in
                if state.count == 0 || state.hasGivenUp { return true }
                state.waiting.append(continuation)
                return false
            }
            if isOver { continuation.resume() }
        }
        timer.cancel()
    }

    private func giveUp() {
        let waiting = state.withLock { state -> [CheckedContinuation<Void, Never>] in
            state.hasGivenUp = true
            return state.takeWaiting()
        }
        for continuation in waiting { continuation.resume() }
    }
}
