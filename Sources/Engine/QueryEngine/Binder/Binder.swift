internal import ProcedureAPI
internal import Cypher
internal import GraphModel

/// Resolves the names of a statement, and reports those that are undefined or declared twice, and operands of a wrong type.
///
/// It replaces each name by the symbol of its variable (alpha renaming). Later stages need no rules for shadowing: equal
/// symbols are the same variable, wherever an expression is moved. Each list of clauses has a binder of its own.
final class Binder {
    /// The symbols of the variables in scope, by their names.
    typealias Names = [CodeUnitKey: String]

    let context: PlanContext
    private(set) var names: Names
    /// The outer variables of a subquery. They stay in scope to its end.
    private let imports: Names
    /// In a branch of WHEN, or of a UNION beside NEXT: the imports of the query that this is a part of.
    private let importsOfWhole: Names?

    init(_ context: PlanContext, names: Names = [:], imports: Names = [:], importsOfWhole: Names? = nil) {
        self.context = context
        self.names = names
        self.imports = imports
        self.importsOfWhole = importsOfWhole
    }

    /// Binds a statement or subquery, and returns the symbols of its columns.
    ///
    /// - Parameter importable: what a branch sees if it begins with WITH.
    static func bind(_ body: QueryBody, _ context: PlanContext, imports: Names = [:], importable: Names? = nil)
        throws(GraphError) -> (body: QueryBody, columns: [String])
    {
        try bindBranches(of: body) { clauses in
            let visible =
                if case .with? = clauses.first?.kind, clauses[0].isPlain { importable ?? imports } else { imports }
            return Binder(context, names: visible, imports: imports)
        }
    }

    /// The columns are those of the first branch.
    private static func bindBranches(of body: QueryBody, by makeBinder: ([Clause]) -> Binder) throws(GraphError) -> (
        body: QueryBody, columns: [String]
    ) {
        var branches: [[Clause]] = []
        var columns: [String] = []
        for clauses in body.branches {
            let bound = try makeBinder(clauses).bind(clauses)
            if branches.isEmpty { columns = bound.columns }
            branches.append(bound.clauses)
        }
        // Subqueries are compared by their texts, and equal texts may now mean different variables.
        return (body.with(branches, text: "\(body.offset)"), columns)
    }

    private func bind(_ clauses: [Clause]) throws(GraphError) -> (clauses: [Clause], columns: [String]) {
        var bound: [Clause] = []
        // Those of the last RETURN, unless NEXT has taken them.
        var columns: [String] = []
        // Binds the WHERE of a WITH.
        var afterProjection: ExpressionBinder?
        for (index, clause) in clauses.enumerated() {
            try context.checkProgress(at: clause.offset)
            if !clause.isPlain { context.needsLowering = true }
            let whereBinder = afterProjection.take()
            let kind: Clause.Kind
            var form = clause.form
            switch (clause.form, clause.kind) {
            case (.filter, .filter(let condition)):
                kind = .filter(try expressions.bind(condition: condition, "FILTER takes a condition"))
            case (_, .filter(let condition)):
                let condition = try (whereBinder ?? expressions).bind(condition: condition)
                kind = .filter(
                    whereBinder == nil ? condition : try lift(aggregatesOf: condition, into: &bound[index - 1]))
            case (.let, .with(let definitions)): kind = .with(try bind(definitions: definitions))
            case (.next, _):
                kind = clause.kind
                enterScope(of: exchange(&columns, with: []))
            case (_, .with(let projection)):
                let result = try project(projection)
                kind = .with(result.projection)
                afterProjection = result.binder
            case (_, .return(let projection)):
                // Only NEXT can follow a RETURN, which is a WITH then.
                let isLast = index == clauses.count - 1
                let result = isLast ? try bind(returned: projection, at: clause.offset) : try project(projection)
                kind = .return(result.projection)
                columns = Array(result.columns.values)
            case (.union, .subquery(let body, _)):
                // Lowering needs to know the columns of the rows that go in.
                let inputs = names.filter { imports[$0.key] == nil }.values.sorted()
                let result = try bind(parts: body, importing: imports)
                kind = .subquery(result.body, imports: inputs)
                columns = result.columns
            case (.conditional(let conditions), .subquery(let body, let all)):
                form = .conditional(try conditions.map(bindWhen))
                let result = try bind(parts: body, importing: names)
                kind = .subquery(result.body, imports: all)
                columns = result.columns
            case (_, .call(let call)):
                kind = .call(try call.mapping(names: declare, bind))
                let fields = try declareFields(of: call)
                if call.yields == nil, index == clauses.count - 1 { columns = fields }
            default: kind = try bind(clause)
            }
            bound.append(Clause(kind: kind, offset: clause.offset, isOptional: clause.isOptional, form: form))
        }
        return (bound, columns)
    }

    // MARK: Projections

    /// Leaves only these variables and the imports in scope.
    private func enterScope(of symbols: [String]) {
        names = imports
        for symbol in symbols { names[CodeUnitKey(context.symbols.name(of: symbol))] = symbol }
    }

    private func project(_ projection: Projection) throws(GraphError) -> BoundProjection {
        let result = try BoundProjection(projection, isReturn: false, expressions, imports: imports)
        names = imports.merging(result.columns) { $1 }
        return result
    }

    private func bind(returned written: Projection, at offset: Int) throws(GraphError) -> BoundProjection {
        var projection = written
        if context.dialect == .cypher9, !written.keepsYieldOrder {
            if context.options.answersAsNeo4j { projection = written.namingVariablesInParentheses }
            projection = projection.expandingStar(names, without: importsOfWhole ?? imports, at: offset)
        }
        // A column of several branches is a variable of its own, even if the first branch only passes it on.
        return try BoundProjection(
            projection, isReturn: true, expressions, imports: imports, renames: importsOfWhole != nil)
    }

    private func bind(definitions: Projection) throws(GraphError) -> Projection {
        var bound: [(name: String, value: Expression)] = []
        for item in definitions.items {
            try refuseAggregate(in: item.expression)
            let result = try project(Projection([(item.name, item.expression)], includesAll: true))
            bound += result.projection.items.map { ($0.name, $0.expression) }
        }
        return Projection(bound, includesAll: true)
    }

    /// Makes each aggregate in the WHERE of a grouping WITH a further column of it, and returns the condition on those columns.
    ///
    /// Before Cypher 25 the WITH must have the aggregate itself. Any other stays, and the planner refuses it.
    private func lift(aggregatesOf condition: Expression, into clause: inout Clause) throws(GraphError) -> Expression {
        guard context.dialect == .cypher9, condition.containsAggregate, case .with(let projection) = clause.kind,
            projection.aggregates
        else { return condition }
        var columns: [(name: String, value: Expression)] = []
        func lifted(_ part: Expression) throws(GraphError) -> Expression {
            guard part.isAggregate else { return try part.mappingChildren(lifted) }
            let isProjected = projection.items.contains { $0.expression.first(where: part.isSame) != nil }
            guard isProjected || context.query.isCypher25 else { return part }
            let symbol = context.symbols.generateSymbol("aggregate")
            columns.append((symbol, part))
            return Expression(.variable(symbol), at: part.offset)
        }
        let result = try lifted(condition)
        let widened = Projection(
            isDistinct: projection.isDistinct, includesAll: projection.includesAll,
            items: projection.items + Projection(columns).items, order: projection.order, skip: projection.skip,
            limit: projection.limit)
        clause = Clause(kind: .with(widened), offset: clause.offset, form: clause.form)
        return result
    }

    private func refuseAggregate(in expression: Expression) throws(GraphError) {
        guard let aggregate = expression.first(where: \.isAggregate) else { return }
        throw context.fail("an aggregate stands only in WITH and RETURN", at: aggregate.offset)
    }

    // MARK: WHEN, and UNION beside NEXT

    private func bindWhen(_ condition: Expression) throws(GraphError) -> Expression {
        try refuseAggregate(in: condition)
        return try expressions.bind(condition: condition, "WHEN takes a condition")
    }

    /// Binds branches that begin with all variables in scope.
    private func bind(parts body: QueryBody, importing kept: Names) throws(GraphError) -> (
        body: QueryBody, columns: [String]
    ) {
        let bound = try Self.bindBranches(of: body) { _ in
            Binder(context, names: names, imports: kept, importsOfWhole: importsOfWhole ?? imports)
        }
        forgetTypes(of: bound.columns, returnedBy: bound.body)
        return bound
    }

    /// Other branches may return values of other types than the first.
    private func forgetTypes(of columns: [String], returnedBy body: QueryBody) {
        guard body.branches.count > 1 else { return }
        for symbol in columns { context.symbols[typesOf: symbol] = .any }
    }

    // MARK: Other clauses

    private func bind(_ clause: Clause) throws(GraphError) -> Clause.Kind {
        switch clause.kind {
        case .start(let items): return .start(try items.map(bind))
        case .match(let parts, let isOptional): return .match(try bind(parts), optional: isOptional)
        case .unwind(let list, let name):
            let list = try bind(list)
            let symbol = try declare(name, at: clause.offset)
            context.symbols[typesOf: symbol] = VariableTypes(values: context.inference.elementTypes(of: list))
            return .unwind(list, variable: symbol)
        case .create(let parts): return .create(try bind(parts))
        case .createUnique(let parts): return .createUnique(try bind(parts))
        case .merge(let part, let onCreate, let onMatch):
            return .merge(try bind([part])[0], onCreate: try onCreate.map(bind), onMatch: try onMatch.map(bind))
        case .set(let items): return .set(try items.map(bind))
        case .remove(let items): return .remove(try items.map(bind))
        case .delete(let targets, let detach): return .delete(try targets.map(bind), detach: detach)
        case .forEach(let name, let list, let clauses):
            let (inner, symbol) = (Binder(context, names: names), context.symbols.makeSymbol(for: name))
            inner.names[CodeUnitKey(name)] = symbol
            return .forEach(variable: symbol, list: try bind(list), try inner.bind(clauses).clauses)
        case .subquery(let body, let imports):
            let bound = try bind(subquery: body, imports, at: clause.offset)
            return .subquery(bound.body, imports: bound.imports)
        case .inTransactions(let body, let imports, var batches):
            let bound = try bind(subquery: body, imports, at: clause.offset)
            let constants = ExpressionBinder(
                context: context, names: [:], undefinedMessage: "a number or a parameter is expected, not a variable")
            batches = try batches.mapping(constants.bind)
            if let name = batches.status { batches.status = try declare(name, at: batches.offset) }
            return .inTransactions(bound.body, imports: bound.imports, batches)
        case .filter, .with, .return, .call: preconditionFailure("the caller binds these clauses")
        }
    }

    private var expressions: ExpressionBinder { ExpressionBinder(context: context, names: names) }

    private func bind(_ expression: Expression) throws(GraphError) -> Expression { try expressions.bind(expression) }

    private func bind(_ item: SetItem) throws(GraphError) -> SetItem {
        try item.mapping(names: expressions.resolve, bind)
    }

    private func bind(_ item: StartItem) throws(GraphError) -> StartItem {
        guard names[CodeUnitKey(item.variable)] == nil else {
            throw context.fail("`\(item.variable)` is declared already", at: item.offset)
        }
        let bound = try item.mapping(names: declare, bind)
        context.symbols[typesOf: bound.variable] = VariableTypes(item.isNode ? .node : .relationship)
        return bound
    }

    /// A pattern declares the names that are not in scope. The planner checks that the others have the right kind.
    func bind(_ parts: [PatternPart]) throws(GraphError) -> [PatternPart] {
        var declared: [(symbol: String, variable: PatternVariable)] = []
        for variable in parts.flatMap(\.variables) where names[CodeUnitKey(variable.name)] == nil {
            let symbol = try declare(variable.name, at: 0)
            context.symbols.patternElements.insert(symbol)
            context.symbols[typesOf: symbol] = variable.inside
            declared.append((symbol, variable))
        }
        defer { for (symbol, variable) in declared { context.symbols[typesOf: symbol] = variable.outside } }
        for node in parts.flatMap(\.nodes) where !context.symbols.propertyValues.isEmpty {
            guard let symbol = node.variable.flatMap({ names[CodeUnitKey($0)] }),
                context.symbols.propertyValues.contains(symbol)
            else { continue }
            throw context.fail(
                "Type mismatch: `\(symbol)` is the value of a property, it cannot be a node", at: node.offset)
        }
        return try parts.map(expressions.bind)
    }

    private func bind(subquery body: QueryBody, _ listed: [String]?, at offset: Int) throws(GraphError) -> (
        body: QueryBody, imports: [String]?
    ) {
        var imported = listed == ["*"] ? names : [:]
        for name in listed ?? [] where name != "*" {
            imported[CodeUnitKey(name)] = try expressions.resolve(name, at: offset)
        }
        let bound = try Self.bind(body, context, imports: imported, importable: listed == nil ? names : nil)
        for symbol in bound.columns.sorted() {
            guard names.updateValue(symbol, forKey: CodeUnitKey(context.symbols.name(of: symbol))) == nil else {
                throw context.fail("Variable `\(symbol)` already declared in outer scope", at: offset)
            }
        }
        forgetTypes(of: bound.columns, returnedBy: bound.body)
        return (bound.body, listed?.map { imported[CodeUnitKey($0)] ?? $0 })
    }

    /// A call that lists no fields after YIELD declares those of its procedure.
    private func declareFields(of call: ProcedureCall) throws(GraphError) -> [String] {
        guard !call.loadsCSV, call.yields?.isEmpty ?? true else { return [] }
        let fields = try context.procedure(for: call).fields(yieldingAll: call.yields != nil)
        let symbols = try fields.map { field throws(GraphError) in try declare(field.name, at: call.offset) }
        context.fieldSymbols[call.offset] = symbols
        return symbols
    }

    private func declare(_ name: String, at offset: Int) throws(GraphError) -> String {
        let symbol = context.symbols.makeSymbol(for: name)
        guard names.updateValue(symbol, forKey: CodeUnitKey(name)) == nil else {
            throw context.fail("Variable `\(name)` already declared", at: offset)
        }
        return symbol
    }
}
