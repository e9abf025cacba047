internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The part of an index that is in the files of a base: its chunks in ascending order, mapped into memory. There are
/// none when the index is empty.
///
/// Each chunk is verified when its first reader comes. A damaged chunk reads as empty and is reported to the store's
/// ``StoreDamage``.
final class IndexRun: @unchecked Sendable {
    // Safety: `chunks` is written in `init` only, and points into `files`. What `verified` points to is atomic.
    let rule: SchemaRuleID
    let files: [SegmentFile]
    private let chunks: UnsafeMutablePointer<IndexChunk>
    /// For each chunk whether it was verified.
    private let verified: UnsafeMutablePointer<Atomic<Bool>>
    private let damage: StoreDamage
    let chunkCount: Int
    let entryCount: Int
    /// For each chunk the number of entries before it, and then that of all.
    let starts: ContiguousArray<Int>
    /// The number of distinct keys. A key with entries in two chunks counts twice.
    let keyCount: Int
    /// What ``areNumbersThatRiseWithIDs`` has found out.
    private let rises = Mutex<Bool?>(nil)

    init(_ rule: SchemaRuleID, _ files: [SegmentFile], damage: StoreDamage) throws(GraphError) {
        self.rule = rule
        self.files = files
        self.damage = damage
        var list: [IndexChunk] = []
        for file in files {
            let chunk = try IndexChunk(file)
            if let last = list.last, last.firstKeyHead > chunk.firstKeyHead {
                throw GraphError(.corrupt, "\(file.path): does not follow \(files[list.count - 1].name)")
            }
            list.append(chunk)
        }
        chunkCount = list.count
        chunks = .allocate(capacity: list.count)
        chunks.initialize(from: list, count: list.count)
        verified = .allocate(capacity: list.count)
        for (number, file) in files.enumerated() { (verified + number).initialize(to: Atomic(file.isVerified)) }
        starts = list.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1.entryCount) }
        entryCount = starts[list.count]
        keyCount = list.reduce(0) { $0 + $1.keyCount }
    }

    deinit {
        chunks.deallocate()
        verified.deallocate()
    }

    // MARK: Verifying

    /// A chunk, verified before its first use. Empty when it is damaged.
    @inline(__always)
    subscript(number: Int) -> IndexChunk {
        verified[number].load(ordering: .acquiring) || verify(number) ? chunks[number] : IndexChunk()
    }

    @inline(never)
    private func verify(_ number: Int) -> Bool {
        do throws(GraphError) {
            try check(number)
            return true
        } catch {
            damage.record(error)
            return false
        }
    }

    private func check(_ number: Int) throws(GraphError) {
        try chunks[number].verify(files[number])
        verified[number].store(true, ordering: .releasing)
    }

    /// Compares every chunk with its checksums, whether it was verified before or not, and checks its order. Calls
    /// `onProblem` for each fault.
    func verifyAll(_ onProblem: (GraphError) -> Void) {
        for number in 0..<chunkCount {
            do throws(GraphError) {
                try check(number)
                if let problem = chunks[number].problem() ?? seam(before: number) {
                    throw GraphError(.corrupt, "\(files[number].path): \(problem)")
                }
            } catch {
                onProblem(error)
            }
        }
    }

    /// Compares some chunks with their checksums. Throws the first fault.
    func verify(where isWanted: (SegmentFile) -> Bool) throws(GraphError) {
        for number in 0..<chunkCount where isWanted(files[number]) { try check(number) }
    }

    private func seam(before number: Int) -> String? {
        if number == 0 { return nil }
        let before = self[number - 1]
        let chunk = self[number]
        let lastKey = before.keyCount - 1
        guard let lastEntry = before.entries(lastKey).last, let firstEntry = chunk.entries(0).first else { return nil }
        return IndexKey.order(before.key(lastKey), before.id(lastEntry), chunk.key(0), chunk.id(firstEntry)) < 0
            ? nil : "does not follow \(files[number - 1].name)"
    }

    // MARK: Finding

    /// The last chunk whose first entry is not after (key, id); the first chunk when all begin later. The run must have
    /// chunks.
    func chunk(for key: UnsafeRawBufferPointer, id: UInt64) -> Int {
        let head = IndexKey.head(key)
        var low = 0
        var high = chunkCount
        while low < high {
            let middle = (low + high) / 2
            let first = chunks[middle].firstKeyHead
            var order = first < head ? -1 : first > head ? 1 : 0
            if order == 0 {
                let chunk = self[middle]
                order = IndexKey.order(chunk.key(0), chunk.entries(0).first.map(chunk.id) ?? 0, key, id)
            }
            if order <= 0 { low = middle + 1 } else { high = middle }
        }
        return max(0, low - 1)
    }

    /// Calls `body` with each chunk that has the key, and the key's entries there.
    ///
    /// - Parameter first: the key's ``chunk(for:id:)``, if the caller knows it.
    @inline(__always)
    func forEachRun(
        _ key: UnsafeRawBufferPointer, hash: UInt64, from first: Int? = nil, _ body: (IndexChunk, Range<Int>) -> Void
    ) {
        guard chunkCount > 0 else { return }
        var number = first ?? chunk(for: key, id: 0)
        while number < chunkCount {
            let chunk = self[number]
            if let found = chunk.find(key, hash: hash) {
                body(chunk, chunk.entries(found))
                // The entries of a chunk's last key may continue in the next chunk.
                if found < chunk.keyCount - 1 { return }
            }
            number += 1
            if number == chunkCount || chunks[number].firstKeyHead > IndexKey.head(key) { return }
            if IndexKey.order(self[number].key(0), key) > 0 { return }
        }
    }

    /// A position in the run: one entry, with the range of all entries of its key.
    struct Place {
        var chunk: Int
        var key: Int
        var entry: Int
        var entries: Range<Int>
    }

    /// The first entry at (key, id) or after it.
    func first(from key: UnsafeRawBufferPointer, id: UInt64) -> Place? {
        guard chunkCount > 0 else { return nil }
        let number = chunk(for: key, id: id)
        let chunk = self[number]
        let first = chunk.firstKey(from: key)
        guard first < chunk.keyCount else { return start(number + 1) }
        var place = Place(chunk: number, key: first, entry: 0, entries: chunk.entries(first))
        place.entry = place.entries.lowerBound
        if IndexKey.areEqual(chunk.key(first), key) {
            place.entry = chunk.firstEntry(place.entries, from: id)
            if place.entry == place.entries.upperBound {
                place.entry -= 1
                return next(place)
            }
        }
        return place
    }

    /// The first entry of chunk `number`, or of the next chunk that is not empty.
    private func start(_ number: Int) -> Place? {
        var number = number
        while number < chunkCount, self[number].keyCount == 0 { number += 1 }
        guard number < chunkCount else { return nil }
        let entries = self[number].entries(0)
        return Place(chunk: number, key: 0, entry: entries.lowerBound, entries: entries)
    }

    /// The last entry of chunk `number`, or of the last chunk before it that is not empty.
    private func end(_ number: Int) -> Place? {
        var number = number
        while number >= 0, self[number].keyCount == 0 { number -= 1 }
        guard number >= 0 else { return nil }
        let key = self[number].keyCount - 1
        let entries = self[number].entries(key)
        return Place(chunk: number, key: key, entry: entries.upperBound - 1, entries: entries)
    }

    /// The last entry before (key, id). With a nil `key` the last entry of all.
    func last(before key: UnsafeRawBufferPointer?, id: UInt64) -> Place? {
        if let key, let after = first(from: key, id: id) { return previous(after) }
        return end(chunkCount - 1)
    }

    /// Whether all keys are numbers that a float holds exactly, and each entry has a higher id than the one before. The
    /// first call may read all entries.
    var areNumbersThatRiseWithIDs: Bool {
        if let known = rises.withLock({ $0 }) { return known }
        // An index has only numbers between two numbers.
        var found = [start(0), end(chunkCount - 1)].allSatisfy { $0.map(key).map(IndexKey.isSmallNumber) ?? false }
        var last: UInt64?
        for number in 0..<chunkCount where found {
            let chunk = self[number]
            found = (0..<chunk.entryCount).lazy.map(chunk.id).allSatisfy { id in
                defer { last = id }
                return last.map { $0 < id } ?? true
            }
        }
        rises.withLock { [found] in $0 = found }
        return found
    }

    @inline(__always)
    func next(_ place: Place) -> Place? {
        var place = place
        place.entry += 1
        if place.entry < place.entries.upperBound { return place }
        place.key += 1
        guard place.key < chunks[place.chunk].keyCount else { return start(place.chunk + 1) }
        place.entries = chunks[place.chunk].entries(place.key)
        place.entry = place.entries.lowerBound
        return place
    }

    func previous(_ place: Place) -> Place? {
        var place = place
        if place.entry > place.entries.lowerBound {
            place.entry -= 1
            return place
        }
        guard place.key > 0 else { return end(place.chunk - 1) }
        place.key -= 1
        place.entries = chunks[place.chunk].entries(place.key)
        place.entry = place.entries.upperBound - 1
        return place
    }

    @inline(__always)
    func key(_ place: Place) -> UnsafeRawBufferPointer { chunks[place.chunk].key(place.key) }
    @inline(__always)
    func id(_ place: Place) -> UInt64 { chunks[place.chunk].id(place.entry) }
}
