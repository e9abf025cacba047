internal import FileSystem
internal import GraphModel

/// Divides a range among the query's thread and its helpers, by work stealing with lazy binary splitting.
///
/// 1. The query's thread works through its range from the front.
/// 2. A helper takes the second half of the longest range that is left. It works through that *part* from the front too.
/// 3. When the query's thread reaches a part, it takes over what is left of it, and absorbs the helper's result.
/// 4. If the helper has failed, the query's thread does these rows itself, and no new part begins.
///
/// The ranges never overlap and leave no gap, and the query's thread meets them in ascending order. So groups and lists have
/// the same order as without helpers, and the query fails with the error of its first faulty row. Each steal halves a range,
/// so the number of results grows only with the logarithm of the rows.
final class MorselTeam: Sendable {
    private struct Part {
        enum Phase {
            case running
            /// Between two morsels. Any thread may go on with it.
            case parked(HelperPipeline)
            /// nil after a failure.
            case ended(PartialResult?)
        }

        var cursor: MorselCursor
        var phase = Phase.running
        let control: ExecutionControl
        let beganAt = monotonicNanoseconds()
        /// Whether it is still at its first morsel, in which it may build a table that the query's thread has.
        var isWarmingUp = true
        var byteCount = 0
    }

    private struct Job {
        /// The start of the part.
        let start: Int
        let pipeline: HelperPipeline
        /// nil if the part only has to end.
        let morsel: Range<Int>?
    }

    // Safety: the lock of `state` guards it. A pipeline or a result belongs to the one thread that has taken it out.
    private struct State: @unchecked Sendable {
        var own: MorselCursor
        /// By their starts.
        var parts: [Int: Part] = [:]
        var idlePipelines: [HelperPipeline]
        /// What the frames of new pipelines are made from.
        let model: Frame
        var takesNewParts = true
        var workingCount = 0
        /// Helpers that were asked for and have not come yet.
        var expectedCount = 0

        var resultByteCount: Int { parts.values.reduce(0) { addSaturating($0, $1.byteCount) } }
    }

    private let source: MorselSource
    private let plan: ParallelPipelinePlan
    private let position: Int
    private let helperCountMaximum: Int
    /// For all results that wait.
    private let resultByteCountMaximum: Int
    private let state: Monitor<State>

    /// Plain rows that wait are no smaller than what they were made from, and save little time for their memory.
    private static let bufferedByteCountMaximum = 64 << 20
    /// The query's thread waits at least so long for a helper that is warming up.
    private static let patienceNanoseconds: UInt64 = 20_000_000
    private static let checkNanoseconds: UInt64 = 5_000_000

    /// nil in a transaction that other threads cannot read.
    ///
    /// - Parameters:
    ///   - position: the number of the plan's operators that the rows have passed.
    ///   - idlePipelines: those that an earlier team at this position has left.
    init?(
        _ cursor: MorselCursor, of source: MorselSource, _ plan: ParallelPipelinePlan, position: Int,
        helperCountMaximum: Int, idlePipelines: [HelperPipeline], _ frame: Frame
    ) {
        guard let transaction = frame.transaction.sibling() else { return nil }
        let model = HelperPipeline.makeFrame(like: frame, in: transaction)
        self.source = source
        self.plan = plan
        self.position = position
        self.helperCountMaximum = helperCountMaximum
        resultByteCountMaximum = min(
            frame.control.byteCountMaximum / 4, plan.gathering == nil ? Self.bufferedByteCountMaximum : .max)
        state = Monitor(State(own: cursor, idlePipelines: idlePipelines, model: model))
    }

    // MARK: The query's thread

    func takeOwnMorsel() -> Range<Int>? { state.withLock { $0.own.take() } }

    func noteOwn(_ morsel: Range<Int>, nanoseconds: UInt64) {
        state.withLock { $0.own.note(morsel, nanoseconds: nanoseconds) }
    }

    /// Asks for as many more helpers as there are work and idle cores for.
    func invite(_ helpers: any QueryHelping) {
        let wantedCount = state.withLock { state in
            mayBeginPart(state) && state.own.isWorthSplitting
                ? helperCountMaximum - state.workingCount - state.expectedCount : 0
        }
        for _ in 0..<max(0, wantedCount) where helpers.hasIdleCore {
            state.withLock { $0.expectedCount += 1 }
            helpers.help { self.work() }
        }
    }

    /// Takes over the rest of the next part. Call it when the own range is done.
    ///
    /// - Returns: the rows that the helper has taken; nil when no part is left.
    func closeNextPart() -> Range<Int>? {
        state.withLock { state in
            invariant(state.own.rest.isEmpty, "the query's thread would skip rows")
            let start = state.own.rest.upperBound
            guard let rest = state.parts[start]?.cursor.handOver() else {
                invariant(state.parts.isEmpty, "there is a gap between two parts")
                return nil
            }
            state.own = rest
            return start..<rest.rest.lowerBound
        }
    }

    /// Waits for the result of a closed part; nil when the query's thread has to do its rows.
    func result(ofPartAt start: Int, _ query: ExecutionControl) throws(GraphError) -> PartialResult? {
        let waitsSince = monotonicNanoseconds()
        while true {
            try query.check()
            let phase = state.wait(untilNanoseconds: monotonicNanoseconds() + Self.checkNanoseconds) { state in
                Self.takeUnlessRunning(start, &state)
            }
            switch phase {
            case .ended(let result): return result
            case .parked(let pipeline): run(Job(start: start, pipeline: pipeline, morsel: nil))
            case .running, nil: if giveUp(start, waitingSince: waitsSince) { return nil }
            }
        }
    }

    private static func takeUnlessRunning(_ start: Int, _ state: inout State) -> Part.Phase? {
        guard let phase = state.parts[start]?.phase else { return .ended(nil) }
        switch phase {
        case .running: return nil
        case .parked: state.parts[start]?.phase = .running
        case .ended: state.parts[start] = nil
        }
        return phase
    }

    /// Drops a part that is still warming up, once it has been waited for as long as it had run before.
    private func giveUp(_ start: Int, waitingSince: UInt64) -> Bool {
        state.withLock { state in
            guard let part = state.parts[start], part.isWarmingUp else { return false }
            let patience = max(Self.patienceNanoseconds, waitingSince - min(waitingSince, part.beganAt))
            guard monotonicNanoseconds() - waitingSince >= patience else { return false }
            part.control.cancel()
            state.parts[start] = nil
            return true
        }
    }

    func stopNewParts() { state.withLock { $0.takesNewParts = false } }

    /// Ends the helpers' work soon. Returns the pipelines that another team may use.
    func disband() -> [HelperPipeline] {
        state.withLock { state in
            for part in state.parts.values { part.control.cancel() }
            state.parts = [:]
            state.takesNewParts = false
            return exchange(&state.idlePipelines, with: [])
        }
    }

    // MARK: Helpers

    /// Does one morsel. Returns false when there is none for a helper.
    private func work() -> Bool {
        let job = state.withLock { state -> Job? in
            state.expectedCount = max(0, state.expectedCount - 1)
            guard state.workingCount < helperCountMaximum, let job = resumePart(&state) ?? beginPart(&state) else {
                return nil
            }
            state.workingCount += 1
            return job
        }
        guard let job else { return false }
        run(job)
        state.withLock { $0.workingCount -= 1 }
        return true
    }

    private func resumePart(_ state: inout State) -> Job? {
        for (start, part) in state.parts {
            guard case .parked(let pipeline) = part.phase else { continue }
            state.parts[start]?.phase = .running
            return Job(start: start, pipeline: pipeline, morsel: state.parts[start]?.cursor.take())
        }
        return nil
    }

    private func mayBeginPart(_ state: State) -> Bool {
        state.takesNewParts && state.resultByteCount < resultByteCountMaximum
    }

    private func beginPart(_ state: inout State) -> Job? {
        let longest = state.parts.filter(\.value.cursor.isWorthSplitting)
            .max { $0.value.cursor.rest.count < $1.value.cursor.rest.count }
        let splitsOwn = state.own.isWorthSplitting && state.own.rest.count >= longest?.value.cursor.rest.count ?? 0
        guard mayBeginPart(state), splitsOwn || longest != nil,
            let pipeline = state.idlePipelines.popLast() ?? HelperPipeline(plan, from: position, like: state.model),
            var cursor = splitsOwn ? state.own.split() : longest.flatMap({ state.parts[$0.key]?.cursor.split() })
        else { return nil }
        let start = cursor.rest.lowerBound
        let morsel = cursor.take()
        state.parts[start] = Part(cursor: cursor, control: pipeline.control)
        return Job(start: start, pipeline: pipeline, morsel: morsel)
    }

    private func run(_ job: Job) {
        do throws(GraphError) {
            if let morsel = job.morsel {
                let began = monotonicNanoseconds()
                try job.pipeline.work(on: morsel, of: source)
                if park(job, after: morsel, nanoseconds: monotonicNanoseconds() - began) { return }
            }
            let result = try job.pipeline.endPart()
            state.change { state in
                guard state.parts[job.start] != nil else { return }
                state.parts[job.start]?.phase = .ended(result)
                state.parts[job.start]?.byteCount = result.byteCount
                state.idlePipelines.append(job.pipeline)
            }
        } catch {
            state.change { state in
                state.parts[job.start]?.phase = .ended(nil)
                state.takesNewParts = false
            }
        }
    }

    /// Returns false when the part has to end: nothing is left of it, or the results take too much memory.
    private func park(_ job: Job, after morsel: Range<Int>, nanoseconds: UInt64) -> Bool {
        state.withLock { state in
            state.parts[job.start]?.cursor.note(morsel, nanoseconds: nanoseconds)
            state.parts[job.start]?.byteCount = job.pipeline.resultByteCount
            state.parts[job.start]?.isWarmingUp = false
            guard state.parts[job.start]?.cursor.rest.isEmpty == false, state.resultByteCount < resultByteCountMaximum
            else { return false }
            state.parts[job.start]?.phase = .parked(job.pipeline)
            return true
        }
    }
}
