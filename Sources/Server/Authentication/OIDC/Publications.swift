internal import FileSystem
package import GraphModel

/// Where an identity provider is, and what it calls itself. nil is not known.
package struct ProviderEndpoints: Sendable {
    package var issuer: String?
    package var keys: String?
    package var authorization: String?
    package var token: String?
    /// Whether the token endpoint is known to take a client's secret only in the header.
    var needsBasicScheme: Bool = false

    package init() {}
}

/// Asks an identity provider over HTTP.
package protocol ProviderConnection: Sendable {
    /// Throws with the reason.
    ///
    /// - Parameter form: the body of a POST; nil for GET.
    func ask(_ address: String, form: String?, authorization: String?) async throws(GraphError) -> (
        status: Int, body: [UInt8]
    )
}

/// The endpoints and keys that an identity provider publishes. They are fetched regularly, so that withdrawn keys go, and
/// when a token fits no key, so that new ones come. What was fetched last stays while the provider does not answer.
final class Publications: Sendable {
    struct Known: Sendable {
        var endpoints: ProviderEndpoints
        var keys: [PublicKey] = []
    }

    private struct State {
        var known: Known
        /// The last one that was planned.
        var fetch: Task<Void, Never>?
        var hasFetchBegun: Bool = true
        /// On the monotonic clock.
        var nextFetchAt: UInt64 = 0
    }

    /// These go before what discovery finds.
    private let configured: ProviderEndpoints
    private let discoveryAddress: String?
    private let connection: any ProviderConnection
    let trouble: TroubleLog
    private let state: BriefMutex<State>

    /// Anybody can send a token that fits no key, and must not flood the provider by that.
    private static let fetchIntervalNanoseconds: UInt64 = 1_000_000_000
    /// A token that names no key is tried with each.
    private static let keyCountMaximum: Int = 64

    init(
        _ configured: ProviderEndpoints, discoveryAddress: String?, _ connection: any ProviderConnection,
        _ trouble: TroubleLog
    ) {
        self.configured = configured
        self.discoveryAddress = discoveryAddress
        self.connection = connection
        self.trouble = trouble
        state = BriefMutex(State(known: Known(endpoints: configured)))
    }

    var known: Known { state.withLock { $0.known } }

    /// Returns after a fetch that began after the call. So the key of any token that exists by now is known then, unless the
    /// provider fails. Fetches run one after the other, and callers share the one that has not begun.
    func refresh() async {
        let fetch = state.withLock { state in
            if state.hasFetchBegun {
                state.fetch = Task.detached { [self, previous = state.fetch] in
                    await previous?.value
                    await fetchInTurn()
                }
                state.hasFetchBegun = false
            }
            return state.fetch
        }
        await fetch?.value
    }

    private func fetchInTurn() async {
        let turn = state.withLock { $0.nextFetchAt }
        try? await Task.sleep(nanoseconds: turn - min(turn, monotonicNanoseconds()))
        state.withLock { state in
            state.hasFetchBegun = true
            state.nextFetchAt = monotonicNanoseconds() + Self.fetchIntervalNanoseconds
        }
        do throws(GraphError) {
            let endpoints = try await fetchEndpoints()
            let keys = try await fetchKeys(endpoints)
            state.withLock { $0.known = Known(endpoints: endpoints, keys: keys) }
            trouble.note(keys.isEmpty ? "it has no key for signatures that is known and strong enough" : nil)
        } catch {
            trouble.note(error.message)
        }
    }

    private func fetchEndpoints() async throws(GraphError) -> ProviderEndpoints {
        guard let discoveryAddress else { return configured }
        let document = try await object(at: discoveryAddress)
        var endpoints = configured
        endpoints.issuer = configured.issuer ?? document.text("issuer")
        endpoints.keys = configured.keys ?? document.text("jwks_uri")
        endpoints.authorization = configured.authorization ?? document.text("authorization_endpoint")
        endpoints.token = configured.token ?? document.text("token_endpoint")
        if case .list(let methods)? = document["token_endpoint_auth_methods_supported"] {
            endpoints.needsBasicScheme = !methods.elements.contains(.string("client_secret_post"))
        }
        return endpoints
    }

    private func fetchKeys(_ endpoints: ProviderEndpoints) async throws(GraphError) -> [PublicKey] {
        guard endpoints.issuer != nil, let address = endpoints.keys else {
            throw GraphError(.authProviderFailed, "its discovery document lacks issuer or jwks_uri")
        }
        guard case .list(let list)? = try await object(at: address)["keys"], list.elements.count <= Self.keyCountMaximum
        else { throw GraphError(.authProviderFailed, "\(address) has no list of at most \(Self.keyCountMaximum) keys") }
        return list.elements.compactMap { if case .map(let fields) = $0 { PublicKey(fields) } else { nil } }
    }

    private func object(at address: String) async throws(GraphError) -> MapValue {
        let (status, body) = try await connection.ask(address, form: nil, authorization: nil)
        guard status == 200, let object = MapValue.parsing(body) else {
            throw GraphError(
                .authProviderFailed,
                "\(address) answers with status \(status), and a JSON object with status 200 is needed")
        }
        return object
    }
}
