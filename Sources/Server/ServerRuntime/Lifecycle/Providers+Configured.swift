internal import Authentication
internal import FileSystem
internal import GraphModel
internal import HTTPClient
internal import Security
internal import Transport

extension Providers {
    /// Starts those of the configuration. None of them has to answer yet. Throws `.configuration`.
    init(_ configuration: Configuration, _ logger: Logger) throws(GraphError) {
        self.init()
        hasNative = configuration.value(Settings.providers).contains("native")
        let log: @Sendable (String) -> Void = { logger.warning("\($0)") }
        do throws(GraphError) {
            if configuration.usesDirectory {
                // The library would read a wrong file only at the first login.
                _ = try TLSClient(authorityPath: configuration.path(LDAPSettings.authority), identity: nil)
                directory = try Directory(try Directory.Options(configuration), LoginLimiter(configuration), log: log)
            }
            for name in configuration.identityProviderNames {
                let tls = try TLSClient(
                    authorityPath: configuration.path(OIDCSettings.authority.named(name)), identity: nil)
                let options = try IdentityProvider.Options(named: name, configuration)
                identityProviders.append(IdentityProvider(options, WebProviderConnection(tls: tls), log: log))
            }
        } catch {
            close()
            throw error
        }
    }
}

private struct WebProviderConnection: ProviderConnection {
    let tls: TLSClient

    private static let timeout: Milliseconds = 5000
    private static let answerByteCountMaximum: Int = 1 << 20

    /// Follows no redirection: it might lead to plain HTTP.
    func ask(_ text: String, form: String?, authorization: String?) async throws(GraphError) -> (
        status: Int, body: [UInt8]
    ) {
        guard let address = WebAddress(confidential: text) else {
            throw GraphError(.network, "\(text.prefix(200)) is no address with https://")
        }
        var headers = [("Accept", "application/json")]
        if form != nil { headers.append(("Content-Type", "application/x-www-form-urlencoded")) }
        if let authorization { headers.append(("Authorization", authorization)) }
        let request = ClientRequest(
            form == nil ? "GET" : "POST", address.path, headers: headers, body: form.map { Array($0.utf8) },
            timeout: .total(Self.timeout))
        let client = try WebClient(address, tls: tls, proxy: Proxy(for: address))
        let answer = try await client.stream(request).next(.whole(limit: Self.answerByteCountMaximum))
        return (answer.status, answer.body)
    }
}

extension LoginLimiter {
    init(_ configuration: Configuration) {
        self.init(
            failureCountMaximum: configuration.value(Settings.failedLoginMaximum),
            lockTime: configuration.value(Settings.loginLockTime))
    }
}
