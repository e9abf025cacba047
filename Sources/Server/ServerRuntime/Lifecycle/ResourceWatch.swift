package import FileSystem
package import GraphModel
internal import Synchronization

/// Looks every few seconds at what the process uses: for `/metrics`, which may not wait for files, and to say in the log when
/// little is left.
final class ResourceWatch: Sendable {
    private static let interval: UInt64 = 5_000_000_000

    private struct State {
        var usage = ResourceUsage()
        var warnings = ResourceWarnings()
    }

    private let thread = PeriodicThread(name: "martlet-usage")
    private let state = Mutex(State())

    /// - Parameter directory: lies on the disk that is looked at. While it does not exist, its parent counts.
    init(directory: String, _ logger: Logger) {
        state.withLock { $0.usage = Self.look(directory) }
        thread.start { [weak self] in
            let usage = Self.look(directory)
            let lines = self?.state.withLock { state -> [ResourceWarnings.Line] in
                state.usage = usage
                return state.warnings.lines(for: usage)
            }
            for line in lines ?? [] { logger.note(line.level, line.text) }
            return Self.interval
        }
    }

    private static func look(_ directory: String) -> ResourceUsage {
        ResourceUsage.now(directory: POSIXFileSystem().exists(directory) ? directory : parentDirectory(directory))
    }

    /// As it was a few seconds ago.
    var usage: ResourceUsage { state.withLock { $0.usage } }

    func close() { thread.stop() }
}

/// What there is to say about resources: a line when one gets short, and one when there is enough again.
package struct ResourceWarnings: Sendable {
    package struct Line: Sendable, Equatable {
        package let level: NoteLevel
        package let text: String
    }

    private enum Resource: String, CaseIterable {
        case files = "files and connections"
        case memory
        case disk = "disk space"
    }
    private var short: Set<Resource> = []

    package init() {}

    package mutating func lines(for usage: ResourceUsage) -> [Line] {
        var lines: [Line] = []
        for resource in Resource.allCases {
            let (left, all, warning) = Self.describe(resource, usage)
            guard all > 0 else { continue }
            let share = Double(left) / Double(all)
            // Between the two limits nothing is said, so that what goes up and down a little is no news.
            if share < Self.limit(resource), short.insert(resource).inserted {
                lines.append(Line(level: .warning, text: warning))
            } else if share > 2 * Self.limit(resource), short.remove(resource) != nil {
                lines.append(Line(level: .info, text: "\(resource.rawValue): enough is free again"))
            }
        }
        return lines
    }

    /// The part that must be left.
    private static func limit(_ resource: Resource) -> Double {
        switch resource {
        case .files: 0.2
        case .memory, .disk: 0.05
        }
    }

    private static func describe(
        _ resource: Resource, _ usage: ResourceUsage
    ) -> (left: UInt64, all: UInt64, warning: String) {
        switch resource {
        case .files:
            let (open, limit) = (usage.openFileCount, usage.openFileLimit)
            return (
                limit > open ? limit - open : 0, limit,
                "\(open) of \(limit) files and connections are open; when none is free, connections are refused"
            )
        case .memory:
            let limit = usage.memoryLimitByteCount
            if limit > 0, limit < usage.memoryByteCount, limit < usage.ownByteCount + usage.availableMemoryByteCount {
                let own = min(usage.ownByteCount, limit)
                return (
                    limit - own, limit, "this process holds \(own >> 20) of the \(limit >> 20) MiB that it may have"
                )
            }
            let left = usage.availableMemoryByteCount
            return (
                left, usage.memoryByteCount,
                "the machine has \(left >> 20) MiB of memory left; this process holds \(usage.ownByteCount >> 20) MiB"
            )
        case .disk:
            let left = usage.availableDiskByteCount
            return (
                left, usage.diskByteCount,
                "the disk of the store has \(left >> 20) MiB left; when only martlet.disk.reserve is, no write that adds data is taken"
            )
        }
    }
}
