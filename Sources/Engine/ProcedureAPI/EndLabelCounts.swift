package import GraphModel
internal import Storage

/// How many relationships of each type start and end at each label.
package struct EndLabelCounts {
    /// By type, then by label.
    private typealias Counts = [TokenID: [TokenID: Int]]

    private let transaction: Transaction
    private var startCounts = Counts()
    private var endCounts = Counts()

    /// Reads every relationship.
    package init(_ context: any ProcedureContext) throws(GraphError) {
        transaction = context.transaction
        try context.forEachRelationship { _, record in
            for label in transaction.labels(of: record.start) {
                startCounts[record.type, default: [:]][label, default: 0] += 1
            }
            for label in transaction.labels(of: record.end) {
                endCounts[record.type, default: [:]][label, default: 0] += 1
            }
        }
    }

    /// In the order in which the labels were created.
    package func starts(of type: String) -> [(label: String, count: Int)] { named(startCounts, type) }

    /// In the order in which the labels were created.
    package func ends(of type: String) -> [(label: String, count: Int)] { named(endCounts, type) }

    private func named(_ counts: Counts, _ type: String) -> [(label: String, count: Int)] {
        let byLabel = transaction.token(.relationshipType, type).flatMap { counts[$0] } ?? [:]
        return byLabel.sorted { $0.key < $1.key }.map { (transaction.name(.label, $0.key), $0.value) }
    }
}
