internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPClient
internal import HTTPServer
internal import NIOCore
internal import Transport

/// Passes one request on to another member, and streams the answer back.
///
/// The request keeps its fields, so the holder checks the login and the rules again, and the addresses in its answer lead
/// back to this member.
struct RequestRelay: Sendable {
    let relays: Relays
    let databases: DatabaseRegistry
    /// Whether the client uses HTTPS.
    let isSecure: Bool

    /// The connection that a client's last request has gone over.
    private final class Upstream {
        let holder: MemberID
        let channel: any Channel
        let connection: ClientConnection
        /// nil while an answer is under way, and if the holder has said that it was the last.
        var idleSince: Instant?

        init(to holder: MemberID, over channel: any Channel) {
            self.holder = holder
            self.channel = channel
            connection = ClientConnection(over: channel)
        }
    }

    /// The holder may close an older one just when a request is sent, whose outcome would then be unknown.
    private static let idleTimeMaximum: Milliseconds = 5000

    /// These are about one connection, or about the form in which the body has come.
    private static let ownFields: Set<String> = [
        "connection", "keep-alive", "transfer-encoding", "te", "upgrade", "expect", "content-length",
        "content-encoding", "accept-encoding",
    ]
    /// This member adds them to every answer.
    private static let ownAnswerFields: Set<String> = ownFields.union([
        "date", "server", "content-type", "vary", "access-control-allow-origin", "access-control-expose-headers",
    ])

    /// Throws `.unavailable`, and `.outcomeUnknown` if the holder does not answer a request that may commit.
    func answer(_ call: Call, at holder: MemberID, mayCommit: Bool) async throws(GraphError) -> Answer {
        let client = call.connection
        let link = try await connection(to: holder, for: client)
        link.send(request(of: call))
        client.client.onLeaving { link.close() }
        defer { client.client.onLeaving(nil) }
        guard let first = try? await link.receive(.part).get() else {
            throw .relayEnded(to: holder, mayHaveCommitted: mayCommit)
        }
        var answer = Answer(HTTPResponse.Status(code: first.status))
        answer.isRelayed = true
        answer.contentType = first.header("content-type").flatMap(ContentType.init)
        answer.headers = first.fields.filter { !Self.ownAnswerFields.contains($0.name) }.map {
            HTTPField(name: HTTPField.Name($0.name), value: $0.value)
        }
        Self.note(first, at: client)
        answer.body = first.isComplete ? .bytes(first.body) : .stream { Self.pieces(from: first, link, for: client) }
        return answer
    }

    private func request(of call: Call) -> ClientRequest {
        var fields = call.head.headerFields.all.filter { !Self.ownFields.contains($0.name.lowercased()) }
        if call.head.authority == nil { fields.append(("Host", call.connection.serverAddress)) }
        let hasBody = call.head.method == .post || call.head.method == .put
        return ClientRequest(
            call.head.method.rawValue, call.head.path, headers: fields.map { ($0.name, $0.value) },
            body: hasBody ? call.body : nil, timeout: .never)
    }

    private static func pieces(from first: ClientResponse, _ link: ClientConnection, for client: HTTPConnection)
        -> BodyPieces
    {
        var next: ClientResponse? = first
        var isComplete = false
        return {
            if isComplete { return nil }
            client.client.onLeaving { link.close() }
            defer { client.client.onLeaving(nil) }
            let part = if let part = next.take() { part } else { try await link.receive(.part).get() }
            note(part, at: client)
            isComplete = part.isComplete
            return [ByteBuffer(bytes: part.body)]
        }
    }

    // MARK: Connections

    private func connection(to holder: MemberID, for client: HTTPConnection) async throws(GraphError)
        -> ClientConnection
    {
        if let kept = client.upstream as? Upstream, kept.holder == holder, kept.channel.isActive,
            let idleSince = kept.idleSince.take(), .now < idleSince + Self.idleTimeMaximum
        {
            return kept.connection
        }
        let greeting = RelayGreeting(
            isSecure ? .https : .http, hopCount: (client.relayed?.hopCount ?? 0) + 1,
            clientAddress: client.clientAddress)
        do {
            return try await relays.connect(to: holder, greeting, on: client.eventLoop).map { channel in
                let upstream = Upstream(to: holder, over: channel)
                client.upstream = upstream
                return upstream.connection
            }.get()
        } catch {
            throw error as? GraphError ?? .relayEnded(to: holder, mayHaveCommitted: false)
        }
    }

    private static func note(_ part: ClientResponse, at client: HTTPConnection) {
        if part.isComplete, part.keepsAlive { (client.upstream as? Upstream)?.idleSince = .now }
    }
}

// Each of these returns nil for a request that is to be answered here.
extension Call {
    /// For a request that begins a transaction in the database of its path, or in the one that its statement names.
    ///
    /// - Parameter name: nil for the default database.
    func relayed(_ first: (text: String, parameters: [String: Value])?, inSession name: String?, mayCommit: Bool)
        async throws(GraphError) -> Answer?
    {
        let session = try database.get()
        let route = try session.context.databases.route(
            first?.text ?? "", first?.parameters ?? [:], inSession: name, mayPassOn: relay != nil)
        switch route {
        case .elsewhere(let holder): return try await relay?.answer(self, at: holder, mayCommit: mayCommit)
        case .here(let resolved):
            // Only `system` stands in for another one.
            guard session.id == .system, resolved !== session else { return nil }
            throw GraphError(.unavailable, "the database \"\(resolved.name)\" has just moved here: try again")
        }
    }

    /// For a request that goes on with an open transaction.
    func relayed(toTransaction id: UInt64?, mayCommit: Bool) async throws(GraphError) -> Answer? {
        guard let relay, let id, let owner = OpenTransactions.otherOwner(of: id, relay.databases) else { return nil }
        return try await relay.answer(self, at: owner, mayCommit: mayCommit)
    }

    /// For any other request whose path names a database.
    func relayed(toDatabase name: String) async throws(GraphError) -> Answer? {
        guard let relay, let holder = relay.databases.holder(of: name) else { return nil }
        return try await relay.answer(self, at: holder, mayCommit: head.method == .post)
    }
}
