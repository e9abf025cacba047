internal import GraphModel
internal import HTTPServer
internal import JSON

/// Errors that only this protocol knows. Their stable codes are the common ones; status and exception name are those of
/// the manual's chapter on the REST API.
extension ErrorCode {
    static let nodeNotFound = ErrorCode(
        ErrorCode.entityNotFound.name, httpStatus: 404, legacyException: "NodeNotFoundException")
    static let relationshipNotFound = ErrorCode(
        ErrorCode.entityNotFound.name, httpStatus: 404, legacyException: "RelationshipNotFoundException")
    static let startNodeNotFound = ErrorCode(
        ErrorCode.entityNotFound.name, httpStatus: 404, legacyException: "StartNodeNotFoundException")
    static let endNodeNotFound = ErrorCode(
        ErrorCode.entityNotFound.name, httpStatus: 400, legacyException: "EndNodeNotFoundException")
    static let noSuchProperty = ErrorCode(
        ErrorCode.propertyNotFound.name, httpStatus: 404, legacyException: "NoSuchPropertyException")
    static let propertyValue = ErrorCode(
        ErrorCode.typeError.name, httpStatus: 400, legacyException: "PropertyValueException")
    static let nodeHasRelationships = ErrorCode(
        ErrorCode.constraintViolation.name, httpStatus: 409, legacyException: "OperationFailureException")

    static let noSuchResource = ErrorCode(
        "Neo.ClientError.Request.NotFound", httpStatus: 404, legacyException: "NotFoundException")
    /// A search for one path found none.
    static let noSuchPath = ErrorCode(
        ErrorCode.entityNotFound.name, httpStatus: 404, legacyException: "NotFoundException")
    static let methodNotAllowed = ErrorCode(
        "Neo.ClientError.Request.MethodNotAllowed", httpStatus: 405, legacyException: "MethodNotAllowedException")
    static let preconditionFailed = ErrorCode(
        "Neo.ClientError.Request.PreconditionFailed", httpStatus: 412, legacyException: "BadInputException")
    static let transferCoding = ErrorCode(
        "Neo.ClientError.Request.UnsupportedTransferCoding", httpStatus: 501, legacyException: "BadInputException")
    /// A browser sent it for another server's page.
    static let foreignOrigin = ErrorCode(
        "Neo.ClientError.Security.Forbidden", httpStatus: 403, legacyException: "SecurityException")
    static let consoleIsOff = ErrorCode(
        "Neo.ClientError.Security.Forbidden", httpStatus: 403, legacyException: "SecurityException")
    static let notAcceptable = ErrorCode(
        "Neo.ClientError.Request.NotAcceptable", httpStatus: 406, legacyException: "NotAcceptableException")
    static let notClustered = ErrorCode(
        "Neo.ClientError.Cluster.NotAMember", httpStatus: 409, legacyException: "OperationFailureException")
    static let notImplemented = ErrorCode(
        "Neo.DatabaseError.General.NotImplemented", httpStatus: 501, legacyException: "UnsupportedOperationException")
    static let bodyTooLarge = ErrorCode(
        "Neo.ClientError.Request.TooLarge", httpStatus: 413, legacyException: "BadInputException")
    static let mediaType = ErrorCode(
        "Neo.ClientError.Request.UnsupportedMediaType", httpStatus: 415,
        legacyException: "MediaTypeNotSupportedException")
}

extension ErrorCode {
    /// Whether it is about who the client is and what he may do.
    var isOfSecurity: Bool { name.contains("Error.Security.") || self == .roleTransactionLimit }
}

extension GraphError {
    static func nodeNotFound(_ id: String) -> GraphError {
        GraphError(.nodeNotFound, "Cannot find node with id [\(id)] in database.")
    }

    /// The manual shows this one without a message.
    static let relationshipNotFound = GraphError(.relationshipNotFound, "")

    static func nodeHasRelationships(_ id: NodeID) -> GraphError {
        GraphError(
            .nodeHasRelationships,
            "The node with id \(id.rawValue) cannot be deleted. Check that the node is orphaned before deletion.")
    }

    static func noSuchProperty(_ key: String, of entity: EntityID) -> GraphError {
        GraphError(.noSuchProperty, "\(entity) does not have a property \"\(key)\"")
    }
}

extension GraphError {
    /// Writes what a client reads about this error. Below `/db/data` it has exactly the manual's keys: `message` (left
    /// out when there is none), `exception`, `stacktrace`. Elsewhere it also has `code`.
    ///
    /// - Parameters:
    ///   - request: method and path, for whoever reads the answer.
    ///   - message: stands in for an empty message of the error's own.
    func writeBody(to json: inout JSONWriter, request: String, isLegacy: Bool, orElse message: String = "") {
        json.beginObject()
        let message = self.message.isEmpty ? message : self.message
        if !message.isEmpty {
            json.field("message", message)
        }
        json.field("exception", code.legacyException)
        if !isLegacy {
            json.field("code", code.name)
        }
        // There is no Java stack to show; what a reader can use is the code and the request.
        json.key("stacktrace")
        json.beginList()
        json.string(code.name)
        json.string(request)
        json.endList()
        // Here clients of the transactional endpoint look for it. These errors come before a route has the request.
        if code.isOfSecurity || code == .memoryBudget || !isLegacy && request.contains(" /db/") {
            json.key("errors")
            json.beginList()
            json.beginObject()
            json.field("code", code.name)
            json.field("message", message)
            json.endObject()
            json.endList()
        }
        json.endObject()
    }
}

extension Answer {
    /// An error with a body of its own: see ``GraphError/writeBody(to:request:isLegacy:orElse:)``. The code is a header
    /// of every error in any case.
    static func error(_ error: GraphError, request: String, isLegacy: Bool) -> Answer {
        var json = JSONWriter(.manual, capacity: 256)
        error.writeBody(to: &json, request: request, isLegacy: isLegacy)
        var answer = Answer(HTTPResponse.Status(code: error.code.httpStatus), .json, .bytes(json.bytes))
        answer.headers.append(HTTPField(name: .errorCode, value: error.code.name))
        if error.isRetryable { answer.headers.append(HTTPField(name: .retryAfter, value: "1")) }
        return answer
    }

    /// For a request that carries an id and was committed before. Its own answer is gone.
    static func repetition(of transactionID: TransactionID, _ message: String) -> Answer {
        var json = JSONWriter(.manual, capacity: 256)
        json.beginObject()
        json.field("replayed", true)
        json.field("transaction", transactionID.rawValue)
        json.field("message", message)
        json.endObject()
        var answer = Answer(.ok, .json, .bytes(json.bytes))
        answer.transactionID = transactionID
        answer.isRepetition = true
        return answer
    }
}
