internal import FileSystem
internal import GraphModel
internal import Storage

/// Holds a writer back while checkpoints do not keep up: briefly at first, and at the limit until there is room.
struct WritePacing {
    private static let pollNanoseconds: UInt64 = 5_000_000
    private static let waitNanosecondsMaximum: UInt64 = 60_000_000_000

    private let pipeline: any CommitPipeline
    private let isSmall: Bool
    private var deadline: UInt64?

    private init(_ pipeline: any CommitPipeline, isSmall: Bool = false) {
        self.pipeline = pipeline
        self.isSmall = isSmall
    }

    /// Throws `.overloaded` when no checkpoint makes room.
    ///
    /// - Parameter isSmall: whether the write is known to change little.
    static func wait(_ pipeline: any CommitPipeline, isSmall: Bool) async throws(GraphError) {
        var pacing = Self(pipeline, isSmall: isSmall)
        while let delay = try pacing.nextDelay(), !Task.isCancelled { try? await Task.sleep(nanoseconds: delay) }
    }

    static func block(_ pipeline: any CommitPipeline, _ waiting: LockSession.Waiting) throws(GraphError) {
        var pacing = Self(pipeline)
        while let delay = try pacing.nextDelay() { waiting.around { pauseThread(nanoseconds: delay) } }
    }

    private mutating func nextDelay() throws(GraphError) -> UInt64? {
        let store = try pipeline.readableStore()
        if isSmall, store.admitsSmallCommits { return nil }
        guard let deadline else {
            let delay = store.commitDelayNanoseconds
            guard delay > 0 || store.isSaturated else { return nil }
            self.deadline = monotonicNanoseconds() + Self.waitNanosecondsMaximum
            return delay
        }
        // The commit tells of a failed store.
        guard store.isSaturated, store.failure == nil, store.foundDamage == nil else { return nil }
        let member = pipeline as? ClusterMember ?? (pipeline as? any MemberDecorator)?.member
        if let refusal = member?.refusal { throw refusal }
        if monotonicNanoseconds() < deadline { return Self.pollNanoseconds }
        throw GraphError(
            .overloaded,
            "\(store.backlogByteCount) bytes of changes wait for a checkpoint: nothing was applied. Try again later, and check the free space of \(store.directory)"
        )
    }
}
