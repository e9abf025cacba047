internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Types with directions, such as `KNOWS>|<LIKES`. Without a type it takes all.
struct RelationshipFilter {
    private let context: any ProcedureContext
    private let choices: [(direction: Direction, types: [TokenID])]

    init(_ text: String, _ context: any ProcedureContext, _ direction: Direction = .both) {
        self.context = context
        choices = Self.choices(in: text, direction).compactMap { direction, name in
            name.isEmpty
                ? (direction, []) : context.transaction.token(.relationshipType, name).map { (direction, [$0]) }
        }
    }

    /// An empty type stands for all.
    static func choices(in text: String, _ byDefault: Direction = .both) -> [(direction: Direction, type: String)] {
        (text.isEmpty ? [""] : text.parts(separatedBy: "|")).map { choice in
            let scalars = choice.unicodeScalars
            let direction = scalars.contains("<") ? .incoming : scalars.contains(">") ? .outgoing : byDefault
            return (direction, String(scalars.filter { $0 != "<" && $0 != ">" }).bareName)
        }
    }

    func degree(of node: NodeID) -> Int {
        choices.reduce(0) { $0 + context.transaction.degree(node, $1.direction, types: $1.types) }
    }

    func relationships(of node: NodeID) throws(GraphError) -> [RelationshipRecord] {
        try choices.map { choice throws(GraphError) in
            try context.relationships(of: node, choice.direction, types: choice.types)
        }.flatMap(\.self)
    }
}

/// What a path does at a node: labels such as `+Person|-Bot|/Stop|>End`, or lists of nodes.
struct NodeFilter {
    enum Role: Unicode.Scalar { case allowed = "+", denied = "-", terminator = "/", end = ">" }

    private var tests: [Role: [(NodeID) -> Bool]] = [:]

    /// Whether only paths to certain nodes are wanted.
    var hasEnds: Bool { tests[.end] != nil || tests[.terminator] != nil }

    init(labels text: String, _ transaction: Transaction) {
        for choice in text.parts(separatedBy: "|").map(\.bareName) where !choice.isEmpty {
            let role = choice.unicodeScalars.first.flatMap(Role.init)
            let names = String(scalars: choice.unicodeScalars.dropFirst(role == nil ? 0 : 1)).parts(separatedBy: ":")
            let labels = names.filter { $0 != "*" }.map { transaction.token(.label, $0.bareName) }
            tests[role ?? .allowed, default: []].append { node in
                labels.allSatisfy { $0.map { transaction.hasLabel($0, node) } ?? false }
            }
        }
    }

    init(nodes options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        let roles: KeyValuePairs<String, Role> = [
            "allowlist": .allowed, "whitelist": .allowed, "denylist": .denied, "blacklist": .denied,
            "terminator": .terminator, "end": .end,
        ]
        for (name, role) in roles {
            let nodes = Set(try context.nodes(options.value(name + "Nodes") ?? .null))
            if !nodes.isEmpty { tests[role, default: []].append(nodes.contains) }
        }
    }

    func role(of node: NodeID) -> Role {
        [.denied, .terminator, .end, .allowed].first { role in tests[role]?.contains { $0(node) } ?? (role == .allowed)
        } ?? .denied
    }
}

extension String {
    /// Without spaces, colons and backticks at its ends.
    fileprivate var bareName: String {
        var rest = unicodeScalars.drop { $0 == " " || $0 == ":" || $0 == "`" }
        while rest.last == " " || rest.last == "`" { rest.removeLast() }
        return String(rest)
    }
}
