internal import ProcedureAPI
internal import Cypher
internal import GraphModel

/// Resolves the names of a statement, and reports those that are undefined or declared twice.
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

    init(_ context: PlanContext, names: Names = [:], imports: Names = [:]) {
        (self.context, self.names, self.imports) = (context, names, imports)
    }

    /// Binds a statement or subquery, and returns the symbols of its columns.
    ///
    /// - Parameter importable: what a branch sees if it begins with WITH.
    static func bind(_ body: QueryBody, _ context: PlanContext, imports: Names = [:], importable: Names? = nil)
        throws(GraphError) -> (body: QueryBody, columns: [String])
    {
        var (branches, columns) = ([[Clause]](), [String]())
        for clauses in body.branches {
            let visible = if case .with? = clauses.first?.kind { importable ?? imports } else { imports }
            let bound = try Binder(context, names: visible, imports: imports).bind(clauses)
            if branches.isEmpty { columns = bound.columns }
            branches.append(bound.clauses)
        }
        // Subqueries are compared by their texts, and equal texts may now mean different variables.
        return (body.with(branches, text: "\(body.offset)"), columns)
    }

    private func bind(_ clauses: [Clause]) throws(GraphError) -> (clauses: [Clause], columns: [String]) {
        var (bound, columns) = ([Clause](), [String]())
        // Binds the WHERE of a WITH.
        var afterProjection: ExpressionBinder?
        for clause in clauses {
            try context.checkProgress(at: clause.offset)
            let kind: Clause.Kind
            switch (clause.kind, afterProjection.take()) {
            case (.filter(let condition), let binder?): kind = .filter(try binder.bind(condition))
            case (.with(let projection), _), (.return(let projection), _):
                let isReturn = if case .return = clause.kind { true } else { false }
                let result = try BoundProjection(projection, isReturn: isReturn, expressions, imports: imports)
                kind = isReturn ? .return(result.projection) : .with(result.projection)
                if isReturn { columns = Array(result.columns.values) }
                (names, afterProjection) = (imports.merging(result.columns) { $1 }, result.binder)
            case (.call(let call), _):
                kind = .call(try call.mapping(names: declare, bind))
                let fields = try declareFields(of: call)
                if call.yields == nil { columns = fields }
            default: kind = try bind(clause)
            }
            bound.append(Clause(kind: kind, offset: clause.offset, isOptional: clause.isOptional))
        }
        return (bound, columns)
    }

    private func bind(_ clause: Clause) throws(GraphError) -> Clause.Kind {
        switch clause.kind {
        case .start(let items): return .start(try items.map(bind))
        case .match(let parts, let isOptional): return .match(try bind(parts), optional: isOptional)
        case .filter(let condition): return .filter(try bind(condition))
        case .unwind(let list, let name): return .unwind(try bind(list), variable: try declare(name, at: clause.offset))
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
            if let name = batches.status { batches.status = try declare(name, at: batches.offset) }
            return .inTransactions(bound.body, imports: bound.imports, batches)
        case .with, .return, .call: preconditionFailure("these clauses have columns, and the caller binds them")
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
        return try item.mapping(names: declare, bind)
    }

    /// A pattern declares the names that are not in scope. The planner checks that the others have the right kind.
    func bind(_ parts: [PatternPart]) throws(GraphError) -> [PatternPart] {
        for name in parts.flatMap(\.writtenNames) where names[CodeUnitKey(name)] == nil {
            let symbol = try declare(name, at: 0)
            context.symbols.patternElements.insert(symbol)
        }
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

extension PatternPart {
    fileprivate var writtenNames: [String] {
        nodes.compactMap(\.variable)
            + relationships.flatMap { own in own.variable.map { [$0] } ?? own.repeated?.writtenNames ?? [] }
            + (pathVariable.map { [$0] } ?? [])
    }
}
