internal import FileSystem
package import GraphModel
internal import Security
internal import Synchronization

/// A provider of OpenID Connect, whose signed tokens stand for users.
package final class IdentityProvider: Sendable {
    package struct Options: Sendable {
        package let name: String
        package let claims: ClaimRules
        package var displayName: String
        package var discoveryAddress: String?
        package var endpoints: ProviderEndpoints = ProviderEndpoints()
        package var algorithms: [SignatureAlgorithm] = [.rs256]
        package var refreshInterval: Milliseconds = 300_000
        /// nil where the web page offers no login with it.
        package var webClient: WebLogin?

        package init(name: String, _ claims: ClaimRules) {
            self.name = name
            self.claims = claims
            displayName = name
        }
    }

    /// How the web page logs in: by an authorization code with PKCE (RFC 7636).
    package struct WebLogin: Sendable {
        package let clientID: String
        package var clientSecret: String?
        /// Further ones for the authorization endpoint.
        package var parameters: [String: String] = [:]
        /// `access_token` or `id_token`.
        package var tokenField: String = "access_token"

        package init(clientID: String) { self.clientID = clientID }
    }

    fileprivate enum Verdict {
        case accepted(Login)
        case refused(GraphError)
        case ofOtherIssuer
        /// It may fit a key that is not known yet.
        case fitsNoKey
    }

    package let options: Options
    fileprivate let publications: Publications
    private let connection: any ProviderConnection
    private let refreshing: Task<Void, Never>
    private let redemptionCount: Atomic<Int> = Atomic(0)

    /// Anybody can ask for one.
    private static let redemptionCountMaximum: Int = 16

    /// Begins to fetch the keys.
    package init(_ options: Options, _ connection: any ProviderConnection, log: @escaping @Sendable (String) -> Void) {
        self.options = options
        self.connection = connection
        publications = Publications(
            options.endpoints, discoveryAddress: options.discoveryAddress, connection,
            TroubleLog("the identity provider \(options.name)", log))
        refreshing = Task.detached { [publications] in
            while !Task.isCancelled {
                await publications.refresh()
                try? await Task.sleep(nanoseconds: options.refreshInterval.rawValue * 1_000_000)
            }
        }
    }

    package func close() { refreshing.cancel() }

    /// Only the issuer is read before the signature is checked, and only to choose among the providers.
    fileprivate func judge(_ token: SignedToken) -> Verdict {
        let known = publications.known
        guard let issuer = known.endpoints.issuer else { return .fitsNoKey }
        guard codeUnitsEqual(token.claims.text("iss") ?? "", issuer) else { return .ofOtherIssuer }
        guard options.algorithms.contains(token.algorithm) else {
            return .refused(
                .refusedToken("is signed by \(token.algorithm.rawValue), which is not among the provider's algorithms"))
        }
        guard known.keys.contains(where: { $0.hasSigned(token) }) else { return .fitsNoKey }
        do throws(GraphError) {
            return .accepted(try options.claims.login(token.claims, now: wallClockMilliseconds()))
        } catch {
            return .refused(error)
        }
    }

    // MARK: The web page

    /// Where a browser is sent; nil while that is not known.
    package var authorizationAddress: String? { publications.known.endpoints.authorization }

    /// Gets the token for an authorization code. It is not checked yet.
    ///
    /// - Throws: `.invalidRequest`, `.overloaded`, `.authProviderFailed`.
    package func redeem(code: String, verifier: String, redirectAddress: String) async throws(GraphError) -> String {
        let count = redemptionCount.add(1, ordering: .relaxed).newValue
        defer { redemptionCount.subtract(1, ordering: .relaxed) }
        guard count <= Self.redemptionCountMaximum else {
            throw GraphError(
                .overloaded, "\(Self.redemptionCountMaximum) logins wait for the identity provider: try again later")
        }
        guard let client = options.webClient, let address = publications.known.endpoints.token else {
            throw publications.trouble.refusal
        }
        let grant = [
            "grant_type": "authorization_code", "code": code, "code_verifier": verifier,
            "redirect_uri": redirectAddress,
        ]
        let usesHeader = publications.known.endpoints.needsBasicScheme
        var answer = try await post(grant, to: address, as: client, inHeader: usesHeader)
        // Some providers offer both ways, and allow each client only one.
        if !usesHeader, client.clientSecret != nil, answer?.text("error") == "invalid_client" {
            answer = try await post(grant, to: address, as: client, inHeader: true)
        }
        if let token = answer?.text(client.tokenField) { return token }
        let reason = answer?.text("error")?.prefix(100) ?? "it names no reason"
        throw GraphError(
            .invalidRequest,
            "the identity provider gives no \(client.tokenField) for this code (\(reason)): log in again")
    }

    /// - Parameter inHeader: whether the client's secret goes by HTTP's Basic scheme (RFC 6749, 2.3.1), and not in the body.
    private func post(_ grant: [String: String], to address: String, as client: WebLogin, inHeader: Bool)
        async throws(GraphError) -> MapValue?
    {
        var fields = grant
        var authorization: String?
        if inHeader, let secret = client.clientSecret {
            let credentials = "\(percentEncoded(client.clientID)):\(percentEncoded(secret))"
            authorization = "Basic " + Base64.encode(Array(credentials.utf8))
        } else {
            fields["client_id"] = client.clientID
            fields["client_secret"] = client.clientSecret
        }
        let form = fields.sorted(by: <).map { "\($0)=\(percentEncoded($1))" }.joined(separator: "&")
        do throws(GraphError) {
            return MapValue.parsing(try await connection.ask(address, form: form, authorization: authorization).body)
        } catch {
            publications.trouble.note(error.message)
            throw publications.trouble.refusal
        }
    }
}

// Several providers may have one issuer, with other audiences.
extension [IdentityProvider] {
    /// nil while a provider has to be asked for its keys. Throws `.unauthorized` and `.tokenExpired`.
    func loginAtOnce(_ token: SignedToken) throws(GraphError) -> Login? {
        var refusal = GraphError.refusedToken("is of an issuer that is not configured")
        var mayFitNewKey = false
        for provider in self {
            switch provider.judge(token) {
            case .accepted(let login): return login
            case .refused(let error):
                if error.code == .tokenExpired { throw error }
                refusal = error
            case .ofOtherIssuer: break
            case .fitsNoKey: mayFitNewKey = true
            }
        }
        guard mayFitNewKey else { throw refusal }
        return nil
    }

    /// The same with the newest keys. Also throws `.authProviderFailed`.
    func login(_ token: SignedToken) async throws(GraphError) -> Login {
        let unsure = filter { if case .fitsNoKey = $0.judge(token) { true } else { false } }
        // One whose issuer is not known may be out of reach, and must not delay the users of another.
        let named = unsure.filter { $0.publications.known.endpoints.issuer != nil }
        let asked = named.isEmpty ? unsure : named
        for provider in asked { await provider.publications.refresh() }
        if let login = try loginAtOnce(token) { return login }
        let failing = asked.map(\.publications.trouble).first(where: \.hasTrouble)
        throw failing?.refusal ?? .refusedToken("is not signed by a key of its issuer")
    }
}
