internal import GraphModel
internal import Storage

/// What an execution knows of one dependent join: how often keys have come, and the matches of those that were worth it.
///
/// Whether to build is the ski rental problem. Each row of a key costs a run of the nested loop. A build may take half of
/// what the key's rows have cost, with those in the present batch, and is broken off then. It is tried again when that amount has
/// doubled. Failed builds of a side may take a sixteenth of the work of the nested loop. So no estimate is needed, and a join
/// that gains nothing loses little.
final class JoinTables {
    struct Key {
        var rowCount = 0
        /// The work at which its last build was broken off.
        var failedWork = 0
        var isBuilt = false
    }

    struct Side {
        var numbers = IntegerTable()
        var keys: ContiguousArray<Key> = []
        /// The first match for the number of a key and a probed node.
        var firstMatches = IntegerTable()
        var rowCount = 0
        var buildCount = 0
        var tryCount = 0
        /// Of all tries. A failed one counts twice, since it needs more.
        var neededWork = 0
        var wastedWork = 0

        /// Whether its keys seem to come from a scan: hardly one of many has come twice.
        var isFutile: Bool {
            buildCount == 0 && keys.count >= JoinTables.trialKeyCount && keys.count > rowCount - rowCount / 50
        }
    }

    /// The values that the builds read beside their keys.
    let arguments: [Value]
    private(set) var sides: [Side]
    let matches: Batch
    /// For each match the next one of the same pair; -1 for none.
    private(set) var nextMatches: ContiguousArray<Int> = []
    /// What the frame's findings count for it.
    var byteCount = 0
    private(set) var loopWork = 0
    private(set) var loopRowCount = 0

    /// A pair is one integer: the number of the key, and then this many bits for the id.
    private static let idBitCount = 40
    private static let keyCountMaximum = 1 << 20
    private static let trialKeyCount = 1 << 13
    static let keyByteCount = 64

    init(sideCount: Int, arguments: [Value], _ frame: Frame) {
        self.arguments = arguments
        sides = Array(repeating: Side(), count: sideCount)
        matches = Batch(slotCount: frame.slotCount)
    }

    var loopWorkPerRow: Int { loopWork / max(1, loopRowCount) }
    var hasBuilds: Bool { sides.contains { $0.buildCount > 0 } }

    func noteLoop(rowCount: Int, work: Int) {
        loopRowCount += rowCount
        loopWork = addSaturating(loopWork, work)
    }

    /// Whether an id fits a pair. Null and virtual nodes do not.
    static func fits(_ id: UInt64) -> Bool { id >> idBitCount == 0 }

    /// Counts rows by their keys, and gives the number of each one's key; -1 for a key that is not kept.
    func count(_ ids: ContiguousArray<UInt64>, side: Int, takesNew: Bool, into numbers: inout ContiguousArray<Int>) {
        numbers.removeAll(keepingCapacity: true)
        var own = exchange(&sides[side], with: Side())
        defer { sides[side] = own }
        if own.isFutile { return numbers += repeatElement(-1, count: ids.count) }
        own.rowCount += ids.count
        for id in ids {
            var number = Self.fits(id) ? own.numbers.find(Int64(id)) : -1
            if number < 0, takesNew, Self.fits(id), own.keys.count < Self.keyCountMaximum {
                number = own.keys.count
                own.numbers.insert(Int64(id), number)
                own.keys.append(Key())
            }
            if number >= 0 { own.keys[number].rowCount += 1 }
            numbers.append(number)
        }
    }

    /// The rows that a key needs before a build is worth a try; `Int.max` while the side may try none.
    func rowCountForATry(side: Int, batchRowCount: Int, _ plan: DependentJoinPlan) -> Int {
        let own = sides[side]
        let wasteMaximum = (loopWork + batchRowCount * loopWorkPerRow) / 16 + plan.headStart
        guard own.wastedWork <= wasteMaximum else { return .max }
        let missingWork = max(plan.buildWorkMinimum, own.neededWork / max(1, own.tryCount), 1) - plan.headStart
        if missingWork <= 0 { return 1 }
        return loopWorkPerRow == 0 ? .max : max(2, 2 * missingWork / loopWorkPerRow)
    }

    /// The work that a build for a key may take now; nil if one has failed with more than half of that.
    func budget(forKey number: Int, side: Int, _ plan: DependentJoinPlan) -> Int? {
        let key = sides[side].keys[number]
        let budget = key.rowCount * loopWorkPerRow / 2 + plan.headStart
        return budget >= max(1, 2 * key.failedWork) ? budget : nil
    }

    func noteFailure(ofKey number: Int, side: Int, work: Int) {
        matches.truncate(to: nextMatches.count)
        sides[side].keys[number].failedWork = work
        sides[side].tryCount += 1
        sides[side].neededWork += 2 * work
        sides[side].wastedWork += work
    }

    /// Takes the rows that were appended to ``matches`` as all matches of a key. Those of a pair keep their order.
    ///
    /// - Parameter probed: for each of them, its node at the other end; nil if there is no other end.
    func noteBuild(ofKey number: Int, side: Int, probed: ContiguousArray<UInt64>?, work: Int) {
        var own = exchange(&sides[side], with: Side())
        defer { sides[side] = own }
        let start = nextMatches.count
        nextMatches += repeatElement(-1, count: matches.rowCount - start)
        // For each first match, the last one of its pair so far.
        var lasts = ContiguousArray(start..<matches.rowCount)
        for match in start..<matches.rowCount {
            let pair = Self.pair(number, probed?[match - start] ?? 0)
            let first = own.firstMatches.find(pair)
            if first < 0 {
                own.firstMatches.insert(pair, match)
            } else {
                nextMatches[exchange(&lasts[first - start], with: match)] = match
            }
        }
        own.keys[number].isBuilt = true
        own.buildCount += 1
        own.tryCount += 1
        own.neededWork += work
    }

    /// -1 when the pair has none.
    func firstMatch(ofKey number: Int, side: Int, probed: UInt64) -> Int {
        invariant(sides[side].keys[number].isBuilt, "a key without a table would seem to have no matches")
        return sides[side].firstMatches.find(Self.pair(number, probed))
    }

    private static func pair(_ number: Int, _ id: UInt64) -> Int64 { Int64(number) << idBitCount | Int64(id) }
}
