internal import Authentication
internal import Database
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

    /// For a server where nobody logs in. A foreign page stays one, whatever name it gives.
    func named(_ name: String) -> Identity {
        Identity(user: name, access: access.foreignOrigin == nil ? .unrestricted : access)
    }
}

extension BoltConnection {
    /// Finds out who the client is, and answers. What this server has not seen before takes the time of a hash.
    ///
    /// - Parameter greeting: the message that has the credentials, if that was the client's first.
    func logOn(_ credentials: Credentials, with greeting: Greeting? = nil) -> BoltSession.Ending? {
        guard let authenticator = backend.authenticator else {
            do throws(GraphError) { try credentials.requireKnownScheme() } catch { return .failed(error) }
            welcome(identity.named(credentials.principal), with: greeting)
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

    /// Before an action that begins work, brings what is known of the client up to date: an expired login of the directory, and the
    /// users as of the client's bookmark. Returns whether that takes a while: the action is then carried out afterwards. Drivers
    /// would repeat only some kinds of transactions after a refusal.
    func renewsLogin(before action: BoltSession.Action) -> Bool {
        guard let authenticator = backend.authenticator, let bookmark = action.beginning?.bookmark else { return false }
        let databases = backend.context.databases
        let expired = identity.login?.voucher.map(authenticator.hasEnded) == true ? identity.credentials : nil
        guard expired != nil || !databases.hasAccounts(asOf: bookmark) else { return false }
        Task(executorPreference: executor) { [self] in
            do throws(GraphError) {
                if let expired { try await logOnAgain(expired, authenticator) }
                try await databases.untilAccounts(asOf: bookmark)
            } catch {
                return ended(.failed(error))
            }
            if isClosing { return }
            if let ending = performWithLogin(action) { ended(ending) }
        }
        return true
    }

    private func logOnAgain(_ credentials: Authentication.Credentials, _ authenticator: Authenticator)
        async throws(GraphError)
    {
        let address = channel.remoteAddress?.ipAddress ?? ""
        do throws(GraphError) {
            identity.login = try await authenticator.logOn(credentials, from: address)
        } catch {
            backend.audit?.record(.login, identity.user, address, error, "Bolt, once more")
            guard error.code == .unauthorized else { throw error }
            // Further tries with an old password would lock the user out.
            identity.credentials = nil
            throw Self.loginHasEnded
        }
        // They have the former login.
        closeLinks()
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
    var beginning: (impersonated: String?, bookmark: Bookmark, isTransaction: Bool)? {
        switch self {
        case .route(let request): (request.impersonated, request.bookmark, false)
        case .begin(let request): (request.impersonated, request.bookmark, true)
        case .run(let query, queryID: nil): (query.transaction.impersonated, query.transaction.bookmark, true)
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
