internal import Cypher
internal import GraphModel
internal import Storage

/// A short list or map whose parts are written out in the query: `[a.x, b.x]`, `{x: a.x}` or `a {.x, .y}`.
///
/// Grouping, DISTINCT, UNWIND and `collect` read the parts as vectors, and do not make a list or map for each row.
struct Composite: Sendable {
    let parts: [Compiled]
    /// The key of each part; nil for a list.
    let keys: [String]?
    /// The entity of a map projection. Where that is null, the whole is null.
    var subject: Slot?

    /// Each part takes vectors of its own.
    static let partCountMaximum = 16

    /// Computes the whole for one row.
    var evaluator: Evaluator {
        guard let keys else { return ExpressionCompiler.list(of: parts.map(\.evaluate)) }
        let map = ExpressionCompiler.map(of: zip(keys, parts).map { ($0, $1.evaluate) })
        guard let index = subject?.index else { return map }
        return { frame, row throws(GraphError) in
            frame.batch.columns[index].ids[row] == noID ? .null : try map(frame, row)
        }
    }

    /// Appends the list or map of each row. It does not check their size or depth.
    ///
    /// - Parameter values: the parts, row after row.
    func appendWholes(of values: ArraySlice<Value>, to wholes: inout [Value]) {
        let (count, isList) = (parts.count, keys == nil)
        values.withUnsafeBufferPointer { values in
            (keys ?? []).withUnsafeBufferPointer { keys in
                for start in stride(from: 0, to: values.count, by: count) {
                    if isList {
                        wholes.append(.list(Array(values[start..<start + count])))
                        continue
                    }
                    wholes.append(.map(MapValue((0..<count).map { (key: keys[$0], value: values[start + $0]) })))
                }
            }
        }
    }

    /// Calls `take` with each part of each row of the frame's batch, row after row. Leaves out rows that are null.
    ///
    /// - Returns: false when it has stopped because the parts take more than `byteCountMaximum`.
    @inline(__always)
    func forEachPart(
        _ frame: Frame, _ vectors: inout VectorEvaluator, byteCountMaximum: Int = .max,
        _ take: (_ row: Int, Value) -> Void
    ) throws(GraphError) -> Bool {
        // The evaluator keeps the vectors.
        let columns = parts.map { part in
            part.vector?.isGiven ?? true ? nil : vectors.evaluate(part.vector, frame).map { ($0.cells, $0.kind) }
        }
        let subjects = subject.map { frame.batch.columns[$0.index].ids }
        var byteCount = 0
        for row in 0..<frame.batch.rowCount where subjects?[row] != noID {
            if byteCount > byteCountMaximum { return false }
            for index in columns.indices {
                if let (cells, kind) = columns[index] {
                    if kind == .text {
                        byteCount = addSaturating(byteCount, cells.lengths[row])
                        try frame.requireRoom(forValueOf: byteCount)
                    }
                    take(row, cells.value(row, kind))
                    continue
                }
                let value = try parts[index].evaluate(frame, row)
                byteCount = addSaturating(byteCount, value.byteCount)
                try frame.requireRoom(forValueOf: byteCount)
                take(row, value)
            }
        }
        return true
    }
}

extension Compiled {
    /// Expressions whose values are all equal in two rows exactly when the values of this one are.
    var keyParts: [Compiled] { isKeyOfParts ? composite?.parts ?? [] : [self] }

    /// Whether ``keyParts`` are its parts. Then it is never null.
    var isKeyOfParts: Bool { composite != nil && composite?.subject == nil && !isRandom }

    /// The content of a slot that holds values of this expression, with the same ``keyParts``.
    func stored(in slot: Slot) -> Compiled {
        var whole = Compiled.reading(slot)
        guard isKeyOfParts, let composite else {
            // Entities must be numbered in the same way, whether this slot has them as ids or as values.
            let readsIDs = if case .slot(let source) = shape { source.isID } else { false }
            if readsIDs != slot.isID {
                let key: Evaluator = { frame, row in frame.batch.value(slot, row).asKey(self) }
                whole.composite = Composite(parts: [Compiled(evaluate: key, slots: [slot], text: "")], keys: nil)
            }
            return whole
        }
        let parts = composite.parts.indices.map { index in
            let evaluate: Evaluator = { frame, row in
                switch frame.batch.value(slot, row) {
                case .list(let list): return list.elements[index].asKey(composite.parts[index])
                case .map(let map): return map.entries[index].value.asKey(composite.parts[index])
                default: return .null
                }
            }
            return Compiled(evaluate: evaluate, slots: [slot], text: "")
        }
        whole.composite = Composite(parts: parts, keys: composite.keys)
        return whole
    }
}

extension Value {
    /// The value as ``RowNumbering`` sees it: the entities of a slot are numbered by their ids.
    fileprivate func asKey(_ key: Compiled) -> Value {
        guard case .slot(let slot) = key.shape, slot.isID else { return self }
        return .integer(Int64(truncatingIfNeeded: entityID))
    }
}

extension ExpressionCompiler {
    /// Compiles an expression part by part; nil when it is no ``Composite``.
    mutating func composite(_ expression: Expression) throws(GraphError) -> Composite? {
        guard substitution(expression) == nil, let (entries, subject) = try entries(of: expression),
            1...Composite.partCountMaximum ~= entries.count
        else { return nil }
        let keys = entries.compactMap(\.key)
        guard Set(keys.map(CodeUnitKey.init)).count == keys.count else { return nil }
        var parts: [Compiled] = []
        for entry in entries { parts.append(try compile(entry.value, asWhole: true)) }
        slots = parts.reduce(into: subject.map { [$0] } ?? []) { $0.formUnion($1.slots) }
        return Composite(parts: parts, keys: keys.isEmpty ? nil : keys, subject: subject)
    }

    private func entries(
        of expression: Expression
    ) throws(GraphError) -> (entries: [(key: String?, value: Expression)], subject: Slot?)? {
        switch expression.kind {
        case .list(let elements) where Self.constants(elements) == nil: return (elements.map { (nil, $0) }, nil)
        case .map(let entries): return (entries.map { ($0.key, $0.value) }, nil)
        case .mapProjection(let subject, let items):
            guard let slot = try entitySlot(subject) else { return nil }
            var entries: [(key: String?, value: Expression)] = []
            for item in items {
                switch item {
                case .property(let key):
                    entries.append((key, Expression(.property(subject, key: key, missing: .null), at: subject.offset)))
                case .entry(let key, let value): entries.append((key, value))
                case .allProperties: return nil
                }
            }
            return (entries, slot)
        default: return nil
        }
    }

}
