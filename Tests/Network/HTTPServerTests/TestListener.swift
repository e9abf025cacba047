import GraphModel
import HTTPServer
import Synchronization
import TestSupport

/// A listener on a port chosen by the kernel, until `body` ends.
func withListener(
    limits: HTTPLimits = HTTPLimits(), draining: Gate = Gate(),
    _ responder: @escaping HTTPConnection.Responder, _ body: (HTTPClient, HTTPListener) async throws -> Void
) async throws {
    let listener = try await HTTPListener(
        host: "127.0.0.1", port: 0, limits: limits, isDraining: { draining.isOpen }, responder: responder)
    var failure: (any Error)?
    do { try await body(HTTPClient(port: listener.port), listener) } catch { failure = error }
    await listener.stop(limit: 20_000) {}
    if let failure { throw failure }
}

/// Answers with the path, a space and the body.
@Sendable func echo(_ request: HTTPRequest, _ connection: HTTPConnection) async throws {
    connection.acceptBody()
    var bytes = Array("\(request.path) ".utf8)
    while let part = try await connection.nextBodyPart() { bytes += part.readableBytesView }
    try await connection.answer(HTTPResponse(.ok), bytes)
}

/// Something that happens once, for tasks that wait for it.
final class Gate: Sendable {
    private struct State {
        var isOpen = false
        var waiting: [CheckedContinuation<Void, Never>] = []
    }
    private let state = Mutex(State())

    var isOpen: Bool { state.withLock { $0.isOpen } }

    func open() {
        let waiting = state.withLock { state in
            state.isOpen = true
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }

    /// Waits until the gate is open. Cancelling the task opens it, so that the listener of a failed test can stop.
    func passed() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isOpen = state.withLock { state in
                    if !state.isOpen { state.waiting.append(continuation) }
                    return state.isOpen
                }
                if isOpen { continuation.resume() }
            }
        } onCancel: {
            open()
        }
    }
}

func raw(_ lines: String..., body: String = "") -> [UInt8] {
    Array((lines.joined(separator: "\r\n") + "\r\n\r\n" + body).utf8)
}
