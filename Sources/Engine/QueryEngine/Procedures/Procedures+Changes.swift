internal import ProcedureAPI
internal import Cypher
package import GraphModel
internal import Security
package import Storage

/// Surroundings that let queries read the log.
package protocol ChangeSource: QuerySurroundings {
    /// The store. With a position that another member has given out, it blocks until this one has come so far.
    func store(reaching position: ChangePosition?) throws(GraphError) -> Store
}

extension QueryOrigin: TransactionAuthor {}

extension Procedure {
    /// Change data capture, with Neo4j's names and columns.
    static let changeProcedures = [
        Procedure("db.cdc.current", gives: ["id": .string], "The id after the last change that this transaction sees.")
        {
            frame, _ throws(GraphError) in [[.string(try frame.transaction.currentChange().description)]]
        },
        Procedure("db.cdc.earliest", gives: ["id": .string], "The id before the oldest change that this server has.") {
            frame, _ throws(GraphError) in [[.string(try frame.store(reaching: nil).earliestChange().description)]]
        },
        Procedure(
            "db.cdc.query",
            [Parameter("from", .string, byDefault: .string("")), Parameter("selectors", .maps, byDefault: .list([]))],
            Field.list(["id": .string, "txId": .integer, "seq": .integer, "metadata": .map, "event": .map]), .read,
            needs: .operate, "The changes after an id that fit one of the selectors.", .stream(readChanges)),
        Procedure(
            DatabaseCommand.setOption.rawValue, [.string("database"), .string("mode"), .boolean("ifExists", false)],
            gives: [:], mode: .schema, needs: .operate, "Does what ALTER DATABASE … SET OPTION txLogEnrichment does."
        ) { frame, arguments throws(GraphError) in
            let ifExists = try arguments.boolean(2)
            do throws(GraphError) { try frame.control.requireOwnDatabase(try arguments.string(0)) } catch {
                if ifExists, error.code == .databaseNotFound { return [] }
                throw error
            }
            try frame.transaction.setCaptureMode(CaptureMode(named: arguments.string(1)))
            return []
        },
    ]

    private static func readChanges(
        _ frame: Frame, _ arguments: Arguments, _ emit: ([Value]) throws(GraphError) -> Bool
    ) throws(GraphError) {
        let text = arguments[0].isNull ? "" : try arguments.string(0)
        let selectors = try ChangeSelectors(try arguments.list(1))
        let position = try text.isEmpty ? frame.transaction.currentChange() : ChangePosition(text)
        let store = try frame.store(reaching: position)
        var reader = try ChangeReader(store, behind: position)
        let database = frame.control.databaseName
        while !reader.hasReached(frame.transaction.snapshotTransactionID) {
            try frame.control.check()
            guard let change = try reader.advance(in: store), selectors.match(change) else { continue }
            if try !emit(change.row(inDatabase: database).map(\.value)) { return }
        }
    }
}

extension Frame {
    fileprivate func store(reaching position: ChangePosition?) throws(GraphError) -> Store {
        guard let source = control.surroundings as? any ChangeSource else {
            throw GraphError(
                .captureDisabled, "this engine runs outside a database, and has no log to read changes from")
        }
        return try source.store(reaching: position)
    }
}
