internal import GraphModel
internal import Storage

/// MERGE of one node that an index finds, or of one directed relationship between known nodes, for a whole batch.
///
/// 1. The pattern is searched for all rows at once.
/// 2. Of the rows that have found nothing, the first with each combination of values and nodes creates the element.
/// 3. The later ones with that combination match what it has created.
///
/// Row by row gives the same. A new element has exactly the values of its row, so it matches just the rows with the same
/// combination, and those have all found nothing. ON CREATE and ON MATCH run afterwards, in the order of the rows. They only
/// set properties that the pattern neither has nor reads, and cannot see the elements of later rows.
struct BatchMerge: Sendable {
    struct Outcome {
        let row: Int
        var id: UInt64
        var isCreated = false
    }

    private let creation: ColumnCreation
    private let binding: MergeBinding?
    private let search: Subplan
    private let rowNumber: Slot
    /// The slots of values from which the pattern reads a key that is assigned.
    private let mapSlots: [Slot]

    /// A pattern that finds more goes row by row, and so holds the matches of only one.
    private static var matchCountPerRowMaximum: Int { 4 }

    init?(_ merge: Step.Merge, _ context: PlanContext) {
        guard merge.path == nil, merge.match.allSatisfy(\.isLookUp),
            let creation = ColumnCreation(merge.creations, context),
            merge.produced == [creation.slot], merge.bindings[creation.slot]?.contains(.undirected) != true
        else { return nil }
        var assignedKeys: [String] = []
        for update in merge.onCreate + merge.onMatch {
            guard let assignment = ColumnAssignment([update], context) else { return nil }
            assignedKeys += assignment.properties.keys
        }
        mapSlots = creation.properties.slots(reading: assignedKeys)
        guard !assignedKeys.contains(where: creation.properties.keys.contains), !mapSlots.contains(where: \.isID),
            context.applies(.batchMerge)
        else { return nil }
        self.creation = creation
        binding = merge.bindings[creation.slot]
        rowNumber = context.slot(.node)
        search = Subplan(merge.match, needed: [creation.slot, rowNumber], context: context)
    }

    /// The elements for the frame's batch, in the order of its rows. nil, and no change, when these have to go one by one.
    func run(with vectors: inout VectorEvaluator, _ frame: Frame) throws(GraphError) -> [Outcome]? {
        let batch = frame.batch
        guard let columns = creation.evaluate(with: &vectors, frame), mapSlots.allSatisfy(batch.hasOnlyMaps),
            var combinations = RowCombinations(
                columns.map(\.values), creation.ends(in: batch), rowCount: batch.rowCount),
            let writer = ColumnWriter(frame.transaction, columns), var matches = try matches(for: batch, frame)?[...]
        else { return nil }
        var outcomes: [Outcome] = []
        var creators: [Int] = []
        // Outcomes that wait for an id, each with the number of its creator.
        var waiting: [(outcome: Int, creator: Int)] = []
        for row in 0..<batch.rowCount {
            if matches.first?.row == row {
                while matches.first?.row == row { outcomes.append(matches.removeFirst()) }
                continue
            }
            let creator = combinations.number(of: row)
            let isCreated = creator == creators.count
            if isCreated { creators.append(row) }
            waiting.append((outcomes.count, creator))
            outcomes.append(Outcome(row: row, id: noID, isCreated: isCreated))
        }
        invariant(matches.isEmpty, "the matches of a batch are not in the order of its rows")
        let ids = try creation.create(creators, with: writer, frame)
        for (outcome, creator) in waiting { outcomes[outcome].id = ids[creator] }
        if let binding { for id in ids { frame.transaction.noteMerged(RelationshipID(id), binding) } }
        return outcomes
    }

    /// nil when they are too many, or when their order may be another than row by row.
    private func matches(for batch: Batch, _ frame: Frame) throws(GraphError) -> [Outcome]? {
        let limit = batch.rowCount * Self.matchCountPerRowMaximum
        var matches: [Outcome] = []
        try frame.run(search, forAllOf: batch, numberedIn: rowNumber) { found in
            for (row, id) in zip(found.columns[rowNumber.index].ids, found.columns[creation.slot.index].ids) {
                matches.append(Outcome(row: Int(row), id: id))
            }
            return matches.count <= limit
        }
        // Rows that share a node find parallel relationships in a table, which turns them round.
        let hasParallels =
            creation.slot.holding == .relationship && zip(matches, matches.dropFirst()).contains { $0.row == $1.row }
        return matches.count > limit || hasParallels ? nil : matches
    }
}

extension Step {
    /// Whether it takes little time for each row, and keeps their order.
    fileprivate var isLookUp: Bool {
        switch self {
        case .indexSeek, .filter: true
        case .expand(let expansion): expansion.isInto && expansion.length == nil
        default: false
        }
    }
}
