internal import GraphModel
internal import Storage

/// Makes one element of CREATE for each row of a batch, when all its names are written in the query.
final class RepeatedCreation {
    private let frame: Frame
    private let slot: Slot
    private let evaluators: [Evaluator]
    private var creator: EntityCreator
    /// nil for a node.
    private let ends: (start: Slot, end: Slot)?
    /// The distinct labels, or the type alone.
    private let names: [String]

    /// Fewer rows do not pay for the preparation.
    static var rowCountMinimum: Int { 8 }

    /// nil when a name is computed.
    convenience init?(_ creation: Step.Creation, _ frame: Frame) {
        switch creation {
        case .node(let slot, let labels, let source):
            guard let entries = source.writtenEntries, Set(labels).count == labels.count else { return nil }
            self.init(frame, slot, labels, entries, ends: nil)
        case .relationship(let slot, .name(let type), let start, let end, let source):
            guard let entries = source.writtenEntries else { return nil }
            self.init(frame, slot, [type], entries, ends: (start, end))
        case .relationship: return nil
        }
    }

    private init(_ frame: Frame, _ slot: Slot, _ names: [String], _ entries: [PropertyEntry], ends: (Slot, Slot)?) {
        self.frame = frame
        self.slot = slot
        self.names = names
        self.ends = ends
        evaluators = entries.map(\.value.evaluate)
        creator = EntityCreator(frame.transaction, names: names, keys: entries.map(\.key))
    }

    /// Adds the new entity to its column.
    func create(_ row: Int, of batch: Batch) throws(GraphError) {
        for index in evaluators.indices {
            let value = try evaluators[index](frame, row)
            creator.values[index] = value
        }
        let id: UInt64
        if let ends {
            let start = batch.columns[ends.start.index].ids[row]
            let end = batch.columns[ends.end.index].ids[row]
            guard start != noID, end != noID else { throw .nullEnd(ofType: names[0]) }
            id = try creator.createRelationship(from: NodeID(start), to: NodeID(end)).rawValue
            frame.statistics.relationshipsCreated += 1
        } else {
            id = try creator.createNode().rawValue
            frame.statistics.nodesCreated += 1
            frame.statistics.labelsAdded += names.count
        }
        frame.statistics.propertiesSet += creator.valueCount
        batch.columns[slot.index].ids.append(id)
    }
}

extension Step.PropertySource {
    /// nil when the keys are computed, or too many.
    var writtenEntries: [PropertyEntry]? {
        switch self {
        case .none: []
        case .entries(let entries): entries.count <= EntityCreator.keyCountMaximum ? entries : nil
        case .computed: nil
        }
    }
}

extension GraphError {
    static func nullEnd(ofType type: String) -> GraphError {
        GraphError(.entityNotFound, "a relationship :\(type) cannot be created at a node that is null")
    }
}
