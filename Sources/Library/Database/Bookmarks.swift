package import GraphModel
package import Standby

/// What a client has seen of each database. Clients get it as an opaque string, and send it back to read what they wrote.
///
/// The text is `120` for transaction 120 of the default database, `7:33` for transaction 33 of the database with id 7,
/// and `120,7:33` for both. Drivers replace the bookmarks that they have sent by the one in the answer. So an answer
/// carries on what the request said of other databases. A transaction of a later ``Timeline`` has its number too, as in `120@1`.
package struct Bookmark: Sendable {
    package struct Mark: Sendable {
        let transaction: TransactionID
        let timeline: Timeline

        package init(transaction: TransactionID, timeline: Timeline) {
            self.transaction = transaction
            self.timeline = timeline
        }

        var text: String {
            timeline == .first ? "\(transaction.rawValue)" : "\(transaction.rawValue)@\(timeline.rawValue)"
        }
    }

    private var ofDefault: Mark?
    private var ofOthers: [DatabaseID: Mark] = [:]

    /// Bounds what a request can make the server keep and send back.
    private static let databaseCountMaximum: Int = 10_000

    package init() {}

    /// Covers all bookmarks of a request. Throws `.invalidBookmark`.
    package init(latestOf bookmarks: [Value]?) throws(GraphError) {
        for bookmark in bookmarks ?? [] {
            guard case .string(let string) = bookmark else { throw Self.invalid }
            try include(string.text)
        }
    }

    package var isEmpty: Bool { ofDefault == nil && ofOthers.isEmpty }

    var namesOtherDatabases: Bool { !ofOthers.isEmpty }

    var createdDatabases: [DatabaseID] { ofOthers.keys.filter { $0 >= .firstCreated } }

    /// So that a bookmark does not grow with each database that there has been.
    func without(_ isGone: (DatabaseID) -> Bool) -> Bookmark {
        var rest = self
        rest.ofOthers = ofOthers.filter { !isGone($0.key) }
        return rest
    }

    /// The transaction that a request to this database must wait for; nil for none.
    package subscript(database: DatabaseID) -> TransactionID? { mark(of: database)?.transaction }

    func mark(of database: DatabaseID) -> Mark? { database == .default ? ofDefault : ofOthers[database] }

    /// The bookmark for the answer to a request that brought this one, and has made or seen a transaction.
    package func text(after mark: Mark, in database: DatabaseID) -> String {
        if database == .default, ofOthers.isEmpty { return mark.text }
        var seen = ofOthers
        seen[.default] = ofDefault
        seen[database] = mark
        let parts = seen.sorted { $0.key < $1.key }.map { database, mark in
            database == .default ? mark.text : "\(database.rawValue):\(mark.text)"
        }
        return parts.joined(separator: ",")
    }

    private mutating func include(_ text: String) throws(GraphError) {
        if let number = UInt64(text) { return include(TransactionID(number), of: .default) }
        let parts = text.split(separator: ",", maxSplits: Self.databaseCountMaximum, omittingEmptySubsequences: false)
        for part in parts {
            let colon = part.firstIndex(of: ":")
            let database = colon.map { UInt64(part[..<$0]) } ?? DatabaseID.default.rawValue
            guard let database, let mark = Self.mark(colon.map { part[$0...].dropFirst() } ?? part) else {
                throw Self.invalid
            }
            include(mark, of: DatabaseID(database))
            guard ofOthers.count < Self.databaseCountMaximum else { throw Self.invalid }
        }
    }

    private static func mark(_ text: Substring) -> Mark? {
        let sign = text.firstIndex(of: "@")
        let timeline = sign.map { UInt32(text[$0...].dropFirst()) } ?? Timeline.first.rawValue
        guard let timeline, let number = UInt64(text[..<(sign ?? text.endIndex)]) else { return nil }
        return Mark(transaction: TransactionID(number), timeline: Timeline(timeline))
    }

    package mutating func include(_ transactionID: TransactionID, of database: DatabaseID) {
        include(Mark(transaction: transactionID, timeline: .first), of: database)
    }

    private mutating func include(_ new: Mark, of database: DatabaseID) {
        if let known = mark(of: database), known.transaction >= new.transaction { return }
        if database == .default { ofDefault = new } else { ofOthers[database] = new }
    }

    private static let invalid: GraphError = GraphError(
        .invalidBookmark, "a bookmark is not one of this database's: take those that it gave")
}

extension ErrorCode {
    package static let invalidBookmark = ErrorCode(
        "Neo.ClientError.Transaction.InvalidBookmark", httpStatus: 400, legacyException: "BadInputException")
}

extension GraphError {
    package static let writeInReadMode = GraphError(
        .accessMode,
        "Writing in read access mode not allowed: this statement writes, and its session or transaction is for reading only"
    )
}
