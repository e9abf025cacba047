/// How `CALL { … } IN TRANSACTIONS` divides its rows among transactions.
public struct TransactionBatches: Sendable {
    public enum ErrorHandling: Sendable {
        /// The statement ends. What was committed before stays.
        case fail
        /// The next transactions run all the same.
        case `continue`
        /// No further transaction runs, but the statement goes on.
        case `break`
    }
    /// `ON ERROR RETRY`: errors that pass are waited out.
    public struct Retries: Sendable {
        /// For how long; nil for the usual time.
        public let seconds: Expression?
    }
    /// The rows of each transaction; nil for the usual number.
    public internal(set) var rowCount: Expression?
    public internal(set) var onError = ErrorHandling.fail
    public internal(set) var retries: Retries?
    /// The variable that tells what became of a row's transaction.
    public package(set) var status: String?
    public let offset: Int

    init(offset: Int) { self.offset = offset }

    /// The expressions among the options. They read no variables.
    public var expressions: [Expression] { [rowCount, retries?.seconds].compactMap { $0 } }
}
