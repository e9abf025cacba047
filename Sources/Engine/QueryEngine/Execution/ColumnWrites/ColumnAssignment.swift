internal import GraphModel
internal import Storage

/// `SET n.a = …, n.b = …` for a whole batch, from columns.
///
/// All values are computed first. That is right unless a row reads what an earlier one sets. So an assigned key may be
/// read only from maps, or from `n` itself if no two rows have the same `n`.
struct ColumnAssignment: Sendable {
    let target: Slot
    let properties: PropertyColumns
    private let readsTarget: Bool
    /// The slots of values from which it reads an assigned key.
    private let mapSlots: Set<Slot>

    /// nil for any other updates.
    init?(_ updates: [Step.Update], _ context: PlanContext) {
        guard updates.count == 1, let (entity, entries) = updates[0].assignedProperties,
            case .slot(let slot) = entity.shape, slot.isID, let columns = PropertyColumns(entries, context)
        else { return nil }
        let read = columns.slots(reading: columns.keys)
        guard read.allSatisfy({ $0 == slot || $0.holding != slot.holding }) else { return nil }
        target = slot
        properties = columns
        readsTarget = read.contains(slot)
        mapSlots = Set(read.filter { !$0.isID })
    }

    /// Returns false, and changes nothing, when the rows of the frame's batch have to go one by one.
    func apply(with vectors: inout VectorEvaluator, _ frame: Frame) throws(GraphError) -> Bool {
        guard ColumnWriter.suits(frame) else { return false }
        let batch = frame.batch
        let ids = batch.columns[target.index].ids
        func isDeleted(_ row: Int) -> Bool { DeletedEntities.include(batch.value(target, row), in: frame) }
        if DeletedEntities.exist(in: frame), ids.indices.contains(where: isDeleted) { return false }
        guard !ids.contains(noID), !readsTarget || Self.areDistinct(ids), mapSlots.allSatisfy(batch.hasOnlyMaps),
            let columns = properties.evaluate(with: &vectors, frame), columns.allSatisfy(\.values.hasAllValues),
            var writer = ColumnWriter(frame.transaction, columns)
        else { return false }
        try writer.assign(to: ids, areNodes: target.holding == .node)
        frame.statistics.propertiesSet += writer.valueCount
        return true
    }

    private static func areDistinct(_ ids: ContiguousArray<UInt64>) -> Bool {
        func ascend(_ ids: some Collection<UInt64>) -> Bool { zip(ids, ids.dropFirst()).allSatisfy { $0 < $1 } }
        return ascend(ids) || ascend(ids.sorted())
    }
}

extension Step.Update {
    fileprivate var assignedProperties: (entity: Compiled, entries: [(key: String, value: Compiled)])? {
        switch self {
        case .property(let entity, let key, let value): (entity, [(key, value)])
        case .properties(let entity, let all): (entity, all.map { ($0.key, $0.value) })
        case .removeProperty, .all, .labels, .dynamicLabels: nil
        }
    }
}
