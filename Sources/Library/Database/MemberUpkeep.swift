internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The recurring work on the files beside a member's store. It has threads only while something is due.
final class MemberUpkeep: Sendable {
    private struct StateFiles {
        let sync: @Sendable () throws(GraphError) -> Void
    }

    private static let second: UInt64 = 1_000_000_000
    private static let stateCrew: ChoreCrew = ChoreCrew(name: "martlet-state", intervalNanoseconds: second)
    private static let removalCrew: ChoreCrew = ChoreCrew(name: "martlet-remove", intervalNanoseconds: second)
    /// Between two parts of a removal, so that others get to the disk.
    private static let removalPauseNanoseconds: UInt64 = 50_000_000

    private let stateChore: Chore = Chore(stateCrew)
    private let removalChore: Chore = Chore(removalCrew)
    /// nil unless the member runs. Locked during a sync.
    private let stateFiles: Mutex<StateFiles?> = Mutex(nil)
    private let hasNewState: Atomic<Bool> = Atomic(true)
    private let mayHaveDiscarded: Atomic<Bool> = Atomic(true)
    private let hasCopyThread: Atomic<Bool> = Atomic(false)

    /// Whether a thread replaces the store. It may outlast the member, and nobody else may touch the files until it ends.
    var isCopying: Bool {
        get { hasCopyThread.load(ordering: .acquiring) }
        set {
            mayHaveDiscarded.store(true, ordering: .relaxed)
            hasCopyThread.store(newValue, ordering: .releasing)
        }
    }

    /// The member has acknowledged or applied more.
    func noteProgress() { hasNewState.store(true, ordering: .releasing) }

    /// Makes durable how far the member has acknowledged and applied. Blocks.
    func syncState() throws(GraphError) { try stateFiles.withLock { files throws(GraphError) in try files?.sync() } }

    func start(
        in directory: StoreDirectory, syncState sync: @escaping @Sendable () throws(GraphError) -> Void,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) {
        stateFiles.withLock { $0 = StateFiles(sync: sync) }
        stateChore.start { [self] in
            hasNewState.load(ordering: .relaxed)
        } _: { [self] in
            _ = hasNewState.exchange(false, ordering: .acquiring)
            do throws(GraphError) { try syncState() } catch {
                onFailure(error)
                return 3600 * Self.second
            }
            return Chore.nextRound
        }
        removalChore.start { [self] in
            isCopying || mayHaveDiscarded.load(ordering: .relaxed)
        } _: { [self] in
            removeSome(in: directory)
        }
    }

    /// Returns the pause. What cannot be removed now is tried again, and does no harm meanwhile.
    private func removeSome(in directory: StoreDirectory) -> UInt64 {
        mayHaveDiscarded.store(false, ordering: .relaxed)
        let hasMore = try? directory.removeSome()
        if hasMore != false { mayHaveDiscarded.store(true, ordering: .relaxed) }
        guard hasMore == true else { return Chore.nextRound }
        removalChore.pause(nanoseconds: Self.removalPauseNanoseconds)
        return 0
    }

    func stop() {
        stateChore.stop()
        stateFiles.withLock { $0 = nil }
        removalChore.stop()
    }
}
