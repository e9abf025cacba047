internal import Authentication
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import NIOCore
internal import QueryEngine
internal import Security

/// Who a client is, and what he may do.
struct Identity {
    /// nil while authentication is off.
    var login: Login?
    /// The name that the client has logged on with.
    var user = ""
    var access = Access.nobody
    /// The user in whose name its latest transaction runs.
    var impersonated: String?
    /// Kept for a user of the directory, which is asked again when the login has expired.
    var credentials: Authentication.Credentials?
}

extension BoltConnection {
    /// Finds out who the client is, and answers. What this server has not seen before takes the time of a hash.
    ///
    /// - Parameter greeting: the message that has the credentials, if that was the client's first.
    func logOn(_ credentials: Credentials, with greeting: Greeting? = nil) -> BoltSession.Ending? {
        guard let authenticator = backend.authenticator else {
            do throws(GraphError) { try credentials.requireKnownScheme() } catch { return .failed(error) }
            welcome(Identity(user: credentials.principal, access: .unrestricted), with: greeting)
            return .done
        }
        let address = channel.remoteAddress?.ipAddress ?? ""
        do throws(GraphError) {
            let shown = try credentials.shown()
            if let login = try authenticator.logOnAtOnce(shown, from: address) {
                try welcome(login, shown, authenticator, with: greeting)
                return .done
            }
            Task(executorPreference: executor) { [self] in
                do throws(GraphError) {
                    try welcome(
                        try await authenticator.logOn(shown, from: address), shown, authenticator, with: greeting)
                    ended(.done)
                } catch {
                    ended(refuse(credentials, error))
                }
            }
            return nil
        } catch {
            return refuse(credentials, error)
        }
    }

    private func welcome(
        _ login: Login, _ shown: Authentication.Credentials, _ authenticator: Authenticator, with greeting: Greeting?
    ) throws(GraphError) {
        guard let access = try authenticator.access(of: login, isUnderWay: true) else { throw Access.unauthorized }
        backend.audit?.record(.login, login.name, channel.remoteAddress?.ipAddress ?? "", nil, "Bolt")
        let kept = login.voucher?.source == .directory ? shown : nil
        welcome(Identity(login: login, user: login.name, access: access, credentials: kept), with: greeting)
    }

    private func refuse(_ credentials: Credentials, _ error: GraphError) -> BoltSession.Ending {
        backend.audit?.record(.login, credentials.principal, channel.remoteAddress?.ipAddress ?? "", error, "Bolt")
        return .failed(error)
    }

    // MARK: Requests

    /// Asks the directory again if the action begins work, and the login has expired. Returns whether it does so: the action is
    /// then carried out afterwards. Drivers would repeat only some kinds of transactions after a refusal.
    func renewsLogin(before action: BoltSession.Action) -> Bool {
        guard let credentials = identity.credentials, action.beginning != nil,
            let authenticator = backend.authenticator,
            identity.login?.voucher?.expiresAt ?? .max <= wallClockMilliseconds()
        else { return false }
        let address = channel.remoteAddress?.ipAddress ?? ""
        Task(executorPreference: executor) { [self] in
            do throws(GraphError) {
                identity.login = try await authenticator.logOn(credentials, from: address)
            } catch {
                backend.audit?.record(.login, identity.user, address, error, "Bolt, once more")
                guard error.code == .unauthorized else { return ended(.failed(error)) }
                // Further tries with an old password would lock the user out.
                identity.credentials = nil
                return ended(.failed(Self.loginHasEnded))
            }
            if isClosing { return }
            // They have the former login.
            closeLinks()
            if let ending = performWithLogin(action) { ended(ending) }
        }
        return true
    }

    /// Throws unless the client's login still holds, and its roles have room for a transaction that begins. What the client may
    /// do is decided for each statement.
    func requireAccess(for action: BoltSession.Action) throws(GraphError) {
        let beginning = action.beginning
        guard let authenticator = backend.authenticator else {
            guard let name = beginning?.impersonated else { return }
            throw GraphError(.forbidden, "\"\(name)\" cannot be impersonated: nobody logs in here")
        }
        guard action.needsLogin else { return }
        guard let login = identity.login else { throw Access.unauthorized }
        if identity.access.omits(action.endsAnswer ? .rows : .message) { return }
        if action.endsAnswer {
            guard try authenticator.isActive(login) else { throw Self.loginHasEnded }
            return
        }
        if let beginning, beginning.impersonated != identity.impersonated {
            identity.impersonated = beginning.impersonated
        }
        // By the member that passes the client on, or for a renewal.
        let wasTimeChecked = relay.hopCount > 0 || identity.credentials != nil
        let access = try present(login, authenticator, isUnderWay: beginning == nil || wasTimeChecked)
        if access != identity.access { identity.access = access }
        guard beginning?.isTransaction == true, access.limits != nil else { return }
        permit = nil
        permit = try authenticator.quota.admit(access)
    }

    private func present(_ login: Login, _ authenticator: Authenticator, isUnderWay: Bool) throws(GraphError) -> Access
    {
        do throws(GraphError) {
            guard let access = try authenticator.access(of: login, as: identity.impersonated, isUnderWay: isUnderWay)
            else { throw Self.loginHasEnded }
            return access
        } catch {
            if error.code == .forbidden {
                backend.audit?.record(
                    .refusal, login.name, channel.remoteAddress?.ipAddress ?? "", error, error.message)
            }
            throw error
        }
    }

    private static let loginHasEnded = GraphError(
        .authorizationExpired,
        "this user was suspended or dropped, has another password now, or the token has ended: log in again")

    /// The same origin, with what the client may do now.
    func current(_ origin: QueryOrigin) -> QueryOrigin {
        if origin.access == identity.access { return origin }
        return QueryOrigin(
            connection: origin.connection, clientAddress: origin.clientAddress, user: origin.user,
            database: origin.database, metadata: origin.metadata, access: identity.access,
            serverAddress: origin.serverAddress)
    }
}

extension BoltSession.Action {
    /// Whether only a user can have it done. A new message has to say it here.
    fileprivate var needsLogin: Bool {
        switch self {
        case .succeed, .ignore, .fail, .interrupt, .close, .greet, .logOn, .reset, .rollBack: false
        case .route, .begin, .run, .pull, .discard, .commit: true
        }
    }

    /// nil for an action that belongs to work that has begun, or to none.
    fileprivate var beginning: (impersonated: String?, isTransaction: Bool)? {
        switch self {
        case .route(let request): (request.impersonated, false)
        case .begin(let request): (request.impersonated, true)
        case .run(let query, queryID: nil): (query.transaction.impersonated, true)
        default: nil
        }
    }

    /// Whether it is about the rest of an answer that has begun.
    fileprivate var endsAnswer: Bool {
        switch self {
        case .pull, .discard: true
        default: false
        }
    }
}

extension Credentials {
    /// While authentication is off everybody may do everything.
    fileprivate func requireKnownScheme() throws(GraphError) {
        guard ["none", "basic"].contains(scheme) else {
            throw GraphError(
                .unauthorized,
                "there is no authentication scheme \"\(scheme)\" here: use \"basic\" or \"none\"")
        }
    }

    /// Throws `.unauthorized` for a scheme that proves nothing.
    fileprivate func shown() throws(GraphError) -> Authentication.Credentials {
        switch scheme {
        case "basic": return .password(name: principal, password: credentials)
        case "bearer": return .token(credentials)
        default:
            throw GraphError(
                .unauthorized,
                "Unsupported authentication token, scheme '\(scheme)' is only allowed when auth is disabled.")
        }
    }
}
