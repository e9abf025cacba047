package import GraphModel
internal import HTTPClient
internal import Transport

/// What scripts may load, from HTTP servers that the operator names. No redirection is followed, and nothing but the
/// document comes back to the script.
package struct ScriptDocuments: Sendable {
    /// `host`, any port of which will do, or `host:port`.
    let allowed: [String]

    package init(allowed: [String]) { self.allowed = allowed }

    /// Fetches a document. Throws `.scriptFailure`.
    package func load(_ address: String) async throws(GraphError) -> [UInt8] {
        let (server, path) = try target(of: address)
        let answer: ClientResponse
        do throws(GraphError) {
            let origin = try WebAddress("http://" + server)
            let request = ClientRequest("GET", path, headers: [("Accept", "*/*")], timeout: .total(30_000))
            answer = try await WebClient(origin, proxy: Proxy(for: origin)).send(request)
        } catch {
            throw GraphError(.scriptFailure, "\(address) cannot be loaded: \(error.message)")
        }
        guard answer.status == 200 else {
            throw GraphError(
                .scriptFailure, "\(address) cannot be loaded: the response status was \(answer.status), expected 200")
        }
        return answer.body
    }

    /// Whom to ask for what; throws `.scriptFailure` when that is not allowed.
    package func target(of address: String) throws(GraphError) -> (server: String, path: String) {
        func refused(_ why: String) -> GraphError { GraphError(.scriptFailure, "\(address) is not loaded: \(why)") }
        guard address.hasPrefix("http://") else { throw refused("only http:// addresses are") }
        let target: WebAddress
        do throws(GraphError) { target = try WebAddress(address) } catch { throw refused(error.message) }
        guard target.isAmong(allowed) else {
            throw refused("martlet.gremlin.document_sources does not name \(target.server)")
        }
        return (target.server.description, target.path)
    }
}
