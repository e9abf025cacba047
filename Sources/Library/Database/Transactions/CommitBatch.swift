internal import GraphModel
internal import Storage
internal import Synchronization

/// The commits that an event loop has made ready in one turn. They cross to the member's thread as one job, or at a single
/// database to the log's thread with one signal. Used by one thread, which never waits in it.
package final class CommitBatch {
    package let database: Database
    private var requests: [CommitRequest] = []

    package init(_ database: Database) { self.database = database }

    func add(_ request: CommitRequest) { requests.append(request) }

    /// Hands over what has been added.
    package func submit() {
        if requests.isEmpty { return }
        let batch = exchange(&requests, with: [])
        requests.reserveCapacity(batch.count)
        if let member = database.clusterMember {
            member.commit(batch)
            return database.prefetchIDs()
        }
        let single = database.single
        let submitted: Void? = single?.unlessBusy {
            single?.commit(batch)
            database.prefetchIDs()
        }
        guard submitted == nil else { return }
        // The clients of these commits wait for them, which bounds the jobs.
        database.workers.submit { [database] in
            database.workers.whileBlocked { for request in batch { database.pipeline.commit(request) } }
        }
    }
}

extension Database {
    /// Asks for more ids before they run out, so that brief statements need not wait for them.
    fileprivate func prefetchIDs() {
        guard let (nodes, relationships) = pipeline.reserve.shortfall,
            !isPrefetchingIDs.exchange(true, ordering: .acquiringAndReleasing)
        else { return }
        pipeline.reserveIDs(nodes: nodes, relationships: relationships) { [self] _ in
            isPrefetchingIDs.store(false, ordering: .releasing)
        }
    }
}
