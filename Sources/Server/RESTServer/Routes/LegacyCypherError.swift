internal import GraphModel

/// Errors of queries as the manual's endpoint tells them. Clients make error classes of their own from the names.
enum LegacyCypherError {
    /// Every error of the client is a 400 there, unless it lacks a right: no resource could be missing or in conflict.
    static func of(_ error: GraphError) -> GraphError {
        guard (400..<500).contains(error.code.httpStatus), error.code != .readOnly, !error.code.isOfSecurity else {
            return error
        }
        return GraphError(ErrorCode(error.code.name, httpStatus: 400, legacyException: name(of: error)), error.message)
    }

    private static func name(of error: GraphError) -> String {
        if error.legacyException != error.code.legacyException { return error.legacyException }
        // What a REST call names wrongly is bad input; what a query gives a function has a name of its own.
        return switch error.code {
        case .argumentError: "InvalidArgumentException"
        case .constraintViolation: "ConstraintViolationException"
        default: error.code.legacyException
        }
    }
}
