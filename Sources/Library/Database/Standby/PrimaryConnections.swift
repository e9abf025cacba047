internal import Coordination
internal import FileSystem
package import GraphModel
internal import Standby
internal import Synchronization

/// A standby's connection to one member of its primary.
package protocol LinkConnection: Sendable {
    func send(_ payload: [UInt8])
    /// Blocks until a frame has come.
    func nextPayload() throws(GraphError) -> [UInt8]
    /// Also ends a wait for a frame.
    func close()
}

/// One copy of a store from a member of the primary.
package protocol StoreTransfer: Sendable {
    /// Blocks. Returns the last transaction of the copy.
    func run(progress: (_ byteCount: UInt64, _ totalByteCount: UInt64) -> Void) throws(GraphError) -> TransactionID
    /// From any thread.
    func cancel()
}

/// How a standby reaches its primary, or a member of a standby the others.
package protocol PrimaryDialer: Sendable {
    /// Blocks.
    func connect(to address: String) throws(GraphError) -> any LinkConnection
    /// It goes on with what an earlier transfer has left in the directory.
    func transfer(_ database: DatabaseID, from address: String, into directory: String) -> any StoreTransfer
}

/// What an operator asks of the thread that follows.
enum StandbyCommand: Sendable {
    case delay(Delay.Command)
    case group(StandbyGroup.Request)
}

/// The threads of a standby that wait for the network: one for each link, and one for each copy. All that they
/// get goes into one queue, for the thread that follows.
final class PrimaryConnections: Sendable {
    enum Event: Sendable {
        case connected(source: Int, any LinkConnection)
        case received(SourceMessage, source: Int, at: Instant)
        case disconnected(source: Int, reason: String)
        case copyEnded(DatabaseID, Result<TransactionID, GraphError>)
        case command(StandbyCommand, done: @Sendable (GraphError?) -> Void)
        case reply(RegisterReply)
    }

    private struct Queue {
        var events: [Event] = []
        /// The sources that are to be connected.
        var wanted: Set<Int> = []
        var isClosed: Bool = false
    }

    /// Beyond it the sockets are not read. The window of each link bounds the bytes of entries.
    private static let eventCountMaximum: Int = 10_000
    private static let firstPauseNanoseconds: UInt64 = 100_000_000
    private static let pauseNanosecondsMaximum: UInt64 = 1_000_000_000
    private static let progressInterval: Milliseconds = 5000

    private let toPrimary: any PrimaryDialer
    private let toMembers: any PrimaryDialer
    /// Each that has ever been wanted, by source.
    private let known: Mutex<[Int: Link]> = Mutex([:])
    private let queue: Monitor<Queue> = Monitor(Queue())
    private let connections: Mutex<[Int: any LinkConnection]> = Mutex([:])
    private let copies: Mutex<[DatabaseID: (transfer: any StoreTransfer, thread: DedicatedThread)]> = Mutex([:])

    init(toPrimary: any PrimaryDialer, toMembers: any PrimaryDialer) {
        self.toPrimary = toPrimary
        self.toMembers = toMembers
    }

    /// Makes these connections, again and again, and ends all others.
    ///
    /// Each source has one thread for good, so its events keep their order. Nobody waits for these threads: they touch no file,
    /// and one may be in a call to a primary that is gone.
    func keep(_ links: [Link]) {
        let wanted = Set(links.map(\.source))
        let before = queue.withLock { exchange(&$0.wanted, with: wanted) }
        guard before != wanted else { return }
        queue.signal()
        for source in before.subtracting(wanted) { connections.withLock { $0[source] }?.close() }
        for link in links where known.withLock({ $0.updateValue(link, forKey: link.source) }) == nil {
            _ = DedicatedThread(name: "martlet-link") { [self] in keepConnection(link) }
        }
    }

    private func dialer(for link: Link) -> any PrimaryDialer { link.isToPrimary ? toPrimary : toMembers }

    /// What has happened, as soon as anything has, or at the deadline. nil after ``stopEvents()``.
    func events(until deadline: Instant) -> [Event]? {
        _ = queue.wait(untilNanoseconds: deadline.nanoseconds) { $0.events.isEmpty && !$0.isClosed ? nil : true }
        defer { queue.signal() }
        return queue.withLock { $0.isClosed ? nil : exchange(&$0.events, with: []) }
    }

    func stopEvents() {
        var dropped: [Event] = []
        queue.change { dropped = exchange(&$0, with: Queue(isClosed: true)).events }
        for case .command(_, let done) in dropped { done(.serverIsStopping) }
    }

    /// Queues an operator's command for the thread that follows. Does not block.
    func submit(_ command: StandbyCommand, done: @escaping @Sendable (GraphError?) -> Void) {
        if !post(.command(command, done: done), mayWait: false) { done(.serverIsStopping) }
    }

    /// Queues an answer of a coordinator. Does not block.
    func submit(_ reply: RegisterReply) { post(.reply(reply), mayWait: false) }

    /// Call it after ``stopEvents()``. Returns when no copy writes any more.
    func close() {
        for connection in connections.withLock({ $0.values }) { connection.close() }
        for database in copies.withLock({ $0.keys }) { endCopy(of: database) }
    }

    /// Returns false once nobody takes events any more.
    @discardableResult
    private func post(_ event: Event, mayWait: Bool = true) -> Bool {
        defer { queue.signal() }
        let isTaken = queue.wait { queue -> Bool? in
            if queue.isClosed { return false }
            guard !mayWait || queue.events.count < Self.eventCountMaximum else { return nil }
            queue.events.append(event)
            return true
        }
        return isTaken == true
    }

    // MARK: Links

    private func keepConnection(_ link: Link) {
        let source = link.source
        var pause = Self.firstPauseNanoseconds
        while queue.wait({ $0.isClosed ? false : $0.wanted.contains(source) ? true : nil }) == true {
            do throws(GraphError) {
                return try read(link) { pause = Self.firstPauseNanoseconds }
            } catch {
                guard post(.disconnected(source: source, reason: error.message)) else { return }
            }
            let isClosed = queue.wait(untilNanoseconds: monotonicNanoseconds() + pause) { $0.isClosed ? true : nil }
            if isClosed == true { return }
            pause = min(2 * pause, Self.pauseNanosecondsMaximum)
        }
    }

    /// Returns when the standby closes.
    private func read(_ link: Link, onMessage: () -> Void) throws(GraphError) {
        let source = link.source
        let connection = try dialer(for: link).connect(to: link.address)
        defer { connection.close() }
        connections.withLock { $0[source] = connection }
        guard queue.withLock({ $0.wanted.contains(source) }) else { throw GraphError(.network, "it is not needed") }
        guard post(.connected(source: source, connection)) else { return }
        while true {
            let payload = try connection.nextPayload()
            let message: SourceMessage
            do throws(MalformedBytes) { message = try SourceMessage(decoding: payload) } catch {
                throw GraphError(.network, "what it sends cannot be read: \(error)")
            }
            onMessage()
            // Even once nobody takes it, the connection stays open for the standby's last message.
            post(.received(message, source: source, at: .now))
        }
    }

    // MARK: Copies

    func beginCopy(
        of database: DatabaseID, from source: Int, into directory: String, among incoming: IncomingCopies,
        note: @escaping @Sendable (String) -> Void
    ) {
        endCopy(of: database)
        guard let link = known.withLock({ $0[source] }) else { preconditionFailure("source \(source) has no link") }
        let transfer = dialer(for: link).transfer(database, from: link.address, into: directory)
        note("copies its store from \(link.address)")
        let thread = DedicatedThread(name: "martlet-copy") { [self] in
            lowerThreadPriority()
            var outcome: Result<TransactionID, GraphError> = .failure(.serverIsStopping)
            var notedAt = Instant.now
            incoming.make(into: database) {
                outcome = Result { () throws(GraphError) in
                    try transfer.run { byteCount, totalByteCount in
                        guard Instant.now >= notedAt + Self.progressInterval else { return }
                        notedAt = .now
                        note("has copied \(byteCount >> 20) of \(totalByteCount >> 20) MiB")
                    }
                }
            }
            // The thread that takes events may be waiting for this one.
            post(.copyEnded(database, outcome), mayWait: false)
        }
        copies.withLock { $0[database] = (transfer, thread) }
    }

    /// Returns when the database's files are left alone.
    func endCopy(of database: DatabaseID) {
        guard let copy = copies.withLock({ $0.removeValue(forKey: database) }) else { return }
        copy.transfer.cancel()
        copy.thread.join()
    }
}
