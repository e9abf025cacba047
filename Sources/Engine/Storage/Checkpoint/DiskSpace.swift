package import FileSystem
package import GraphModel
internal import Synchronization

/// Keeps a reserve on the disks of a store, so that they never fill up with data. Checkpoints and deletions need room too.
///
/// What is *spare* on a disk is its free space, less the reserve, and less the changes that checkpoints have still to write.
/// While little is spare the store gives up old log and merges early. When nothing is, it takes no write that adds data.
package final class DiskSpace: Sendable {
    package enum Level: UInt8, Sendable {
        case ample
        /// Less than twice the reserve is spare.
        case short
        case full
    }

    /// Of the disk with the least to spare.
    package struct Reading: Sendable {
        package let volume: VolumeSpace
        package let reserveByteCount: Int
        /// Negative once the reserve is in use.
        package let spareByteCount: Int
    }

    private static let reserveByteCountMaximum: Int = 256 << 20
    /// A smaller disk keeps one part in so many.
    private static let reserveDivisor: Int = 8
    /// A write set goes into the log, and later into segments.
    private static let copyCount: Int = 2
    /// Less than this is as good as nothing.
    private static let slackByteCount: Int = 64 << 10

    private let measureVolumes: BriefMutex<Probe>
    private let configuredReserve: Int?
    private let memory: MemoryBudget
    private let latest: BriefMutex<Reading?> = BriefMutex(nil)
    private let currentLevel: Atomic<UInt8> = Atomic(Level.ample.rawValue)
    /// What writes may take before the disk has to be measured again.
    private let credit: Atomic<Int> = Atomic(0)

    // In a struct, because a function that is itself the state of a mutex is wrapped anew by every access.
    private struct Probe { var volumes: @Sendable () -> [VolumeSpace] }

    /// - Parameter reserveByteCount: nil goes by the size of the disk; 0 refuses nothing.
    init(of directory: String, _ fileSystem: any FileSystem, reserveByteCount: Int?, _ memory: MemoryBudget) {
        let measurable = fileSystem as? any MeasurableFileSystem
        measureVolumes = BriefMutex(Probe { measurable?.volumes(of: directory) ?? [] })
        configuredReserve = reserveByteCount
        self.memory = memory
    }

    package var level: Level { Level(rawValue: currentLevel.load(ordering: .relaxed)) ?? .ample }

    /// nil before the first one, and where the disk does not tell.
    package var reading: Reading? { latest.withLock { $0 } }

    package static func defaultReserve(of volume: VolumeSpace) -> Int {
        min(reserveByteCountMaximum, volume.byteCount / reserveDivisor)
    }

    /// For a simulated disk.
    package func measure(by volumes: @escaping @Sendable () -> [VolumeSpace]) {
        measureVolumes.withLock { $0 = Probe(volumes: volumes) }
        measure()
    }

    @discardableResult
    package func measure() -> Level {
        let unmergedByteCount = memory.byteCount(of: .unmergedChanges)
        let readings = measureVolumes.withLock { $0 }.volumes().enumerated().map { index, volume in
            let reserve = configuredReserve ?? Self.defaultReserve(of: volume)
            let owed = index == 0 ? unmergedByteCount : 0
            return Reading(
                volume: volume, reserveByteCount: reserve, spareByteCount: volume.availableByteCount - reserve - owed)
        }
        let reading = readings.min { $0.spareByteCount < $1.spareByteCount }
        latest.withLock { $0 = reading }
        guard let reading, reading.reserveByteCount > 0 else {
            credit.store(.max / 2, ordering: .relaxed)
            currentLevel.store(Level.ample.rawValue, ordering: .relaxed)
            return .ample
        }
        let next = Self.level(of: reading, after: level)
        credit.store(next == .full ? 0 : reading.spareByteCount, ordering: .relaxed)
        currentLevel.store(next.rawValue, ordering: .relaxed)
        return next
    }

    /// A disk stays full until a quarter of the reserve is spare, so that writes do not stop and start all the time.
    private static func level(of reading: Reading, after earlier: Level) -> Level {
        let needed = earlier == .full ? reading.reserveByteCount / 4 : 0
        if reading.spareByteCount < needed { return .full }
        return reading.spareByteCount / 2 < reading.reserveByteCount ? .short : .ample
    }

    /// The changes at which a checkpoint is due, while there is still room for it: it may need two copies of them.
    package var backlogByteCountMaximum: Int {
        guard let reading, reading.reserveByteCount > 0 else { return .max }
        return portionByteCount ?? reading.spareByteCount / 4
    }

    /// What a checkpoint may take beyond its changes, to merge files. A part of the reserve stays for the log.
    func roomForMerge() -> Int {
        measure()
        guard let reading, reading.reserveByteCount > 0 else { return .max }
        return reading.spareByteCount + reading.reserveByteCount - reading.reserveByteCount / 4
    }

    /// While space is short: the size of a log file, and of the changes at which a checkpoint is due. nil otherwise.
    package var portionByteCount: Int? {
        guard level != .ample, let reading else { return nil }
        return max(reading.reserveByteCount / 4, Self.slackByteCount)
    }

    /// Throws `.diskFull` unless there is room for a write set. Mostly it only counts.
    package func admit(_ submission: Submission) throws(GraphError) {
        let needed = submission.byteCount * Self.copyCount
        if credit.wrappingSubtract(needed, ordering: .relaxed).newValue >= 0 { return }
        let level = measure()
        guard let reading, reading.reserveByteCount > 0 else { return }
        credit.wrappingSubtract(needed, ordering: .relaxed)
        // The write that makes the disk full may take half of the reserve.
        if level != .full, needed <= reading.spareByteCount + reading.reserveByteCount / 2 { return }
        switch try submission.writeSet().commands.effectOnSpace {
        case .none: return
        case .removes where needed + Self.slackByteCount <= reading.volume.availableByteCount: return
        case .removes:
            throw GraphError(
                .diskFull,
                "\(Self.describe(reading)), which is too little even for this deletion: nothing was applied. Delete in smaller transactions, or enlarge the disk"
            )
        case .adds:
            throw GraphError(
                .diskFull,
                "\(Self.describe(reading)), so this write of \(submission.byteCount) bytes was not applied. Delete data or enlarge the disk; writes resume by themselves"
            )
        }
    }

    /// What the operator is told; nil unless the disk is full.
    package var problem: String? {
        guard level == .full, let reading else { return nil }
        return "\(Self.describe(reading)): it takes no writes that add data"
    }

    private static func describe(_ reading: Reading) -> String {
        let volume = reading.volume
        let keptByteCount = volume.availableByteCount - reading.spareByteCount
        return "the disk of \(volume.directory) is full: it has \(volume.availableByteCount >> 10) KiB left, "
            + "and keeps \(keptByteCount >> 10) KiB for checkpoints and deletions (martlet.disk.reserve)"
    }
}

extension Submission {
    package func addsData() throws(GraphError) -> Bool { try writeSet().commands.effectOnSpace == .adds }
}

extension CommandList {
    fileprivate enum EffectOnSpace {
        /// Users, the catalog, dropped indexes: a few bytes, which may free many.
        case none
        case removes
        case adds
    }

    fileprivate var effectOnSpace: EffectOnSpace {
        var adds = false
        var removes = false
        forEachBlock { block in
            for command in block {
                switch command {
                case .createNode, .createRelationship, .addLabel: adds = true
                case .setNodeProperty(_, let property), .setRelationshipProperty(_, let property):
                    if case .null = property.content { removes = true } else { adds = true }
                case .deleteNode, .deleteRelationship, .removeLabel: removes = true
                }
            }
        } other: { command in
            switch command {
            case .createSchemaRule, .createManualIndex, .addToManualIndex: adds = true
            case .removeFromManualIndex: removes = true
            default: break
            }
        }
        return adds ? .adds : removes ? .removes : .none
    }
}
