/// The place behind a transaction in the log of Neo4j 5 or later, with enough of it to know it again.
package struct LogMark: Sendable, Equatable {
    let position: LogPosition
    package let transactionID: UInt64
    let checksum: UInt32
    /// Of the commit, in milliseconds since 1970; 0 where it is not known. The ``text`` lacks it.
    package private(set) var time: Int64 = 0

    /// Far beyond any real file, offset and transaction.
    private static let numberMaximum: UInt64 = 1 << 60

    init(_ position: LogPosition, after commit: TransactionLog.Commit) {
        self.position = position
        transactionID = commit.transactionID
        checksum = commit.checksum
        time = commit.time
    }

    package var text: String { "\(position.fileNumber):\(position.offset):\(transactionID):\(checksum)" }

    /// nil for what ``text`` does not make.
    package init?(_ text: String) {
        let numbers = text.split(separator: ":").compactMap { UInt64($0) }.filter { $0 <= Self.numberMaximum }
        guard numbers.count == 4, let checksum = UInt32(exactly: numbers[3]) else { return nil }
        position = LogPosition(fileNumber: numbers[0], offset: numbers[1])
        transactionID = numbers[2]
        self.checksum = checksum
    }
}
