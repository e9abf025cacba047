internal import GraphModel
internal import HTTPClient
internal import QueryEngine
internal import Storage
internal import Transport

/// Fetches documents for LOAD CSV from the servers that the operator names. A redirection must lead to one of them, too.
struct CSVDownloads: Sendable {
    /// `host`, any port of which will do, or `host:port`.
    let allowed: [String]
    private static let redirectionCountMaximum = 5

    /// Throws `.externalResource`, and `.executionLimit` when the query ends meanwhile.
    func open(_ text: String, _ control: ExecutionControl) throws(GraphError) -> DocumentBytes {
        var address: WebAddress
        do throws(GraphError) { address = try WebAddress(text) } catch {
            throw GraphError(error.code, "the address of LOAD CSV is no file:/// address, and \(error.message)")
        }
        func refused(_ why: String) -> GraphError { GraphError(.externalResource, "\(address) is not loaded: \(why)") }
        var cookies = CookieJar()
        for _ in 0...Self.redirectionCountMaximum {
            guard address.isAmong(allowed) else {
                throw refused("\(Settings.csvSources.name) does not name \(address.server)")
            }
            let download = try Download(address, cookie: cookies.field(for: address), control)
            let head = try download.nextPart()
            if head.status == 200 { return download.read }
            guard (300..<400).contains(head.status), let location = head.header("location") else {
                throw refused("the response status was \(head.status), expected 200")
            }
            guard let next = try? address.following(location), next.isSecure || !address.isSecure else {
                throw refused("it leads to an address that is not \(address.isSecure ? "https://" : "HTTP")")
            }
            cookies.store(head.headers("set-cookie"), from: address)
            address = next
        }
        throw refused("more than \(Self.redirectionCountMaximum) redirections lead there")
    }
}

/// Reads a response on the query's thread.
private final class Download {
    private let address: WebAddress
    private let stream: ResponseStream
    private let control: ExecutionControl
    private var unread: ArraySlice<UInt8> = []
    private var isComplete = false

    init(_ address: WebAddress, cookie: String?, _ control: ExecutionControl) throws(GraphError) {
        var headers = [("Accept", "*/*"), ("Connection", "close")]
        if let cookie { headers.append(("Cookie", cookie)) }
        let request = ClientRequest("GET", address.path, headers: headers, timeout: .idle(60_000))
        stream = try WebClient(address, proxy: Proxy(for: address)).stream(request)
        (self.address, self.control) = (address, control)
    }

    @discardableResult
    func nextPart() throws(GraphError) -> ClientResponse {
        do throws(GraphError) {
            let part = try stream.wait(checkCancellation: control.check)
            (unread, isComplete) = (part.body[...], part.isComplete)
            return part
        } catch {
            guard error.code == .network else { throw error }
            throw GraphError(.externalResource, "\(address) is not loaded: \(error.message)")
        }
    }

    /// Fills the buffer. Returns how many bytes it holds, fewer than fit only at the end of the document.
    func read(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var filled = 0
        while filled < buffer.count, !unread.isEmpty || !isComplete {
            if unread.isEmpty { try nextPart() }
            let chunk = unread.prefix(buffer.count - filled)
            chunk.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: buffer[filled...]).copyMemory(from: $0) }
            unread = unread.dropFirst(chunk.count)
            filled += chunk.count
        }
        return filled
    }
}
