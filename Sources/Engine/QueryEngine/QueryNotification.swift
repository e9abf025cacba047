internal import Cypher
internal import GraphModel
package import Storage

/// A remark on a query that runs, but probably does not say what its author meant.
package struct QueryNotification: Sendable {
    package enum Subject: Sendable, Equatable {
        case unknownLabel(String), unknownType(String), unknownProperty(String)
        /// No relationship can have the types that a pattern asks for.
        case unsatisfiableTypes
        /// A variable stands for two relationships of one MATCH.
        case repeatedRelationship(String)
        case hintedIndexNotFound(labelOrType: String, keys: [String])
        case hintNotObeyed(String, reason: String)
        /// An option that only Neo4j needs, as the message names it.
        case ignoredDirective(String)
        case unknownOption(String)
        /// A part of a pattern is connected with no other, and is scanned for each row.
        case cartesianProduct
        case unboundedShortestPath
        /// What a procedure or function has said while it ran.
        case procedureWarning(String)
        case parametersNotProvided([String])
        /// IF NOT EXISTS has found an index or a constraint, or IF EXISTS has found none.
        case ruleExists, ruleDoesNotExist
        /// The statement was skipped, because its request is committed. With the description.
        case requestCommitted(String)

        /// A statement that writes may introduce such a name itself.
        var isUnknownName: Bool {
            switch self {
            case .unknownLabel, .unknownType, .unknownProperty: true
            default: false
            }
        }

        /// Whether it holds for this state of the graph.
        package func holds(in transaction: Transaction) -> Bool {
            switch self {
            case .unknownLabel(let name): transaction.token(.label, name) == nil
            case .unknownType(let name): transaction.token(.relationshipType, name) == nil
            case .unknownProperty(let name): transaction.token(.propertyKey, name) == nil
            case .hintedIndexNotFound(let labelOrType, let keys): !Self.hasIndex(labelOrType, keys, in: transaction)
            case .unsatisfiableTypes, .hintNotObeyed, .ignoredDirective, .unknownOption, .cartesianProduct: true
            case .procedureWarning, .parametersNotProvided, .requestCommitted, .repeatedRelationship: true
            case .ruleExists, .ruleDoesNotExist, .unboundedShortestPath: true
            }
        }

        private static func hasIndex(_ labelOrType: String, _ keys: [String], in transaction: Transaction) -> Bool {
            let wanted = keys.map { transaction.token(.propertyKey, $0) }
            return transaction.schemaRules.contains { rule in
                let token = transaction.token(rule.entity == .node ? .label : .relationshipType, labelOrType)
                return rule.kind != .existence && !rule.variant.isSearch && rule.token == token && rule.keys == wanted
            }
        }
    }

    package let subject: Subject
    /// The number of characters before the place in the query.
    package let offset: Int
    /// Counted from 1.
    package let position: (line: Int, column: Int)
}

extension QueryNotification {
    /// About a statement as a whole.
    package init(_ subject: Subject) { self.init(subject: subject, offset: 0, position: (line: 1, column: 1)) }
}

extension PlanContext {
    private static let notificationCountMaximum = 16

    /// Makes a remark if it holds, and has not been made before.
    func notify(_ subject: QueryNotification.Subject, at offset: Int) {
        guard notifications.count < Self.notificationCountMaximum, subject.holds(in: transaction),
            !notifications.contains(where: { $0.subject == subject })
        else { return }
        let position = SourcePosition(of: offset, in: source)
        notifications.append(
            QueryNotification(
                subject: subject, offset: source.prefix(offset).count { !UTF8.isContinuation($0) },
                position: (position.line, position.column)))
    }

    /// Tells the client why the plan does not follow a hint.
    func notifyOfDisobeyedHints() {
        for (entry, reason) in hints.disobeyed {
            var subject = QueryNotification.Subject.hintNotObeyed(entry.hint.text, reason: reason)
            if case .index(let labelOrType, let keys) = entry.hint.kind {
                let missing = QueryNotification.Subject.hintedIndexNotFound(labelOrType: labelOrType, keys: keys)
                if missing.holds(in: transaction) { subject = missing }
            }
            notify(subject, at: entry.offset)
        }
    }

    /// Tells the client of each option that has no effect.
    func notifyOfDirectives() {
        for directive in query.directives {
            let subject: QueryNotification.Subject
            switch directive.kind {
            case .hint: continue
            case .option(let name): subject = .ignoredDirective("the option `\(name)`")
            case .unknownOption(let name): subject = .unknownOption(name)
            }
            notify(subject, at: directive.offset)
        }
    }
}
