internal import Database
package import FileSystem
internal import GraphModel
package import Storage
internal import Synchronization

/// Prunes captured changes between checkpoints, so that they neither outlive their time nor fill the disk.
final class ChangeLogKeeper: Sendable {
    private static let crew: ChoreCrew = ChoreCrew(name: "martlet-changes", intervalNanoseconds: 5_000_000_000)

    private let chore: Chore = Chore(ChangeLogKeeper.crew)
    private let budget = Mutex(ChangeLogBudget())

    init(_ pipeline: any CommitPipeline, _ logger: Logger) {
        chore.start(on: { try? pipeline.readableStore() }, when: { $0.keptChanges != nil }) { [weak self] store in
            self?.look(after: store, logger)
            return Chore.nextRound
        }
    }

    private func look(after store: Store, _ logger: Logger) {
        guard let kept = store.keptChanges else { return }
        let usage = ResourceUsage.now(directory: store.directory)
        let (retention, warnings) = budget.withLock {
            $0.decide(keptByteCount: kept.prunableByteCount, store.options.changeRetention, usage)
        }
        for warning in warnings { logger.note(.warning, warning) }
        do throws(GraphError) { try store.pruneLog(keeping: retention) } catch {
            logger.note(.warning, "captured changes cannot be pruned: \(error.message)")
        }
    }

    func close() { chore.stop() }
}

/// Decides how much room captured changes get, and warns once before each limit takes the oldest.
package struct ChangeLogBudget: Sendable {
    private var isNearSize = false
    private var isNearFullDisk = false

    package init() {}

    /// The limits to prune by now, and new warnings.
    package mutating func decide(
        keptByteCount: UInt64, _ configured: ChangeRetention, _ usage: ResourceUsage
    ) -> (retention: ChangeRetention, warnings: [String]) {
        let (free, reserve) = (usage.availableDiskByteCount, min(usage.diskByteCount / 20, 1 << 30))
        var warnings: [String] = []
        if keptByteCount < configured.byteCount / 2 { isNearSize = false }
        if !isNearSize, keptByteCount > configured.byteCount / 5 * 4 {
            isNearSize = true
            warnings.append(
                "captured changes take \(keptByteCount >> 20) MiB; above \(configured.byteCount >> 20) MiB (martlet.cdc.keep_size) the oldest go before their time"
            )
        }
        if free > 3 * reserve { isNearFullDisk = false }
        if !isNearFullDisk, free < 2 * reserve {
            isNearFullDisk = true
            warnings.append(
                "the disk of the store has \(free >> 20) MiB left; below \(reserve >> 20) MiB the oldest captured changes go before their time"
            )
        }
        var retention = configured
        if free < reserve {
            retention.byteCount = min(configured.byteCount, keptByteCount - min(keptByteCount, reserve - free))
        }
        return (retention, warnings)
    }
}
