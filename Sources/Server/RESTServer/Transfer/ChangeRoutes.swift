internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import NIOCore
internal import QueryEngine
internal import Security
internal import Storage

/// Captured changes as JSON Lines, in an answer that waits for new ones. `docs/using/changes.md` describes the lines.
struct ChangeRoutes: Sendable {
    let access: RequestAccess
    let isDraining: @Sendable () -> Bool

    func add(to table: inout RouteTable) { table.add("/db/{name}/changes", [(.get, .operate, .own(answer))]) }

    private func answer(_ call: Call) async throws(GraphError) -> Answer {
        let database = try call.database.get()
        // No filter knows captured changes.
        try database.access(of: call.options.access).require(.read, at: .route)
        let from = try call.target.parameter("from") ?? "current"
        let wait = try call.target.parameter("wait") ?? "true"
        guard let waits = Bool(wait) else {
            throw GraphError(.invalidRequest, "wait is \"\(wait)\"; it must be true or false")
        }
        guard case .list(let list) = try ClientJSON.parse(Array((call.target.parameter("selectors") ?? "[]").utf8))
        else {
            throw GraphError(.invalidRequest, "selectors must be a JSON list of objects")
        }
        let selectors = try ChangeSelectors(list.elements)
        let lines = try await database.read(call.options) { transaction throws(GraphError) in
            let position =
                switch from {
                case "current": try transaction.currentChange()
                case "earliest": try database.store(reaching: nil).earliestChange()
                default: try ChangePosition(from)
                }
            return ChangeLines(
                reader: try ChangeReader(database.store(reaching: position), behind: position), selectors: selectors,
                last: waits ? nil : transaction.snapshotTransactionID, base: call.base, databaseName: database.name)
        }
        return Answer(.ok, .jsonLines, .stream { pieces(call.head.method == .head ? nil : lines, call) })
    }

    private func pieces(_ lines: ChangeLines?, _ call: Call) -> BodyPieces {
        var rest = lines
        return {
            guard var lines = rest.take() else { return nil }
            do throws(GraphError) {
                let bytes = try await next(&lines, call)
                if !lines.isAtEnd { rest = lines }
                return [ByteBuffer(bytes: bytes)]
            } catch {
                return [ByteBuffer(bytes: ChangeLines.line(of: error))]
            }
        }
    }

    /// Waits until there is something to send. It holds no thread meanwhile.
    private func next(_ lines: inout ChangeLines, _ call: Call) async throws(GraphError) -> [UInt8] {
        let database = try call.database.get()
        while true {
            if isDraining() { throw GraphError(.unavailable, "this server stops: ask again from the last id") }
            let bytes: [UInt8]
            (bytes, lines) = try await database.read { [lines] transaction throws(GraphError) in
                var lines = lines
                return (try lines.next(from: database.store(reaching: nil), transaction), lines)
            }
            guard let present = access.present(call.options.origin, call.connection),
                access.allows(present.access, call.target.segments, call.connection, needs: .operate),
                database.access(of: present.access).allows(.read)
            else {
                throw GraphError(.authorizationExpired, "this user may not read changes any more")
            }
            if !bytes.isEmpty { return bytes }
            guard lines.reader.position.isBetweenTransactions else { continue }
            try await database.waitForCommit(after: lines.reader.position.transactionID, limit: 500)
        }
    }
}

/// Writes the lines of one answer, piece by piece.
private struct ChangeLines: Sendable {
    var reader: ChangeReader
    let selectors: ChangeSelectors
    /// The transaction with which the answer ends; nil for an answer without end.
    let last: TransactionID?
    let base: BaseURI
    let databaseName: String
    /// When the client is to get the reader's position next, in ns of the monotonic clock.
    var markTime: UInt64 = 0

    private static let pieceByteCount = 64 << 10
    private static let stepCountMaximum = 1000
    /// Short enough that no proxy takes a quiet answer for a dead one.
    private static let markIntervalNanoseconds: UInt64 = 5_000_000_000

    var isAtEnd: Bool { last.map(reader.hasReached) ?? false }

    /// The next lines, as far as the snapshot goes. There may be none.
    mutating func next(from store: Store, _ snapshot: Transaction) throws(GraphError) -> [UInt8] {
        var bytes: [UInt8] = []
        func write(_ fields: [(key: String, value: Value)]) throws(GraphError) {
            var writer = RepresentationWriter(.compact, base: base, transaction: snapshot)
            writer.value(.map(MapValue(fields)))
            bytes += try writer.take()
            bytes.append(UInt8(ascii: "\n"))
        }
        for _ in 0..<Self.stepCountMaximum {
            if bytes.count >= Self.pieceByteCount || reader.hasReached(last ?? snapshot.snapshotTransactionID) { break }
            guard let change = try reader.advance(in: store), selectors.match(change) else { continue }
            try write(change.row(inDatabase: databaseName))
            markTime = 0
        }
        let now = monotonicNanoseconds()
        if reader.position.isBetweenTransactions, now >= markTime || isAtEnd {
            try write([("id", .string(reader.position.description))])
            markTime = now + Self.markIntervalNanoseconds
        }
        return bytes
    }

    /// The last line of an answer that cannot go on.
    static func line(of error: GraphError) -> [UInt8] {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("error", error.code.name)
        json.field("message", error.message)
        json.endObject()
        return json.bytes + [UInt8(ascii: "\n")]
    }
}
