internal import Cypher
internal import GraphModel
internal import Storage

/// The body of a loop over a list. It runs for many elements at once if it has a form for vectors, and else for one after
/// the other.
struct ListLoop<Outcome>: Sendable {
    /// The place of the loop's variable in the frame.
    fileprivate let local: Int
    /// Computes the body for the element that is there.
    let single: @Sendable (Frame, Int) throws(GraphError) -> Outcome
    fileprivate let many: ElementBatches?
    /// Whether the body is nothing but the variable.
    fileprivate let isElement: Bool
}

extension ListLoop<Truth> {
    /// Hands the index and the truth of each element to `take`, until that returns false.
    @inline(__always)
    func forEachTruth(of elements: [Value], _ frame: Frame, _ row: Int, _ take: (Int, Truth) -> Bool) throws(GraphError)
    {
        var goesOn = true
        let doneCount = try many?.forEachPart(of: elements, frame, row, areTruths: true) { start, truths in
            let cells = truths.cells
            goesOn = cells.rows.allSatisfy {
                take(start + $0, cells.isNull[$0] ? .unknown : Truth(cells.words[$0] == 1))
            }
            return goesOn
        }
        var place = doneCount ?? 0
        while goesOn, place < elements.count {
            try frame.step()
            frame.locals[local] = elements[place]
            (goesOn, place) = (take(place, try single(frame, row)), place + 1)
        }
    }
}

extension ListLoop<Value> {
    /// Hands the value for each element to `take`.
    @inline(__always)
    func forEachValue(
        of elements: [Value], _ frame: Frame, _ row: Int, _ take: (Value) throws(GraphError) -> Void
    ) throws(GraphError) {
        let doneCount = try many?.forEachPart(of: elements, frame, row, areTruths: false) {
            _, values throws(GraphError) in
            let (cells, areTexts) = (values.cells, values.kind == .text)
            for place in cells.rows {
                try take(
                    areTexts && !cells.isNull[place] ? frame.strings.value(cells.text(place)) : values.value(place))
            }
            return true
        }
        for element in elements.dropFirst(doneCount ?? 0) {
            try frame.step()
            if !isElement { frame.locals[local] = element }
            try take(isElement ? element : try single(frame, row))
        }
    }
}

/// The memory for loops over lists. A frame keeps it from one list to the next.
final class LoopScratch {
    let batch: Batch
    var vectors = VectorEvaluator()

    init(_ frame: Frame) { batch = Batch(slotCount: frame.slotCount) }
}

/// Computes a body over batches in which each element of a list is a row.
private struct ElementBatches: Sendable {
    let element: Slot
    /// What the body reads of the row that has the list.
    let imports: [Slot]
    let body: VectorExpression

    /// Hands the body's values to `take`, part by part, until that returns false. The first parts are short, because a
    /// quantifier may end early.
    ///
    /// - Parameter take: gets the index of a part's first element.
    /// - Returns: the number of elements that were taken. The caller goes through the others one by one.
    func forEachPart(
        of elements: [Value], _ frame: Frame, _ row: Int, areTruths: Bool,
        _ take: (Int, Vector) throws(GraphError) -> Bool
    ) throws(GraphError) -> Int {
        guard elements.count >= frame.vectorRowCountMinimum else { return 0 }
        let scratch = frame.loopScratch.take() ?? LoopScratch(frame)
        defer { frame.loopScratch = scratch }
        var (start, width) = (0, 64)
        while start < elements.count, let values = compute(elements[start...].prefix(width), frame, row, scratch),
            !areTruths || values.kind == .boolean
        {
            try frame.step(values.cells.count)
            let goesOn = try take(start, values)
            (start, width) = (start + values.cells.count, min(4 * width, 1024))
            if !goesOn { break }
        }
        return start
    }

    private func compute(_ part: ArraySlice<Value>, _ frame: Frame, _ row: Int, _ scratch: LoopScratch) -> Vector? {
        let (outer, batch) = (frame.batch, scratch.batch)
        if element.isID {
            guard part.allSatisfy({ $0.fits(element.holding) }) else { return nil }
            batch.columns[element.index].ids.overwrite(count: part.count) { ids in
                for (place, entity) in part.enumerated() { ids[place] = entity.entityID }
            }
        } else {
            batch.columns[element.index].values += part
        }
        batch.append(row, of: outer, imports, count: part.count)
        (batch.rowCount, frame.batch) = (part.count, batch)
        defer {
            frame.batch = outer
            batch.clear(imports)
            if !element.isID { batch.columns[element.index].values.removeAll(keepingCapacity: true) }
        }
        scratch.vectors.begin()
        return scratch.vectors.evaluate(body, frame)
    }
}

extension Value {
    fileprivate func fits(_ holding: Slot.Holding) -> Bool {
        switch self {
        case .node: holding == .node
        case .relationship: holding == .relationship
        default: false
        }
    }
}

// These compile a part of the loop whose variable was bound last.
extension ExpressionCompiler {
    mutating func loopCondition(_ body: Expression, over list: Expression) throws(GraphError) -> ListLoop<Truth> {
        let (single, many) = try compile(body, over: list, boundCount: 1) { own throws(GraphError) in
            try own.predicate(body)
        }
        return ListLoop(local: locals[locals.count - 1].index, single: single, many: many, isElement: false)
    }

    /// - Parameter boundCount: the number of variables that the loop binds. The body must read only the last one.
    mutating func loopValue(_ body: Expression, over list: Expression, boundCount: Int = 1) throws(GraphError)
        -> ListLoop<Value>
    {
        let (single, many) = try compile(body, over: list, boundCount: boundCount) { own throws(GraphError) in
            try own.evaluator(body)
        }
        let variable = locals[locals.count - 1]
        let isElement = if case .variable(let name) = body.kind { local(name) == variable.index } else { false }
        return ListLoop(local: variable.index, single: single, many: many, isElement: isElement)
    }

    private mutating func compile<Single>(
        _ body: Expression, over list: Expression, boundCount: Int,
        _ compileSingle: (inout Self) throws(GraphError) -> Single
    ) throws(GraphError) -> (Single, ElementBatches?) {
        let (outside, randomCallCount) = (slots, context.randomCallCount)
        slots = []
        defer { slots.formUnion(outside) }
        let single = try compileSingle(&self)
        guard locals.count == boundCount, context.randomCallCount == randomCallCount, body.depth <= 16,
            !body.isVariable, body.first(where: \.looksAround) == nil, context.applies(.loopOptimisation)
        else { return (single, nil) }
        let element = context.slot(scope.entities(in: list)?.holding ?? .value)
        var inner = reading(locals[boundCount - 1].name, from: element)
        inner.locals = []
        return (single, inner.form(body).map { ElementBatches(element: element, imports: Array(slots), body: $0) })
    }
}
