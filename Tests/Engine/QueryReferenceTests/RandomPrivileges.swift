import GraphModel
import QueryEngine
import QueryTestSupport
import Security
import Storage

/// Random privileges to read, as commands and as a plain model of what they leave of a graph.
struct RandomPrivileges {
    private struct Condition {
        let text: String
        let holds: @Sendable ([String: Value]) -> Bool
    }

    private struct Entry {
        var isDenial = false
        var action = "MATCH"
        var key: String?
        var isOfNodes = true
        var name: String?
        var condition: Condition?

        var command: String {
            let keys = action == "TRAVERSE" ? "" : " {\(key ?? "*")}"
            let entity = "e" + (name.map { ":\($0)" } ?? "")
            let pattern = isOfNodes ? "(\(entity))" : "()-[\(entity)]-()"
            let plain = "\(isOfNodes ? "NODES" : "RELATIONSHIPS") \(name ?? "*")"
            let elements = condition.map { "FOR \(pattern) WHERE \($0.text)" } ?? plain
            return "\(isDenial ? "DENY" : "GRANT") \(action)\(keys) ON GRAPH * \(elements) TO limited"
        }

        /// - Parameter wanted: nil for the entity itself.
        func decides(_ wanted: String?) -> Bool {
            guard let wanted else { return action == "TRAVERSE" || action == "MATCH" && !(isDenial && key != nil) }
            return action != "TRAVERSE" && (key == nil || key == wanted)
        }
    }

    private static let conditions = [
        Condition(text: "e.x = 1") { $0["x"] == .integer(1) },
        Condition(text: "e.x <> 2") { $0["x"] != nil && $0["x"] != .integer(2) },
        Condition(text: "1.5 < e.x") { [.integer(2), .integer(3)].contains($0["x"]) },
        Condition(text: "NOT e.x >= 2") { [.integer(0), .integer(1)].contains($0["x"]) },
        Condition(text: "e.s IN ['a', 'b']") { [.string("a"), .string("b")].contains($0["s"]) },
        Condition(text: "e.y IS NULL") { $0["y"] == nil },
        Condition(text: "e.b IS NOT NULL") { $0["b"] != nil },
        Condition(text: "NOT e.s > 1") { _ in false },
        Condition(text: "e.unknown IS NULL") { _ in true },
    ]

    private var entries: [Entry] = []

    /// - Parameter keys: those that may be hidden.
    init(_ generator: inout QueryGenerator, keys: [String] = ["x", "x", "s", "y", "b"]) {
        for isOfNodes in [true, false] {
            let readsAll = keys.isEmpty || generator.chance(80)
            if readsAll { entries.append(Entry(action: "READ", isOfNodes: isOfNodes)) }
            let traversesAll = generator.chance(75)
            if traversesAll { entries.append(Entry(action: "TRAVERSE", isOfNodes: isOfNodes)) }
            let grantCount = readsAll && traversesAll ? 0 : generator.number(2...4)
            for number in 0..<grantCount + generator.number(0...2) {
                var entry = Entry(isDenial: number >= grantCount, isOfNodes: isOfNodes)
                entry.action = keys.isEmpty ? "TRAVERSE" : generator.pick(["TRAVERSE", "READ", "MATCH", "MATCH"])
                if entry.action != "TRAVERSE", generator.chance(60) { entry.key = generator.pick(keys) }
                if generator.chance(35) { entry.condition = generator.pick(Self.conditions) }
                let hidesAll = entry.isDenial && entry.key == nil && entry.condition == nil
                if hidesAll || generator.chance(60) {
                    entry.name = generator.pick(isOfNodes ? QueryGenerator.labels : QueryGenerator.types)
                }
                entries.append(entry)
            }
        }
    }

    var commands: [String] { entries.map(\.command) }

    // MARK: The model

    func visiblePart(of graph: ReferenceGraph) -> ReferenceGraph {
        var part = ReferenceGraph()
        for (id, node) in graph.nodes {
            guard let properties = visible(node.properties, node.labels, isOfNodes: true) else { continue }
            part.nodes[id] = .init(labels: node.labels, properties: properties)
        }
        for (id, link) in graph.relationships where part.nodes[link.start] != nil && part.nodes[link.end] != nil {
            guard let properties = visible(link.properties, [link.type], isOfNodes: false) else { continue }
            part.relationships[id] = .init(type: link.type, start: link.start, end: link.end, properties: properties)
        }
        return part
    }

    /// nil for an entity that is hidden.
    private func visible(_ properties: [String: Value], _ names: Set<String>, isOfNodes: Bool) -> [String: Value]? {
        let fitting = entries.filter {
            $0.isOfNodes == isOfNodes && $0.name.map(names.contains) ?? true && $0.condition?.holds(properties) ?? true
        }
        func allows(_ key: String?) -> Bool {
            let deciding = fitting.filter { $0.decides(key) }
            return !deciding.isEmpty && !deciding.contains(where: \.isDenial)
        }
        return allows(nil) ? properties.filter { allows($0.key) } : nil
    }

    // MARK: The store

    /// Runs the commands, and returns a client who has the role.
    func client(of graph: Graph, omitting check: AccessCheck? = nil) throws -> QueryOrigin {
        let others = ["GRANT WRITE ON GRAPH * TO limited", "GRANT NAME MANAGEMENT ON DATABASE * TO limited"]
        return try graph.client(withRole: "limited", commands + others, omitting: check)
    }
}

extension Graph {
    /// Makes a role, runs commands, and returns a client who has only that role.
    func client(withRole role: String, _ commands: [String], omitting check: AccessCheck? = nil) throws -> QueryOrigin {
        for command in ["CREATE OR REPLACE ROLE \(role)"] + commands { try run(command, reserve: 0) }
        let hash = PasswordHash(
            .standard, salt: [UInt8](repeating: 3, count: 16), key: [UInt8](repeating: 4, count: 32))
        var account = try Account("client", password: hash, mustChangePassword: false)
        account.customRoles = [role]
        let access = Access(of: account, store.accounts.roles).omitting(check)
        return QueryOrigin(
            connection: "test", clientAddress: "", user: account.name, database: "neo4j", metadata: nil, access: access)
    }
}

extension Transaction {
    /// Restricts it, and asks about so many nodes that it finds out where the hidden ones are.
    func surveyHiddenNodes(for access: Access) {
        restrict(to: access.filter)
        let questionCount = 16 * Int(nodeIDEnd) + 1
        var positions: ContiguousArray<Int> = []
        select(0, among: ContiguousArray(repeating: 0, count: questionCount), into: &positions)
    }
}
