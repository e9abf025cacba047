/// One clause of a query, such as MATCH or RETURN. A WHERE is a clause of its own, `filter`, behind the one that it
/// belongs to.
public struct Clause: Sendable {
    public indirect enum Kind: Sendable {
        case start([StartItem])
        case match([PatternPart], optional: Bool)
        case filter(Expression)
        case with(Projection)
        case unwind(Expression, variable: String)
        case create([PatternPart])
        case createUnique([PatternPart])
        case merge(PatternPart, onCreate: [SetItem], onMatch: [SetItem])
        case set([SetItem])
        case remove([SetItem])
        case delete([Expression], detach: Bool)
        case forEach(variable: String, list: Expression, [Clause])
        case call(ProcedureCall)
        /// `CALL { … }`, which runs once for each row. `imports` are the variables in the parentheses before the brace;
        /// nil when the subquery imports variables by a leading WITH.
        case subquery(QueryBody, imports: [String]?)
        /// `CALL { … } IN TRANSACTIONS`, which commits after every so many rows.
        case inTransactions(QueryBody, imports: [String]?, TransactionBatches)
        /// Without columns it is FINISH.
        case `return`(Projection)
    }

    /// The clauses that `Kind`, which is public, has no case for. Each has its parts in the nearest kind. The query engine
    /// lowers them to plain clauses after names and types are checked.
    package enum Form: Sendable {
        /// The clause is what its kind says.
        case plain
        /// FILTER, as a `.filter`. It belongs to no other clause.
        case filter
        /// LET, as the items of a `.with`. Each sees those before it.
        case `let`
        /// A `.with` that the text does not have: ORDER BY, SKIP or LIMIT on their own, or the grouping of GROUP BY.
        case ordering
        /// NEXT, as a `.with`. It passes on the result of the clauses before it.
        case next
        /// A UNION in braces or beside NEXT, as a `.subquery`. Each branch gets all rows, and their results take the place of these.
        case union
        /// WHEN, as a `.subquery`, with the condition of each branch but ELSE. Each row goes to the first branch that it fits.
        case conditional([Expression])
    }

    public let kind: Kind
    /// Byte offset in the source.
    public let offset: Int

    /// Whether it is an OPTIONAL CALL.
    package var isOptional: Bool
    package let form: Form

    package init(kind: Kind, offset: Int, isOptional: Bool = false, form: Form = .plain) {
        self.kind = kind
        self.offset = offset
        self.isOptional = isOptional
        self.form = form
    }

    package var isPlain: Bool { if case .plain = form { true } else { false } }
}

/// One starting point of a START clause, such as `n=node(1, 2)`.
public struct StartItem: Sendable {
    public enum Source: Sendable {
        case all
        case ids(Expression)
        /// `node:index(key = value)`.
        case index(name: String, key: Expression, value: Expression)
        /// `node:index("query")`.
        case indexQuery(name: String, query: Expression)
    }
    public let variable: String
    public let isNode: Bool
    public let source: Source
    public let offset: Int
}

/// One assignment of SET, or one removal of REMOVE. To remove a property, its value is null.
public struct SetItem: Sendable {
    public enum Kind: Sendable {
        case property(Expression, key: String, value: Expression)
        /// `n = {map}` replaces all properties. With `adds` it is `n += {map}`, which keeps the others.
        case all(variable: String, map: Expression, adds: Bool)
        case labels(variable: String, [String])
        /// The same with expressions that give further labels: a name or a list of names.
        case dynamicLabels(variable: String, [String], [Expression])
    }
    public let kind: Kind
    public let offset: Int
    /// Whether a SET of its own stands before it, where MERGE has several for one case.
    package var beginsClause = false

    /// The parts of `f(x)[key] = value`. `Kind` is public and has no case for it, so it is a `.property` whose value is a
    /// map with that entry.
    package var computedEntry: (entity: Expression, entry: Expression)? {
        guard case .property(let entity, _, let entry) = kind,
            case .function(Intrinsic.mapEntry.rawValue, _, _) = entry.kind
        else { return nil }
        return (entity, entry)
    }
}

/// The columns of a RETURN or WITH, with their order and the part of the rows that is wanted.
public struct Projection: Sendable {
    public struct Item: Sendable {
        public let expression: Expression
        /// The alias or, without one, the text as typed.
        public let name: String
        public let hasAlias: Bool

        package init(expression: Expression, name: String, hasAlias: Bool) {
            (self.expression, self.name, self.hasAlias) = (expression, name, hasAlias)
        }
    }
    public struct Order: Sendable {
        public let expression: Expression
        public let isDescending: Bool
    }
    public let isDistinct: Bool
    /// Whether there is a `*`, which stands for all variables in scope. Their columns come before `items`.
    public let includesAll: Bool
    public let items: [Item]
    public let order: [Order]
    public let skip: Expression?
    public let limit: Expression?
    /// Whether the columns of `*` come in the order of YIELD. Those of another RETURN in openCypher are sorted by name.
    package var keepsYieldOrder = false
    /// Whether the clause before it is the grouping of its own GROUP BY.
    package var followsGrouping = false

    public init(
        isDistinct: Bool, includesAll: Bool, items: [Item], order: [Order], skip: Expression?, limit: Expression?
    ) {
        self.isDistinct = isDistinct
        self.includesAll = includesAll
        self.items = items
        self.order = order
        self.skip = skip
        self.limit = limit
    }
}

/// `CALL name(arguments) YIELD …`, or a command such as SHOW INDEXES, whose rows are taken in the same way.
public struct ProcedureCall: Sendable {
    public struct Yield: Sendable {
        public let field: String
        public let variable: String
        public let offset: Int
    }
    /// The whole name with its dots, as typed.
    public let name: String
    /// nil when there are no parentheses. The arguments are then the query's parameters with the names that the
    /// procedure declares.
    public let arguments: [Expression]?
    /// The fields after YIELD. nil without YIELD, and empty for `YIELD *`.
    public let yields: [Yield]?
    public let offset: Int
    /// The words of a command as typed, such as SHOW, VECTOR and INDEXES; empty for CALL.
    public var command: [String] = []

    /// Whether it is LOAD CSV. Its arguments are the address, whether there is a header, and the separator.
    public var loadsCSV: Bool { command == ["LOAD", "CSV"] }
}

extension Projection {
    /// `*`
    package static let all = Projection([], includesAll: true)

    package init(_ columns: [(name: String, value: Expression)], includesAll: Bool = false, isDistinct: Bool = false) {
        self.init(
            isDistinct: isDistinct, includesAll: includesAll,
            items: columns.map { Item(expression: $1, name: $0, hasAlias: true) }, order: [], skip: nil, limit: nil)
    }

    var inYieldOrder: Projection {
        var result = self
        result.keepsYieldOrder = true
        return result
    }
}
