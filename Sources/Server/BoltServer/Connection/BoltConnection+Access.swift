internal import Authentication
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
                try welcome(login, authenticator, with: greeting)
                return .done
            }
            Task(executorPreference: executor) { [self] in
                do throws(GraphError) {
                    try welcome(try await authenticator.logOn(shown, from: address), authenticator, with: greeting)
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
        _ login: Login, _ authenticator: Authenticator, with greeting: Greeting?
    ) throws(GraphError) {
        guard let access = try authenticator.access(of: login) else { throw Access.unauthorized }
        backend.audit?.record(.login, login.name, channel.remoteAddress?.ipAddress ?? "", nil, "Bolt")
        welcome(Identity(login: login, user: login.name, access: access), with: greeting)
    }

    private func refuse(_ credentials: Credentials, _ error: GraphError) -> BoltSession.Ending {
        backend.audit?.record(.login, credentials.principal, channel.remoteAddress?.ipAddress ?? "", error, "Bolt")
        return .failed(error)
    }

    // MARK: Requests

    /// Throws unless the client's login still holds. What the client may do with it is decided for each statement.
    func requireAccess(for action: BoltSession.Action) throws(GraphError) {
        guard let authenticator = backend.authenticator, action.needsLogin else { return }
        guard let login = identity.login else { throw Access.unauthorized }
        if identity.access.omits(action.endsAnswer ? .rows : .message) { return }
        if action.endsAnswer {
            guard try authenticator.isActive(login) else { throw Self.loginHasEnded }
            return
        }
        guard let access = try authenticator.access(of: login) else { throw Self.loginHasEnded }
        if access != identity.access { identity.access = access }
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
