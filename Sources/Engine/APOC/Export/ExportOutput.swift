internal import FileSystem
internal import GraphModel
internal import ProcedureAPI

/// The text of an export, which leaves as rows. Each row has a piece of the text, and the counts so far.
///
/// A piece ends only between two entities or result rows. Clients join the pieces.
final class ExportOutput {
    /// When a piece ends before the text does.
    enum Pieces {
        case never
        case afterItems(Int)
        case afterBytes(Int)
    }

    struct Settings {
        let format: String
        let source: String
        /// What the column `batchSize` says.
        let batchSize: Int
        let pieces: Pieces
        /// The last columns of a row.
        let ending: (_ text: Value, _ isLast: Bool) -> [Value]
    }

    var nodeCount = 0
    var relationshipCount = 0
    var propertyCount = 0
    /// For the export of a table, its rows; nil where the entities are the items.
    var rowCount: Int?

    private let settings: Settings
    private let context: any ProcedureContext
    /// nil when no more rows are wanted.
    private var emit: (([Value]) throws(GraphError) -> Bool)?
    private let start = monotonicNanoseconds()
    private var text = ""
    private var heldByteCount = 0
    private var pieceCount = 0
    private var itemCountBeforePiece = 0

    /// The text grows by doubling, and is copied into a row.
    private static let copyCount = 3

    /// Lets `body` write an export, until that ends or nobody wants more of it.
    static func stream(
        _ settings: Settings, _ context: any ProcedureContext, to emit: ([Value]) throws(GraphError) -> Bool,
        _ body: (ExportOutput) throws(GraphError) -> Void
    ) throws(GraphError) {
        try withoutActuallyEscaping(emit) { emit throws(GraphError) in
            let output = ExportOutput(settings, context, emit)
            defer { output.close() }
            do throws(GraphError) {
                try body(output)
                try output.holdText()
                try output.endPiece(isLast: true)
            } catch {
                if output.emit != nil { throw error }
            }
        }
    }

    private init(
        _ settings: Settings, _ context: any ProcedureContext, _ emit: @escaping ([Value]) throws(GraphError) -> Bool
    ) {
        self.settings = settings
        self.context = context
        self.emit = emit
    }

    func write(_ more: String) { text += more }

    /// Call it behind each entity or result row, once the counts include it.
    func endItem() throws(GraphError) {
        // One item may have a field for each of a million keys.
        try context.check()
        context.releaseReads()
        try holdText()
        switch settings.pieces {
        case .afterItems(let count) where itemCount - itemCountBeforePiece >= count: try endPiece(isLast: false)
        case .afterBytes(let count) where text.utf8.count >= count: try endPiece(isLast: false)
        default: break
        }
    }

    private var itemCount: Int { rowCount ?? nodeCount + relationshipCount }

    private func holdText() throws(GraphError) {
        let byteCount = Self.copyCount * text.utf8.count
        do throws(GraphError) {
            try context.hold(byteCount - exchange(&heldByteCount, with: byteCount))
        } catch  where error.code == .queryMemory {
            throw GraphError(
                .queryMemory,
                "\(text.utf8.count) bytes of the export do not fit into one row: pass a small batchSize, such as 1000, and join the rows"
            )
        }
    }

    private func endPiece(isLast: Bool) throws(GraphError) {
        pieceCount += 1
        itemCountBeforePiece = itemCount
        let milliseconds = Int((monotonicNanoseconds() - start) / 1_000_000)
        let counts = [
            nodeCount, relationshipCount, propertyCount, milliseconds, itemCount, settings.batchSize, pieceCount,
        ]
        let head: [Value] = [.null, .string(settings.source), .string(settings.format)]
        let row = head + counts.map(Value.count) + settings.ending(.string(exchange(&text, with: "")), isLast)
        context.release(exchange(&heldByteCount, with: 0))
        if try emit?(row) == true { return }
        emit = nil
        // Only an error ends the loops of the writer. ``stream(_:_:to:_:)`` drops it.
        throw GraphError(.executionLimit, "no more rows are wanted")
    }

    private func close() {
        emit = nil
        context.release(exchange(&heldByteCount, with: 0))
    }
}
