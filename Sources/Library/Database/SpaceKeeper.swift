internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// Measures the disks of a store, tells the operator when they are full, and gives up log while space is short.
final class SpaceKeeper: Sendable {
    private static let pauseNanoseconds: UInt64 = 500_000_000

    private let chore: Chore = Chore(.diskSpace)
    private let isToldFull: Atomic<Bool> = Atomic(false)

    func start(note: @escaping @Sendable (String) -> Void, _ currentStore: @escaping @Sendable () -> Store?) {
        chore.start(on: currentStore, dozing: .atRest) { [self] store in
            store.space.measure() != .ample || isToldFull.load(ordering: .relaxed)
        } _: { [self] store in
            tell(of: store.space, note)
            // The next checkpoint reports what keeps this from working.
            try? store.pruneLog(keeping: store.options.changeRetention)
            return Self.pauseNanoseconds
        }
    }

    private func tell(of space: DiskSpace, _ note: (String) -> Void) {
        let problem = space.problem
        guard isToldFull.exchange(problem != nil, ordering: .relaxed) != (problem != nil) else { return }
        note(problem ?? "its disk has room again")
    }

    func stop() { chore.stop() }
}
