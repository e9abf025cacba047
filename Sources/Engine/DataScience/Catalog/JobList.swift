internal import FileSystem
internal import GraphAlgorithms

/// The projections and algorithms that run at this member, for `gds.listProgress`.
final class JobList: Sendable {
    struct Entry: Sendable {
        let id: String
        let user: String
        let progress: JobProgress
        /// In milliseconds since 1970.
        let startedAt: Int64 = wallClockMilliseconds()
    }

    /// Keeps a job listed for as long as it exists.
    final class Listing {
        private let list: JobList
        private let progress: JobProgress

        fileprivate init(_ list: JobList, _ progress: JobProgress) {
            self.list = list
            self.progress = progress
        }

        deinit { list.entries.withLock { [progress] in $0.removeAll { $0.progress === progress } } }
    }

    private let entries: Monitor<[Entry]> = Monitor([])

    var all: [Entry] { entries.withLock { $0 } }

    func add(_ entry: Entry) -> Listing {
        entries.withLock { $0.append(entry) }
        return Listing(self, entry.progress)
    }
}
