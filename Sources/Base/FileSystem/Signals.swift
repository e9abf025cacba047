internal import Dispatch

/// What a process is told from outside.
package enum Signal: Int32 {
    /// To end; Ctrl-C.
    case sigint = 2
    /// To end.
    case sigterm = 15
    /// Its terminal is gone.
    case sighup = 1

    /// Takes the signals in place of what they do by themselves, and gives them one by one, until nobody listens any
    /// more. None is missed once this has returned.
    package static func trap(_ signals: Signal...) async -> AsyncStream<Signal> {
        let (stream, sender) = AsyncStream.makeStream(of: Signal.self)
        let queue = DispatchQueue(label: "signals")
        // Safety: Dispatch's objects may be used by any thread.
        nonisolated(unsafe) let sources = signals.map { signal in
            let source = DispatchSource.makeSignalSource(signal: signal.rawValue, queue: queue)
            source.setEventHandler { sender.yield(signal) }
            return source
        }
        // Keeps them until then.
        sender.onTermination = { _ in
            for source in sources { source.cancel() }
        }
        for source in sources {
            await withCheckedContinuation { continuation in
                source.setRegistrationHandler { continuation.resume() }
                source.resume()
            }
        }
        return stream
    }
}
