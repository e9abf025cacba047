internal import GraphModel

/// The columns of a key that override the main one of a range: those of deltas, and those of other kinds.
/// Functions return false when a value does not fit the vector.
struct ColumnPatches {
    /// The newest first.
    let columns: UnsafeBufferPointer<ColumnSet.Column>
    /// As in ``ColumnGathering``.
    let readsCodes: Bool
    let temporalSort: Temporal.Sort?

    /// Patches the rows from `first` on, which stand for these slots.
    func apply(to slots: Range<Int>, _ vector: Vector, from first: Int) -> Bool {
        var fits = true
        for column in columns.reversed() {
            column.forEachValue(in: slots) { slot, index in
                fits = fits && set(first + slot - slots.lowerBound, of: vector, to: column, index)
            }
        }
        return fits
    }

    @inline(__always)
    func apply(to slot: Int, _ vector: Vector, row: Int) -> Bool {
        guard let (column, index) = columns.cell(slot) else { return true }
        return set(row, of: vector, to: column.pointee, index)
    }

    private func set(_ row: Int, of vector: Vector, to column: borrowing ColumnSet.Column, _ index: Int) -> Bool {
        let (cells, kind) = (vector.cells, column.kind)
        cells.isNull[row] = false
        if kind == .tombstone {
            vector.setNull(row)
        } else if readsCodes {
            cells.words[row] = kind == .repeatedString ? Int64(column.values[index]) + Int64(column.firstCode) : -1
        } else if let temporalSort {
            guard kind == ColumnKind(temporalSort) else {
                return vector.setOrderKey(row, column.value(at: index), temporalSort)
            }
            cells.words[row] = Int64(bitPattern: column.values[index] ^ 1 << 63)
        } else if kind.inVectors.map(vector.accepts) != true {
            return false
        } else if vector.kind == .text {
            cells.set(row, column.text(at: index))
        } else {
            cells.words[row] = Int64(bitPattern: column.values[index] ^ (kind == .integer ? 1 << 63 : 0))
        }
        return true
    }
}

extension Vector {
    /// Returns false unless the value is null or has this sort.
    func setOrderKey(_ row: Int, _ value: Value, _ sort: Temporal.Sort) -> Bool {
        guard case .temporal(let temporal) = value else { return value.isNull && set(row, .null) }
        return temporal.content.sort == sort && set(row, .integer(temporal.content.orderKey))
    }
}
