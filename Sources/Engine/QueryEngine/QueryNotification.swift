internal import Cypher
internal import GraphModel
package import Storage

/// A remark on a query that runs, but probably does not say what its author meant.
package struct QueryNotification: Sendable {
    package enum Subject: Sendable, Equatable {
        case unknownLabel(String), unknownType(String), unknownProperty(String)
        /// A part of a pattern is connected with no other, and is scanned for each row.
        case cartesianProduct

        /// Whether it holds for this state of the graph.
        package func holds(in transaction: Transaction) -> Bool {
            switch self {
            case .unknownLabel(let name): transaction.token(.label, name) == nil
            case .unknownType(let name): transaction.token(.relationshipType, name) == nil
            case .unknownProperty(let name): transaction.token(.propertyKey, name) == nil
            case .cartesianProduct: true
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
