internal import GraphModel
internal import Storage

/// CREATE: makes nodes and relationships for each row.
struct CreatePlan: OperatorPlan {
    let creations: [Step.Creation]
    let columns: ColumnCreation?
    /// The SET after it, if this operator carries that out too.
    var filling: MapFilling?

    func make(_ frame: Frame, next: Operator) -> Operator { CreateOperator(frame, next: next, self) }
}

private final class CreateOperator: Operator {
    private let plan: CreatePlan
    private var vectors = VectorEvaluator(usesCodes: false)

    init(_ frame: Frame, next: Operator, _ plan: CreatePlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        try frame.checkControl()
        for creation in plan.creations { batch.columns[creation.slot.index].ids.removeAll(keepingCapacity: true) }
        if try !createInColumns(batch) {
            try createRowByRow(batch)
            if let filling = plan.filling {
                for row in 0..<batch.rowCount { try filling.assignment.apply(frame, row) }
            }
        }
        // Updates are carried out for all rows, even when no more rows are wanted.
        _ = try pass(batch)
        return true
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }

    /// Returns false, and changes nothing, when the rows have to go one by one.
    private func createInColumns(_ batch: Batch) throws(GraphError) -> Bool {
        guard ColumnWriter.suits(frame), let creation = plan.columns,
            let columns = creation.evaluate(filledBy: plan.filling, with: &vectors, frame),
            let writer = ColumnWriter(frame.transaction, columns)
        else { return false }
        let ids = try creation.create(Array(0..<batch.rowCount), with: writer, frame)
        batch.columns[creation.slot.index].ids = ids
        return true
    }

    private func createRowByRow(_ batch: Batch) throws(GraphError) {
        if batch.rowCount >= RepeatedCreation.rowCountMinimum, let repeated = repeatedCreations() {
            for row in 0..<batch.rowCount {
                for creation in repeated { try creation.create(row, of: batch) }
            }
            return
        }
        for row in 0..<batch.rowCount {
            for creation in plan.creations {
                let properties = try frame.properties(creation, row)
                batch.columns[creation.slot.index].ids.append(try frame.create(creation, properties, batch, row))
            }
        }
    }

    /// nil when a name may differ from row to row.
    private func repeatedCreations() -> [RepeatedCreation]? {
        let repeated = plan.creations.compactMap { RepeatedCreation($0, frame) }
        return repeated.count == plan.creations.count ? repeated : nil
    }
}

/// CREATE with a single element whose properties come from an expression. A map makes one element, a list of maps makes
/// one for each.
struct CreateEachPlan: OperatorPlan {
    let creation: Step.Creation
    let source: Evaluator
    let carried: [Slot]

    /// nil when the properties are written out in the query.
    init?(_ creation: Step.Creation, carried: [Slot]) {
        switch creation {
        case .node(_, _, .computed(let source)), .relationship(_, _, _, _, .computed(let source)):
            self.source = source.evaluate
        default: return nil
        }
        self.creation = creation
        self.carried = carried
    }

    func make(_ frame: Frame, next: Operator) -> Operator { CreateEachOperator(frame, next: next, self) }
}

private final class CreateEachOperator: BatchingOperator {
    private let plan: CreateEachPlan

    init(_ frame: Frame, next: Operator, _ plan: CreateEachPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.creation.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for row in 0..<batch.rowCount {
            frame.batch = batch
            switch try plan.source(frame, row) {
            case .list(let list):
                for element in list.elements { try emit(frame.map(element), batch, row) }
            case let value: try emit(frame.map(value), batch, row)
            }
        }
        return true
    }

    private func emit(_ properties: [(key: String, value: Value)], _ batch: Batch, _ row: Int) throws(GraphError) {
        output.columns[plan.creation.slot.index].ids.append(try frame.create(plan.creation, properties, batch, row))
        output.append(row, of: batch, carried)
        output.rowCount += 1
        _ = try flushIfFull()
    }
}

extension Frame {
    /// The entries of a map, or the properties of a node or relationship.
    func map(_ value: Value) throws(GraphError) -> [(key: String, value: Value)] {
        switch value {
        case .map(let map): return map.entries
        case .node, .relationship: return try Function.properties("SET", self, value)
        default:
            throw GraphError(.typeError, "properties come as a map, not as a value of type \(value.kindName)")
        }
    }

    func properties(_ creation: Step.Creation, _ row: Int) throws(GraphError) -> [(key: String, value: Value)] {
        let source: Step.PropertySource
        switch creation {
        case .node(_, _, let properties): source = properties
        case .relationship(_, _, _, _, let properties): source = properties
        }
        switch source {
        case .none: return []
        case .entries(let entries):
            var result: [(key: String, value: Value)] = []
            result.reserveCapacity(entries.count)
            for entry in entries { result.append((entry.key, try entry.value.evaluate(self, row))) }
            return result
        case .computed(let map):
            let value = try map.evaluate(self, row)
            if case .list = value {
                throw GraphError(
                    .typeError, "a list of maps creates one element for each: nothing else can stand in that CREATE")
            }
            return try self.map(value)
        }
    }

    /// The type of a relationship to be created, for a row of the batch that expressions read.
    private func type(_ source: Step.TypeSource, _ row: Int) throws(GraphError) -> String {
        switch source {
        case .name(let name): return name
        case .computed(let type):
            let names = try names([type], row)
            guard names.count == 1 else {
                throw GraphError(.argumentError, "a relationship is created with exactly one type, not \(names.count)")
            }
            return names[0]
        }
    }

    /// Makes an element.
    ///
    /// - Parameters:
    ///   - batch: has the ends of a relationship in `row`.
    ///   - typeRow: the row for which the type is computed, where that is another one.
    func create(
        _ creation: Step.Creation, _ properties: [(key: String, value: Value)], _ batch: Batch, _ row: Int,
        typeRow: Int? = nil
    ) throws(GraphError) -> UInt64 {
        statistics.propertiesSet += properties.count { !$0.value.isNull }
        switch creation {
        case .node(_, let labels, _):
            let id = try transaction.createNode(labels: labels, properties: properties)
            statistics.nodesCreated += 1
            statistics.labelsAdded += labels.count > 1 ? Set(labels).count : labels.count
            return id.rawValue
        case .relationship(_, let source, let from, let to, _):
            let type = try self.type(source, typeRow ?? row)
            let (start, end) = (batch.columns[from.index].ids[row], batch.columns[to.index].ids[row])
            guard start != noID, end != noID else { throw .nullEnd(ofType: type) }
            let id = try transaction.createRelationship(
                type: type, from: NodeID(start), to: NodeID(end), properties: properties)
            statistics.relationshipsCreated += 1
            return id.rawValue
        }
    }
}
