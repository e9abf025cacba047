internal import Cypher
internal import GraphModel
internal import Storage

// Loops over the nodes or relationships of a path, as vectors. The body of a loop has a form of its own for each of the
// path's columns: see ``PathColumns``.

extension VectorExpression {
    /// The body of a loop for the entities in one column. It does not count for rows with `noID` there.
    struct Round: Sendable {
        let column: Slot
        let body: VectorExpression
    }
}

extension ExpressionCompiler {
    /// Each loop within another one multiplies the number of forms.
    private static let loopDepthMaximum = 2

    /// The form of a loop over columns; nil for other expressions.
    func loopForm(_ expression: Expression) -> VectorExpression? {
        guard locals.isEmpty, loopDepth < Self.loopDepthMaximum else { return nil }
        if let counted = entities(countedBy: expression) {
            let certain = VectorExpression.literal(.integer(Int64(counted.certainCount)))
            if counted.columns.isEmpty { return certain }
            return readable(counted.columns).map { columns in
                .arithmetic(
                    .add, .counted(nil, columns.map { .init(column: $0, body: .literal(.boolean(true))) }), certain)
            }
        }
        switch expression.kind {
        case .quantifier(let quantifier, let variable, let list, let condition):
            return rounds(variable, list, condition).map { .counted(quantifier, $0) }
        case .function("size", false, let arguments):
            guard substitution(arguments[0]) == nil,
                case .listComprehension(let variable, let list, let condition?, let result) = arguments[0].kind,
                result.map({ $0.isVariable || !context.isWrite && $0.isStoredValue && $0.variables == [variable] })
                    ?? true
            else { return nil }
            return rounds(variable, list, condition).map { .counted(nil, $0) }
        case .in(let element, let list):
            guard let own = entity(element), let columns = readable(columns(of: list)),
                own.holding == columns.first?.holding
            else { return nil }
            return .counted(.any, columns.map { .init(column: $0, body: .compare(.equal, .column(own), .column($0))) })
        case .reduce(let accumulator, let initial, let variable, let list, let result):
            // The slot is only a name for the total. No batch has it.
            let total = Slot(index: -1 - loopDepth, holding: .value)
            guard let start = form(initial), let rounds = rounds(variable, list, result, total: (accumulator, total))
            else { return nil }
            return .reduced(start, total: total, rounds)
        default: return nil
        }
    }

    /// The columns, if they are few and the compiled expression reads them.
    private func readable(_ columns: [Slot]?) -> [Slot]? {
        columns.flatMap { slots.isSuperset(of: $0) && 1...2 * PathColumns.hopCountMaximum ~= $0.count ? $0 : nil }
    }

    private func rounds(
        _ variable: String, _ list: Expression, _ body: Expression, total: (name: String, slot: Slot)? = nil
    ) -> [VectorExpression.Round]? {
        guard let columns = readable(columns(of: list)), body.first(where: \.looksAround) == nil else { return nil }
        let outer = total.map { reading($0.name, from: $0.slot) } ?? self
        let rounds = columns.compactMap { column in
            var inner = outer.reading(variable, from: column)
            inner.loopDepth += 1
            return inner.form(body).map { VectorExpression.Round(column: column, body: $0) }
        }
        return rounds.count == columns.count ? rounds : nil
    }

    /// A compiler for forms in which a variable of a loop stands for a slot.
    func reading(_ variable: String, from slot: Slot) -> ExpressionCompiler {
        var inner = self
        inner.scope.add(Variable(name: variable, slot: slot, type: VariableType(slot.holding)))
        inner.substitutions.removeAll { $0.expression.variables.contains(variable) }
        inner.slots.insert(slot)
        return inner
    }
}

extension VectorEvaluator {
    /// Computes ``VectorExpression/counted(_:_:)``.
    mutating func count(
        _ quantifier: Expression.Quantifier?, _ rounds: [VectorExpression.Round], _ frame: Frame, into result: Vector
    ) -> Bool {
        result.produce(.integer, frame.batch.rowCount) { _ in 0 }
        // The lengths tell the rows for which a condition was unknown.
        let (counts, turned) = (result.cells, quantifier == .all ? 1 : 0 as Int64)
        counts.lengths.update(repeating: 0, count: counts.count)
        for round in rounds {
            let (ids, mark) = (frame.batch.columns[round.column.index].ids, mark)
            guard ids.contains(where: { $0 != noID }) else { continue }
            guard let truths = compute(round.body, frame), truths.kind == .boolean else { return false }
            let cells = truths.cells
            ids.withUnsafeBufferPointer { ids in
                for row in cells.rows { counts.words[row] &+= (cells.words[row] ^ turned) & (ids[row] != noID ? 1 : 0) }
                guard truths.hasNulls else { return }
                for row in cells.rows where cells.isNull[row] && ids[row] != noID {
                    (counts.words[row], counts.lengths[row]) = (counts.words[row] &- turned, 1)
                }
            }
            release(to: mark)
        }
        guard let quantifier else { return true }
        result.kind = .boolean
        for row in counts.rows {
            let truth = quantifier.truth(hitCount: Int(counts.words[row]), hasUnknown: counts.lengths[row] == 1)
            if truth == .unknown { result.setNull(row) } else { counts.words[row] = truth == .true ? 1 : 0 }
        }
        return true
    }

    /// Computes ``VectorExpression/reduced(_:total:_:)``.
    mutating func reduce(
        _ start: VectorExpression, total slot: Slot, _ rounds: [VectorExpression.Round], _ frame: Frame
    ) -> Vector? {
        guard var total = compute(start, frame) else { return nil }
        for round in rounds {
            let ids = frame.batch.columns[round.column.index].ids
            guard ids.contains(where: { $0 != noID }) else { continue }
            totals.append((slot, total))
            defer { totals.removeLast() }
            guard var next = compute(round.body, frame) else { return nil }
            if ids.contains(noID) {
                let (chosen, isOnPath) = (nextVector(), nextVector())
                isOnPath.produce(truths: ids.count) { ids[$0] != noID }
                guard choose(next, where: isOnPath, else: total, into: chosen) else { return nil }
                next = chosen
            }
            total = next
        }
        return total
    }
}
