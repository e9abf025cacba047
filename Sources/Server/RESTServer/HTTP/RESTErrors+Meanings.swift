internal import GraphModel

extension ErrorCode {
    /// The same as ``meanings`` for the codes of this module.
    static let meaningsOfREST: [(code: ErrorCode, meaning: String)] = [
        (.nodeNotFound, "There is no node with this id"),
        (.relationshipNotFound, "There is no relationship with this id"),
        (.startNodeNotFound, "The node that a relationship is to start at does not exist"),
        (.endNodeNotFound, "The node that a relationship is to end at does not exist"),
        (.noSuchProperty, "The node or relationship has no such property"),
        (.propertyValue, "The value cannot be stored as a property"),
        (.nodeHasRelationships, "The node still has relationships. Delete them first"),
        (.noSuchResource, "There is nothing at this address"),
        (.noSuchPath, "The search for one path found none"),
        (.methodNotAllowed, "The address does not take this method. `Allow` names those that it takes"),
        (.preconditionFailed, "`If-Match` names an entity tag. The API has none"),
        (.transferCoding, "`Transfer-Encoding` is not `chunked`"),
        (.foreignOrigin, "A page of another server sent the request. See `martlet.http.allowed_origins`"),
        (.consoleIsOff, "`org.neo4j.server.manage.console_engines` does not name the console"),
        (.notAcceptable, "The server has no response of a type that `Accept` names"),
        (.notClustered, "The request concerns a cluster, and this server stands alone"),
        (.notImplemented, "The manual's feature does not exist here"),
        (.bodyTooLarge, "The request exceeds `org.neo4j.server.webserver.limit.body`, or a batch has too many jobs"),
        (.mediaType, "The body is of a type that this address does not take"),
    ]
}
