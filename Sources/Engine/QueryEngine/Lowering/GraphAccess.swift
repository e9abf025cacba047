internal import Cypher
internal import GraphModel

/// What clauses may read and write, judged by the names in their text alone.
struct GraphAccess {
    /// Keys, labels or types.
    struct Names {
        private var listed: Set<String> = []
        private var hasAll: Bool = false

        var isEmpty: Bool { !hasAll && listed.isEmpty }

        mutating func add(_ names: some Sequence<String>) { listed.formUnion(names) }
        mutating func addAll() { hasAll = true }

        mutating func add(_ other: Names) {
            listed.formUnion(other.listed)
            hasAll = hasAll || other.hasAll
        }

        func meets(_ other: Names) -> Bool {
            if isEmpty || other.isEmpty { return false }
            return hasAll || other.hasAll || !other.listed.isDisjoint(with: listed)
        }
    }

    struct Use {
        var keys: Names = Names()
        var labels: Names = Names()
        /// The labels of nodes that are searched, or created. A new node also counts under the empty name.
        var nodes: Names = Names()
        /// The types of relationships that are searched, or created.
        var relationships: Names = Names()

        mutating func add(_ other: Use) {
            keys.add(other.keys)
            labels.add(other.labels)
            nodes.add(other.nodes)
            relationships.add(other.relationships)
        }

        func meets(_ other: Use) -> Bool {
            changesTheSame(as: other) || nodes.meets(other.nodes) || relationships.meets(other.relationships)
        }

        func changesTheSame(as other: Use) -> Bool { keys.meets(other.keys) || labels.meets(other.labels) }
    }

    private(set) var reads: Use = Use()
    private(set) var writes: Use = Use()
    /// Whether it deletes, or calls a procedure. Names do not tell what that meets.
    private(set) var isOpaque: Bool = false

    init() {}

    init(_ clause: Clause) { add(clause) }

    /// Whether one reads what the other writes.
    func conflicts(with other: GraphAccess) -> Bool {
        isOpaque || other.isOpaque || reads.meets(other.writes) || writes.meets(other.reads)
    }

    mutating func add(_ other: GraphAccess) {
        reads.add(other.reads)
        writes.add(other.writes)
        isOpaque = isOpaque || other.isOpaque
    }

    private mutating func add(_ clause: Clause) {
        if case .conditional(let conditions) = clause.form { read(conditions) }
        switch clause.kind {
        case .match(let parts, _): for part in parts { search(part) }
        case .filter(let expression), .unwind(let expression, _): read([expression])
        case .with(let projection), .return(let projection):
            read(projection.items.map(\.expression) + projection.order.map(\.expression))
        case .create(let parts): for part in parts { create(part) }
        case .merge(let part, let onCreate, let onMatch):
            search(part)
            create(part)
            for item in onCreate + onMatch { write(item) }
        case .set(let items), .remove(let items): for item in items { write(item) }
        case .forEach(_, let list, let clauses):
            read([list])
            for inner in clauses { add(inner) }
        case .subquery(let body, _): for inner in body.branches.joined() { add(inner) }
        case .start, .createUnique, .delete, .call, .inTransactions: isOpaque = true
        }
    }

    private mutating func search(_ part: PatternPart) {
        for node in part.nodes {
            reads.labels.add(node.labels)
            reads.nodes.add(node.labels)
            if node.labelExpression != nil { reads.labels.addAll() }
            if node.labels.isEmpty, part.relationships.isEmpty { reads.nodes.addAll() }
        }
        for relationship in part.relationships {
            reads.relationships.add(relationship.types)
            if relationship.types.isEmpty { reads.relationships.addAll() }
            if let repeated = relationship.repeated { search(repeated) }
        }
        for case let properties? in part.nodes.map(\.properties) + part.relationships.map(\.properties) {
            reads.keys.add(Self.keys(of: properties))
        }
        read(part.expressions)
    }

    private mutating func create(_ part: PatternPart) {
        for node in part.nodes {
            writes.nodes.add(node.labels + [""])
            if node.labelExpression != nil { writes.nodes.addAll() }
        }
        for relationship in part.relationships {
            writes.relationships.add(relationship.types)
            if relationship.types.isEmpty { writes.relationships.addAll() }
        }
        read(part.expressions)
    }

    private mutating func write(_ item: SetItem) {
        switch item.kind {
        case .property(let entity, let key, let value):
            if item.computedEntry == nil { writes.keys.add([key]) } else { writes.keys.addAll() }
            read([entity, value])
        case .all(_, let map, let adds):
            if adds { writes.keys.add(Self.keys(of: map)) } else { writes.keys.addAll() }
            // It may be an entity.
            if map.isVariable { reads.keys.addAll() }
            read([map])
        case .labels(_, let labels): writes.labels.add(labels)
        case .dynamicLabels(_, _, let expressions):
            writes.labels.addAll()
            read(expressions)
        }
    }

    /// A key counts even where it is read from a map, as it does in Neo4j.
    private mutating func read(_ expressions: [Expression]) {
        for expression in expressions {
            switch expression.kind {
            case .property(_, let key, _): reads.keys.add([key])
            case .subscripted(_, let index):
                switch index.kind {
                case .literal(.integer): break
                case .literal(.string(let key)): reads.keys.add([key.text])
                default: reads.keys.addAll()
                }
            case .mapProjection(_, let items):
                for case .property(let key) in items { reads.keys.add([key]) }
                for case .allProperties in items { reads.keys.addAll() }
            case .hasLabels(_, let labels): reads.labels.add(labels)
            case .function("properties", _, _), .function("keys", _, _): reads.keys.addAll()
            case .function("labels", _, _), .function(Intrinsic.labelsOrType.rawValue, _, _): reads.labels.addAll()
            case .function where expression.looksAround || expression.readsEntities: isOpaque = true
            case .pattern(let part):
                search(part)
                continue
            case .patternComprehension(let part, let predicate, let result):
                search(part)
                read([predicate, result].compactMap { $0 })
                continue
            case .subquery(_, let body): for clause in body.branches.joined() { add(clause) }
            default: break
            }
            read(expression.children)
        }
    }

    private static func keys(of map: Expression) -> Names {
        var names = Names()
        if case .map(let entries) = map.kind { names.add(entries.map(\.key)) } else { names.addAll() }
        return names
    }
}
