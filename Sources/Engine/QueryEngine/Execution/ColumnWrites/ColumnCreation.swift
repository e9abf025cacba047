internal import GraphModel
internal import Storage

/// Creates one element of a pattern for many rows, from columns. That changes no property that another row could read.
struct ColumnCreation: Sendable {
    enum Element: Sendable {
        case node(labels: [String])
        case relationship(type: String, start: Slot, end: Slot)
    }

    let slot: Slot
    let element: Element
    let properties: PropertyColumns

    /// nil for several elements, whose ids alternate, and when a name is computed.
    init?(_ creations: [Step.Creation], _ context: PlanContext) {
        guard creations.count == 1 else { return nil }
        let source: Step.PropertySource
        switch creations[0] {
        case .node(_, let labels, let given) where Set(labels).count == labels.count:
            element = .node(labels: labels)
            source = given
        case .relationship(_, .name(let type), let start, let end, let given):
            element = .relationship(type: type, start: start, end: end)
            source = given
        case .node, .relationship: return nil
        }
        guard let entries = source.writtenEntries,
            let columns = PropertyColumns(entries.map { ($0.key, $0.value) }, context)
        else {
            return nil
        }
        slot = creations[0].slot
        properties = columns
    }

    /// The columns of a relationship's two nodes; none for a node.
    func ends(in batch: Batch) -> [ContiguousArray<UInt64>] {
        guard case .relationship(_, let start, let end) = element else { return [] }
        return [batch.columns[start.index].ids, batch.columns[end.index].ids]
    }

    /// The columns for the frame's batch; nil when its rows have to go one by one.
    func evaluate(filledBy filling: MapFilling? = nil, with vectors: inout VectorEvaluator, _ frame: Frame)
        -> [ColumnWriter.Column]?
    {
        if ends(in: frame.batch).contains(where: { $0.contains(noID) }) { return nil }
        guard let filling else { return properties.evaluate(with: &vectors, frame) }
        return MapColumns.evaluate(filling.source, with: &vectors, frame)
    }

    /// Returns the ids for some rows of the frame's batch.
    func create(_ rows: [Int], with writer: consuming ColumnWriter, _ frame: Frame) throws(GraphError)
        -> ContiguousArray<UInt64>
    {
        var ids: ContiguousArray<UInt64> = []
        switch element {
        case .node(let labels):
            try writer.createNodes(labels: labels, rows: rows, into: &ids)
            frame.statistics.nodesCreated += rows.count
            frame.statistics.labelsAdded += rows.count * labels.count
        case .relationship(let type, let start, let end):
            let batch = frame.batch
            try writer.createRelationships(
                type: type, starts: batch.columns[start.index].ids, ends: batch.columns[end.index].ids, rows: rows,
                into: &ids)
            frame.statistics.relationshipsCreated += rows.count
        }
        frame.statistics.propertiesSet += writer.valueCount
        return ids
    }
}
