internal import CHeader
internal import FileSystem
internal import GraphModel

/// What the caller has said in `martlet_options`.
struct CallOptions {
    var isReadOnly: Bool = false
    var detectsDialect: Bool = false
    var delivery: Delivery = .whole
    var timeout: Milliseconds?
    var cancellation: Cancellation = Cancellation()

    init(_ options: UnsafePointer<martlet_options>?) throws(GraphError) {
        guard let options = options?.pointee else { return }
        let flags = try Flags(
            options.flags, known: MARTLET_READ_ONLY | MARTLET_STREAM | MARTLET_SURVEY | MARTLET_CLASSIC)
        detectsDialect = flags.has(MARTLET_CLASSIC)
        isReadOnly = flags.has(MARTLET_READ_ONLY)
        delivery = flags.has(MARTLET_SURVEY) ? .survey : flags.has(MARTLET_STREAM) ? .stream : .whole
        if options.timeout_milliseconds > 0 { timeout = Milliseconds(options.timeout_milliseconds) }
        cancellation = Cancellation(ask: options.is_cancelled, context: options.context)
    }
}

/// What becomes of the rows of a statement.
enum Delivery: Sendable {
    /// All are kept, and the call returns at the end.
    case whole
    /// They are passed on as they come.
    case stream
    /// Only their types are kept.
    case survey
}

struct Flags {
    private let bits: Int

    init(_ bits: UInt32, known: Int) throws(GraphError) {
        self.bits = Int(bits)
        if self.bits & ~known != 0 {
            throw GraphError(.argumentError, "the flags are \(bits), and only those in \(known) apply here")
        }
    }

    func has(_ flag: Int) -> Bool { bits & flag != 0 }
}

/// The caller's way to end work that it waits for. It is asked only on the caller's thread, while no lock is held.
struct Cancellation {
    var ask: (@convention(c) (UnsafeMutableRawPointer?) -> Bool)?
    var context: UnsafeMutableRawPointer?

    private static let pauseNanoseconds: UInt64 = 20_000_000

    var isRequested: Bool { ask?(context) ?? false }

    /// Sleeps until `look` finds something. If the caller asks for it meanwhile, it calls `cancel` and waits on: only the
    /// work knows whether it has ended in time.
    func wait<State, Found>(on monitor: Monitor<State>, cancel: () -> Void, _ look: (inout State) -> Found?) -> Found {
        var mayBeAsked = ask != nil
        while true {
            let deadline = mayBeAsked ? monotonicNanoseconds() + Self.pauseNanoseconds : nil
            if let found = monitor.wait(untilNanoseconds: deadline, look) { return found }
            if mayBeAsked, isRequested {
                mayBeAsked = false
                cancel()
            }
        }
    }

    /// Runs work as a task, and blocks until it has ended.
    func block<Outcome: Sendable>(
        cancel: () -> Void = {}, on work: @escaping @Sendable () async throws(GraphError) -> Outcome
    ) throws(GraphError) -> Outcome {
        let outcome = Monitor<Result<Outcome, GraphError>?>(nil)
        Task {
            let result = await Result(awaiting: work)
            outcome.change { $0 = result }
        }
        return try wait(on: outcome, cancel: cancel) { $0 }.get()
    }
}

extension Result where Failure == GraphError {
    init(awaiting work: () async throws(GraphError) -> Success) async {
        do throws(GraphError) { self = .success(try await work()) } catch { self = .failure(error) }
    }
}
