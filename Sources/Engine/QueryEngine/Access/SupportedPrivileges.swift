internal import GraphModel
internal import ProcedureAPI
internal import Security

/// The table of SHOW SUPPORTED PRIVILEGES, with Neo4j's columns.
enum SupportedPrivileges {
    static let fields: KeyValuePairs<String, SignatureType> = [
        "action": .string, "qualifier": .string, "target": .string, "scope": .strings, "description": .string,
    ]

    static var rows: [[Value]] {
        Action.allCases.map { action in
            let parts = Action.allCases.filter { $0 != action && action.includes($0) }.map(\.words)
            let description = parts.isEmpty ? action.words : "\(action.words), with \(parts.joined(separator: ", "))"
            let scope =
                (action.takesElements ? ["elements", "nodes", "relationships"] : [])
                + (action.takesRule ? ["pattern"] : [])
            return [
                .string(action.words.lowercased()), qualifier(of: action).map { .string($0) } ?? .null,
                .string(target(of: action)), scope.isEmpty ? .null : .strings(scope), .string("Allows \(description)."),
            ]
        }
    }

    private static func qualifier(of action: Action) -> String? {
        if action.takesKeys { return "property" }
        if action.takesLabels { return "label" }
        if action.takesUsers { return "username" }
        return action.takesPatterns ? "name-globbing" : nil
    }

    private static func target(of action: Action) -> String {
        switch action.level {
        case .graph: "graph"
        case .database: "database"
        case .system: "dbms"
        case .data: "all data"
        }
    }
}
