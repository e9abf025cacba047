internal import Cypher
internal import GraphModel

extension Planner {
    private struct Item {
        let expression: Expression
        let name: String
        let offset: Int

    }

    /// Plans WITH or RETURN. It computes the items, makes them the new scope, and returns them as columns.
    ///
    /// The WHERE after a WITH sees the new variables. If rows are not grouped, it sees the earlier ones too.
    func project(
        _ projection: Projection, _ offset: Int, _ filter: Expression?, _ later: ArraySlice<Clause>,
        isReturn: Bool = false
    ) throws(GraphError) -> [(name: String, slot: Slot)] {
        let items = try self.items(of: projection, offset, isReturn: isReturn)
        let aggregates = items.contains { $0.expression.containsAggregate }
        let (outer, kept) = (scope, keptImports(behind: projection, later))
        let isTop = !projection.order.isEmpty && projection.limit != nil
        let keepsParts =
            context.allows(.scalarReplacement) && !context.isWrite && !projection.isDistinct && (!isReturn || isTop)
        let columns =
            aggregates
            ? try aggregate(items, projection.order.map(\.expression), keeping: kept)
            : try compute(items, keepsParts: keepsParts, isTop: isTop)
        var inner = Scope()
        for variable in kept + columns.variables { inner.add(variable) }
        if projection.isDistinct { steps.append(.distinct(columns.variables.map(\.slot))) }
        // After grouping or DISTINCT only the items are left. Otherwise ORDER BY can still use the earlier variables.
        scope = inner
        if !aggregates && !projection.isDistinct {
            scope = outer
            for column in columns.variables { scope.add(column) }
        }
        let computed = columns.substitutions + zip(items, columns.variables).map { ($0.expression, $1.slot) }
        try order(projection, computed)
        for condition in filter?.conjuncts ?? [] {
            try refuseAggregates(in: condition)
            var compiler = compiler()
            compiler.substitutions = computed.filter { !$0.expression.isVariable }
            steps.append(.filter(try compiler.compilePredicate(condition), isLenient: false))
        }
        scope = inner
        return columns.variables.map { ($0.name, $0.slot) }
    }

    /// The columns of a projection, with those of `*`.
    private func items(of projection: Projection, _ offset: Int, isReturn: Bool) throws(GraphError) -> [Item] {
        var items: [Item] = []
        if projection.includesAll {
            // A subquery does not return what it has imported.
            let own = scope.visible.filter { !isReturn || !isImported($0.name) }
            let visible = own.isEmpty && projection.items.isEmpty ? scope.visible : own
            guard !visible.isEmpty || !projection.items.isEmpty || !isReturn else {
                throw fail("RETURN * needs at least one variable in scope", at: offset)
            }
            let replaced = Set(projection.items.map { CodeUnitKey(context.symbols.name(of: $0.name)) })
            let named = visible.filter { !SymbolTable.isGenerated($0.name) }
            items = named.filter { !context.symbols.name(of: $0.name).hasPrefix(ProcedureCall.hitPrefix) }.filter {
                context.dialect == .cypher18 || !replaced.contains(CodeUnitKey(context.symbols.name(of: $0.name)))
            }.map {
                Item(expression: Expression(.variable($0.name), at: offset), name: $0.name, offset: offset)
            }
        }
        for item in projection.items {
            items.append(Item(expression: item.expression, name: item.name, offset: item.expression.offset))
        }
        return items
    }

    private typealias Projected = (variables: [Variable], substitutions: [(expression: Expression, slot: Slot)])

    /// - Parameters:
    ///   - keepsParts: whether lists and maps get ``Variable/parts``.
    ///   - isTop: whether a sort with a limit follows. Few lists and maps are made then, so a part may be calculated twice.
    private func compute(_ items: [Item], keepsParts: Bool, isTop: Bool) throws(GraphError) -> Projected {
        var variables: [Variable] = []
        var computed: [(expression: Compiled, slot: Slot)] = []
        for item in items {
            if case .variable(let name) = item.expression.kind {
                let known = try compiler().variable(name, item.offset)
                variables.append(
                    Variable(
                        name: item.name, slot: known.slot, type: known.type, types: known.types, size: known.size,
                        entities: known.entities, columns: known.columns, parts: keepsParts ? known.parts : nil))
                continue
            }
            let slot = context.slot(.value)
            let compiled = try compile(item.expression)
            computed.append((compiled, slot))
            let parts = (keepsParts ? compiled.composite : nil).map {
                PartSlots($0, context, calculates: isTop, adding: &computed)
            }
            variables.append(
                Variable(
                    name: item.name, slot: slot, type: .any, types: inference.types(of: item.expression),
                    entities: scope.entities(in: item.expression), parts: parts))
        }
        if !computed.isEmpty { steps.append(.project(computed)) }
        return (variables, [])
    }

    /// The key of a group is computed again when its row spills. So a random one is drawn beforehand, in a step of its own.
    private func repeatable(_ key: Compiled) -> Compiled {
        guard key.isRandom else { return key }
        let drawn = context.slot(VariableType.any.holding)
        steps.append(.project([(key, drawn)]))
        return .reading(drawn)
    }

    /// Plans items with aggregates. Items without one are the keys of the groups. Expressions with aggregates are
    /// computed after the grouping.
    private func aggregate(_ items: [Item], _ order: [Expression], keeping imports: [Variable]) throws(GraphError)
        -> Projected
    {
        var keys: [(expression: Compiled, slot: Slot)] = []
        var aggregates: [Step.Aggregate] = []
        var substitutions: [(expression: Expression, slot: Slot)] = []
        var variables: [Variable?] = []
        for item in items {
            guard !item.expression.containsAggregate else {
                variables.append(nil)
                continue
            }
            var type = VariableType.any
            if case .variable(let name) = item.expression.kind {
                type = try compiler().variable(name, item.offset).type
            }
            let slot = context.slot(type.holding)
            keys.append((repeatable(try compile(item.expression)), slot))
            substitutions.append((item.expression, slot))
            variables.append(
                Variable(name: item.name, slot: slot, type: type, entities: scope.entities(in: item.expression)))
        }
        // In openCypher before version 25, ORDER BY can only use aggregates that are in an item too.
        let sortsByAnyAggregate = context.dialect == .cypher18 || context.query.isCypher25
        for expression in items.map(\.expression) + (sortsByAnyAggregate ? order : []) {
            try collectAggregates(expression, &aggregates, &substitutions)
        }
        steps.append(.aggregate(keys: keys, aggregates: aggregates))
        for key in keys { context.estimator.derive(key.slot, from: key.expression) }
        for aggregate in aggregates { context.estimator.derive(aggregate.slot, from: aggregate.argument) }
        context.loadedRow = [:]
        if !imports.isEmpty {
            try nestAggregation(keys.map(\.slot) + aggregates.map(\.slot), at: items[0].offset)
            substitutions += imports.map { (Expression(.variable($0.name), at: 0), $0.slot) }
        } else if context.allows(.collectFusion) {
            noteCollectedLists(aggregates, keys, substitutions)
        }
        let sizes = context.allows(.collectFusion) ? addSizes(of: aggregates, &substitutions) : [:]
        var computed: [(expression: Compiled, slot: Slot)] = []
        for (index, item) in items.enumerated() where variables[index] == nil {
            let entities = scope.entities(in: item.expression)
            if let slot = substitutions.first(where: { $0.expression.isSame(as: item.expression) })?.slot {
                variables[index] = Variable(
                    name: item.name, slot: slot, type: .any, size: sizes[slot], entities: entities)
                continue
            }
            var compiler = compiler()
            // Beside an aggregate a key can only be used if it is simple: a.x + count(*) is clear, a.x + b.x + count(*)
            // is not.
            compiler.substitutions = substitutions.filter { $0.expression.containsAggregate || $0.expression.isSimple }
            compiler.unboundMessage = { "`\($0)` stands beside an aggregate: make it an item of its own to group by" }
            let slot = context.slot(.value)
            computed.append((try compiler.compile(item.expression), slot))
            variables[index] = Variable(name: item.name, slot: slot, type: .any, entities: entities)
        }
        if !computed.isEmpty { steps.append(.project(computed)) }
        return (variables.compactMap { $0 }, substitutions)
    }

    /// Gives the size of each collected list a slot of its own, and returns these by the slots of the lists.
    private func addSizes(
        of aggregates: [Step.Aggregate], _ substitutions: inout [(expression: Expression, slot: Slot)]
    ) -> [Slot: Slot] {
        let lists = Set(aggregates.filter { $0.function == .collect }.map(\.slot))
        var sizes: [Slot: Slot] = [:]
        var items: [(expression: Compiled, slot: Slot)] = []
        for (call, list) in substitutions where lists.contains(list) {
            let slot = context.slot(.value)
            sizes[list] = slot
            items.append((.size(ofCollected: list), slot))
            substitutions.append((Expression(.function("size", distinct: false, [call]), at: call.offset), slot))
        }
        if !items.isEmpty { steps.append(.project(items)) }
        return sizes
    }

    /// Whether an aggregate gives what `count(*)` gives.
    private func countsRows(_ aggregate: Expression) -> Bool {
        guard case .function(let name, false, let arguments) = aggregate.kind, arguments.count == 1
        else { return false }
        switch (name, arguments[0].kind) {
        case ("sum", .literal(.integer(1))): return true
        case ("count", .literal(let value)): return !value.isNull
        case ("count", .variable(let name)): return scope.find(name)?.path != nil
        default: return false
        }
    }

    private func collectAggregates(
        _ expression: Expression, _ aggregates: inout [Step.Aggregate],
        _ substitutions: inout [(expression: Expression, slot: Slot)]
    ) throws(GraphError) {
        guard expression.isAggregate else {
            try refuseAggregatesInside(expression)
            for child in expression.children { try collectAggregates(child, &aggregates, &substitutions) }
            return
        }
        if substitutions.contains(where: { $0.expression.isSame(as: expression) }) { return }
        let slot = context.slot(.value)
        var argument: Compiled?
        var argumentSlot: Slot?
        var function = Step.Aggregate.Function.count
        var isDistinct = false
        var parameter: Compiled?
        if case .function(let name, let distinct, let arguments) = expression.kind,
            !(countsRows(expression) && context.applies(.countNormalisation))
        {
            let count = name.hasPrefix("percentile") ? 2 : 1
            guard let known = Step.Aggregate.Function(rawValue: name), arguments.count == count else {
                throw compiler().wrongCount(name, "\(count)", arguments.count, expression.offset)
            }
            if count == 2 { parameter = try compile(arguments[1]) }
            if let random = arguments[0].first(where: \.isBuiltInRandom) {
                throw fail("what is aggregated cannot be random: pass it through WITH", at: random.offset)
            }
            function = known
            isDistinct = distinct
            var compiler = compiler()
            argument = try compiler.compile(arguments[0])
            if case .variable(let variable) = arguments[0].kind { argumentSlot = scope.find(variable)?.slot }
        }
        aggregates.append(
            Step.Aggregate(
                function: function, argument: argument, argumentSlot: argumentSlot, isDistinct: isDistinct,
                parameter: parameter, slot: slot,
                text: expression.text))
        substitutions.append((expression, slot))
    }

    /// Throws for an aggregate in a part of a comprehension that is computed for each element. Its list may have
    /// aggregates.
    private func refuseAggregatesInside(_ expression: Expression) throws(GraphError) {
        let inside: [Expression?]
        switch expression.kind {
        // One that lowering has made is no loop of the statement.
        case .listComprehension(let variable, _, _, _) where SymbolTable.isGenerated(variable): return
        case .listComprehension(_, _, let predicate, let result): inside = [predicate, result]
        case .quantifier(_, _, _, let predicate): inside = [predicate]
        case .reduce(_, _, _, _, let result): inside = [result]
        case .patternComprehension(_, let predicate, let result): inside = [predicate, result]
        default: return
        }
        for part in inside {
            if let aggregate = part?.first(where: \.isAggregate) { throw compiler().misplacedAggregate(aggregate) }
        }
    }

    // MARK: ORDER BY, SKIP, LIMIT

    private func order(
        _ projection: Projection, _ substitutions: [(expression: Expression, slot: Slot)]
    ) throws(GraphError) {
        let skip = try rowCount(projection.skip)
        let limit = try rowCount(projection.limit)
        if !projection.order.isEmpty {
            var keys: [Step.SortKey] = []
            var computed: [(expression: Compiled, slot: Slot)] = []
            for item in projection.order {
                let (expression, isDescending) = (item.expression, item.isDescending)
                var compiler = compiler()

                if case .variable(let name) = expression.kind, scope.find(name) != nil {
                } else {
                    compiler.substitutions = try clear(substitutions, in: expression)
                }
                if context.dialect == .cypher18, case .variable(let name) = expression.kind,
                    let type = scope.find(name)?.type, type != .any
                {
                    throw fail(
                        "cannot sort by `\(name)`, which is \(type.text): sort by its properties", at: expression.offset
                    )
                }
                let compiled = try compiler.compile(expression)
                if compiled.slots.count == 1, let slot = compiled.slots.first,
                    compiler.substitution(expression) != nil || expression.isVariable
                        || compiler.knownPart(expression) == slot
                {
                    keys.append(Step.SortKey(slot: slot, isDescending: isDescending, text: compiled.text))
                    continue
                }
                let slot = context.slot(.value)
                computed.append((compiled, slot))
                keys.append(Step.SortKey(slot: slot, isDescending: isDescending, text: compiled.text))
            }
            if !computed.isEmpty { steps.append(.project(computed)) }
            steps.append(.sort(keys, skip: limit == nil ? nil : skip, limit: limit))
        }
        if let skip, projection.order.isEmpty || limit == nil { steps.append(.skip(skip)) }
        if let limit { steps.append(.limit(limit)) }
    }

    /// The items that an expression of ORDER BY may use. In openCypher, beside an aggregate these are only variables,
    /// properties and items with aggregates. An item `a.x + b.x` does not make `a.x + b.x + count(*)` clear.
    private func clear(
        _ substitutions: [(expression: Expression, slot: Slot)], in expression: Expression
    ) throws(GraphError) -> [(expression: Expression, slot: Slot)] {
        guard context.dialect == .cypher9, expression.containsAggregate else { return substitutions }
        func isClear(_ item: Expression) -> Bool {
            item.containsAggregate || item.isSimple || item.variables.isEmpty
        }
        for item in substitutions.map(\.expression) where !isClear(item) {
            guard let found = expression.first(where: { $0.isSame(as: item) }) else { continue }
            throw fail(
                "`\(found.text)` beside an aggregate is ambiguous: give it an alias in RETURN or WITH, and sort by that",
                at: found.offset)
        }
        return substitutions.filter { isClear($0.expression) }
    }

    /// The number after SKIP or LIMIT. It cannot depend on a row.
    private func rowCount(_ expression: Expression?) throws(GraphError) -> Compiled? {
        guard let expression else { return nil }
        var compiler = ExpressionCompiler(context, Scope())

        let isWrong: Bool =
            switch expression.kind {
            case .literal(.integer(let number)): number < 0
            case .literal, .negate, .list, .map: true
            default: false
            }
        if isWrong { throw fail("SKIP and LIMIT take a whole number that is not negative", at: expression.offset) }
        return try compiler.compile(expression)
    }
}

extension Expression {

    /// Whether it is a variable, or a property of one.
    fileprivate var isSimple: Bool {
        switch kind {
        case .variable: true
        case .property(let entity, _, _): entity.isVariable
        default: false
        }
    }
}
