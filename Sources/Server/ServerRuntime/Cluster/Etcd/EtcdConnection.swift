internal import HTTPClient
internal import EtcdCoordination
internal import NIOCore
internal import Transport

/// One connection to an endpoint of etcd, with one request at a time. Used on its event loop only; tells of nothing any
/// more once it is cut.
final class EtcdConnection {
    enum Event: Sendable {
        /// A whole answer to a question.
        case answered(status: Int, body: [UInt8])
        /// A part of the endless answer to a watch.
        case part(status: Int, [UInt8])
        case failed(reason: String)
    }

    /// More than any answer to a question: a register of a thousand members is a tenth of it.
    static let answerByteCountMaximum = 4 << 20

    let endpoint: String
    private let isStreaming: Bool
    private let report: (_ id: UInt64, Event) -> Void
    /// nil once it is cut.
    private var connection: ClientConnection?
    private var isClosed = false
    private var isBusy = false

    /// Connects and sends.
    ///
    /// - Parameters:
    ///   - isStreaming: whether answers are handed over in parts, as they come.
    ///   - report: called on the loop.
    init(
        _ request: EtcdRegister.Request, isStreaming: Bool, security: TLSClient?, loop: any EventLoop,
        report: @escaping (_ id: UInt64, Event) -> Void
    ) {
        endpoint = request.endpoint
        self.isStreaming = isStreaming
        self.report = report
        guard let origin = try? WebAddress((security == nil ? "http://" : "https://") + endpoint) else { return }
        connection = ClientConnection(to: origin, tls: security, proxy: nil, on: loop)
        let bound = NIOLoopBound(self, eventLoop: loop)
        connection?.whenClosed { bound.value.isClosed = true }
        send(request)
    }

    /// Whether another request can be sent over it.
    var isUsable: Bool { connection != nil && !isClosed && !isBusy }

    func send(_ request: EtcdRegister.Request) {
        var headers = [("Content-Type", "application/json")]
        if let token = request.token { headers.append(("Authorization", token)) }
        isBusy = true
        // `EtcdRegister` has its own timeouts.
        connection?.send(
            ClientRequest("POST", request.path, headers: headers, body: Array(request.body.utf8), timeout: .never))
        receive(request.id)
    }

    /// Closes it; nothing is reported any more.
    func cut() { connection.take()?.close() }

    private func receive(_ id: UInt64) {
        let response = connection?.receive(isStreaming ? .part : .whole(limit: Self.answerByteCountMaximum))
        response?.assumeIsolated().whenComplete { [self] result in
            guard connection != nil else { return }
            switch result {
            case .failure(let error): fail(id, describe(networkError: error))
            case .success(let part) where isStreaming:
                if !part.body.isEmpty { report(id, .part(status: part.status, part.body)) }
                if part.isComplete { fail(id, "the watch ended") } else { receive(id) }
            case .success(let response):
                isBusy = false
                report(id, .answered(status: response.status, body: response.body))
            }
        }
    }

    private func fail(_ id: UInt64, _ reason: String) {
        cut()
        report(id, .failed(reason: reason))
    }
}
