internal import Cypher
internal import GraphModel
package import QueryEngine

extension Database {
    /// Longer statements are not parsed on the caller's thread, which may be an event loop.
    private static let urgentByteCountMaximum = 2048

    /// Gives SHOW TRANSACTIONS and TERMINATE TRANSACTIONS the lane in which they need not wait for other statements.
    package func chooseLane(for text: String, _ control: ExecutionControl) {
        guard text.utf8.count <= Self.urgentByteCountMaximum, Self.mentionsTransactions(text) else { return }
        control.isUrgent = (try? Parser.parse(text, dialect: .cypher9))?.managesTransactions ?? false
    }

    /// Spares nearly all statements the parser.
    private static func mentionsTransactions(_ text: String) -> Bool {
        let word: StaticString = "transaction"
        let lowerCaseBit: UInt8 = 0x20
        return word.withUTF8Buffer { word in
            var matchedCount = 0
            for byte in text.utf8 {
                if byte | lowerCaseBit != word[matchedCount] { matchedCount = 0 }
                if byte | lowerCaseBit == word[matchedCount] { matchedCount += 1 }
                if matchedCount == word.count { return true }
            }
            return false
        }
    }
}
