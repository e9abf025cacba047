public import GraphModel
package import Storage

/// Some rows of a result. The receiver may keep them, unless it has said that it takes vectors.
public struct ResultBatch: Sendable {
    public let rowCount: Int
    private let storage: ResultStorage
    private let control: ExecutionControl?

    public var columnCount: Int { storage.layout.columns.count }

    init(rowCount: Int, _ storage: ResultStorage, control: ExecutionControl? = nil) {
        self.rowCount = rowCount
        self.storage = storage
        self.control = control
    }

    /// Throws when the statement must end. Whoever sends rows in pieces asks for each: a batch of paths may take minutes.
    package func checkControl() throws(GraphError) { try control?.check() }

    /// A single row.
    init(_ values: [Value]) {
        let slots = values.indices.map { Slot(index: $0, holding: .value) }
        let storage = ResultStorage(ResultLayout(slots))
        for (index, value) in values.enumerated() { storage.columns[index].values = [value] }
        self.init(rowCount: 1, storage)
    }

    /// Appends all values, row after row.
    public func append(to values: inout ContiguousArray<Value>) {
        let columns = storage.layout.columns
        if columns.count == 1, columns[0].holding == .value, storage.vectors.isEmpty {
            values.append(contentsOf: storage.columns[columns[0].index].values)
            return
        }
        if values.isEmpty { values.reserveCapacity(rowCount * columns.count) }
        // The columns of a few rows are not worth lending.
        guard rowCount > 32 else {
            for row in 0..<rowCount {
                for column in columns.indices { values.append(value(row: row, column: column)) }
            }
            return
        }
        withColumns { columns in
            for row in 0..<rowCount { for column in columns { values.append(column[row]) } }
        }
    }

    /// Lends the values of each column, for a reader that must not copy each one.
    package func withColumns<E: Error>(_ body: ([UnsafeBufferPointer<Value>]) throws(E) -> Void) throws(E) {
        let columns = storage.layout.columns.indices.map(values(ofColumn:))
        // Safety: the arrays live on, unchanged, until the body has returned.
        defer { withExtendedLifetime(columns) {} }
        try body(columns.map { $0.withUnsafeBufferPointer { $0 } })
    }

    package func values(ofColumn column: Int) -> ContiguousArray<Value> {
        let place = storage.layout.columns[column]
        if place.holding == .value, vector(column) == nil { return storage.columns[place.index].values }
        return ContiguousArray((0..<rowCount).map { value(row: $0, column: column) })
    }

    /// A column for which no values were made; nil for any other. It is valid until the receiver returns.
    package func vector(_ column: Int) -> Vector? {
        storage.vectors.isEmpty ? nil : storage.vectors[storage.layout.columns[column].index]
    }

    /// The value in a row and column, both from 0.
    public func value(row: Int, column: Int) -> Value {
        let (index, holding) = storage.layout.columns[column]
        switch holding {
        case .value: return vector(column)?.value(row) ?? storage.columns[index].values[row]
        case .node:
            let id = storage.columns[index].ids[row]
            return id == noID ? .null : .node(NodeID(id))
        case .relationship:
            let id = storage.columns[index].ids[row]
            return id == noID ? .null : .relationship(RelationshipID(id))
        }
    }
}

/// Where the columns of a result are.
final class ResultLayout: Sendable {
    /// For each column of the result its place in the storage. Two columns may be the same variable and share a place.
    let columns: [(index: Int, holding: Slot.Holding)]
    /// For each place in the storage the slot that fills it.
    let slots: [Slot]

    init(_ columns: [Slot]) {
        var slots: [Slot] = []
        self.columns = columns.map { slot in
            if !slots.contains(slot) { slots.append(slot) }
            return (slots.firstIndex(of: slot) ?? 0, slot.holding)
        }
        self.slots = slots
    }
}

/// The columns of a batch of results.
final class ResultStorage: @unchecked Sendable {
    // Safety: only the thread of the execution changes it, and only while no one else has a reference.
    let layout: ResultLayout
    var columns: ContiguousArray<Column>
    /// Empty, or for each place the vector that stands for its values.
    var vectors: ContiguousArray<Vector?> = []

    init(_ layout: ResultLayout) {
        self.layout = layout
        columns = ContiguousArray(repeating: Column(), count: layout.slots.count)
    }
}
