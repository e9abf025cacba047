package import GraphModel
internal import QueryEngine

/// An error in the words of drivers: by the code they choose the class of an exception, decide whether to run a transaction
/// again, and whether to look for another server first.
package struct BoltFailure: Sendable, Equatable {
    package let code: String
    /// The status of GQL, from version 5.7 on.
    package let status: String
    package let message: String
    /// The condition that the status stands for, and the message.
    package let description: String
    /// A narrower status, from version 5.7 on.
    let cause: Cause?

    struct Cause: Sendable, Equatable {
        let status: String
        let condition: String

        init(_ status: String, _ condition: String) { (self.status, self.condition) = (status, condition) }
    }

    /// `CLIENT_ERROR`, `TRANSIENT_ERROR` or `DATABASE_ERROR`.
    var classification: String {
        // Neo4j's code for IN TRANSACTIONS within a transaction blames the database, but the statement is at fault.
        if code.hasPrefix("Neo.ClientError.") || code == ErrorCode.transactionStartFailed.name { return "CLIENT_ERROR" }
        return code.hasPrefix("Neo.TransientError.") ? "TRANSIENT_ERROR" : "DATABASE_ERROR"
    }

    package init(_ error: GraphError) {
        let entry = error.condition.map(Self.entry(for:)) ?? Self.table[error.code] ?? Self.entry(ofClass: error.code)
        cause = entry.cause
        code = error.isOfReadOnlyAccess ? Self.readOnlyAccess : entry.code ?? error.code.name
        status = entry.status
        message = error.message
        description = "error: \(entry.condition). \(error.message)"
    }

    private struct Entry {
        /// nil: Martlet's name is Neo4j's, too.
        var code: String?
        var status: String
        var condition: String
        var cause: Cause?

        init(_ status: String, _ condition: String, as code: String? = nil, cause: Cause? = nil) {
            self.cause = cause
            self.code = code
            self.status = status
            self.condition = condition
        }
    }

    /// After the usual code of ``ErrorCode/readOnly`` a driver looks for another writer, for half a minute.
    private static let readOnlyAccess: String = "Neo.ClientError.General.WriteOnReadOnlyAccessDatabase"

    private static let invalidSyntax = "syntax error or access rule violation"
    private static let connection = "connection exception"
    private static let transactionState = "invalid transaction state"
    private static let processing = "general processing exception"

    private static let table: [ErrorCode: Entry] = [
        // What is wrong with a statement
        .syntaxError: Entry("42001", "\(invalidSyntax) - invalid syntax"),
        .semanticError: Entry("42001", "\(invalidSyntax) - invalid syntax"),
        .procedureNotFound: Entry("42N08", "\(invalidSyntax) - no such procedure or function"),
        .parameterMissing: Entry("42N81", "\(invalidSyntax) - missing request parameter"),
        .forbidden: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .unauthorized: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .authorizationExpired: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .tokenExpired: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .credentialsExpired: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .authenticationRateLimit: Entry("42NFF", "\(invalidSyntax) - permission/access denied"),
        .typeError: Entry(
            "22G03", "data exception - invalid value type", cause: Cause("22N01", "data exception - invalid type")),
        .schemaRuleExists: Entry("22N65", "data exception - equivalent index or constraint already exists"),
        .indexDropFailed: Entry(
            "50N10", "\(processing) - index drop failed", cause: Cause("22N69", "data exception - index does not exist")
        ),
        .invalidBookmark: Entry("08N12", "\(connection) - failed to parse bookmark"),
        .transactionStartFailed: Entry("25N17", "\(transactionState) - implicit transaction required"),
        .constraintViolation: Entry("22N79", "data exception - property uniqueness constraint violated"),
        .databaseNotFound: Entry("22N51", "data exception - database or alias does not exist"),
        .accessMode: Entry(
            "08N03", "\(connection) - failed to write to graph",
            cause: Cause("42N02", "\(invalidSyntax) - writing in read access mode")),
        .invalidRequest: Entry("08N06", "\(connection) - protocol error"),

        // Another server, or another time: nothing was applied
        .noMaster: Entry("08N07", "\(connection) - not the leader", as: "Neo.ClientError.Cluster.NotALeader"),
        .masterChanged: Entry("08N07", "\(connection) - not the leader", as: "Neo.ClientError.Cluster.NotALeader"),
        .readOnly: Entry("08N08", "\(connection) - database is read only"),
        .unavailable: Entry("08N09", "\(connection) - database unavailable"),
        .noQuorum: Entry(
            "51N33", "system configuration or operation exception - replication error",
            as: "Neo.TransientError.Cluster.ReplicationFailure"),
        .memoryBudget: Entry("51N72", "system configuration or operation exception - memory pool out of memory"),
        .overloaded: Entry(
            "51N59", "system configuration or operation exception - internal resource exhaustion",
            as: "Neo.TransientError.Request.NoThreadsAvailable"),
        .conflict: Entry(
            "25N11", "\(transactionState) - conflicting transaction state",
            as: "Neo.TransientError.Transaction.Outdated"),
        .deadlock: Entry("50N05", "\(processing) - deadlock detected"),

        // The end of a transaction
        .executionLimit: Entry("25N14", "\(transactionState) - transaction termination client error"),
        .clientExecutionLimit: Entry("25N14", "\(transactionState) - transaction termination client error"),
        .terminated: Entry("25N15", "\(transactionState) - transaction termination transient error"),
        // Drivers would run it again, and it may have been committed.
        .outcomeUnknown: Entry("08007", "\(connection) - transaction resolution unknown"),
    ]

    private static func entry(for condition: GraphError.Condition) -> Entry {
        func syntax(_ status: String, _ cause: String) -> Entry {
            Entry("42001", "\(invalidSyntax) - invalid syntax", cause: Cause(status, "\(invalidSyntax) - \(cause)"))
        }
        func data(_ status: String, _ condition: String, cause: (status: String, condition: String)) -> Entry {
            Entry(
                status, "data exception - \(condition)",
                cause: Cause(cause.status, "data exception - \(cause.condition)"))
        }
        return switch condition {
        case .unexpectedInput: syntax("42I06", "invalid input")
        case .unexpectedEnd: syntax("42N45", "unexpected end of input")
        case .undefinedVariable: syntax("42N62", "variable not defined")
        case .unknownFunction: syntax("42N48", "no such function")
        case .divisionByZero: data("22012", "division by zero", cause: ("22N28", "overflow error"))
        case .numberOutOfRange: data("22003", "numeric value out of range", cause: ("22N28", "overflow error"))
        case .mergeOfNull: data("22G03", "invalid value type", cause: ("22N31", "invalid properties in merge pattern"))
        case .duplicateKey:
            data("22N79", "property uniqueness constraint violated", cause: ("22N80", "index entry conflict"))
        case .deletedEntity: Entry("25N13", "\(transactionState) - cannot access entity after removal")
        case .nodeHasRelationships: Entry("G1001", "dependent object error - edges still exist")
        }
    }

    /// For codes that no driver tells apart.
    private static func entry(ofClass code: ErrorCode) -> Entry {
        switch true {
        case code.name.hasPrefix("Neo.ClientError.Statement."): Entry("22000", "data exception")
        case code.name.hasPrefix("Neo.ClientError.Schema."): Entry("22000", "data exception")
        case code.name.hasPrefix("Neo.ClientError.Transaction."): Entry("25000", transactionState)
        default: Entry("50N42", "\(processing) - unexpected error")
        }
    }
}

// Errors that only this protocol has.
