package import GraphModel

/// What one committed transaction has done to one node or relationship.
package struct Change: Sendable {
    /// The raw values are Neo4j's.
    package enum Operation: String, Sendable {
        case creation = "c"
        case update = "u"
        case deletion = "d"
    }

    /// What tells an entity from others at this point in the sequence of changes.
    package struct Identity: Sendable {
        package let id: UInt64
        /// For a relationship: its type alone.
        package let labels: [String]
        /// The labels at the end of the transaction; none if the entity is deleted.
        package let finalLabels: [String]
        /// One for each uniqueness constraint whose properties the entity has.
        package let keys: [(label: String, values: MapValue)]
    }

    /// An entity on one side of a change. For an update in ``CaptureMode/diff`` it holds only what differs, with null
    /// for a property that only the other side has.
    package struct Image: Sendable {
        package let labels: [String]
        package let properties: MapValue
    }

    package let position: ChangePosition
    package let mode: CaptureMode
    package let origin: ChangeOrigin
    /// By the master's clock, since 1970.
    package let commitMilliseconds: Int64
    package let entity: Identity
    /// nil for a node.
    package let ends: (start: Identity, end: Identity)?
    /// nil for a creation.
    package let before: Image?
    /// nil for a deletion.
    package let after: Image?
    package let changedProperties: [String]

    package var operation: Operation { before == nil ? .creation : after == nil ? .deletion : .update }
}

/// A place in the sequence of changes, just behind one of them. It means the same on every member.
package struct ChangePosition: Sendable, Equatable, CustomStringConvertible {
    package let storeID: StoreID
    package let transactionID: TransactionID
    /// The number of the change in its transaction, from 0; the greatest value stands behind all.
    package internal(set) var sequence = UInt32.max
    /// The log's chained checksum. It tells this transaction from one with the same id after a restore.
    let checksum: UInt64

    /// The place behind all changes of a transaction.
    init(_ storeID: StoreID, behind position: LogPosition) {
        self.storeID = storeID
        transactionID = position.transactionID
        checksum = position.checksum
    }

    package var isBetweenTransactions: Bool { sequence == .max }

    /// `A` for the format, and the fields as hexadecimal digits. Texts of one database sort as their places do.
    package var description: String {
        func digits(_ number: some FixedWidthInteger) -> String {
            let text = String(number, radix: 16)
            return String(repeating: "0", count: number.bitWidth / 4 - text.utf8.count) + text
        }
        return "A" + digits(storeID.rawValue) + digits(transactionID.rawValue) + digits(sequence) + digits(checksum)
    }

    /// Reads a ``description``. Throws `.invalidChangeID` for any other text.
    package init(_ text: String) throws(GraphError) {
        let bytes = Array(text.utf8)
        func number(_ range: Range<Int>) -> UInt64? { UInt64(String(decoding: bytes[range], as: UTF8.self), radix: 16) }
        guard bytes.count == 57, text.hasPrefix("A"), let store = number(1..<17), let transaction = number(17..<33),
            let sequence = number(33..<41), let checksum = number(41..<57)
        else {
            throw GraphError(
                .invalidChangeID,
                "\"\(text.prefix(80))\" is no id of a change: take one from db.cdc.earliest, db.cdc.current or a change"
            )
        }
        storeID = StoreID(store)
        transactionID = TransactionID(transaction)
        self.sequence = UInt32(sequence)
        self.checksum = checksum
    }
}
