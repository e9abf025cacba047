internal import FileSystem

/// What a test waited for has not happened.
public struct WaitedInVain: Error, CustomStringConvertible {
    public let description: String
}

/// Blocks until `holds` is true: for what another thread or process is about to do.
///
/// - Parameter seconds: far more than it takes, as a machine that runs all tests at once can be that busy.
/// - Throws: ``WaitedInVain`` after that time, and what `holds` throws.
public func waitUntil(_ what: String, seconds: UInt64 = 60, _ holds: () throws -> Bool) throws {
    let deadline = monotonicNanoseconds() + seconds * 1_000_000_000
    while try !holds() {
        guard monotonicNanoseconds() < deadline else { throw inVain(what, seconds) }
        pauseThread(nanoseconds: 20_000_000)
    }
}

/// The same for a task, which lets its thread go meanwhile.
public func eventually(_ what: String, seconds: UInt64 = 60, _ holds: () throws -> Bool) async throws {
    let deadline = monotonicNanoseconds() + seconds * 1_000_000_000
    while try !holds() {
        guard monotonicNanoseconds() < deadline else { throw inVain(what, seconds) }
        try await Task.sleep(for: .milliseconds(2))
    }
}

private func inVain(_ what: String, _ seconds: UInt64) -> WaitedInVain {
    WaitedInVain(description: "waited \(seconds) s in vain until \(what)")
}
