package import GraphModel

/// A statement that the server runs for itself. Labels, types, keys and variables go straight into its syntax tree and
/// are never written as text, so no name can become Cypher.
package struct ComposedStatement: Sendable {
    /// Equal for equal statements: what their plans are cached by.
    package let key: String
    private let build: @Sendable () throws(GraphError) -> Query

    /// - Parameter names: everything beside `kind` on which the tree depends.
    private init(_ kind: String, _ names: [[String]], _ build: @escaping @Sendable () throws(GraphError) -> Query) {
        // With its length before each name, different lists cannot give the same key.
        key = kind + names.map { list in "/" + list.map { "\($0.utf8.count):\($0)" }.joined() }.joined()
        self.build = build
    }

    /// Builds the tree. That is needed only when there is no plan yet.
    package func makeQuery() throws(GraphError) -> Query { try build() }

    // MARK: Statements of users

    /// The parameter with a map from which ``written(_:declaring:)`` takes the values of its variables.
    package static let variablesParameter = "  variables"
    /// The parameter with the list of maps that ``written(_:forEachRowWith:)`` goes through.
    package static let batchParameter = "_batch"

    /// A text behind `WITH $variables.a AS a, …`.
    package static func written(_ text: String, declaring variables: [String] = []) -> Self {
        Self("written", [[text], variables]) { () throws(GraphError) in
            try parse(text, behind: declaration(of: variables, from: parameter(variablesParameter)))
        }
    }

    /// A text behind `UNWIND $_batch AS _batch WITH _batch.a AS a, …`.
    package static func written(_ text: String, forEachRowWith columns: [String]) -> Self {
        Self("batch", [[text], columns]) { () throws(GraphError) in
            let rows = clause(.unwind(parameter(batchParameter), variable: batchParameter))
            return try parse(text, behind: [rows] + declaration(of: columns, from: variable(batchParameter)))
        }
    }

    /// Parses a text that may continue a WITH: it may begin with WHERE.
    static func parse(continuation text: String) throws(GraphError) -> Query {
        do throws(GraphError) { return try Parser.parse(text, dialect: .cypher9) } catch {
            guard (try? Lexer.tokens(Array(text.utf8)))?.first?.keyword == .where else { throw error }
            return try Parser.parse("WITH * " + text, dialect: .cypher9)
        }
    }

    /// Of a UNION only the first branch gets the clauses, as in APOC. Commands such as SHOW and CREATE INDEX get none.
    private static func parse(_ text: String, behind prelude: [Clause]) throws(GraphError) -> Query {
        if prelude.isEmpty { return try Parser.parse(text, dialect: .cypher9) }
        let query = try parse(continuation: text)
        guard case .query(let body) = query.statement else { return query }
        var branches = body.branches
        if case .call(let call)? = branches[0].first?.kind, !call.command.isEmpty, !call.loadsCSV { return query }
        branches[0].insert(contentsOf: prelude, at: 0)
        let statement = Query.Statement.query(body.with(branches, text: body.text))
        return Query(
            dialect: query.dialect, mode: query.mode, statement: statement, source: query.source,
            isCypher25: query.isCypher25)
    }

    private static func declaration(of variables: [String], from map: Expression) -> [Clause] {
        variables.isEmpty ? [] : [clause(.with(Projection(variables.map { ($0, property($0, of: map)) })))]
    }

    // MARK: Statements of the server

    /// `MERGE (x:labels {key: $identity.key, …}) ON CREATE SET x += $created ON MATCH SET x += $matched RETURN x`
    package static func mergeNode(labels: [String], keys: [String]) -> Self {
        Self("mergeNode", [labels, keys]) {
            let pattern = path([node("x", labels: labels, properties: identity(keys))])
            return query(merging(pattern), shownAs: "MERGE of a node")
        }
    }

    /// The same for a relationship `x` from `$start` to `$end`.
    package static func mergeRelationship(type: String, keys: [String]) -> Self {
        Self("mergeRelationship", [[type], keys]) {
            let ends = clause(.with(Projection([("a", parameter("start")), ("b", parameter("end"))])))
            let relationship = PatternRelationship(
                variable: "x", types: [type], direction: .outgoing, isOptional: false, length: nil,
                properties: identity(keys), offset: 0)
            let pattern = path([node("a"), node("b")], [relationship])
            return query([ends] + merging(pattern), shownAs: "MERGE of a relationship")
        }
    }

    /// `MATCH (n:label) WHERE n.key = $value RETURN n`, without the condition when there is no key.
    package static func findNodes(label: String, key: String?) -> Self {
        Self("findNodes", [[label], key.map { [$0] } ?? []]) {
            var clauses = [clause(.match([path([node("n", labels: [label])])], optional: false))]
            if let key {
                let condition = Expression.Kind.compare(.equal, property(key, of: variable("n")), parameter("value"))
                clauses.append(clause(.filter(Expression(condition, at: 0))))
            }
            return query(clauses + [returning("n")], shownAs: "MATCH of the nodes with a label")
        }
    }

    /// CREATE INDEX or CREATE CONSTRAINT for nodes.
    package static func create(_ rule: SchemaCommand.Rule, name: String?, label: String, keys: [String]) -> Self {
        Self("create \(rule)", [name.map { [$0] } ?? [], [label], keys]) {
            let action = SchemaCommand.Action.create(
                name: name, rule, on: .label(label), keys: keys, ifNotExists: false)
            return query(.schema(SchemaCommand(action: action, offset: 0)), shownAs: "CREATE of an index or constraint")
        }
    }

    /// DROP INDEX or DROP CONSTRAINT.
    package static func drop(_ name: String, isConstraint: Bool) -> Self {
        Self(isConstraint ? "dropConstraint" : "dropIndex", [[name]]) {
            let action = SchemaCommand.Action.drop(name: name, ifExists: false, isConstraint: isConstraint)
            return query(.schema(SchemaCommand(action: action, offset: 0)), shownAs: "DROP of an index or constraint")
        }
    }

    private static func merging(_ pattern: PatternPart) -> [Clause] {
        func adding(_ name: String) -> [SetItem] {
            [SetItem(kind: .all(variable: "x", map: parameter(name), adds: true), offset: 0)]
        }
        return [clause(.merge(pattern, onCreate: adding("created"), onMatch: adding("matched"))), returning("x")]
    }

    private static func identity(_ keys: [String]) -> Expression {
        let entries = keys.map { Expression.Entry(key: $0, value: property($0, of: parameter("identity"))) }
        return Expression(.map(entries), at: 0)
    }

    // MARK: Parts of trees

    private static func query(_ clauses: [Clause], shownAs description: String) -> Query {
        query(.query(QueryBody(branches: [clauses], unionIsDistinct: true, offset: 0)), shownAs: description)
    }

    private static func query(_ statement: Query.Statement, shownAs description: String) -> Query {
        Query(dialect: .cypher9, mode: .run, statement: statement, source: Array(description.utf8))
    }

    private static func clause(_ kind: Clause.Kind) -> Clause { Clause(kind: kind, offset: 0) }
    private static func returning(_ name: String) -> Clause { clause(.return(Projection([(name, variable(name))]))) }
    private static func variable(_ name: String) -> Expression { Expression(.variable(name), at: 0) }
    private static func parameter(_ name: String) -> Expression { Expression(.parameter(name), at: 0) }

    private static func property(_ key: String, of subject: Expression) -> Expression {
        Expression(.property(subject, key: key, missing: .byDialect), at: 0)
    }

    private static func node(_ name: String, labels: [String] = [], properties: Expression? = nil) -> PatternNode {
        PatternNode(variable: name, labels: labels, properties: properties, offset: 0)
    }

    private static func path(_ nodes: [PatternNode], _ relationships: [PatternRelationship] = []) -> PatternPart {
        PatternPart(pathVariable: nil, shortest: .none, nodes: nodes, relationships: relationships, offset: 0)
    }
}
