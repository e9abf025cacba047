public import GraphModel

/// Lets a member talk to the coordinators. It finds their leader, asks again when no answer comes, and reports every
/// value of the register that it learns.
///
/// The result of a compare-and-set shows in the value that is observed next. A revision above the expected one is
/// final, even if the answer was lost.
///
/// This is a value without a clock, I/O or threads.
public struct RegisterClient: Sendable {
    public struct Options: Sendable {
        /// After this time without an answer the next coordinator is asked.
        public var requestTimeout: Milliseconds = 250
        /// The time between two reads while all is well. Coordinators also report changes by themselves.
        public var pollInterval: Milliseconds = 500
        /// The same while there is no master.
        public var urgentPollInterval: Milliseconds = 100
        public init() {}
    }

    public enum Action: Sendable, Equatable {
        case send(RegisterRequest, to: String)
        case observed(ClusterRegister)
    }

    /// As the leader has last named them.
    package var coordinators: [String]
    private let options: Options
    private var target = 0
    private var redirected: String?
    private var nextID: UInt64
    private var pending: (operation: RegisterRequest.Operation, ids: Set<UInt64>, askAgainAt: Instant)?
    private var pollAt: Instant
    private var highestRevision: UInt64 = 0
    /// Whether a question of this client has been answered. A value that comes earlier may be older than this process.
    private var isInformed = false
    /// Whether to read more often. Set while there is no master.
    public var isUrgent = true

    /// - Parameter seed: where request ids begin. It must differ between starts of the process.
    public init(coordinators: [String], options: Options = Options(), seed: UInt64, now: Instant) {
        self.coordinators = coordinators
        self.options = options
        nextID = seed
        target = coordinators.isEmpty ? 0 : Int(seed % UInt64(coordinators.count))
        pollAt = now
    }

    public var nextTickAt: Instant { pending?.askAgainAt ?? pollAt }

    /// Whether a compare-and-set is under way.
    public var isWriting: Bool {
        if case .compareAndSet = pending?.operation { return true }
        return false
    }

    /// Begins a compare-and-set, and repeats it until a later revision is observed. It replaces one that is under way.
    public mutating func compareAndSet(
        expected: UInt64, _ register: ClusterRegister, now: Instant, into actions: inout [Action]
    ) {
        pending = (.compareAndSet(expected: expected, register), [], now)
        ask(now, &actions)
    }

    public mutating func tick(now: Instant, into actions: inout [Action]) {
        if let pending {
            if now >= pending.askAgainAt {
                redirected = nil
                target += 1
                ask(now, &actions)
            }
        } else if now >= pollAt {
            pending = (.read, [], now)
            ask(now, &actions)
        }
    }

    private mutating func ask(_ now: Instant, _ actions: inout [Action]) {
        guard var pending, !coordinators.isEmpty else { return }
        nextID &+= 1
        // Only the latest requests can still be answered.
        if pending.ids.count >= 64 { pending.ids.removeAll() }
        pending.ids.insert(nextID)
        pending.askAgainAt = now + options.requestTimeout
        self.pending = pending
        let address = redirected ?? coordinators[target % coordinators.count]
        actions.append(.send(RegisterRequest(id: nextID, operation: pending.operation), to: address))
    }

    public mutating func received(_ reply: RegisterReply, now: Instant, into actions: inout [Action]) {
        switch reply.outcome {
        case .changed(let register): if isInformed { observe(register, now, &actions) }
        case .group(let addresses): coordinators = addresses
        case .notYet: break
        case .redirect(let address):
            guard let pending, pending.ids.contains(reply.id) else { return }
            if let address, address != redirected {
                redirected = address
                ask(now, &actions)
            }
        // When there is no leader, the next coordinator is asked after the timeout.
        case .value(let register), .written(let register), .conflict(let register):
            guard isInformed || pending?.ids.contains(reply.id) ?? false else { return }
            isInformed = true
            observe(register, now, &actions)
            guard let pending, pending.ids.contains(reply.id) else { return }
            if case .read = pending.operation { finish(now) }
        // A conflict below the expected revision comes from a coordinator that is behind. So the client asks again.
        }
    }

    private mutating func observe(_ register: ClusterRegister, _ now: Instant, _ actions: inout [Action]) {
        if case .compareAndSet(let expected, _) = pending?.operation, register.revision > expected { finish(now) }
        // The empty register is reported too. It says that there is no cluster yet.
        guard register.revision > highestRevision || register.revision == 0 && highestRevision == 0 else { return }
        highestRevision = register.revision
        actions.append(.observed(register))
    }

    private mutating func finish(_ now: Instant) {
        pending = nil
        pollAt = now + (isUrgent ? options.urgentPollInterval : options.pollInterval)
    }
}
