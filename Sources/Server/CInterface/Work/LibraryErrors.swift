internal import GraphModel

// Errors that only a caller in the same process can get. None is transient: to try again does not help.
extension GraphError {
    static let closed: GraphError = GraphError(code("DatabaseClosed"), "the database is closed: open it again")
    static let cancelled: GraphError = GraphError(code("Cancelled"), "the work was cancelled")
    static let forked: GraphError = GraphError(
        code("Forked"),
        "this process was forked from one that has opened a database, and lacks its threads: start a new process instead, as multiprocessing's \"spawn\" does"
    )

    private static func code(_ title: String) -> ErrorCode {
        ErrorCode("Neo.ClientError.Library.\(title)", httpStatus: 400, legacyException: "IllegalStateException")
    }
}
