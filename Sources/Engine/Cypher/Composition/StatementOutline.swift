package import GraphModel

/// What procedures need to know of a statement that they are given as a string. It comes from the syntax tree, so white
/// space, comments and the content of strings make no difference.
package struct StatementOutline {
    /// The parameters that an UNWIND goes through, whole or as a slice.
    package private(set) var unwoundParameters: Set<CodeUnitKey> = []
    /// For each parameter that WITH, RETURN or UNWIND gives a name to, as in `$id AS id`, these names.
    package private(set) var aliases: [CodeUnitKey: Set<CodeUnitKey>] = [:]
    /// Whether it may limit its rows: by LIMIT, by a parameter `$limit`, or within a procedure.
    package private(set) var mayLimitRows = false

    /// - Throws: `.syntaxError`
    package init(_ text: String) throws(GraphError) {
        if case .query(let body) = try ComposedStatement.parse(continuation: text).statement { add(body) }
    }

    /// The statements of a script, without their semicolons. Throws `.syntaxError` for a string or comment without an end.
    package static func statements(in script: String) throws(GraphError) -> [String] {
        let source = Array(script.utf8)
        let statements = try Lexer.tokens(source).split { $0.kind == .semicolon || $0.kind == .end }
        return statements.map {
            String(decoding: source[$0[$0.startIndex].start..<$0[$0.endIndex - 1].end], as: UTF8.self)
        }
    }

    private mutating func add(_ body: QueryBody) {
        for clause in body.branches.joined() { add(clause) }
    }

    private mutating func add(_ clause: Clause) {
        switch clause.kind {
        case .unwind(let list, let variable):
            if let name = Self.parameter(slicedBy: list) { unwoundParameters.insert(name) }
            add(list, alias: variable)
        case .with(let projection), .return(let projection):
            if projection.limit != nil { mayLimitRows = true }
            for item in projection.items { add(item.expression, alias: item.hasAlias ? item.name : nil) }
        case .filter(let condition): add(condition, alias: nil)
        case .forEach(_, let list, _): add(list, alias: nil)
        case .call(let call): if !call.loadsCSV { mayLimitRows = true }
        case .subquery(let body, _), .inTransactions(let body, _, _): add(body)
        case .start, .match, .create, .createUnique, .merge, .set, .remove, .delete: break
        }
    }

    private mutating func add(_ expression: Expression, alias: String?) {
        switch expression.kind {
        case .parameter(let name):
            if name.lowercased() == "limit" { mayLimitRows = true }
            if let alias { aliases[CodeUnitKey(name), default: []].insert(CodeUnitKey(alias)) }
        case .subquery(_, let body): add(body)
        default: for child in expression.children { add(child, alias: alias) }
        }
    }

    private static func parameter(slicedBy list: Expression) -> CodeUnitKey? {
        switch list.kind {
        case .parameter(let name): CodeUnitKey(name)
        case .slice(let whole, _, _): parameter(slicedBy: whole)
        default: nil
        }
    }
}
