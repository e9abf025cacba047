internal import BoltProtocol
internal import Database
internal import GraphModel
internal import HTTPServer
internal import NIOCore
internal import QueryEngine
internal import Transport

/// What a connection keeps in order to pass transactions on to the members that hold their databases.
struct RelayState {
    /// A request that the holder has yet to answer.
    enum Request {
        /// The client has had its answer from this member.
        case begin
        /// With what its parameters have of the budget.
        case run(MemoryReservation?)
        case take, commit, end
    }

    /// They stay open between transactions.
    var links: [MemberID: RelayLink] = [:]
    /// The one that has the client's transaction, from its first statement to its end.
    var active: RelayLink?
    var awaited: [Request] = []
    /// What BEGIN has said of a database that is elsewhere. Only the first statement tells where the transaction runs.
    var deferredBegin: TransactionRequest?
    var isExplicit: Bool = false
    var isReadOnly: Bool = false
    /// The holder's FAILURE, until the session has it sent.
    var failure: ByteBuffer?
    /// How many members have passed this client on to this one.
    var hopCount: Int = 0
}

// A transaction in a database that this member does not hold.
//
// The session stays here, and checks the order of requests and the login as ever. Each request goes to the holder in its turn,
// and the holder's answers go to the client unchanged. So both ends see the same bytes as over a direct connection.
extension BoltConnection {
    private enum Tag {
        static let reset: UInt8 = 0x0F
        static let commit: UInt8 = 0x12
        static let rollBack: UInt8 = 0x13
        static let discard: UInt8 = 0x2F
        static let pull: UInt8 = 0x3F
        static let success: UInt8 = 0x70
        static let record: UInt8 = 0x71
        static let failure: UInt8 = 0x7F
    }

    var mayPassOn: Bool { backend.relays != nil && relay.hopCount < RelayGreeting.hopCountMaximum }

    /// Where the transaction runs that begins with this statement.
    func route(of query: Query, _ request: TransactionRequest) throws(GraphError) -> RequestRoute {
        let name = request.database ?? identity.access.home
        return try backend.context.databases.route(query.text, query.parameters, inSession: name, mayPassOn: mayPassOn)
    }

    // MARK: Requests

    /// Begins a transaction at another member.
    ///
    /// - Parameter begun: nil for a statement that is a transaction of its own.
    func passOn(_ query: Query, begun: TransactionRequest?, to holder: MemberID) -> BoltSession.Ending? {
        guard let link = link(to: holder) else { return .failed(.relayEnded(to: holder, mayHaveCommitted: false)) }
        relay.active = link
        relay.isExplicit = begun != nil
        relay.isReadOnly = (begun ?? query.transaction).isReadOnly
        let begin = begun.map { [(RelayState.Request.begin, Self.chunks(of: $0.message))] } ?? []
        return send(begin + [(.run(query.memory), Self.chunks(of: query.message))], over: link)
    }

    /// Passes on an action of the transaction that is at another member. Returns false for one that is carried out here.
    func passOn(_ action: BoltSession.Action, over link: RelayLink, _ ending: inout BoltSession.Ending?) -> Bool {
        let request: (RelayState.Request, ByteBuffer)
        switch action {
        case .run(let query, _): request = (.run(query.memory), Self.chunks(of: query.message))
        case .pull(let queryID, let count): request = (.take, Self.demand(Tag.pull, queryID, count))
        case .discard(let queryID, let count): request = (.take, Self.demand(Tag.discard, queryID, count))
        case .commit: request = (.commit, Self.message(Tag.commit))
        case .rollBack: request = (.end, Self.message(Tag.rollBack))
        case .reset: request = (.end, Self.message(Tag.reset))
        case .interrupt:
            interruptRelay(link)
            return true
        case .succeed, .ignore, .fail, .close, .greet, .logOn, .route, .begin: return false
        }
        ending = link.isClosed ? endingWithoutLink(of: request.0, link, wasSent: false) : send([request], over: link)
        return true
    }

    private func send(_ requests: [(RelayState.Request, ByteBuffer)], over link: RelayLink) -> BoltSession.Ending? {
        invariant(relay.awaited.isEmpty, "a request is passed on before the last one is answered")
        relay.awaited = requests.map(\.0)
        link.send(requests.map(\.1))
        return nil
    }

    /// The end of its connection ends the holder's query. A commit is waited for, as it is here.
    private func interruptRelay(_ link: RelayLink) {
        switch relay.awaited.last {
        case .run?, .take?: break
        case .begin?, .commit?, .end?, nil: return
        }
        link.close()
        relay.awaited = []
        relay.failure = nil
        eventLoop.execute { [self] in ended(.failed(GraphError(.terminated, "the client has ended the query"))) }
    }

    private static func chunks(of message: ByteBuffer?) -> ByteBuffer {
        invariant(message != nil, "a request that is passed on has not come in a message")
        return (message ?? ByteBuffer()).chunked
    }

    private static func message(_ tag: UInt8) -> ByteBuffer {
        var writer = PackStreamWriter()
        writer.beginMessage(tag, fieldCount: 0)
        writer.endMessage()
        return writer.take()
    }

    private static func demand(_ tag: UInt8, _ queryID: Int?, _ count: Int?) -> ByteBuffer {
        var writer = PackStreamWriter()
        writer.beginMessage(tag, fieldCount: 1)
        writer.beginEntries()
        writer.key("n")
        writer.value(Int64(count ?? -1))
        writer.key("qid")
        writer.value(Int64(queryID ?? -1))
        writer.endEntries()
        writer.endMessage()
        return writer.take()
    }

    // MARK: Answers

    /// Takes a whole message of the holder. Throws for one that is out of place, which ends the link.
    func receiveRelayed(_ message: ByteBuffer, from link: RelayLink) throws(GraphError) {
        var reader = PackStreamReader(message, usesUTC: form.usesUTC)
        let tag = try reader.message().tag
        guard link === relay.active, let request = relay.awaited.first else {
            throw PackStreamReader.error("nothing was asked")
        }
        if tag == Tag.record { return send(message.chunked) }
        let hasMore = if case .take = request, tag == Tag.success { try reader.value().saysHasMore } else { false }
        relay.awaited.removeFirst()
        if tag == Tag.failure { relay.failure = message.chunked }
        // A failure of BEGIN answers the statement, which the holder ignores.
        guard relay.awaited.isEmpty else { return }
        guard tag == Tag.success else { return ended(.failed(.relayEnded(to: link.holder, mayHaveCommitted: false))) }
        send(message.chunked)
        switch request {
        case .commit, .end: relay.active = nil
        case .take: if !hasMore, !relay.isExplicit { relay.active = nil }
        case .begin, .run: break
        }
        ended(hasMore ? .paused : .done)
    }

    /// - Parameter refusal: why nothing was sent; nil where something may have been.
    func relayEnded(_ link: RelayLink, because refusal: GraphError?) {
        guard link === relay.active, let request = exchange(&relay.awaited, with: []).last else { return }
        relay.failure = nil
        ended(refusal.map { .failed($0) } ?? endingWithoutLink(of: request, link, wasSent: true))
    }

    private func endingWithoutLink(of request: RelayState.Request, _ link: RelayLink, wasSent: Bool)
        -> BoltSession.Ending
    {
        let mayHaveCommitted: Bool
        switch request {
        case .end:
            // The holder has rolled back, or will.
            relay.active = nil
            succeed()
            return .done
        case .commit: mayHaveCommitted = wasSent
        case .begin, .run, .take: mayHaveCommitted = !relay.isExplicit
        }
        return .failed(.relayEnded(to: link.holder, mayHaveCommitted: mayHaveCommitted && !relay.isReadOnly))
    }

    // MARK: Links

    private func link(to holder: MemberID) -> RelayLink? {
        if let link = relay.links[holder], !link.isClosed { return link }
        guard let relays = backend.relays, !isClosing else { return nil }
        let (user, userAgent) = listing.withLock { ($0.user ?? "", $0.userAgent ?? "") }
        let session = RelayedSession(
            version: version, usesUTC: form.usesUTC, user: user, userAgent: userAgent, login: identity.login,
            notifications: notifications, foreignOrigin: identity.access.foreignOrigin)
        let greeting = RelayGreeting(
            .bolt, hopCount: relay.hopCount + 1, clientAddress: clientAddress, details: session.encode())
        let link = RelayLink(to: holder, over: relays.connect(to: holder, greeting, on: eventLoop), for: self)
        relay.links[holder] = link
        return link
    }

    /// When the client has gone, or is another user now.
    func closeLinks() {
        for link in relay.links.values { link.close() }
        relay = RelayState(hopCount: relay.hopCount)
    }
}

extension Value {
    fileprivate var saysHasMore: Bool {
        guard case .map(let summary) = self else { return false }
        return summary["has_more"] == .boolean(true)
    }
}
