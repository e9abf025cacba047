internal import Cypher
internal import GraphModel

/// The slots that have parts of a list or map which WITH writes out. Behind `WITH {who: a, age: a.age} AS m`, `m.who.name`
/// and `m.age` read these. If nothing reads `m` itself, the maps are not made.
struct PartSlots: Sendable {
    /// nil for a part that only the whole has.
    private var slots: [Slot?] = []
    /// The key of each part; nil for a list.
    private let keys: [String]?

    /// - Parameters:
    ///   - calculates: whether a calculated part gets a slot too, if vectors can compute it.
    ///   - items: gets what the projection has to compute as well. It fails only where the whole does.
    init(
        _ composite: Composite, _ context: PlanContext, calculates: Bool,
        adding items: inout [(expression: Compiled, slot: Slot)]
    ) {
        context.record(.scalarReplacement)
        keys = composite.keys
        for var part in composite.parts {
            // Where its subject is null, a map projection is null with all its parts.
            if composite.subject.map({ part.slots != [$0] }) ?? false || !part.shape.isProperty && part.slot == nil {
                guard calculates, !part.isRandom, let guarded = part.null(without: composite.subject) else {
                    slots.append(nil)
                    continue
                }
                part = guarded
            }
            let slot = part.slot ?? context.slot(.value)
            if part.slot == nil { items.append((part, slot)) }
            slots.append(slot)
        }
    }

    fileprivate subscript(index: Value) -> Slot? {
        switch index {
        case .string(let key): return keys?.firstIndex { codeUnitsEqual($0, key.text) }.flatMap { slots[$0] }
        case .integer(let place) where keys == nil && 0..<Int64(slots.count) ~= place: return slots[Int(place)]
        default: return nil
        }
    }
}

extension ExpressionCompiler {
    /// The slot that has the value of `list[1]`, `map.key` or `map['key']`, if the variable has ``Variable/parts``.
    func knownPart(_ expression: Expression) -> Slot? {
        guard unboundMessage == nil else { return nil }
        switch expression.kind {
        case .property(let whole, let key, _): return onlyVariable([whole])?.parts?[.string(key)]
        case .subscripted(let whole, let index):
            guard case .literal(let index) = index.kind else { return nil }
            return onlyVariable([whole])?.parts?[index]
        default: return nil
        }
    }
}

extension Compiled {
    /// The same, but null in rows that lack an entity; nil when it has no form for vectors.
    fileprivate func null(without subject: Slot?) -> Compiled? {
        guard let vector else { return nil }
        guard let subject else { return self }
        return Compiled(
            evaluate: { [evaluate] frame, row throws(GraphError) in
                frame.batch.columns[subject.index].ids[row] == noID ? .null : try evaluate(frame, row)
            }, slots: slots.union([subject]), text: text,
            vector: .choice(.isNull(.column(subject)), .literal(.null), vector))
    }

    /// The slot that it reads, if it does nothing else.
    fileprivate var slot: Slot? { if case .slot(let slot) = shape { slot } else { nil } }
}
