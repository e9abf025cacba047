/// A stable error code in the form that Neo4j's drivers understand, with the HTTP status that it maps to.
///
/// Every ``GraphError`` carries one. REST clients and embedded programs tell errors apart by the code, never by the
/// message. The second part of the name says where the fault lies:
/// - `ClientError`: in the request. It fails again unless something is changed.
/// - `TransientError`: in the moment. Nothing was applied, and the same request may succeed later, so drivers retry.
/// - `DatabaseError`: in the server or its files, or the server cannot know the outcome.
/// - `ClientNotification`: nowhere. The request succeeded, and the code tells the client something about it.
public struct ErrorCode: Hashable, Sendable, CustomStringConvertible {
    /// For example `Neo.ClientError.Statement.SyntaxError`.
    public let name: String
    /// 400 to 599 for errors. 200 for ``requestCommitted``, which is none.
    public let httpStatus: Int
    /// The exception name in the error bodies of Neo4j 1.8's REST API.
    public let legacyException: String

    public init(_ name: String, httpStatus: Int, legacyException: String) {
        self.name = name
        self.httpStatus = httpStatus
        self.legacyException = legacyException
    }

    public var isTransient: Bool { name.hasPrefix("Neo.TransientError.") }
    public var description: String { name }

    private static func schemaConflict(_ title: String) -> ErrorCode {
        ErrorCode("Neo.ClientError.Schema.\(title)", httpStatus: 409, legacyException: "ConstraintViolationException")
    }

    // Statements
    public static let syntaxError = ErrorCode(
        "Neo.ClientError.Statement.SyntaxError", httpStatus: 400, legacyException: "SyntaxException")
    public static let semanticError = ErrorCode(
        "Neo.ClientError.Statement.SemanticError", httpStatus: 400, legacyException: "SemanticException")
    public static let procedureNotFound = ErrorCode(
        "Neo.ClientError.Procedure.ProcedureNotFound", httpStatus: 400, legacyException: "ProcedureNotFoundException")
    package static let procedureCallFailed = ErrorCode(
        "Neo.ClientError.Procedure.ProcedureCallFailed", httpStatus: 400, legacyException: "BadInputException")
    public static let typeError = ErrorCode(
        "Neo.ClientError.Statement.TypeError", httpStatus: 400, legacyException: "CypherTypeException")
    public static let argumentError = ErrorCode(
        "Neo.ClientError.Statement.ArgumentError", httpStatus: 400, legacyException: "BadInputException")
    public static let arithmeticError = ErrorCode(
        "Neo.ClientError.Statement.ArithmeticError", httpStatus: 400, legacyException: "ArithmeticException")
    public static let parameterMissing = ErrorCode(
        "Neo.ClientError.Statement.ParameterMissing", httpStatus: 400, legacyException: "ParameterNotFoundException")
    public static let entityNotFound = ErrorCode(
        "Neo.ClientError.Statement.EntityNotFound", httpStatus: 404, legacyException: "NotFoundException")
    public static let propertyNotFound = ErrorCode(
        "Neo.ClientError.Statement.PropertyNotFound", httpStatus: 400, legacyException: "BadInputException")
    public static let invalidRequest = ErrorCode(
        "Neo.ClientError.Request.Invalid", httpStatus: 400, legacyException: "BadInputException")
    public static let constraintViolation = ErrorCode(
        "Neo.ClientError.Schema.ConstraintValidationFailed", httpStatus: 409,
        legacyException: "OperationFailureException")
    /// CREATE UNIQUE could follow several existing paths where it needs exactly one.
    public static let pathNotUnique = ErrorCode(
        "Neo.ClientError.Schema.ConstraintValidationFailed", httpStatus: 409,
        legacyException: "UniquePathNotUniqueException")
    /// The schema already has an index or constraint with the same meaning or the same name.
    public static let schemaRuleExists = ErrorCode(
        "Neo.ClientError.Schema.EquivalentSchemaRuleAlreadyExists", httpStatus: 409,
        legacyException: "ConstraintViolationException")
    public static let indexExists = schemaConflict("IndexAlreadyExists")
    public static let indexNameExists = schemaConflict("IndexWithNameAlreadyExists")
    public static let constraintExists = schemaConflict("ConstraintAlreadyExists")
    public static let constraintNameExists = schemaConflict("ConstraintWithNameAlreadyExists")
    public static let indexDropFailed = ErrorCode(
        "Neo.DatabaseError.Schema.IndexDropFailed", httpStatus: 404, legacyException: "NotFoundException")
    public static let constraintDropFailed = ErrorCode(
        "Neo.DatabaseError.Schema.ConstraintDropFailed", httpStatus: 404, legacyException: "NotFoundException")
    public static let unsupportedAdministration = ErrorCode(
        "Neo.ClientError.Statement.UnsupportedAdministrationCommand", httpStatus: 400,
        legacyException: "SyntaxException")
    /// What was there before breaks a new constraint.
    public static let constraintCreationFailed = ErrorCode(
        "Neo.DatabaseError.Schema.ConstraintCreationFailed", httpStatus: 409,
        legacyException: "ConstraintViolationException")
    public static let schemaRuleNotFound = ErrorCode(
        "Neo.ClientError.Schema.SchemaRuleNotFound", httpStatus: 404, legacyException: "NotFoundException")
    /// START names an index that does not exist.
    public static let indexMissing = ErrorCode(
        "Neo.ClientError.Schema.SchemaRuleNotFound", httpStatus: 404, legacyException: "MissingIndexException")
    /// The client tried to change an automatic index by hand. Only the database adds to it and removes from it.
    public static let indexIsReadOnly = ErrorCode(
        "Neo.ClientError.Schema.IndexIsReadOnly", httpStatus: 405, legacyException: "UnsupportedOperationException")
    public static let entityDeleted = ErrorCode(
        "Neo.ClientError.Statement.EntityDeletedInTransaction", httpStatus: 409,
        legacyException: "OperationFailureException")
    public static let externalResource = ErrorCode(
        "Neo.ClientError.Statement.ExternalResourceFailed", httpStatus: 400,
        legacyException: "LoadExternalResourceException")
    public static let queryMemory = ErrorCode(
        "Neo.ClientError.General.TransactionOutOfMemoryError", httpStatus: 400,
        legacyException: "TransactionOutOfMemoryException")
    public static let executionLimit = ErrorCode(
        "Neo.ClientError.Transaction.TransactionTimedOut", httpStatus: 400, legacyException: "GuardTimeoutException")
    /// The same when a Bolt client has set the limit.
    public static let clientExecutionLimit = ErrorCode(
        "Neo.ClientError.Transaction.TransactionTimedOutClientConfiguration", httpStatus: 400,
        legacyException: "GuardTimeoutException")
    public static let readOnly = ErrorCode(
        "Neo.ClientError.General.ForbiddenOnReadOnlyDatabase", httpStatus: 403,
        legacyException: "ReadOnlyDatabaseException")
    /// A statement writes, and its client has said that it would only read.
    public static let accessMode = ErrorCode(
        "Neo.ClientError.Statement.AccessMode", httpStatus: 403, legacyException: "ReadOnlyDatabaseException")

    public static let databaseNotFound = ErrorCode(
        "Neo.ClientError.Database.DatabaseNotFound", httpStatus: 404, legacyException: "NotFoundException")
    public static let databaseExists: ErrorCode = ErrorCode(
        "Neo.ClientError.Database.ExistingDatabaseFound", httpStatus: 409, legacyException: "BadInputException")
    public static let databaseLimit: ErrorCode = ErrorCode(
        "Neo.DatabaseError.Database.DatabaseLimitReached", httpStatus: 409,
        legacyException: "OperationFailureException")
    public static let databaseNotStarted: ErrorCode = ErrorCode(
        "Neo.DatabaseError.Database.UnableToStartDatabase", httpStatus: 500, legacyException: "StoreFailureException")

    // Who may do what
    /// The client has to log on, or could not: nobody learns whether the name or the password was wrong.
    public static let unauthorized = ErrorCode(
        "Neo.ClientError.Security.Unauthorized", httpStatus: 401, legacyException: "SecurityException")
    /// What the client logged on with holds no more: the account or its password has changed.
    public static let authorizationExpired = ErrorCode(
        "Neo.ClientError.Security.AuthorizationExpired", httpStatus: 401, legacyException: "SecurityException")
    /// Drivers ask their application for a new token.
    public static let tokenExpired: ErrorCode = ErrorCode(
        "Neo.ClientError.Security.TokenExpired", httpStatus: 401, legacyException: "SecurityException")
    /// The directory or the identity provider has not said who the client is.
    public static let authProviderFailed: ErrorCode = ErrorCode(
        "Neo.TransientError.Security.AuthProviderFailed", httpStatus: 503, legacyException: "SecurityException")
    public static let roleTransactionLimit: ErrorCode = ErrorCode(
        "Neo.TransientError.Transaction.MaximumTransactionLimitReached", httpStatus: 429,
        legacyException: "OverloadedException")
    public static let credentialsExpired = ErrorCode(
        "Neo.ClientError.Security.CredentialsExpired", httpStatus: 403, legacyException: "SecurityException")
    public static let forbidden = ErrorCode(
        "Neo.ClientError.Security.Forbidden", httpStatus: 403, legacyException: "SecurityException")
    public static let authenticationRateLimit = ErrorCode(
        "Neo.ClientError.Security.AuthenticationRateLimit", httpStatus: 429, legacyException: "SecurityException")
    /// The cluster still has a member whose program does not know users.
    public static let usersUnsupported = ErrorCode(
        "Neo.ClientError.Cluster.UsersNotSupported", httpStatus: 409, legacyException: "OperationFailureException")

    // Change data capture
    /// The database does not capture its changes.
    public static let captureDisabled = ErrorCode(
        "Neo.DatabaseError.ChangeDataCapture.Disabled", httpStatus: 409, legacyException: "OperationFailureException")
    /// A text is no id of a change in this database, or the changes behind it are gone.
    public static let invalidChangeID = ErrorCode(
        "Neo.ClientError.ChangeDataCapture.InvalidIdentifier", httpStatus: 400, legacyException: "BadInputException")
    /// The cluster still has a member whose program cannot capture changes.
    public static let captureUnsupported = ErrorCode(
        "Neo.ClientError.ChangeDataCapture.NotSupported", httpStatus: 409, legacyException: "OperationFailureException")

    // Misuse of a transaction
    /// The transaction has ended or never began.
    public static let transactionClosed = ErrorCode(
        "Neo.ClientError.Transaction.TransactionClosed", httpStatus: 409, legacyException: "NotInTransactionException")
    /// The transaction is marked for rollback. It can only be rolled back.
    public static let transactionFailed = ErrorCode(
        "Neo.ClientError.Transaction.TransactionMarkedAsFailed", httpStatus: 409,
        legacyException: "TransactionFailureException")
    /// A thread used a transaction that belongs to another thread.
    public static let transactionConfined = ErrorCode(
        "Neo.ClientError.Transaction.TransactionAccessedConcurrently", httpStatus: 409,
        legacyException: "IllegalStateException")
    /// A statement that commits parts of its work was to run in a transaction that is open.
    public static let transactionStartFailed = ErrorCode(
        "Neo.DatabaseError.Transaction.TransactionStartFailed", httpStatus: 409,
        legacyException: "TransactionFailureException")
    public static let transactionTooLarge = ErrorCode(
        "Neo.ClientError.Transaction.TransactionTooLarge", httpStatus: 413,
        legacyException: "TransactionFailureException")
    /// A transaction event handler refused the commit.
    public static let handlerFailed = ErrorCode(
        "Neo.ClientError.Transaction.TransactionHookFailed", httpStatus: 409,
        legacyException: "TransactionFailureException")

    // Transactions and the cluster: nothing was applied, and the same request may succeed later
    public static let conflict = ErrorCode(
        "Neo.TransientError.Transaction.ConcurrentUpdate", httpStatus: 503,
        legacyException: "TransactionFailureException")
    /// Waiting for a lock would have closed a cycle of transactions that wait for each other. This transaction was
    /// chosen to give way.
    public static let deadlock = ErrorCode(
        "Neo.TransientError.Transaction.DeadlockDetected", httpStatus: 503, legacyException: "DeadlockDetectedException"
    )
    public static let lockTimeout = ErrorCode(
        "Neo.TransientError.Transaction.LockAcquisitionTimeout", httpStatus: 503,
        legacyException: "LockAcquisitionTimeoutException")
    public static let noMaster = ErrorCode(
        "Neo.TransientError.Cluster.NoMaster", httpStatus: 503, legacyException: "NoMasterException")
    public static let noQuorum = ErrorCode(
        "Neo.TransientError.Cluster.NoQuorum", httpStatus: 503, legacyException: "NoQuorumException")
    public static let masterChanged = ErrorCode(
        "Neo.TransientError.Cluster.MasterChanged", httpStatus: 503, legacyException: "MasterChangedException")
    public static let bookmarkTimeout = ErrorCode(
        "Neo.TransientError.Transaction.BookmarkTimeout", httpStatus: 503, legacyException: "BookmarkTimeoutException")
    public static let unavailable = ErrorCode(
        "Neo.TransientError.General.DatabaseUnavailable", httpStatus: 503,
        legacyException: "DatabaseUnavailableException")
    public static let overloaded = ErrorCode(
        "Neo.TransientError.General.Overloaded", httpStatus: 503, legacyException: "OverloadedException")
    /// The disk has only its reserve left, which is for deletions. Nothing was applied.
    public static let diskFull: ErrorCode = ErrorCode(
        "Neo.TransientError.General.DiskFull", httpStatus: 503, legacyException: "DiskFullException")
    /// The server's memory budget has no room now. Nothing was applied.
    public static let memoryBudget = ErrorCode(
        "Neo.TransientError.General.MemoryPoolOutOfMemoryError", httpStatus: 503,
        legacyException: "MemoryLimitExceededException")
    /// The server cannot know whether the write was committed. Read the data before you repeat it.
    public static let outcomeUnknown = ErrorCode(
        "Neo.DatabaseError.Transaction.OutcomeUnknown", httpStatus: 504, legacyException: "OutcomeUnknownException")

    // Requests that carry an id
    /// The request was committed before under the same id, and was not carried out again. This is no error.
    public static let requestCommitted = ErrorCode(
        "Neo.ClientNotification.Request.AlreadyCommitted", httpStatus: 200, legacyException: "AlreadyCommittedException"
    )
    /// Over Bolt: the id was committed before, with other statements or parameters.
    public static let requestIDReused: ErrorCode = ErrorCode(
        "Neo.ClientError.Request.IdAlreadyUsed", httpStatus: 409, legacyException: "OperationFailureException")
    /// The cluster still has a member whose protocol version does not know request ids.
    public static let requestIDUnsupported = ErrorCode(
        "Neo.ClientError.Cluster.RequestIdNotSupported", httpStatus: 409, legacyException: "OperationFailureException")

    // The server, its files, its configuration
    public static let corrupt = ErrorCode(
        "Neo.DatabaseError.Storage.Corrupt", httpStatus: 500, legacyException: "StoreFailureException")
    public static let storageIO = ErrorCode(
        "Neo.DatabaseError.Storage.IO", httpStatus: 500, legacyException: "StoreFailureException")
    /// The server has pruned the part of its log that an incremental backup needs. Make a full backup.
    public static let logPruned = ErrorCode(
        "Neo.ClientError.Backup.LogPruned", httpStatus: 409, legacyException: "BackupException")
    public static let storeLocked = ErrorCode(
        "Neo.DatabaseError.Storage.Locked", httpStatus: 500, legacyException: "StoreLockedException")
    public static let foreignStore = ErrorCode(
        "Neo.DatabaseError.Storage.ForeignStore", httpStatus: 500, legacyException: "StoreFailureException")
    public static let formatVersion = ErrorCode(
        "Neo.DatabaseError.Storage.FormatVersion", httpStatus: 500, legacyException: "StoreFailureException")
    public static let configuration = ErrorCode(
        "Neo.ClientError.General.InvalidConfiguration", httpStatus: 400, legacyException: "ConfigurationException")
    public static let network = ErrorCode(
        "Neo.TransientError.Network.CommunicationError", httpStatus: 503, legacyException: "CommunicationException")
    public static let general = ErrorCode(
        "Neo.DatabaseError.General.UnknownError", httpStatus: 500, legacyException: "InternalServerErrorException")
}

/// An error that can be shown to a user: a stable code, and a message that names the wrong value and says what would be
/// right.
public struct GraphError: Error, Sendable, Equatable, CustomStringConvertible {
    public let code: ErrorCode
    public let message: String
    /// For ``ErrorCode/conflict``: the transaction that won. A retry first waits until this member has applied it. For
    /// ``ErrorCode/requestCommitted``: the transaction in which the request was carried out.
    public var conflictingTransaction: TransactionID?
    /// Whether the failed query sends rows to the client while it still runs. Other queries send nothing before they
    /// have found and changed everything.
    public var endedStream = false
    /// For ``ErrorCode/readOnly``: whether the database is read-only at all members, so that no other one would do better.
    package var isOfReadOnlyAccess: Bool = false
    /// For ``ErrorCode/unavailable``: the id of the index that the commit needs, and this member is still populating.
    package var awaitedIndex: UInt32?
    /// What has happened, where the code stands for several things. Drivers get it as a status of GQL.
    package private(set) var condition: Condition?

    package enum Condition: UInt8, Sendable {
        case unexpectedInput, unexpectedEnd, undefinedVariable, unknownFunction
        case divisionByZero, numberOutOfRange, mergeOfNull
        case deletedEntity, nodeHasRelationships, duplicateKey
    }

    package func with(_ condition: Condition) -> GraphError {
        var error = self
        error.condition = condition
        return error
    }

    public init(_ code: ErrorCode, _ message: String, conflictingTransaction: TransactionID? = nil) {
        self.code = code
        self.message = message.utf8.count > Self.messageByteCountMaximum ? Self.shortened(message) : message
        self.conflictingTransaction = conflictingTransaction
    }

    private static let messageByteCountMaximum = 64 << 10

    /// A message names the wrong value, which may have megabytes. The problem and the remedy stand around it.
    private static func shortened(_ message: String) -> String {
        let keptCount = 500
        return String(message.unicodeScalars.prefix(keptCount)) + " … "
            + String(message.unicodeScalars.suffix(keptCount))
    }

    /// The exception name in REST bodies of the Neo4j 1.8 form. Neo4j 1.8 calls any fault of a statement bad input when
    /// it happens while rows are being sent.
    public var legacyException: String {
        endedStream && code.name.hasPrefix("Neo.ClientError.Statement.") ? "BadInputException" : code.legacyException
    }

    /// Whether the same request may succeed later. If so, nothing of it was applied.
    public var isRetryable: Bool { code.isTransient }
    public var description: String { "\(code.name): \(message)" }
}
