internal import Authentication
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Security

/// What the web page needs for single sign-on. The server redeems its authorization code, so the page asks no other host.
struct LoginRoutes: Sendable {
    let providers: Providers
    let isRequired: Bool

    /// Anybody may send one, and must not take the memory of users by that.
    private static let bodyByteCountMaximum: Int = 16 << 10

    func add(to table: inout RouteTable) {
        table.add("/login", isStatus: true, [(.get, .anybody, .own(list))])
        table.add(
            "/login/{provider}", bodyByteCountMaximum: Self.bodyByteCountMaximum, [(.post, .anybody, .own(redeem))])
    }

    private func list(_ call: Call) -> Answer {
        call.json(.ok) { json in
            json.beginObject()
            json.field("required", isRequired)
            json.field("password", providers.hasNative || providers.directory != nil)
            json.key("providers")
            json.plainValue(.list(providers.identityProviders.compactMap(Self.description)))
            json.endObject()
        }
    }

    private static func description(of provider: IdentityProvider) -> Value? {
        guard let client = provider.options.webClient else { return nil }
        let parameters = client.parameters.sorted { $0.key < $1.key }.map { ($0.key, Value.string($0.value)) }
        return .map(
            MapValue([
                ("name", .string(provider.options.name)), ("display_name", .string(provider.options.displayName)),
                ("authorization_endpoint", provider.authorizationAddress.map { .string($0) } ?? .null),
                ("client_id", .string(client.clientID)), ("parameters", .map(MapValue(parameters))),
            ]))
    }

    private func redeem(_ call: Call) async throws(GraphError) -> Answer {
        let name = call.parameters[0]
        guard
            let provider = providers.identityProviders.first(where: {
                $0.options.name == name && $0.options.webClient != nil
            })
        else { throw GraphError(.noSuchResource, "there is no such identity provider: /login lists them") }
        let body = try await call.parsedMap()
        guard case .string(let code)? = body["code"], case .string(let verifier)? = body["code_verifier"],
            case .string(let redirect)? = body["redirect_uri"]
        else {
            throw GraphError(
                .invalidRequest, "the body needs the strings \"code\", \"code_verifier\" and \"redirect_uri\"")
        }
        let token = try await provider.redeem(code: code.text, verifier: verifier.text, redirectAddress: redirect.text)
        var answer = call.json(.ok) { json in
            json.beginObject()
            json.field("token", token)
            json.endObject()
        }
        answer.headers.append(HTTPField(name: .cacheControl, value: "no-store"))
        return answer
    }
}
