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
            let security = address.isSecure ? try TLSClient(authorityPath: nil, identity: nil) : nil
            let download = BlockingDownload(address, security: security, cookies: cookies, checkIn: control.check)
            guard let location = try download.redirection() else { return download.read }
            guard let next = try? address.following(location), next.isSecure || !address.isSecure else {
                throw refused("it leads to an address that is not \(address.isSecure ? "https://" : "HTTP")")
            }
            cookies.store(download.newCookies, from: address)
            address = next
        }
        throw refused("more than \(Self.redirectionCountMaximum) redirections lead there")
    }
}
