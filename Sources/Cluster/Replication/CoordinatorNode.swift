public import Coordination
public import FileSystem
public import GraphModel
internal import Synchronization

/// A coordinator in a real process: ``CoordinatorEngine`` on a thread of its own, and another that writes its state file.
public final class CoordinatorNode: Sendable {
    private struct Queue {
        var frames: [[UInt8]] = []
        /// The outcome of the write that was under way.
        var written: Result<CoordinatorEngine.Write, GraphError>?
        var isClosed = false
    }
    private let queue = Monitor(Queue())
    private let thread = Mutex<DedicatedThread?>(nil)
    private let leading = Atomic<Bool>(false)
    private let counting: Atomic<Bool> = Atomic(false)
    /// Frames that may wait; beyond it the oldest protocols' answer applies: they are dropped and sent again.
    static let queuedFrameCountMaximum = 10_000

    // Safety: made by the caller, then used only by the node's thread.
    private final class Confined: @unchecked Sendable {
        let engine: CoordinatorEngine
        init(_ engine: CoordinatorEngine) { self.engine = engine }
    }

    /// Opens the coordinator's state and starts it. `onFailure` is called once, when the state can no longer be written:
    /// a coordinator must not go on then.
    public init(
        address: String, coordinators: [String], statePath: String, fileSystem: any FileSystem = POSIXFileSystem(),
        options: RaftCore.Options = .init(), network: any FrameNetwork,
        note: @escaping @Sendable (NoteLevel, String) -> Void = { _, _ in },
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) throws(GraphError) {
        let engine = try CoordinatorEngine(
            address: address, coordinators: coordinators, path: statePath, fileSystem: fileSystem, options: options,
            seed: UInt64.random(in: .min ... .max), now: Instant.now, note: note, send: { network.send($0, to: $1) })
        let confined = Confined(engine)
        let started = DedicatedThread(name: "martlet-coord") { [self] in
            do throws(GraphError) { try run(confined.engine) } catch { onFailure(error) }
        }
        thread.withLock { $0 = started }
    }

    public var isLeader: Bool { leading.load(ordering: .relaxed) }

    /// Whether it has a vote, and leads or hears the leader.
    package var counts: Bool { counting.load(ordering: .relaxed) }

    /// Hands over a frame from the network.
    public func receive(_ frame: [UInt8]) {
        queue.withLock { queue in
            if queue.frames.count < Self.queuedFrameCountMaximum { queue.frames.append(frame) }
        }
        queue.signal()
    }

    private func run(_ engine: CoordinatorEngine) throws(GraphError) {
        var writer: DedicatedThread?
        defer { writer?.join() }
        while true {
            let work = queue.wait(untilNanoseconds: engine.nextTickAt.nanoseconds) { queue -> Queue? in
                guard !queue.frames.isEmpty || queue.written != nil || queue.isClosed else { return nil }
                return exchange(&queue, with: Queue(isClosed: queue.isClosed))
            }
            if work?.isClosed ?? false { return }
            if let write = try work?.written?.get() {
                writer.take()?.join()
                engine.finish(write, now: .now)
            }
            for frame in work?.frames ?? [] {
                // A frame that cannot be read comes from another version or from nowhere: it is dropped.
                guard let decoded = try? DatabaseFrame(decoding: frame) else { continue }
                engine.receive(decoded, now: .now)
            }
            engine.tick(now: .now)
            if let write = engine.beginWrite(now: .now) { writer = start(write) }
            leading.store(engine.isLeader, ordering: .relaxed)
            counting.store(engine.counts, ordering: .relaxed)
        }
    }

    /// Writes are rare, so each gets a thread. Where the system has none to give, the caller waits for the disk.
    private func start(_ write: CoordinatorEngine.Write) -> DedicatedThread? {
        let body: @Sendable () -> Void = { [queue] in
            let outcome = Result { () throws(GraphError) in try write.perform() }
            queue.change { $0.written = outcome.map { write } }
        }
        if let thread = DedicatedThread(ifPossible: "martlet-raft-io", body) { return thread }
        body()
        return nil
    }

    /// Ends the thread.
    public func close() {
        queue.withLock { $0.isClosed = true }
        queue.signal()
        thread.withLock { thread in
            thread?.join()
            thread = nil
        }
    }
}

extension Instant {
    /// The machine's monotonic clock. Only for the shells; state machines are told the time.
    public static var now: Instant { Instant(nanoseconds: monotonicNanoseconds()) }
}
