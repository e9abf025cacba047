internal import Cypher
internal import GraphModel
package import Storage

/// A remark on a query that runs, but probably does not say what its author meant.
package struct QueryNotification: Sendable {
    package enum Subject: Sendable, Equatable {
        case unknownLabel(String), unknownType(String), unknownProperty(String)
        /// A part of a pattern is connected with no other, and is scanned for each row.
        case cartesianProduct
        /// What a procedure or function has said while it ran.
        case procedureWarning(String)

        /// Whether it holds for this state of the graph.
        package func holds(in transaction: Transaction) -> Bool {
            switch self {
            case .unknownLabel(let name): transaction.token(.label, name) == nil
            case .unknownType(let name): transaction.token(.relationshipType, name) == nil
            case .unknownProperty(let name): transaction.token(.propertyKey, name) == nil
            case .cartesianProduct: true
            case .procedureWarning: true
            }
        }
    }

    package let subject: Subject
    /// The number of characters before the place in the query.
    package let offset: Int
    /// Counted from 1.
    package let position: (line: Int, column: Int)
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
}

extension QueryNotification {
    /// A notification with the codes by which Neo4j's clients know it.
    package struct Wording {
        package let code: String
        package let status: String
        package let title: String
        package let description: String
        package let severity: String
        package let category: String

        package init(_ subject: QueryNotification.Subject) {
            let unknown: (kind: String, name: String)
            switch subject {
            case .unknownLabel(let name): (code, status, unknown) = ("UnknownLabelWarning", "01N50", ("label", name))
            case .unknownType(let name):
                (code, status, unknown) = ("UnknownRelationshipTypeWarning", "01N51", ("relationship type", name))
            case .unknownProperty(let name):
                (code, status, unknown) = ("UnknownPropertyKeyWarning", "01N52", ("property key", name))
            case .procedureWarning(let text):
                (code, status, severity, category) = ("ProcedureWarning", "01N62", "WARNING", "GENERIC")
                title = "A procedure or function did not do all that it was asked."
                description = text
                return
            case .cartesianProduct:
                (code, status, severity, category) = ("CartesianProduct", "03N90", "INFORMATION", "PERFORMANCE")
                title = "The query builds a cartesian product."
                description =
                    "Parts of this pattern are not connected. Each match of one is paired with all of the other."
                return
            }
            (severity, category) = ("WARNING", "UNRECOGNIZED")
            title = "The query names an unknown \(unknown.kind)."
            description = "The database has no \(unknown.kind) `\(unknown.name)`. Check its spelling."
        }
    }

}
