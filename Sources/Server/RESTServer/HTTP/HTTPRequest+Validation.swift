internal import GraphModel
internal import HTTPServer

extension HTTPRequest {
    /// Throws for header fields that forbid to carry out the request (RFC 9112, 3.2 and 6.1; RFC 9110, 13.1.1).
    func validateFields(for resource: Resource, _ connection: HTTPConnection) throws(GraphError) {
        // Health checks of load balancers are often configured without Host.
        if headerFields[.host] == nil, connection.protocolName == "HTTP/1.1", !resource.isStatus || path == "/" {
            throw GraphError(.invalidRequest, "a request in HTTP/1.1 needs the header field Host")
        }
        if let coding = headerFields[.transferEncoding], coding.lowercased() != "chunked" {
            throw GraphError(
                .transferCoding,
                "Transfer-Encoding is \"\(coding)\", but only chunked is supported: compress with Content-Encoding: gzip"
            )
        }
        if !resource.isStatus, let tags = headerFields[.ifMatch], tags != "*" {
            throw GraphError(
                .preconditionFailed, "If-Match is \(tags), but this resource has no entity tag: leave the field out")
        }
    }
}

extension HTTPField.Name {
    fileprivate static let ifMatch = HTTPField.Name("If-Match")
    fileprivate static let transferEncoding = HTTPField.Name("Transfer-Encoding")
}
