internal import GraphModel

/// Reads a batch of relationships column by column, without making a value of any field.
///
/// That works for plain rows: their nodes exist, their type has occurred lately, and each property is missing, a number
/// in its usual form, or a text of ASCII. The importer takes the other rows one by one, and finds their faults.
struct PlainRelationships {
    fileprivate struct Property {
        let column: Int
        let key: TokenID
        let kind: ColumnKind
        /// For each row its number as a segment stores it. Empty for texts.
        var words: ContiguousArray<UInt64> = []
        /// Whether each plain row is known to have a number.
        var isInEachRow = false
    }

    fileprivate let batch: CSVBatch
    let nodes: CSVBatch.Ends
    private(set) var types: ContiguousArray<TokenID> = []
    fileprivate var properties: [Property] = []
    private var isPlain: ContiguousArray<Bool>

    init(_ batch: CSVBatch, nodes: CSVBatch.Ends, _ group: ImportGroup) {
        (self.batch, self.nodes) = (batch, nodes)
        isPlain = ContiguousArray(repeating: true, count: batch.rowCount)
        for problem in batch.malformed { isPlain[problem.row] = false }
        let (columnCount, nameless) = (group.columns.count, group.nameless)
        keepRows { row, bytes in
            max(nodes.starts[row], nodes.ends[row]) != ImportIDMap.noNode
                && batch.surplus(row, bytes, columnCount: columnCount, nameless: nameless) == nil
        }
    }

    /// - Parameter fileType: the type of rows that name none.
    mutating func readTypes(_ column: Int?, otherwise fileType: TokenID?, _ known: RelationshipTypeCache) {
        var types = ContiguousArray(repeating: fileType ?? 0, count: batch.rowCount)
        if let column {
            keepRows { [batch] row, bytes in
                let name = batch.field(row, column, bytes).name
                guard let type = name.isEmpty ? fileType : known.token(name) else { return false }
                types[row] = type
                return true
            }
        }
        self.types = types
    }

    mutating func readProperties(_ group: ImportGroup) {
        let batch = self.batch
        for (index, (column, key)) in group.properties.enumerated() {
            // Of several columns with one key, only one may have a value.
            let isFirst = index == 0 || group.properties[index - 1].key != key
            if isFirst, let number = group.plainNumbers[column] {
                var property = Property(column: column, key: key, kind: number == .integer ? .integer : .float)
                var isInEachRow = true
                property.words.overwrite(count: batch.rowCount) { words in
                    keepRows { row, bytes in
                        let field = batch.field(row, column, bytes)
                        guard let word = number.word(field.bytes, in: bytes) else {
                            isInEachRow = false
                            return field.isMissing
                        }
                        words[row] = word
                        return true
                    }
                }
                property.isInEachRow = isInEachRow
                properties.append(property)
            } else if isFirst, group.arePlainTexts[column] {
                keepRows { batch.field($0, column, $1).isASCII }
                properties.append(Property(column: column, key: key, kind: .string))
            } else {
                keepRows { batch.field($0, column, $1).isMissing }
            }
        }
    }

    /// The plain rows from this one up to the next that is not plain.
    func run(from row: Int) -> Range<Int> { row..<(isPlain[row...].firstIndex(of: false) ?? isPlain.count) }

    @inline(__always)
    private mutating func keepRows(where fits: (Int, UnsafeBufferPointer<UInt8>) -> Bool) {
        let batch = self.batch
        isPlain.withUnsafeMutableBufferPointer { isPlain in
            batch.withBytes { bytes in
                for row in isPlain.indices where isPlain[row] && !fits(row, bytes) { isPlain[row] = false }
            }
        }
    }
}

extension ColumnSetBuilder {
    /// Adds the properties of plain rows.
    mutating func add(_ rows: Range<Int>, of plain: PlainRelationships, firstSlot: Int, counting count: inout Int) {
        let (batch, shift) = (plain.batch, firstSlot - rows.lowerBound)
        for property in plain.properties {
            fill(property.key, property.kind) { column in
                if property.isInEachRow {
                    count += rows.count
                    return column.add(firstSlot: firstSlot, words: property.words[rows])
                }
                batch.withBytes { bytes in
                    for row in rows {
                        let field = batch.field(row, property.column, bytes)
                        if field.isMissing { continue }
                        count += 1
                        if property.kind == .string {
                            column.add(slot: row + shift, bytes: field.bytes)
                        } else {
                            column.add(slot: row + shift, word: property.words[row])
                        }
                    }
                }
            }
        }
    }
}

/// Remembers the names of the latest types of relationships.
struct RelationshipTypeCache {
    private var entries: [(name: [UInt8], token: TokenID)] = []

    func token(_ name: UnsafeBufferPointer<UInt8>) -> TokenID? {
        for index in entries.indices where entries[index].name.count == name.count {
            if name.elementsEqual(entries[index].name) { return entries[index].token }
        }
        return nil
    }

    mutating func add(_ name: UnsafeBufferPointer<UInt8>, _ token: TokenID) {
        if entries.count == 16 { entries.removeLast() }
        entries.insert((Array(name), token), at: 0)
    }
}
