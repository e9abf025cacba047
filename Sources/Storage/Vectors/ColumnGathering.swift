internal import GraphModel

/// Reads one property of many entities from the segments of a base.
struct ColumnGathering {
    /// What a range of ids has of the property.
    private struct Source {
        var range = UInt64.max
        // Safety: it leads into the base.
        var column: UnsafePointer<ColumnSet.Column>?
    }

    let base: Base
    let key: TokenID
    let isOfNodes: Bool

    /// The columns of so many ranges are remembered during a call.
    private static let sourceCount = 64

    /// Returns false when the values do not fit one vector.
    func read(_ ids: UnsafeBufferPointer<UInt64>, into vector: Vector) -> Bool {
        let shift = UInt64(isOfNodes ? base.manifest.nodeRangeBits : base.manifest.relationshipRangeBits)
        let cells = vector.cells
        return withUnsafeTemporaryAllocation(of: Source.self, capacity: Self.sourceCount) { sources in
            sources.initialize(repeating: Source())
            if let first = ids.first, Self.areConsecutive(ids), first &>> shift == ids[ids.count - 1] &>> shift {
                guard let source = source(first &>> shift, vector) else { return false }
                let slot = Int(first & (1 &<< shift &- 1))
                if source.column?.pointee.read(slot..<slot + ids.count, into: vector) ?? false { return true }
            }
            if readNeighbouring(ids, shift, into: vector) { return true }
            for row in cells.rows {
                let id = ids[row]
                let place = Int(truncatingIfNeeded: id &>> shift) & (Self.sourceCount - 1)
                if sources[place].range != id &>> shift {
                    guard let source = source(id &>> shift, vector) else { return false }
                    sources[place] = source
                }
                let slot = Int(truncatingIfNeeded: id & (1 &<< shift &- 1))
                guard let column = sources[place].column, slot < column.pointee.slotCount,
                    let index = column.pointee.index(of: slot)
                else {
                    vector.setNull(row)
                    continue
                }
                if !column.pointee.isText {
                    cells.words[row] = Int64(bitPattern: column.pointee.values[index] ^ column.pointee.turnedBits)
                } else if row > 0, ids[row &- 1] == id {
                    cells.set(row, cells.text(row &- 1))
                } else {
                    cells.set(row, column.pointee.text(at: index))
                }
            }
            return true
        }
    }

    /// Reads numbers of ids that lie close together, as they do behind a filter: decodes all between them, and picks.
    private func readNeighbouring(_ ids: UnsafeBufferPointer<UInt64>, _ shift: UInt64, into vector: Vector) -> Bool {
        guard let first = ids.first, let last = ids.last, first &>> shift == last &>> shift, first <= last,
            last - first < min(3 * ids.count, 4096), ids.allSatisfy({ $0 &- first <= last &- first }),
            let column = source(first &>> shift, vector)?.column, column.pointee.isDense, !column.pointee.isText
        else { return false }
        let slot = Int(first & (1 &<< shift &- 1))
        let (slots, cells) = (slot..<slot + Int(last - first) + 1, vector.cells)
        guard slots.upperBound <= column.pointee.slotCount, column.pointee.hasAll(slots) else { return false }
        let all = UnsafeMutablePointer<Int64>.allocate(capacity: slots.count)
        defer { all.deallocate() }
        column.pointee.values.read(slots, turning: column.pointee.turnedBits, into: all)
        for row in cells.rows { cells.words[row] = all[Int(truncatingIfNeeded: ids[row] &- first)] }
        return true
    }

    private static func areConsecutive(_ ids: UnsafeBufferPointer<UInt64>) -> Bool {
        guard ids[ids.count - 1] &- ids[0] == UInt64(ids.count - 1) else { return false }
        var differences: UInt64 = 0
        for row in ids.indices { differences |= ids[row] ^ (ids[0] &+ UInt64(truncatingIfNeeded: row)) }
        return differences == 0
    }

    /// nil when the range has values that do not fit the vector.
    @inline(never)
    private func source(_ range: UInt64, _ vector: Vector) -> Source? {
        var source = Source(range: range)
        let columns = base.columns(range: range, ofNodes: isOfNodes)
        for index in columns.indices where columns[index].key == key {
            guard source.column == nil, let kind = columns[index].kind.inVectors, vector.accepts(kind) else {
                return nil
            }
            source.column = columns.baseAddress?.advanced(by: index)
        }
        return source
    }
}

extension ColumnKind {
    fileprivate var inVectors: Vector.Kind? {
        switch self {
        case .boolean: .boolean
        case .integer: .integer
        case .float: .float
        case .string, .repeatedString: .text
        case .encoded: nil
        }
    }
}

extension ColumnSet.Column {
    fileprivate var isText: Bool { kind == .string || kind == .repeatedString }
    fileprivate var turnedBits: UInt64 { kind == .integer ? 1 << 63 : 0 }

    /// Reads slots that follow one another, block by block. Returns false when the column does not allow that.
    fileprivate func read(_ slots: Range<Int>, into vector: Vector) -> Bool {
        guard isDense, slots.upperBound <= slotCount else { return false }
        let cells = vector.cells
        values.read(slots, turning: turnedBits, into: cells.words)
        if kind == .string {
            var end = Int(values[slots.upperBound])
            for row in cells.rows.reversed() {
                let start = Int(cells.words[row])
                cells.set(row, UnsafeRawBufferPointer(rebasing: blob[start..<end]))
                end = start
            }
        } else if kind == .repeatedString {
            for row in cells.rows { cells.set(row, slice(repeated, Int(cells.words[row]))) }
        }
        if !hasAll(slots) {
            for slot in slots where index(of: slot) == nil { vector.setNull(slot - slots.lowerBound) }
        }
        return true
    }
}
