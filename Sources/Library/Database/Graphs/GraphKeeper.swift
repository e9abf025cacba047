package import DataScience
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Synchronization

/// The named graphs of one database. They cost no thread and no look until the first one is asked for.
final class GraphKeeper: Sendable {
    private enum Upkeep { case unused, running, ended }

    private static let crew: ChoreCrew = ChoreCrew(name: "martlet-graphs", intervalNanoseconds: 1_000_000_000)

    private let kept: GraphCatalog
    private let link: ClusterCatalogLink?
    private let chore: Chore = Chore(crew)
    private let upkeep: Mutex<Upkeep> = Mutex(.unused)

    /// - Parameter member: nil for a database that stands alone.
    init(of member: ClusterMember?, _ memory: MemoryBudget, _ workers: DatabaseWorkers) {
        link = member.map { ClusterCatalogLink(member: $0, workers: workers) }
        kept = GraphCatalog(memory: memory, link: link)
        link?.serve { [weak self] in self?.catalog }
    }

    deinit { close() }

    var catalog: GraphCatalog {
        upkeep.withLock { upkeep in
            guard upkeep == .unused else { return }
            upkeep = .running
            chore.start { [kept] in
                kept.holdsAnything
            } _: { [kept, link] in
                kept.tidy(pastTerm: link?.pastTerm, now: monotonicNanoseconds())
                return Chore.nextRound
            }
        }
        return kept
    }

    func close() {
        link?.member.calls.offer(nil)
        if upkeep.withLock({ exchange(&$0, with: .ended) }) == .running { chore.stop() }
        kept.removeAll()
    }
}

extension Database: GraphHosting {
    package var graphCatalog: GraphCatalog { graphs.catalog }
}
