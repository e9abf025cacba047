internal import GraphModel
internal import Storage
internal import Synchronization

/// Keeps work that grows with a transaction off the thread of the protocol: validating, applying, encoding.
final class BackgroundWork {
    private unowned let engine: MemberEngine
    private(set) var jobCount = 0
    /// The store that another thread applies entries to.
    private weak var applying: Store?
    /// Set while another thread has the sequencer of this epoch.
    private var sequencingEpoch: Epoch?
    /// Tells its owner when the mastership ends before that thread is done.
    private var abandon: ((Instant) -> Void)?
    /// What waits for the sequencer, in arrival order.
    private var queue: ArraySlice<(Instant) -> Void> = []

    init(_ engine: MemberEngine) { self.engine = engine }

    /// Runs `work` on another thread, and `completion` on the engine's.
    func run<R: Sendable>(
        _ work: @escaping @Sendable () -> R, then completion: @escaping @Sendable (MemberEngine, R, Instant) -> Void
    ) {
        jobCount += 1
        let resume = engine.host.resume
        engine.host.offload {
            let result = work()
            resume { engine, now in
                engine.background.jobCount -= 1
                completion(engine, result, now)
            }
        }
    }

    // MARK: Applying

    var isApplying: Bool { jobCount > 0 && applying != nil && applying === engine.store }

    /// Whether the unapplied entries are too much for the engine's thread.
    var hasBacklog: Bool { engine.store?.unappliedByteCount ?? 0 > engine.options.bulkByteCount || isApplying }

    /// Afterwards the core looks at the log again, and asks for the rest.
    func apply(upTo transactionID: TransactionID, in store: Store) {
        applying = store
        run {
            Result { () throws(GraphError) in try store.apply(upTo: transactionID) }
        } then: { engine, result, now in
            guard engine.store === store else { return }
            engine.background.applying = nil
            if case .failure(let error) = result { return engine.stop(error) }
            engine.durable(now: now)
        }
    }

    // MARK: Sequencing

    var isSequencing: Bool { sequencingEpoch != nil }

    /// Runs `body` once no other thread has the sequencer, or the mastership is over.
    func whenSequencerIsFree(_ now: Instant, _ body: @escaping (Instant) -> Void) {
        if isSequencing { queue.append(body) } else { body(now) }
    }

    /// Lends the sequencer to another thread. `completion` gets nil if the mastership has ended meanwhile.
    func sequence<R: Sendable>(
        in epoch: Epoch, _ work: @escaping @Sendable (inout Sequencer?) -> R,
        then completion: @escaping @Sendable (MemberEngine, R?, Instant) -> Void
    ) {
        let loan = Loan(engine.sequencer.take())
        sequencingEpoch = epoch
        abandon = { [unowned engine] in completion(engine, nil, $0) }
        run {
            loan.sequencer.withLock { work(&$0) }
        } then: { engine, result, now in
            guard engine.background.sequencingEpoch == epoch else { return }
            (engine.background.sequencingEpoch, engine.background.abandon) = (nil, nil)
            engine.sequencer = loan.sequencer.withLock { $0.take() }
            completion(engine, result, now)
            engine.background.drain(now)
        }
    }

    func endMastership() {
        sequencingEpoch = nil
        if let abandon = abandon.take() { queue.append(abandon) }
    }

    func drain(_ now: Instant) {
        if queue.isEmpty { return }
        while !isSequencing, let body = queue.popFirst() { body(now) }
        // A slice keeps what was taken from it.
        queue = queue.map { $0 }[...]
    }

    /// Holds the only reference, so that the sequencer's tables are not copied.
    private final class Loan: Sendable {
        let sequencer: Mutex<Sequencer?>
        init(_ sequencer: Sequencer?) { self.sequencer = Mutex(sequencer) }
    }
}
