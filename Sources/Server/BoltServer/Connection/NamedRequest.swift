internal import Cryptography
internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

/// A transaction with `martlet.request_id` in its metadata. It has one effect, however often it is tried.
///
/// The log keeps a digest of the user and the name, and one of the statements with their parameters. The master orders no
/// second transaction with the first digest. So:
///
/// 1. A try that begins when the name is known here is a *replay*. It runs the statements that read, and skips those that write.
///    It succeeds if its statements were those of the first.
/// 2. A try that learns of the first one later has shown results that will never be committed. It fails with a transient
///    error, and the next try is a replay.
/// 3. An unknown outcome is a transient error too, because another try is safe.
struct NamedRequest: Sendable {
    private static let key: String = "martlet.request_id"
    private static let digestByteCount: Int = 16
    /// Parameters are hashed in pieces of about this size.
    private static let pieceByteCount: Int = 1 << 20

    private let name: String
    private let nameDigest: [UInt8]
    private var contentDigest: [UInt8] = []
    /// The commit that this try is a replay of.
    private(set) var replayed: CommittedRequest?
    /// Whether a statement was skipped.
    let skipped: Monitor<Bool> = Monitor(false)

    /// nil for a transaction without the key, or one that only reads. Throws `.invalidRequest` for a wrong value.
    init?(_ request: TransactionRequest, of identity: Identity) throws(GraphError) {
        guard let value = request.metadata?[Self.key] else { return nil }
        guard case .string(let given) = value, RequestID(given.text) != nil else {
            let found = if case .string(let given) = value { "\"\(given.text)\"" } else { "a \(value.kindName)" }
            throw GraphError(
                .invalidRequest,
                "\(Self.key) in the transaction's metadata is \(found); it must be a string of 1 to \(RequestID.characterCountMaximum) visible ASCII characters"
            )
        }
        if request.isReadOnly { return nil }
        name = given.text
        var writer = ByteWriter()
        writer.write(string: identity.impersonated ?? identity.user)
        writer.write(string: name)
        nameDigest = Crypto.sha256(writer.bytes)
    }

    /// For the statements so far.
    var id: RequestID {
        RequestID(
            nameDigest: nameDigest.prefix(Self.digestByteCount), content: contentDigest.prefix(Self.digestByteCount))
    }

    // MARK: Statements

    mutating func add(_ query: Query) {
        var writer = ByteWriter()
        writer.write(string: query.text)
        add(query.parameters.map { (key: $0.key, value: $0.value) }, to: &writer)
        digest(&writer)
    }

    private mutating func digest(_ writer: inout ByteWriter) {
        writer.write(raw: contentDigest)
        contentDigest = Crypto.sha256(writer.bytes)
        writer = ByteWriter()
    }

    /// Some drivers send the entries of a map in another order each time.
    private mutating func add(_ entries: [(key: String, value: Value)], to writer: inout ByteWriter) {
        writer.write(UInt64(entries.count))
        for (key, value) in entries.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
            writer.write(string: key)
            add(value, to: &writer)
        }
    }

    private mutating func add(_ value: Value, to writer: inout ByteWriter) {
        if writer.byteCount >= Self.pieceByteCount { digest(&writer) }
        switch value {
        case .map(let map):
            writer.write(UInt8(ascii: "{"))
            add(map.entries, to: &writer)
        case .list(let list):
            writer.write(UInt8(ascii: "["))
            writer.write(UInt64(list.elements.count))
            for element in list.elements { add(element, to: &writer) }
        default:
            writer.write(UInt8(ascii: "="))
            NestedValueCodec.encode(value, into: &writer)
        }
    }

    // MARK: Outcomes

    /// Makes this try a replay if the database knows the name. Returns what its statements that write are refused with then.
    mutating func lookUp(in database: Database) -> GraphError? {
        replayed = database.committedRequest(like: id)
        return replayed.map { .committedBefore(id, in: $0.transaction) }
    }

    /// The transaction of the first try. Throws `.requestIDReused` unless that had the statements of this one.
    func requireSame(as first: CommittedRequest) throws(GraphError) -> TransactionID {
        if first.id == id { return first.transaction }
        throw GraphError(
            .requestIDReused,
            "\(Self.key) \"\(name)\" was committed in transaction \(first.transaction.rawValue) with other statements or parameters: nothing was applied now. A different transaction needs an id of its own"
        )
    }

    /// The result of a statement that is not run again: no records, and a notification.
    func skip(after transaction: TransactionID, _ pipe: RecordPipe, _ encoder: RecordEncoder) -> RecordEncoder {
        skipped.withLock { $0 = true }
        var encoder = encoder
        encoder.skip(
            QueryNotification(
                .requestCommitted(
                    "\(Self.key) \"\(name)\" was committed in transaction \(transaction.rawValue). This statement did not run, and returns no records."
                )), seeing: transaction)
        pipe.beginUnlessBegun(encoder.summary)
        return encoder
    }

    /// Ends a statement outside of a transaction that has failed. Its client has seen none of its records.
    func replay(
        after error: GraphError, in database: Database, _ pipe: RecordPipe, _ encoder: RecordEncoder
    ) throws(GraphError) -> BoltConnection.Run {
        guard error.committedTransaction != nil, let first = database.committedRequest(like: id) else {
            throw translate(error, in: database)
        }
        let transaction = try requireSame(as: first)
        return (skip(after: transaction, pipe, encoder), transaction)
    }

    /// What the client is told when a try fails that is no replay.
    func translate(_ error: GraphError, in database: Database) -> GraphError {
        if error.code == .outcomeUnknown {
            return GraphError(.unavailable, "\(error.message). Run it again with the same \(Self.key), \"\(name)\"")
        }
        // This one follows the commit.
        if error.code == .constraintCreationFailed { return error }
        guard let first = error.committedTransaction ?? database.committedRequest(like: id)?.transaction else {
            return error
        }
        return GraphError(
            .conflict,
            "another try of \(Self.key) \"\(name)\" has committed, in transaction \(first.rawValue): this one was not applied, run it again with the same id"
        )
    }
}
