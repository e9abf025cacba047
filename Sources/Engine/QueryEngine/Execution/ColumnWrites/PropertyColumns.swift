internal import Cypher
internal import GraphModel
internal import Storage

/// Values of properties that a writing clause computes for a whole batch, before it writes the first row.
///
/// Row by row, an expression sees what the clause has written for earlier rows. So these may read only the row and the
/// properties of its entities, and the clause must make sure that it changes none of those ``reads``.
struct PropertyColumns: Sendable {
    /// A property of the entities in a slot, or an entry of the maps there.
    struct Read: Sendable {
        let slot: Slot
        let key: String
    }

    private(set) var keys: [String] = []
    private var expressions: [VectorExpression] = []
    private(set) var reads: [Read] = []

    /// nil when an expression has no form for vectors or reads anything else, and when a key comes twice.
    init?(_ entries: [(key: String, value: Compiled)], _ context: PlanContext) {
        guard entries.count <= EntityCreator.keyCountMaximum, Set(entries.map(\.key)).count == entries.count else {
            return nil
        }
        for (key, value) in entries {
            guard !value.isRandom, let source = value.source, source.first(where: \.mayHideRead) == nil,
                let expression = value.slots.isEmpty ? .constant(value.evaluate) : value.vector,
                addReads(of: expression, context)
            else { return nil }
            keys.append(key)
            expressions.append(expression)
        }
    }

    private mutating func addReads(of expression: VectorExpression, _ context: PlanContext) -> Bool {
        switch expression {
        case .property(let slot, let key), .entry(let slot, let key), .ofProperty(let slot, let key, _, _):
            reads.append(Read(slot: slot, key: context.references.names[key].text))
            return true
        case .constant, .column, .compare, .arithmetic, .not, .and, .or, .xor, .isNull, .choice, .coalesce, .match,
            .contained, .function, .substring, .right, .call:
            return expression.allOperands { addReads(of: $0, context) }
        case .named, .label, .ofKind, .degree, .connected, .quantified, .counted, .reduced, .total, .member, .distance,
            .coordinate, .rowCount:
            return false
        }
    }

    /// The slots from which it reads one of some keys.
    func slots(reading keys: [String]) -> [Slot] { reads.filter { keys.contains($0.key) }.map(\.slot) }

    /// The columns for the frame's batch; nil when its rows have to go one by one.
    func evaluate(with vectors: inout VectorEvaluator, _ frame: Frame) -> [ColumnWriter.Column]? {
        vectors.begin()
        var columns: [ColumnWriter.Column] = []
        var textByteCount = 0
        for (key, expression) in zip(keys, expressions) {
            guard let values = vectors.evaluate(expression, frame) else { return nil }
            if values.kind == .text { for row in values.cells.rows { textByteCount += values.cells.lengths[row] } }
            // No budget counts vectors.
            guard textByteCount <= frame.batchByteCount else { return nil }
            columns.append((key, values))
        }
        return columns
    }
}

extension ColumnWriter {
    /// Whether the frame's batch has enough rows to pay for columns. A brief statement counts its work row by row.
    static func suits(_ frame: Frame) -> Bool {
        frame.batch.rowCount >= frame.vectorRowCountMinimum && !frame.control.isBrief
    }
}

extension Expression {
    /// Whether it may read the graph although its form for vectors does not show that, as within a constant.
    fileprivate var mayHideRead: Bool {
        switch kind {
        case .property(let subject, _, _): !subject.isVariable
        case .listComprehension, .quantifier, .reduce: true
        default: looksAround || readsEntities || isRandom
        }
    }
}

extension Batch {
    /// Whether a slot has a map in each row, and so nothing that a write could change.
    func hasOnlyMaps(in slot: Slot) -> Bool {
        !slot.isID && columns[slot.index].values.allSatisfy { if case .map = $0 { true } else { false } }
    }
}

extension Vector {
    var hasAllValues: Bool { !hasNulls && kind != .null }
}
