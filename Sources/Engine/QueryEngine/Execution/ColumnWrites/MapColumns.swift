internal import GraphModel
internal import Storage

/// Turns a map for each row into a column for each key.
enum MapColumns {
    /// The columns for the frame's batch; nil unless all maps have the same keys in the same order, and fit vectors.
    static func evaluate(_ source: Evaluator, with vectors: inout VectorEvaluator, _ frame: Frame)
        -> [ColumnWriter.Column]?
    {
        let rowCount = frame.batch.rowCount
        guard case .map(let first)? = try? source(frame, 0), first.entries.count <= EntityCreator.keyCountMaximum
        else { return nil }
        let keys = first.entries.map(\.key)
        guard Set(keys).count == keys.count else { return nil }
        vectors.begin()
        let columns: [ColumnWriter.Column] = keys.map { ($0, vectors.nextVector()) }
        for column in columns { column.values.begin(.null, count: rowCount) }

        var byteCount = 0
        for row in 0..<rowCount {
            guard case .map(let map)? = try? source(frame, row) else { return nil }
            // No budget counts vectors.
            byteCount = addSaturating(byteCount, map.byteCount)
            guard byteCount <= frame.batchByteCount, copy(map, to: row, of: columns) else { return nil }
        }
        return columns
    }

    private static func copy(_ map: MapValue, to row: Int, of columns: [ColumnWriter.Column]) -> Bool {
        guard map.entries.count == columns.count else { return false }
        for index in columns.indices {
            guard codeUnitsEqual(map.entries[index].key, columns[index].key),
                columns[index].values.set(row, map.entries[index].value)
            else { return false }
        }
        return true
    }
}
