internal import GraphModel
internal import HTTPServer
internal import NIOCore

/// What a route gives back: everything but the headers that every answer has.
struct Answer: Sendable {
    enum Body: Sendable {
        case none
        case bytes([UInt8])
        case buffers([ByteBuffer])
        /// Bytes that are made while they are sent. Called once, by whoever sends them.
        case stream(@Sendable () -> BodyPieces)
    }

    var status: HTTPResponse.Status
    var contentType: ContentType?
    var body: Body
    var location: String?
    /// Further headers, rarely any.
    var headers: [HTTPField] = []
    /// The transaction that a write made: the client's bookmark.
    var transactionID: TransactionID?
    /// Whether that was made by an earlier try of the request.
    var isRepetition = false
    /// Whether another member has made it. Then ``headers`` has that one's role and epoch.
    var isRelayed: Bool = false
    /// A node that a job of a batch deleted. It must have no relationships left when the batch ends; until then the
    /// order is free.
    var deletedNode: NodeID?

    init(_ status: HTTPResponse.Status, _ contentType: ContentType? = nil, _ body: Body = .none) {
        self.status = status
        self.contentType = contentType
        self.body = body
    }

    static func noContent(_ transactionID: TransactionID? = nil) -> Answer {
        var answer = Answer(.noContent)
        answer.transactionID = transactionID
        return answer
    }

    static func text(_ status: HTTPResponse.Status, _ text: String) -> Answer {
        Answer(status, .text, .bytes(Array(text.utf8)))
    }
}

enum ContentType: String, Sendable {
    case json = "application/json"
    case streamedJSON = "application/json; stream=true"
    case typedJSON = "application/vnd.neo4j.query"
    case typedJSONWithVectors = "application/vnd.neo4j.query.v1.1"
    case queryLines = "application/jsonl"
    case typedQueryLines = "application/vnd.neo4j.query+jsonl"
    case typedQueryLinesWithVectors = "application/vnd.neo4j.query.v1.1+jsonl"
    case jolt = "application/vnd.neo4j.jolt"
    case joltSequence = "application/vnd.neo4j.jolt+json-seq"
    case jolt2 = "application/vnd.neo4j.jolt-v2"
    case jolt2Sequence = "application/vnd.neo4j.jolt-v2+json-seq"
    /// One JSON value in each line.
    case jsonLines = "application/x-ndjson"
    case text = "text/plain; charset=utf-8"
    case html = "text/html; charset=utf-8"
    case script = "text/javascript; charset=utf-8"
    case style = "text/css; charset=utf-8"
    case picture = "image/svg+xml"
    case wadl = "application/vnd.sun.wadl+xml"
    case prometheus = "text/plain; version=0.0.4; charset=utf-8"
}

extension HTTPField.Name {
    static let highAvailabilityRole = HTTPField.Name("X-HA-Role")
    static let highAvailabilityEpoch = HTTPField.Name("X-HA-Epoch")
    static let highAvailabilityTransaction = HTTPField.Name("X-HA-Tx")
    static let isolationLevel = HTTPField.Name("X-Isolation-Level")
    static let highAvailabilityRead = HTTPField.Name("X-HA-Read")
    static let requestID = HTTPField.Name("X-Request-Id")
    static let requestReplayed = HTTPField.Name("X-Request-Replayed")
    static let errorCode = HTTPField.Name("X-Error-Code")
    static let stream = HTTPField.Name("X-Stream")
    static let forwardedHost = HTTPField.Name("X-Forwarded-Host")
    static let forwardedProto = HTTPField.Name("X-Forwarded-Proto")
    static let fetchSite = HTTPField.Name("Sec-Fetch-Site")
    static let requestedWith = HTTPField.Name("X-Requested-With")
    static let bookmarks = HTTPField.Name("Bookmarks")
    static let accessMode = HTTPField.Name("Access-Mode")
    static let maximumExecutionTime = HTTPField.Name("Max-Execution-Time")
}
