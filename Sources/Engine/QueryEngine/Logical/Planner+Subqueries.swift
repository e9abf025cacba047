internal import Cypher
internal import GraphModel

extension Planner {
    // MARK: CALL { … }

    /// Plans a subquery that runs for each row. It sees only the variables that it imports, by a WITH at its beginning
    /// or by the list before its brace.
    func subquery(_ body: QueryBody, _ imports: [String]?, _ clause: Clause) throws(GraphError) {
        let inner = try planInside(body, imports, clause.offset)
        let isSameForAllRows =
            !body.isUpdating && !inner.columns.isEmpty && inner.isRepeatable
            && inner.steps.liveSlots(after: Set(inner.columns.map(\.slot)))[0].isEmpty && context.applies(.memoisation)
        if !clause.isOptional, let own = withoutApply(inner, isSameForAllRows) {
            context.record(.decorrelation)
            steps += own
            for column in inner.columns { add(column.name, in: column.slot) }
            return
        }
        let (step, outputs) = addColumns(of: inner, isOptional: clause.isOptional)
        steps.append(.apply([step], outputs: outputs, isUnit: outputs.isEmpty, isSameForAllRows: isSameForAllRows))
    }

    /// Plans CALL { … } IN TRANSACTIONS. Its parts see what the database has when they begin, and the statement around
    /// it only reads.
    func inTransactions(
        _ body: QueryBody, _ imports: [String]?, _ batches: TransactionBatches, _ clause: Clause
    ) throws(GraphError) {
        let offset = clause.offset
        guard isOutermost else {
            throw fail("CALL { … } IN TRANSACTIONS cannot stand inside another subquery, or in a UNION", at: offset)
        }
        if context.isWrite {
            throw fail("CALL { … } IN TRANSACTIONS cannot follow a clause that writes", at: offset)
        }
        for expression in batches.expressions where !expression.variables.isEmpty {
            throw fail("a number or a parameter is expected, not a variable", at: expression.offset)
        }
        (context.commitsParts, context.needsCommits) = (true, true)
        let rowCount = try batches.rowCount.map { expression throws(GraphError) in try compile(expression) }
        let seconds = try batches.retries?.seconds.map { expression throws(GraphError) in try compile(expression) }
        let (inner, outputs) = addColumns(of: try planInside(body, imports, offset), isOptional: clause.isOptional)
        if context.isWrite { context.partsWrite = true }
        context.isWrite = false
        let status = try batches.status.map { name throws(GraphError) in try declare(name, .any, at: batches.offset) }
        steps.append(
            .inTransactions(
                .init(
                    steps: [inner], outputs: outputs, rowCount: rowCount, onError: batches.onError,
                    retries: batches.retries != nil, retrySeconds: seconds, status: status)))
    }

    /// Plans the first clauses if they commit their changes themselves although they do not say IN TRANSACTIONS, and returns their
    /// number. These are a procedure that commits batches, and updates behind clauses that have committed.
    func planCommitting(_ clauses: ArraySlice<Clause>) throws(GraphError) -> Int? {
        guard !context.isWrite, let first = clauses.first, context.writes(first), !first.commitsParts else {
            return nil
        }
        var count = 1
        if case .call(let call) = first.kind, context.commitsBatches(first),
            clauses.allSatisfy({ !context.writes($0) || context.commitsBatches($0) })
        {
            context.commitsParts = true
            // In an open transaction, earlier clauses would see what the batches write.
            if !steps.isEmpty { steps.append(.eager) }
            try self.call(call)
        } else if context.commitsParts {
            let (updates, inner) = (
                Array(clauses.prefix { context.writes($0) && !$0.commitsParts }), Planner(context, scope: visibleScope)
            )
            try inner.plan(updates)
            inner.standAlone(inner.scope.visible.filter { scope.find($0.name) == nil }.map { ($0.name, $0.slot) })
            let ((step, outputs), all) = (
                addColumns(of: inner), try compile(Expression(.literal(.integer(.max)), at: first.offset))
            )
            steps.append(
                .inTransactions(
                    .init(
                        steps: [step], outputs: outputs, rowCount: all, onError: .fail, retries: false,
                        retrySeconds: nil, status: nil)))
            count = updates.count
        } else {
            return nil
        }
        try context.countClause(at: first.offset)
        steps.append(.eager)
        (context.isWrite, context.partsWrite) = (false, true)
        return count
    }

    /// Plans the inside of a subquery.
    private func planInside(_ body: QueryBody, _ imports: [String]?, _ offset: Int) throws(GraphError) -> Planner {
        var inside = Scope()
        if let imports {
            for name in imports where name != "*" {
                inside.add(try compiler().variable(name, offset))
            }
            if imports == ["*"] { inside = visibleScope }
        }
        let inner = Planner(context, scope: inside, imports: inside)
        if imports == nil {
            try inner.planImporting(body, from: visibleScope)
        } else {
            try inner.plan(body)
            inner.optimize(.subquery)
        }
        return inner
    }

    /// Adds the columns of a subquery to the scope, and returns the step that fills them.
    private func addColumns(of inner: Planner, isOptional: Bool = false) -> (step: Step, outputs: [Slot]) {
        // A returned variable that was imported still has its outer slot. So every column gets a new slot.
        let outputs = inner.columns.map { context.slot($0.slot.holding) }
        for (column, slot) in zip(inner.columns, outputs) { add(column.name, in: slot) }
        let step = Step.union([.init(steps: inner.steps, columns: inner.columns.map(\.slot))], outputs: outputs)
        return (
            isOptional && !outputs.isEmpty ? .optional([step], nulls: outputs, row: context.slot(.node)) : step, outputs
        )
    }

    private func add(_ name: String, in slot: Slot) {
        scope.add(Variable(name: name, slot: slot, type: VariableType(slot.holding)))
    }

    private var visibleScope: Scope {
        var result = Scope()
        for variable in scope.visible { result.add(variable) }
        return result
    }

    /// Plans the branches of a subquery. A branch that begins with WITH imports the variables named there.
    private func planImporting(_ body: QueryBody, from around: Scope) throws(GraphError) {
        var branches: [Planner] = []
        for clauses in body.branches {
            var scope = Scope()
            if case .with(let projection) = clauses[0].kind, projection.reads(around) {
                let isPlain =
                    projection.items.allSatisfy(\.passesOn) && projection.order.isEmpty
                    && projection.skip == nil && projection.limit == nil && !projection.isDistinct
                guard isPlain else {
                    throw fail(
                        "the WITH that begins a subquery only lists the variables it imports", at: clauses[0].offset)
                }
                scope = around
            }
            let planner = Planner(context, scope: scope)
            try planner.plan(clauses)
            branches.append(planner)
        }
        try adopt(branches, body)
    }

    // MARK: FOREACH

    func forEach(_ variable: String, _ list: Expression, _ clauses: [Clause]) throws(GraphError) {
        let list = try compile(list)
        let inner = Planner(context, scope: scope)
        let element = context.slot(.value)
        inner.scope.add(Variable(name: variable, slot: element, type: .any))
        for clause in clauses {
            if context.dialect == .cypher18, case .create(let parts) = clause.kind,
                let named = parts.first(where: { $0.pathVariable != nil })
            {
                throw fail("a path cannot be named inside FOREACH", at: named.offset)
            }
        }
        try inner.plan(clauses)
        // Inside FOREACH no step collects all rows first: each element sees the changes of the one before.
        let steps = inner.steps.filter { if case .eager = $0 { false } else { true } }
        self.steps.append(.forEach(list, element: element, steps))
    }
}

extension Projection {
    fileprivate func reads(_ scope: Scope) -> Bool {
        includesAll
            || (items.map(\.expression) + order.map(\.expression)).contains {
                $0.variables.contains { scope.find($0) != nil }
            }
    }
}
