package import GraphModel

/// What a client has seen of each database. Clients get it as an opaque string, and send it back to read what they wrote.
///
/// The text is `120` for transaction 120 of the default database, `7:33` for transaction 33 of the database with id 7,
/// and `120,7:33` for both. Drivers replace the bookmarks that they have sent by the one in the answer. So an answer
/// carries on what the request said of other databases.
package struct Bookmark: Sendable {
    private var ofDefault: TransactionID?
    private var ofOthers: [DatabaseID: TransactionID] = [:]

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
    package subscript(database: DatabaseID) -> TransactionID? { database == .default ? ofDefault : ofOthers[database] }

    /// The bookmark for the answer to a request that brought this one, and has made or seen a transaction.
    package func text(after transactionID: TransactionID, in database: DatabaseID) -> String {
        if database == .default, ofOthers.isEmpty { return String(transactionID.rawValue) }
        var seen = ofOthers
        seen[.default] = ofDefault
        seen[database] = transactionID
        let parts = seen.sorted { $0.key < $1.key }.map { database, transactionID in
            database == .default ? "\(transactionID.rawValue)" : "\(database.rawValue):\(transactionID.rawValue)"
        }
        return parts.joined(separator: ",")
    }

    private mutating func include(_ text: String) throws(GraphError) {
        if let number = UInt64(text) { return include(TransactionID(number), of: .default) }
        let parts = text.split(separator: ",", maxSplits: Self.databaseCountMaximum, omittingEmptySubsequences: false)
        for part in parts {
            let colon = part.firstIndex(of: ":")
            let database = colon.map { UInt64(part[..<$0]) } ?? DatabaseID.default.rawValue
            let number = UInt64(colon.map { part[$0...].dropFirst() } ?? part)
            guard let database, let number else { throw Self.invalid }
            include(TransactionID(number), of: DatabaseID(database))
            guard ofOthers.count < Self.databaseCountMaximum else { throw Self.invalid }
        }
    }

    package mutating func include(_ transactionID: TransactionID, of database: DatabaseID) {
        let latest = max(self[database] ?? transactionID, transactionID)
        if database == .default { ofDefault = latest } else { ofOthers[database] = latest }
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
