internal import Glibc
internal import Synchronization

/// Lets the kernel read ahead in a part of a mapped file only while that is scanned.
///
/// The kernel answers each page fault with the pages around it, often a hundred of them. Where the files do not fit into
/// memory, scattered reads then take a hundred times their size from the disk, and evict each other. With this, a fault
/// reads one page. Readers tell what they are about to read. While they go forward, the kernel reads ahead as usual, and their
/// first jump ends that, as does the end of the part.
///
/// All of it is advice. Threads may overwrite each other's state, which costs at most a needless or a late read.
package struct ReadAhead: ~Copyable, Sendable {
    private static let blockShift: Int = 15
    /// So many steps forward in a row are no accident.
    private static let stepCountMinimum: Int = 4
    /// Advice splits a mapping in three, and Linux gives a process 65,530 of them. Further parts get no advice.
    private static let advisedCountMaximum: Int = 6000
    private static let advisedCount: Atomic<Int> = Atomic(0)
    private static let pageByteCount: Int = Int(sysconf(Int32(_SC_PAGESIZE)))

    private let address: Int
    private let byteCount: Int
    private let leadByteCount: Int
    private let isAdvised: Bool
    /// The block in which the last read has ended.
    private let lastBlock: Atomic<Int> = Atomic(-2)
    private let stepCount: Atomic<Int> = Atomic(0)
    private let isScanned: Atomic<Bool> = Atomic(false)

    /// - Parameters:
    ///   - bytes: must stay mapped as long as this value exists.
    ///   - leadByteCount: so many bytes before them get the same advice. They hold what leads readers to these.
    package init(for bytes: UnsafeRawBufferPointer, leadByteCount: Int) {
        self.leadByteCount = leadByteCount
        address = Int(bitPattern: bytes.baseAddress)
        byteCount = bytes.count
        isAdvised = Self.advisedCount.add(1, ordering: .relaxed).newValue <= Self.advisedCountMaximum
        guard isAdvised else {
            Self.advisedCount.subtract(1, ordering: .relaxed)
            return
        }
        advise(MADV_RANDOM, for: -leadByteCount..<byteCount)
    }

    deinit { if isAdvised { Self.advisedCount.subtract(1, ordering: .relaxed) } }

    /// Call it before reading these bytes, of which there is at least one.
    @inline(__always)
    package func note(from start: Int, to end: Int) {
        let last = (end &- 1) >> Self.blockShift
        if last != lastBlock.load(ordering: .relaxed) || end &- start > 1 << Self.blockShift { move(to: start..<end) }
    }

    private func move(to range: Range<Int>) {
        guard isAdvised else { return }
        let first = range.lowerBound >> Self.blockShift
        let previous = lastBlock.load(ordering: .relaxed)
        lastBlock.store((range.upperBound - 1) >> Self.blockShift, ordering: .relaxed)
        let goesForward = first == previous || first == previous + 1
        let moreSteps = max(1, range.count >> Self.blockShift)
        let steps = goesForward ? min(stepCount.load(ordering: .relaxed) + moreSteps, Self.stepCountMinimum) : 0
        stepCount.store(steps, ordering: .relaxed)
        // A scan ends in the last block. The next reader looks at the lead first, before it can tell of its jump.
        let isAtEnd = (range.upperBound - 1) >> Self.blockShift == (byteCount - 1) >> Self.blockShift
        let isScan = steps == Self.stepCountMinimum && !isAtEnd
        if isScanned.load(ordering: .relaxed) != isScan {
            isScanned.store(isScan, ordering: .relaxed)
            advise(isScan ? MADV_NORMAL : MADV_RANDOM, for: -leadByteCount..<byteCount)
        }
        if !isScan, range.count > 1 << Self.blockShift { ask(range) }
    }

    /// For a reader that is about to load the pages at an offset by a system call. The kernel reads ahead only for faults.
    package func willLoad(at offset: Int) {
        let stepByteCount = 512 << 10
        guard offset.isMultiple(of: stepByteCount), isScanned.load(ordering: .relaxed) else { return }
        ask(offset..<min(byteCount, offset + 4 * stepByteCount))
    }

    /// Has many pages read in one go.
    private func ask(_ range: Range<Int>) {
        // The kernel cuts one request down to the disk's own size for reading ahead, which is 128 KiB by default.
        let pieceByteCount = 128 << 10
        if isResident(range) { return }
        for offset in stride(from: range.lowerBound, to: range.upperBound, by: pieceByteCount) {
            advise(MADV_WILLNEED, for: offset..<min(range.upperBound, offset + pieceByteCount))
        }
    }

    private func advise(_ advice: Int32, for range: Range<Int>) {
        let (start, length) = pages(of: range)
        _ = madvise(start, length, advice)
    }

    /// To ask for pages that are in memory costs several times as much as this.
    private func isResident(_ range: Range<Int>) -> Bool {
        let (start, length) = pages(of: range)
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: length / Self.pageByteCount + 1) { flags in
            flags.initialize(repeating: 1)
            return mincore(start, length, flags.baseAddress) == 0 && flags.allSatisfy { $0 & 1 == 1 }
        }
    }

    private func pages(of range: Range<Int>) -> (start: UnsafeMutableRawPointer?, length: Int) {
        let before = (address + range.lowerBound) % Self.pageByteCount
        return (UnsafeMutableRawPointer(bitPattern: address + range.lowerBound - before), before + range.count)
    }
}
