internal import Cypher
internal import GraphModel
internal import Security

/// A privilege of a role, as SHOW PRIVILEGES tells it.
struct ShownGrant {
    let role: String
    let grant: Grant
    /// The name of its database, if it is for one.
    let database: String?

    // MARK: As rows

    /// WRITE and ALL GRAPH PRIVILEGES have one for nodes and one for relationships, as in Neo4j.
    var rows: [[Value]] {
        segments.map { segment in
            [
                .string(grant.isDenial ? "DENIED" : "GRANTED"), .string(grant.action.name), .string(resource),
                .string(database ?? (grant.scope == .home ? "HOME" : "*")), .string(segment), .string(role),
                .boolean(Role(name: role) != nil),
            ]
        }
    }

    private var resource: String {
        let action = grant.action
        if action.takesKeys { return grant.key.map { "property(\($0))" } ?? "all_properties" }
        if action.takesLabels { return grant.name.map { "label(\($0))" } ?? "all_labels" }
        return action.level == .graph ? "graph" : action == .load ? "all_data" : "database"
    }

    private var segments: [String] {
        let name = grant.name ?? "*"
        if let pattern { return [pattern] }
        if let element = grant.element { return ["\(element.noun)(\(name))"] }
        switch grant.action {
        case .setLabel, .removeLabel: return ["NODE(*)"]
        case .write, .allOfGraph: return ["NODE(*)", "RELATIONSHIP(*)"]
        case .executeProcedure: return ["PROCEDURE(\(name))"]
        case .executeFunction: return ["FUNCTION(\(name))"]
        case .showSetting: return ["SETTING(\(name))"]
        case .load: return ["ALL DATA"]
        default: return [grant.action.takesUsers ? "USER(\(name))" : "database"]
        }
    }

    // MARK: As a command

    /// One that gives the privilege, or one that takes it.
    ///
    /// - Parameter receiver: stands in place of the role's name.
    func command(revokes: Bool, for receiver: String? = nil) -> String {
        let receiver = receiver ?? role.cypherName
        let verb = grant.isDenial ? "DENY" : "GRANT"
        let words = [grant.action.words, object, "ON", scope, elements].compactMap(\.self).joined(separator: " ")
        return revokes ? "REVOKE \(verb) \(words) FROM \(receiver)" : "\(verb) \(words) TO \(receiver)"
    }

    private var object: String? {
        let action = grant.action
        if action.takesKeys { return "{\(Self.text(of: grant.key))}" }
        if action.takesLabels { return Self.text(of: grant.name) }
        if action.takesUsers { return "(\(Self.text(of: grant.name)))" }
        guard action.takesPatterns else { return nil }
        guard let pattern = grant.name else { return "*" }
        let parts = pattern.split(omittingEmptySubsequences: false) { ".*?".contains($0) }
        return parts.allSatisfy { $0.isEmpty || Self.isPlain($0) } && !pattern.contains("..")
            ? pattern : pattern.cypherName
    }

    private var scope: String {
        let noun = grant.action.level == .graph ? "GRAPH" : "DATABASE"
        switch grant.action.level {
        case .system: return "DBMS"
        case .data: return "ALL DATA"
        case .graph, .database: return grant.scope == .home ? "HOME \(noun)" : "\(noun) \(database?.cypherName ?? "*")"
        }
    }

    private var elements: String? { pattern ?? grant.element.map { "\($0.noun) \(Self.text(of: grant.name))" } }

    private var pattern: String? {
        guard let rule = grant.rule else { return nil }
        let variable = grant.element == .node ? "n" : "r"
        let entity = variable + (grant.name.map { ":" + Self.text(of: $0) } ?? "")
        let property = "\(variable).\(Self.text(of: rule.key))"
        let values = rule.values.map(Self.literal).joined(separator: ", ")
        let test =
            switch rule.test {
            case .equal: "= \(values)"
            case .notEqual: "<> \(values)"
            case .less: "< \(values)"
            case .lessOrEqual: "<= \(values)"
            case .greater: "> \(values)"
            case .greaterOrEqual: ">= \(values)"
            case .isIn: "IN [\(values)]"
            case .isNull: rule.isNegated ? "IS NOT NULL" : "IS NULL"
            }
        let negation = rule.isNegated && rule.test != .isNull ? "NOT " : ""
        return
            "FOR \(grant.element == .node ? "(\(entity))" : "()-[\(entity)]-()") WHERE \(negation)\(property) \(test)"
    }

    /// A name as a command has it; `*` for none.
    private static func text(of name: String?) -> String {
        guard let name else { return "*" }
        return isPlain(name[...]) ? name : name.cypherName
    }

    private static func isPlain(_ name: Substring) -> Bool {
        name.first?.isLetter == true && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    }

    private static func literal(_ value: Value) -> String {
        if case .temporal(let temporal) = value {
            return "\(value.kindName.lowercased())('\(temporal.content.text(omitsZeroSeconds: false))')"
        }
        guard case .string(let string) = value else { return value.notation }
        return "'" + string.text.replacingScalar("\\", with: "\\\\").replacingScalar("'", with: "\\'") + "'"
    }
}

extension Grant.Element {
    fileprivate var noun: String { self == .node ? "NODE" : "RELATIONSHIP" }
}
