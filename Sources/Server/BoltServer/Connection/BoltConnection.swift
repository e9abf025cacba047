internal import Authentication
internal import BoltProtocol
internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import NIOCore
internal import QueryEngine
internal import Security
internal import Synchronization

/// One client's connection: carries out what its ``BoltSession`` asks for.
///
/// Everything happens on the connection's event loop, but for what touches the graph and may take long: that runs on the
/// database's query threads. Methods must be called on the event loop.
final class BoltConnection: @unchecked Sendable {
    // Safety: the variables are used on `eventLoop` only.

    let channel: any Channel
    let eventLoop: any EventLoop
    let executor: EventLoopExecutor
    let backend: BoltBackend
    let batch: LoopBatch
    /// What drivers and logs call it.
    let name: String
    /// What other threads may know of it.
    let listing: Mutex<ListedConnection>

    /// Nil before the client is there, and once the connection is closed.
    private var context: ChannelHandlerContext?
    private var handshake = Handshake()
    /// What came before both sides have agreed on a version.
    private var greeting = ByteBuffer()
    /// Nil until both sides have agreed on a version.
    private var session: BoltSession?
    private(set) var version = BoltVersion(5, 0)
    private var chunks: ChunkReader
    /// Whether a large message is being decoded on another thread. Those behind it wait.
    private var isDecoding = false
    /// Memory for the actions of the next event.
    private var spareActions: [BoltSession.Action] = []
    private var isReadHeld = false
    /// Whether its requests are handled in the phases of the ``LoopBatch``. A lone query is faster without.
    var joinsBatches = false
    private var hasDeferredRequests = false
    private(set) var isClosing = false
    private var isDraining = false
    /// Answers that wait for the end of the round.
    private var output = PackStreamWriter()
    private var keepAliveTimer: Scheduled<Void>?

    var form = ValueForm()
    var isLoggedOn = false
    /// Which notifications the client wants, as it said in its greeting.
    var notifications = NotificationFilter()
    /// Those of the latest transaction.
    var settings: TransactionSettings
    /// Results that have rows left, by the number of their query; nil outside of a transaction.
    var results: [(queryID: Int?, result: OpenResult)] = []
    /// What the session has asked for and what waits for news.
    var awaited: Awaited?
    /// Whether somebody will look whether a query still waits for its first rows.
    var isStartWatched = false
    var transaction: OpenTransaction?
    /// The statement that was begun last on a query thread, as long as any has rows left; within a transaction it ends after
    /// all others.
    var lastStep: Task<Void, Never>?
    /// Who the client is. What he may do is looked up again for each request.
    var identity = Identity() { didSet { ownOrigin = nil } }
    /// Held from the beginning of a transaction until the client is idle, where its roles count transactions.
    var permit: TransactionQuota.Permit?
    /// Who asks, as long as its transactions say nothing of themselves and name the same database.
    private var ownOrigin: QueryOrigin?
    /// When the latest statement came, on the monotonic clock.
    var runStart: UInt64 = 0
    var relay: RelayState = RelayState()
    /// nil unless another member passes the client on.
    private var relayedAddress: String?

    init(_ channel: any Channel, _ backend: BoltBackend, name: String) {
        self.channel = channel
        eventLoop = channel.eventLoop
        executor = EventLoopExecutor.of(eventLoop)
        self.backend = backend
        batch = backend.batches.batch(of: eventLoop, backend.defaultDatabase)
        settings = TransactionSettings(backend.defaultDatabase)
        self.name = name
        listing = Mutex(ListedConnection(channel, name: name))
        chunks = ChunkReader(byteCountMaximum: 64 << 10, in: backend.context.memory)
    }

    /// The one of the latest transaction. Work that may outlive the transaction must capture it.
    var database: Database { settings.database }

    var clientAddress: String { relayedAddress ?? channel.remoteAddress?.hostAndPort ?? "" }

    /// Whether the client has nothing open here and waits for nothing.
    var isIdle: Bool { !isDecoding && session?.isIdle ?? true }

    /// Whether the client has sent PULL or DISCARD behind the request that is under way.
    var hasPipelinedDemand: Bool { session?.hasPipelinedDemand ?? false }

    // MARK: What happens on the channel

    func open(_ context: ChannelHandlerContext) { self.context = context }

    func receive(_ bytes: ByteBuffer) {
        if isClosing { return }
        var bytes = bytes
        if session == nil {
            greeting.writeBuffer(&bytes)
            shakeHands()
            guard session != nil else { return }
            swap(&bytes, &greeting)
            greeting = ByteBuffer()
        }
        chunks.append(&bytes)
        guard joinsBatches else { return readRequests() }
        if !hasDeferredRequests { batch.addRequests(of: self) }
        hasDeferredRequests = true
    }

    /// The socket has no more for now.
    func finishReading() { if !hasDeferredRequests { flush() } }

    func handleDeferredRequests() {
        guard exchange(&hasDeferredRequests, with: false) else { return }
        readRequests()
        batch.flush(self)
    }

    /// Whether more may be read now; if not, it is once some of what came has been carried out.
    func mayRead() -> Bool {
        isReadHeld = isDecoding || session?.isFull ?? false
        return !isReadHeld
    }

    /// The client has gone, or sends nothing any more: nobody waits for what is under way.
    func abandon() {
        // They have come before the end.
        handleDeferredRequests()
        context = nil
        isClosing = true
        keepAliveTimer?.cancel()
        keepAliveTimer = nil
        permit = nil
        closeLinks()
        endEverything()
    }

    // MARK: Requests

    private func shakeHands() {
        switch handshake.receive(&greeting) {
        case .incomplete: return
        case .offer(let bytes):
            write(ByteBuffer(bytes: bytes))
            // Who sends its choice along with the rest is ahead of us.
            if greeting.readableBytes > 0 { shakeHands() }
        case .agreed(let bytes, let version):
            if !bytes.isEmpty { write(ByteBuffer(bytes: bytes)) }
            speak(version)
            session = BoltSession(version)
        case .refused(let bytes):
            if !bytes.isEmpty { write(ByteBuffer(bytes: bytes)) }
            closeWhenSent(lingers: true)
        }
    }

    private func speak(_ version: BoltVersion) {
        self.version = version
        form = ValueForm(hasElementIDs: version.major >= 5, usesUTC: version.major >= 5)
        form.hasVectors = version.major >= 6
    }

    /// Goes on with a client that another member passes on, in place of the handshake and the login.
    func takeOver(_ relayed: RelayedSession, from clientAddress: String) {
        speak(relayed.version)
        form.usesUTC = relayed.usesUTC
        notifications = relayed.notifications
        session = BoltSession(loggedOnWith: relayed.version)
        relayedAddress = clientAddress
        listing.withLock { $0.userAgent = relayed.userAgent }
        let access: Access =
            backend.authenticator == nil ? relayed.foreignOrigin.map(Access.foreignPage) ?? .unrestricted : .nobody
        admit(Identity(login: relayed.login, user: relayed.user, access: access))
    }

    private func readRequests() {
        while !isClosing, !isDecoding, session?.isFull == false {
            do throws(GraphError) {
                guard let bytes = try chunks.next() else { return }
                let message = ReceivedMessage(bytes: bytes, memory: chunks.takeReservation())
                if message.isLarge {
                    decodeElsewhere(message)
                } else {
                    handle(message.event(version, usesUTC: form.usesUTC, in: backend.context.memory))
                }
            } catch {
                handle(BoltSession.Event(unreadable: error))
            }
        }
    }

    /// The event loop has other connections to serve, those between members too.
    private func decodeElsewhere(_ message: ReceivedMessage) {
        isDecoding = true
        keepAlive()
        Task.detached { [self, version, usesUTC = form.usesUTC] in
            let event = message.event(version, usesUTC: usesUTC, in: backend.context.memory)
            eventLoop.execute { [self] in
                isDecoding = false
                if !isClosing { proceed(after: event) }
            }
        }
    }

    /// Lets the session know of something, and carries out what follows.
    func handle(_ event: BoltSession.Event) {
        var actions: [BoltSession.Action] = []
        swap(&actions, &spareActions)
        session?.handle(event, into: &actions)
        var index = 0
        while index < actions.count {
            let ending = perform(actions[index])
            index += 1
            if let ending { session?.handle(.ended(ending), into: &actions) }
        }
        actions.removeAll(keepingCapacity: true)
        swap(&actions, &spareActions)
        if case .start(let pipe, nil, _)? = awaited, hasPipelinedDemand { pipe.demand() }
        if session?.isBusy ?? false { keepAlive() }
        if permit != nil, isIdle { permit = nil }
        // An idle client must not keep the memory and the files of a database that is dropped.
        if database !== backend.defaultDatabase, isIdle { settings = TransactionSettings(backend.defaultDatabase) }
    }

    /// Told when an action has ended that took a while.
    func ended(_ ending: BoltSession.Ending) { proceed(after: .ended(ending)) }

    private func proceed(after event: BoltSession.Event) {
        handle(event)
        readRequests()
        batch.flush(self)
        if isReadHeld, mayRead() { context?.read() }
    }

    /// How the action ended; nil for one that is told of later, or needs no end.
    func perform(_ action: BoltSession.Action) -> BoltSession.Ending? {
        if CatalogWait(of: self).begin(before: action) { return nil }
        return renewsLogin(before: action) ? nil : performWithLogin(action)
    }

    func performWithLogin(_ action: BoltSession.Action) -> BoltSession.Ending? {
        do throws(GraphError) { try requireAccess(for: action) } catch { return .failed(error) }
        var ending: BoltSession.Ending?
        if let link = relay.active, passOn(action, over: link, &ending) { return ending }
        switch action {
        case .succeed: output.succeed()
        case .ignore: output.ignore()
        case .fail(let error): fail(error)
        case .interrupt: interrupt()
        case .close: closeWhenSent(lingers: true)
        case .greet(let greeting): return greet(greeting)
        case .logOn(let credentials): return logOn(credentials)
        case .route(let request): return route(request)
        case .begin(let request): return begin(request)
        case .run(let query, let queryID): return run(query, queryID: queryID)
        case .pull(let queryID, let count): return take(from: queryID, count, isDiscarding: false)
        case .discard(let queryID, let count): return take(from: queryID, count, isDiscarding: true)
        case .commit: return commit()
        case .rollBack: return rollBack()
        case .reset: return reset()
        }
        return nil
    }

    // MARK: Who is there

    func admit(_ identity: Identity) {
        self.identity = identity
        isLoggedOn = true
        listing.withLock { $0.user = ListedConnection.shortened(identity.user) }
        chunks.byteCountMaximum = backend.messageByteCountMaximum
    }

    /// Who asks, for whoever looks at what runs.
    func origin(of request: TransactionRequest) -> QueryOrigin {
        let database = settings.databaseName
        // A transaction may have noted something since.
        if request.metadata == nil, let ownOrigin, ownOrigin.database == database, ownOrigin.metadata == nil {
            return ownOrigin
        }
        let origin = QueryOrigin(
            connection: name,
            clientAddress: clientAddress, user: identity.impersonated ?? identity.user,
            database: database, metadata: request.metadata, access: identity.access,
            serverAddress: channel.localAddress?.hostAndPort ?? "")
        if request.metadata == nil { ownOrigin = origin }
        return origin
    }

    // MARK: Answers

    func succeed(_ entries: (inout PackStreamWriter) -> Void = { _ in }) { output.succeed(entries) }

    private func fail(_ error: GraphError) {
        if let relayed = relay.failure.take() { return send(relayed) }
        let failure = BoltFailure(backend.sendingDriverAway(settings.attributingTimeout(error)))
        output.fail(failure, version)
        backend.context.bolt.failed(with: failure.code)
        // A driver would try again on this connection for ever. With a new one, the proxy can choose another member.
        let needsAnotherMember = [
            .noMaster, .noQuorum, .masterChanged, .unavailable, .bookmarkTimeout, .lockTimeout, .outcomeUnknown,
        ].contains(error.code)
        if backend.isBehindProxy, needsAnotherMember, database.status.isCutOff { isDraining = true }
    }

    /// Sends records behind what was answered before.
    func send(_ records: ByteBuffer) {
        if records.readableBytes <= Self.copiedByteCountMaximum { return output.append(records) }
        if output.byteCount > 0 { write(output.take()) }
        write(records)
    }

    /// What is shorter is cheaper to copy than to hand over on its own.
    private static let copiedByteCountMaximum = 8 << 10

    private func write(_ bytes: ByteBuffer) { context?.write(NIOAny(bytes), promise: nil) }

    /// Sends what was answered; the end of a round.
    func flush() {
        if output.byteCount > 0 { write(output.take()) }
        context?.flush()
        if isDraining { closeIfDrained() }
    }

    /// Whether the client takes what it is sent.
    var isWritable: Bool { context?.channel.isWritable ?? true }

    // MARK: Silence

    /// While something is under way the client hears every now and then that the server is still there.
    private func keepAlive() {
        guard keepAliveTimer == nil, context != nil else { return }
        let isFencedBefore = backend.defaultDatabase.isFenced
        keepAliveTimer = eventLoop.scheduleTask(in: .milliseconds(backend.receiveTimeoutSeconds * 200)) { [weak self] in
            guard let self else { return }
            keepAliveTimer = nil
            guard isDecoding || session?.isBusy ?? false else { return }
            // Its request waits for a disk that may never answer. All that could be told has been.
            if backend.defaultDatabase.isFenced, isFencedBefore { return close() }
            output.keepAlive()
            flush()
            keepAlive()
        }
    }

    // MARK: Closing

    private static let lingeringTime = TimeAmount.seconds(5)

    /// - Parameter lingers: whether the client may still send. To close then would make its system throw away an answer that
    ///   it has not read.
    private func closeWhenSent(lingers: Bool = false) {
        if isClosing { return }
        isClosing = true
        flush()
        closeLinks()
        endEverything()
        guard let context else { return close() }
        // No bytes, but a place in the queue.
        let promise = eventLoop.makePromise(of: Void.self)
        context.writeAndFlush(NIOAny(ByteBuffer()), promise: promise)
        promise.futureResult.whenComplete { [weak self] _ in
            if lingers { self?.context?.close(mode: .output, promise: nil) } else { self?.close() }
        }
        // Whoever takes nothing, or goes on sending, is not waited for.
        eventLoop.scheduleTask(in: Self.lingeringTime) { [weak self] in self?.close() }
    }

    /// Closes at once; what has not been sent is lost.
    func close() { channel.close(promise: nil) }

    /// The server stops: closes as soon as the client has nothing open here.
    ///
    /// - Parameter isLast: until then other members go on passing clients on. They find the next master by themselves.
    func drain(isLast: Bool) {
        guard isLast || relayedAddress == nil else { return }
        isDraining = true
        closeIfDrained()
    }

    private func closeIfDrained() { if isDraining, isIdle { closeWhenSent() } }
}
