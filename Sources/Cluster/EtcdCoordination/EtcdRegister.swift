public import Coordination
internal import FileSystem
public import GraphModel

/// Acts as a coordinator for the members of this process. It keeps the register of each database under a key of an
/// etcd 3 cluster, which it reaches through etcd's JSON gateway.
///
/// It asks one question at a time, at one endpoint. If that fails or takes too long, the same question goes to the next
/// endpoint. That is also correct for a compare-and-set: it compares the whole value with its revision, so it takes
/// effect at most once. A watch runs beside it, and tells members at once what others have changed for the
/// default database. For the other ones they poll.
///
/// This is a value without a clock, I/O or threads. ``step(_:now:into:)`` takes an event and the time, and appends the
/// actions that the caller must carry out.
public struct EtcdRegister: Sendable {
    public struct Login: Sendable, Equatable {
        public var user: String
        public var password: String
        public init(user: String, password: String) {
            self.user = user
            self.password = password
        }
    }

    public struct Options: Sendable {
        /// The time for an answer. It doubles each time all endpoints have failed, up to `longestTimeout`, and returns
        /// to this value with the first answer. So a slow etcd gets enough time, and a single dead machine costs
        /// little.
        public var shortestTimeout: Milliseconds = 500
        public var longestTimeout: Milliseconds = 4000
        /// The pause after all endpoints have failed.
        public var retryPause: Milliseconds = 200
        /// The pause before a broken watch is begun again.
        public var watchPause: Milliseconds = 1000
        /// A watch is begun again if it has not reported within this time what reads have shown.
        public var watchPatience: Milliseconds = 2000
        public var login: Login?
        public init() {}
    }

    /// Questions and the watch have a connection each.
    public enum Lane: Sendable, Hashable { case questions, watch }

    /// A POST request with JSON.
    public struct Request: Sendable, Equatable {
        public let id: UInt64
        /// The `host:port` of one of the endpoints.
        public let endpoint: String
        public let path: String
        /// The value for the header `Authorization`.
        public let token: String?
        public let body: String
    }

    public enum Event: Sendable {
        case tick
        /// A member asks. `from` tells where its answer goes.
        case asked(RegisterRequest, from: String)
        /// The whole answer to a question.
        case answered(id: UInt64, status: Int, body: [UInt8])
        /// A part of the endless answer to a watch.
        case watched(id: UInt64, status: Int, part: [UInt8])
        /// No answer will come, or no complete one.
        case failed(id: UInt64, reason: String)
    }

    public enum Action: Sendable, Equatable {
        case send(Request, over: Lane)
        /// The caller must close the connection of this lane, even if a request is under way there. It must not report
        /// anything more from it.
        case cut(Lane)
        case reply(RegisterReply, to: String)
        /// A line for the operator.
        case note(String)
    }

    struct Question {
        enum Step { case login, read, readBeforeWrite, write(ClusterRegister) }
        let id: UInt64
        let step: Step
        let deadline: Instant
        /// The revision that was known when the question was asked. No answer may be older.
        let floor: UInt64
    }

    struct Watch {
        let id: UInt64
        /// The time by which etcd must have confirmed the watch; nil after it has.
        var deadline: Instant?
        var line: [UInt8] = []
    }

    let options: Options
    private let clusterName: String
    /// Of the default database.
    let key: [UInt8]
    let endpoints: [String]
    var endpointIndex: Int
    var nextID: UInt64 = 0

    /// The requests of members, the oldest member first. Each member asks for one thing at a time for a database,
    /// so only the newest such request is kept.
    var waiting: [(request: RegisterRequest, client: String)] = []
    /// The current question. It is about the first request in `waiting`.
    var question: Question?
    /// The number of failures since the last good answer.
    var failureCount = 0
    /// The reasons that were reported since then, each of them once.
    var toldReasons: [String] = []
    var pausedUntil: Instant?
    var token: String?
    /// Whether a token has been fetched since the last good answer.
    var hasJustLoggedIn = false
    /// Whether etcd has said that authentication is not switched on. Forgotten when a question fails.
    var takesNoLogins = false

    /// The last register that was seen for each database, with its bytes. They are nil while the key does not exist.
    var known: [DatabaseID: (bytes: [UInt8]?, register: ClusterRegister)] = [:]
    /// The members that are told of changes.
    var clients: [String] = []
    var watch: Watch?
    /// The revision of etcd from which the next watch must report; nil until a read has shown one.
    var watchFrom: Int64?
    var watchMayBeginAt: Instant?
    /// Since when reads have shown more than the watch has reported.
    var watchIsBehindSince: Instant?
    /// The databases whose keys hold what must not be used.
    var refused: Set<DatabaseID> = []

    /// The most members that are told of changes. When there are more, the oldest one is forgotten.
    static let clientCountMaximum = 16
    /// The most requests for other databases than the default one that may wait.
    static let waitingCountMaximum: Int = 16_384
    /// The most reasons that are reported between two good answers.
    static let toldReasonCountMaximum = 8
    /// The longest message of a watch, in bytes. A longer one ends the watch.
    static let watchLineByteCountMaximum = 4 << 20

    /// - Parameters:
    ///   - endpoints: the `host:port` of etcd's client ports, at least one.
    ///   - clusterName: each cluster has a key of its own, see ``keyName(clusterName:)``.
    ///   - seed: decides which endpoint is asked first. It should differ between processes, so that they share the
    ///     load.
    public init(endpoints: [String], clusterName: String, options: Options = Options(), seed: UInt64) {
        self.options = options
        self.endpoints = endpoints
        self.clusterName = clusterName
        key = Array(Self.keyName(clusterName: clusterName).utf8)
        endpointIndex = endpoints.isEmpty ? 0 : Int(seed % UInt64(endpoints.count))
    }

    /// The key for the register of a cluster.
    public static func keyName(clusterName: String) -> String { "/martlet/\(clusterName)/register" }

    func key(of database: DatabaseID) -> [UInt8] {
        database == .default ? key : Array("/martlet/\(clusterName)/databases/\(database.rawValue)".utf8)
    }

    /// When ``step(_:now:into:)`` must be called with `.tick`; nil while it waits for nothing.
    public var nextTickAt: Instant? {
        var times: [Instant] = []
        if let question { times.append(question.deadline) }
        if question == nil, !waiting.isEmpty, let pausedUntil { times.append(pausedUntil) }
        if let deadline = watch?.deadline { times.append(deadline) }
        if wantsWatch, let watchMayBeginAt { times.append(watchMayBeginAt) }
        return times.min()
    }

    public mutating func step(_ event: Event, now: Instant, into actions: inout [Action]) {
        switch event {
        case .tick:
            if let question, now >= question.deadline {
                failed("no response in time", now, &actions)
            }
            if let deadline = watch?.deadline, now >= deadline { endWatch(now, &actions) }
        case .asked(let request, let client):
            enqueue(request, client)
        case .answered(let id, let status, let body):
            if id == question?.id { answered(status, body, now, &actions) }
        case .watched(let id, let status, let part):
            if id == watch?.id { watched(status, part, now, &actions) }
        case .failed(let id, let reason):
            if id == question?.id { failed(reason, now, &actions) }
            if id == watch?.id { endWatch(now, &actions) }
        }
        ask(now, &actions)
        beginWatch(now, &actions)
    }

    // MARK: Asking

    private mutating func enqueue(_ request: RegisterRequest, _ client: String) {
        if !clients.contains(client) {
            clients.append(client)
            if clients.count > Self.clientCountMaximum { clients.removeFirst() }
        }
        // The first request has been sent. Its answer belongs to the question as it was asked, so it cannot be
        // replaced.
        let replaceable = waiting.indices.dropFirst(question == nil ? 0 : 1)
        let earlier = replaceable.first {
            waiting[$0].request.database == request.database && waiting[$0].client == client
        }
        if let earlier {
            waiting[earlier].request = request
        } else if request.database != .default {
            if waiting.count < Self.waitingCountMaximum { waiting.append((request, client)) }
        } else if waiting.count(where: { $0.request.database == .default }) < 2 * Self.clientCountMaximum {
            // The cluster itself depends on it, so it goes before those of other databases.
            let firstOfOthers = replaceable.first { waiting[$0].request.database != .default }
            waiting.insert((request, client), at: firstOfOthers ?? waiting.endIndex)
        }
    }

    var timeout: Milliseconds {
        let rounds = min(failureCount / max(1, endpoints.count), 16)
        return Milliseconds(min(options.longestTimeout.rawValue, options.shortestTimeout.rawValue << UInt64(rounds)))
    }

    private mutating func ask(_ now: Instant, _ actions: inout [Action]) {
        guard question == nil, let (request, client) = waiting.first, !endpoints.isEmpty else { return }
        if let pausedUntil, now < pausedUntil { return }
        pausedUntil = nil
        if let login = options.login, token == nil, !takesNoLogins {
            return ask(.login, "/v3/auth/authenticate", EtcdQuestion.authenticate(login), now, &actions)
        }
        let key = key(of: request.database)
        switch request.operation {
        case .read, .change: return ask(.read, "/v3/kv/range", EtcdQuestion.range(key), now, &actions)
        case .compareAndSet, .retire: break
        }
        guard let known = known[request.database], !refused.contains(request.database) else {
            return ask(.readBeforeWrite, "/v3/kv/range", EtcdQuestion.range(key), now, &actions)
        }
        guard let register = request.change(of: known.register) else {
            // If the expected revision is older than the known one, the answer is clear. If it is newer, the key must
            // be read.
            if case .compareAndSet(let expected, _) = request.operation, expected > known.register.revision {
                return ask(.readBeforeWrite, "/v3/kv/range", EtcdQuestion.range(key), now, &actions)
            }
            reply(.conflict(known.register), request.id, client, &actions)
            return ask(now, &actions)
        }
        let body = EtcdQuestion.replace(key, expected: known.bytes, by: RegisterBytes.encode(register))
        ask(.write(register), "/v3/kv/txn", body, now, &actions)
    }

    private mutating func ask(
        _ step: Question.Step, _ path: String, _ body: String, _ now: Instant, _ actions: inout [Action]
    ) {
        nextID += 1
        let floor = waiting.first.flatMap { known[$0.request.database] }?.register.revision ?? 0
        question = Question(id: nextID, step: step, deadline: now + timeout, floor: floor)
        let token = if case .login = step { String?.none } else { token }
        actions.append(
            .send(
                Request(id: nextID, endpoint: endpoints[endpointIndex], path: path, token: token, body: body),
                over: .questions))
    }

    /// Answers the first of the waiting requests.
    mutating func reply(
        _ outcome: RegisterReply.Outcome, _ id: UInt64, _ client: String, _ actions: inout [Action]
    ) {
        let database = waiting.removeFirst().request.database
        actions.append(.reply(RegisterReply(id: id, outcome: outcome, about: database), to: client))
    }

    // MARK: Failing

    /// Handles a question that got no good answer. The next endpoint is asked.
    mutating func failed(_ reason: String, _ now: Instant, _ actions: inout [Action]) {
        question = nil
        actions.append(.cut(.questions))
        let endpoint = endpoints[endpointIndex]
        failureCount += 1
        let isNews = !toldReasons.contains(reason) && toldReasons.count < Self.toldReasonCountMaximum
        if isNews { toldReasons.append(reason) }
        if isNews, failureCount != endpoints.count { actions.append(.note("etcd \(endpoint): \(reason)")) }
        if failureCount == endpoints.count {
            actions.append(
                .note("etcd cannot be used, last \(endpoint): \(reason); elections and new members wait for it"))
        }
        if failureCount.isMultiple(of: endpoints.count) { pausedUntil = now + options.retryPause }
        endpointIndex = (endpointIndex + 1) % endpoints.count
        // An endpoint that does not answer questions is not trusted with a watch either. A token may be valid at one
        // endpoint only.
        endWatch(now, &actions)
        token = nil
        takesNoLogins = false
    }

    mutating func succeeded(_ actions: inout [Action]) {
        if failureCount >= endpoints.count {
            actions.append(.note("etcd \(endpoints[endpointIndex]) answers again"))
        }
        failureCount = 0
        toldReasons = []
        hasJustLoggedIn = false
    }
}

/// The register as the value of a key.
enum RegisterBytes {
    static func encode(_ register: ClusterRegister) -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: 512)
        register.encode(into: &writer)
        return writer.bytes
    }

    /// nil stands for the empty register.
    static func decode(_ bytes: [UInt8]?) throws(MalformedBytes) -> ClusterRegister {
        guard let bytes else { return ClusterRegister() }
        var reader = ByteReader(bytes)
        let register = try ClusterRegister(&reader)
        guard reader.isAtEnd else {
            throw MalformedBytes(offset: reader.offset, detail: "\(reader.remainingByteCount) bytes after the register")
        }
        guard register.revision < .max else {
            throw MalformedBytes(offset: 2, detail: "a revision that nothing can follow")
        }
        return register
    }
}
