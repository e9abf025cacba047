internal import FileSystem
internal import GraphModel
internal import Storage

/// What a server does about its memory before it opens a store, whose recovery may need much of it.
struct MemorySetup {
    private static let overflowByteCountMinimum: Int = 16 << 20
    private static let defaultOverflowByteCount: Int = 1 << 30
    /// Unless a setting asks for more, the overflow file takes one part in so many of the disk's spare space.
    private static let spareDivisor: Int = 4

    let configuration: Configuration
    let logger: Logger

    func run() {
        if let obstacle = openOverflowFile() {
            logger.warning(
                "memory has no overflow file, because \(obstacle). A request that takes more than the budget knows can end the server; \(Settings.memoryOverflow.name)=0 accepts that"
            )
        }
        warnOfSpillingIntoMemory()
        let overflow = MemoryOverflow.usage.byteCount
        logger.info(
            "memory: limit \(MemoryLimits.current >> 20) MiB, budget \(configuration.memoryBudget >> 20) MiB, overflow file \(overflow >> 20) MiB"
        )
    }

    /// Returns why there is none, although one is wanted.
    private func openOverflowFile() -> String? {
        let configured = configuration.value(Settings.memoryOverflow).map { Int($0) }
        guard configured != 0 else { return nil }
        guard MemoryOverflow.isSupported else {
            return configured == nil ? nil : "only the martlet program has one, and not under ulimit -v"
        }
        guard let volume = Self.volume(around: configuration.path(Settings.location)) else {
            return "the disk of the store does not tell its size"
        }
        if volume.isInMemory { return "the store lies on a tmpfs" }
        let reserve = configuration.value(Settings.diskReserve).map { Int($0) } ?? DiskSpace.defaultReserve(of: volume)
        let spare = max(0, volume.availableByteCount - reserve)
        let byteCount = configured ?? min(Self.defaultOverflowByteCount, spare / Self.spareDivisor)
        guard byteCount >= Self.overflowByteCountMinimum, byteCount <= spare else {
            return "the disk of the store has only \(spare >> 20) MiB beyond its reserve"
        }
        do throws(FileError) { try MemoryOverflow.open(in: volume.directory, byteCount: byteCount) } catch {
            return "of this: \(error)"
        }
        return nil
    }

    private func warnOfSpillingIntoMemory() {
        guard let directory = configuration.path(Settings.spillDirectory),
            Self.volume(around: directory)?.isInMemory == true
        else { return }
        logger.warning(
            "\(Settings.spillDirectory.name): \(directory) lies on a tmpfs, so spilled rows still take memory. Choose a directory on a disk"
        )
    }

    /// That of the directory, or of the nearest one above it that exists.
    private static func volume(around path: String) -> VolumeSpace? {
        var directory = path
        while !POSIXFileSystem().exists(directory), parentDirectory(directory) != directory {
            directory = parentDirectory(directory)
        }
        return VolumeSpace(measuring: directory)
    }
}
