internal import Authentication
internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import NIOCore
internal import QueryEngine
internal import Security
internal import Transport

extension RESTService {
    /// Reads one request, answers it, and counts it. Throws to end the connection.
    ///
    /// - Parameter isSecure: whether this server ends the client's TLS.
    func respond(to head: HTTPRequest, _ connection: HTTPConnection, isSecure: Bool) async throws {
        let start = monotonicNanoseconds()
        let logged = LoggedRequest(
            head, connection, options.logRequest == nil ? nil : options.logsAgents ? .combined : .common)
        metrics.inFlight.add()
        defer { metrics.inFlight.subtract() }
        let isStandby = self.database.context.databases.isStandby
        let (admitted, isWork) = admit(
            isStandby ? await find(head, asOf: EarlyBookmarks.inHeader(of: head)) : find(head))
        if isWork { underWay.begin() }
        // Not before the client has taken the answer: a stop would cut it off.
        defer { if isWork { underWay.end() } }
        var (found, origin) = await identify(head, admitted, connection, isSecure: isSecure)
        defer { origin.permit?.release() }
        var incoming = Incoming(body: RequestBody(in: self.database.context.memory))
        if case .success(let found) = found, found.takesBody {
            incoming = try await read(head, connection, maximum: bodyByteCountMaximum(found))
        }
        if isStandby, case .success(let first) = found, case .failure = first.database,
            let bookmark = EarlyBookmarks.inBody(incoming.body.bytes)
        {
            origin.permit?.release()
            (found, origin) = await identify(head, await find(head, asOf: bookmark), connection, isSecure: isSecure)
        }
        let result: Result<Answer, GraphError> =
            if let preflight = sharing.preflight(head) { .success(preflight) } else {
                await answer(head, found, incoming, origin)
            }
        audit(head, found, origin, result)
        let database = (try? found.get().database.get()) ?? database
        var answer: Answer
        switch result {
        case .success(let made):
            // The last look before the answer leaves: a process that was stopped may have waited here for minutes.
            let refusal = made.transactionID.flatMap(database.refusalToAcknowledge)
            answer = refusal.map { self.answer(to: $0, head, found) } ?? made
        case .failure(let error): answer = self.answer(to: error, head, found)
        }
        answer.headers += sharing.fields(for: head)
        defer {
            metrics.record(
                route: (try? found.get())?.resource, status: answer.status.code,
                nanoseconds: monotonicNanoseconds() - start)
            if answer.transactionID != nil && !answer.isRepetition { metrics.committedWrites.add() }
            if let logged { options.logRequest?(logged.line(status: answer.status.code, connection)) }
        }
        // The client may send its next request at once, and on another connection.
        if case .bytes = answer.body { origin.permit?.release() }
        try await write(await Compression.packed(answer, for: head), from: database, connection)
    }

    /// Where a request came from.
    private struct Origin {
        let connection: HTTPConnection
        /// Whether this server ends the client's TLS.
        let isSecure: Bool
        /// Who sent it; nil while authentication is off.
        var caller: QueryOrigin?
        /// Set where the caller's roles count transactions.
        var permit: TransactionQuota.Permit?
    }

    // MARK: Routing

    private struct Found {
        let resource: Int
        let target: Target
        let parameters: [String]
        /// Nil when the resource does not have this method.
        let route: Resource.Route?
        let takesBody: Bool
        /// Resolved here, once for the whole request.
        let database: Result<Database, GraphError>
    }

    private func find(_ head: HTTPRequest) -> Result<Found, GraphError> {
        Result { () throws(GraphError) -> Found in
            let target = try Target(head.path)
            guard let (resource, parameters) = table.find(target.segments) else {
                let path = head.path.prefix { $0 != "?" }
                throw GraphError(.noSuchResource, "there is nothing at \(path): start at /db/data/")
            }
            let route = table.resources[resource].route(head.method)
            let database = Result { () throws(GraphError) -> Database in
                guard table.resources[resource].namesDatabase else { return self.database }
                let databases = self.database.context.databases
                guard table.resources[resource].runsStatements else { return try databases.resolve(parameters[0]) }
                return try databases.session(named: parameters[0])
            }
            return Found(
                resource: resource, target: target, parameters: parameters, route: route,
                takesBody: route != nil && (head.method == .post || head.method == .put), database: database)
        }
    }

    /// At a standby, the database may be one that only the bookmark tells of yet.
    private func find(_ head: HTTPRequest, asOf bookmark: Bookmark) async -> Result<Found, GraphError> {
        do throws(GraphError) { try await database.context.databases.untilCatalog(asOf: bookmark) } catch {
            return .failure(error)
        }
        return find(head)
    }

    /// Finds out who sends a request. Who may not send it gets neither an answer nor to send its body.
    private func identify(
        _ head: HTTPRequest, _ found: Result<Found, GraphError>, _ connection: HTTPConnection, isSecure: Bool
    ) async -> (Result<Found, GraphError>, Origin) {
        var origin = Origin(connection: connection, isSecure: isSecure)
        let place = try? found.get()
        // Rules also close paths at which there is nothing.
        guard let segments = place?.target.segments ?? (try? Target(head.path))?.segments else {
            return (found, origin)
        }
        do throws(GraphError) {
            if options.requiresHTTPS, !isSecure { try requireHarmlessInPlainText(place, from: connection) }
            let open = try? place?.database.get()
            origin.caller = try await access.check(
                head, segments, connection, in: open ?? database, absent: open == nil ? place?.parameters.first : nil,
                needs: place?.route?.privilege)
            if let caller = origin.caller, caller.access.limits != nil, let place,
                table.resources[place.resource].beginsWork
            {
                origin.permit = try options.authenticator?.quota.admit(caller.access)
            }
            return (found, origin)
        } catch {
            return (.failure(error), origin)
        }
    }

    private static let loopback: [AddressRange] = ["127.0.0.1", "::1"].compactMap(AddressRange.init)

    /// Lets health checks pass, and programs on this machine.
    private func requireHarmlessInPlainText(_ place: Found?, from connection: HTTPConnection) throws(GraphError) {
        if place?.route?.privilege == .anybody, place?.takesBody == false { return }
        if Self.loopback.contains(where: { $0.contains(connection.clientAddress) }) { return }
        throw GraphError(.forbidden, "this server takes such requests only over HTTPS: use its port \(securePort)")
    }

    /// Notes who has changed the schema or the cluster, and who has used data. Statements are noted by the database.
    private func audit(
        _ head: HTTPRequest, _ found: Result<Found, GraphError>, _ origin: Origin, _ result: Result<Answer, GraphError>
    ) {
        guard let audit = options.audit, case .success(let place) = found, let route = place.route,
            route.privilege >= .read || table.resources[place.resource].pattern == BatchRoutes.path
        else { return }
        let isChange = route.privilege >= .changeSchema && head.method != .get && head.method != .head
        let isWritten = (.write ... .createNames).contains(route.privilege) || (try? result.get())?.transactionID != nil
        guard isChange || !table.resources[place.resource].isStatus && audit.recordsData(thatIsWritten: isWritten)
        else { return }
        let error: GraphError? = if case .failure(let error) = result { error } else { nil }
        // The rest of a path may have values, as the parameters of a statement do.
        let path = isChange ? String(head.path.prefix { $0 != "?" }) : table.resources[place.resource].pattern
        audit.record(
            isChange ? .change : .data, origin.caller?.user ?? "", origin.connection.clientAddress, error,
            "\(head.method.rawValue) \(path)", database: isChange ? nil : try? place.database.get().name)
    }

    /// Whether a stop has to wait for a request; status is told to the end, and nobody waits for it. Work that comes
    /// too late is refused.
    private func admit(_ found: Result<Found, GraphError>) -> (found: Result<Found, GraphError>, isWork: Bool) {
        if case .success(let place) = found, table.resources[place.resource].isStatus { return (found, false) }
        if let refusal = refusalOfWork { return (.failure(refusal), false) }
        return (found, true)
    }

    private func answer(
        _ head: HTTPRequest, _ found: Result<Found, GraphError>, _ incoming: Incoming, _ origin: Origin
    ) async -> Result<Answer, GraphError> {
        do throws(GraphError) {
            if head.method == .options, head.path == "*" { return .success(Answer(.ok)) }
            let found = try found.get()
            let resource = table.resources[found.resource]
            guard let handler = found.route?.handler else {
                if head.method == .options { return .success(allowing(resource, .ok)) }
                throw GraphError(
                    .methodNotAllowed,
                    "\(head.method.rawValue) is not possible at \(resource.pattern); possible are \(resource.allowed)")
            }
            try head.validateFields(for: resource, origin.connection)
            try originGuard.check(head)
            if resource.isDirectory, let answer = try redirection(head, to: resource, found.target, origin) {
                return .success(answer)
            }
            let negotiated = ContentNegotiation.accepted(head.headerFields)
            let hasTypedBody = resource.hasTypedJSON && QueryFormat(head.headerFields[.contentType]).isTyped
            if !negotiated.isJSON && !resource.isStatus && !resource.givesAnyType && !resource.givesOwnType(for: head) {
                throw GraphError(
                    .notAcceptable,
                    "Accept is \"\(head.headerFields[.accept] ?? "")\", but only application/json is offered")
            }
            if let error = incoming.error { throw error }
            let unpacked = try await Compression.unpacked(
                incoming.body, head.headerFields, maximum: bodyByteCountMaximum(found))
            let body = unpacked.bytes
            if !body.isEmpty && !resource.takesAnyBody && !hasTypedBody {
                try ContentNegotiation.requireJSON(head.headerFields)
            }
            var request = try Database.RequestOptions(head, body)
            request.origin = origin.caller
            let call = Call(
                head: head, target: found.target, parameters: found.parameters, body: body, memory: unpacked.memory,
                base: try base(head, origin), isStreamed: negotiated.isStreamed, options: request,
                connection: origin.connection, database: found.database, relay: relay(for: origin),
                permit: origin.permit)
            if resource.namesDatabase, !resource.isStatus, !resource.runsStatements,
                let answer = try await call.relayed(toDatabase: found.parameters[0])
            {
                return .success(answer)
            }
            if database.reservesReferenceNode, found.target.expectsReferenceNode(head.method) {
                await database.createReferenceNode()
            }
            if case .lookup = handler { origin.connection.shortcut = RepeatedLookups(after: call, self) }
            return .success(try await handler.answer(call, database))
        } catch {
            if let first = error.committedTransaction { return .success(.repetition(of: first, error.message)) }
            return .failure(error)
        }
    }

    private func bodyByteCountMaximum(_ found: Found) -> Int {
        min(options.bodyByteCountMaximum, table.resources[found.resource].bodyByteCountMaximum)
    }

    private func relay(for origin: Origin) -> RequestRelay? {
        guard let relays = options.relays, origin.connection.relayed?.hopCount ?? 0 < RelayGreeting.hopCountMaximum
        else { return nil }
        return RequestRelay(relays: relays, databases: database.context.databases, isSecure: origin.isSecure)
    }

    private func base(_ head: HTTPRequest, _ origin: Origin) throws(GraphError) -> BaseURI {
        try BaseURI(
            of: head, scheme: origin.isSecure ? "https" : "http",
            localAuthority: "\(options.host):\(origin.isSecure ? securePort : port)")
    }

    /// Where a client goes on that asked for a directory without the slash at its end; nil for any other.
    private func redirection(
        _ head: HTTPRequest, to resource: Resource, _ target: Target, _ origin: Origin
    ) throws(GraphError) -> Answer? {
        let path = head.path.prefix { $0 != "?" && $0 != "#" }
        guard head.method == .get || head.method == .head, !path.hasSuffix("/") else { return nil }
        var answer = Answer(.found)
        let query = target.query.isEmpty ? "" : "?\(target.query)"
        answer.location = try base(head, origin).text + resource.address + query
        return answer
    }

    private func allowing(_ resource: Resource, _ status: HTTPResponse.Status) -> Answer {
        var answer = Answer(status)
        answer.headers.append(HTTPField(name: .allow, value: resource.allowed))
        return answer
    }

    private func answer(to error: GraphError, _ head: HTTPRequest, _ found: Result<Found, GraphError>) -> Answer {
        metrics.record(error)
        let path = head.path.prefix { $0 != "?" }
        let request = "\(head.method.rawValue) \(path)"
        if error.code.httpStatus >= 500 && !error.isRetryable && error.code != .transferCoding {
            logger.error("\(request): \(error.code.name): \(error.message)")
        }
        var answer = Answer.error(error, request: request, isLegacy: path.hasPrefix("/db/data"))
        if error.code.httpStatus == 401 {
            answer.headers.append(HTTPField(name: .authenticate, value: access.challenge(for: head)))
        }
        if error.code == .methodNotAllowed, case .success(let found) = found {
            answer.headers.append(HTTPField(name: .allow, value: table.resources[found.resource].allowed))
        }
        return answer
    }

    // MARK: Reading

    private struct Incoming {
        var body: RequestBody
        var error: GraphError?
    }

    private func read(_ head: HTTPRequest, _ connection: HTTPConnection, maximum: Int) async throws(ConnectionEnds)
        -> Incoming
    {
        let empty = RequestBody(in: database.context.memory)
        var tooLarge: Incoming {
            Incoming(body: empty, error: GraphError(.bodyTooLarge, "the body is longer than \(maximum) bytes"))
        }
        let announced = head.headerFields[.contentLength].flatMap { Int($0) } ?? 0
        // A client that asks before it sends is spared the body.
        if announced > maximum, head.headerFields[.expect] != nil {
            connection.refuseBody()
            return tooLarge
        }
        connection.acceptBody()
        var incoming = Incoming(body: empty)
        var byteCount = 0
        while let part = try await connection.nextBodyPart() {
            byteCount += part.readableBytes
            if byteCount > maximum {
                try await connection.discardBody()
                return tooLarge
            }
            // After a refusal the rest is read, so that the client gets to see it.
            guard incoming.error == nil else { continue }
            do throws(GraphError) { try incoming.body.append(part.readableBytesView, expectedCount: announced) } catch {
                incoming = Incoming(body: empty, error: error)
            }
        }
        return incoming
    }

    // MARK: Writing

    /// The status line and the header of an answer.
    func head(of answer: Answer, from database: Database) -> HTTPResponse {
        var response = HTTPResponse(answer.status)
        response.add(.date, dateHeader.text)
        response.add(.server, Self.serverName)
        if let contentType = answer.contentType { response.add(.contentType, contentType.rawValue) }
        if let location = answer.location { response.add(.location, location) }
        if let transactionID = answer.transactionID {
            response.add(.highAvailabilityTransaction, String(transactionID.rawValue))
        }
        if answer.isRepetition { response.add(.requestReplayed, "true") }
        if options.isClustered, !answer.isRelayed {
            let status = database.status
            let role = status.isWritableMaster || status.role == .master ? "master" : "slave"
            response.add(.highAvailabilityRole, role)
            // A commit has an epoch of its own: what this member knows of the present one may be older, or newer.
            let epoch = answer.transactionID.flatMap { database.pipeline.epoch(of: $0) } ?? status.epoch
            response.add(.highAvailabilityEpoch, String(epoch.rawValue))
        }
        for field in answer.headers { response.add(field) }
        return response
    }

    private func write(_ answer: Answer, from database: Database, _ connection: HTTPConnection) async throws {
        let response = head(of: answer, from: database)
        switch answer.body {
        case .none: try await connection.answer(response)
        case .bytes(let bytes): try await connection.answer(response, bytes)
        case .buffers(let buffers): try await connection.answer(response, buffers)
        case .stream(let pieces): try await connection.answer(response, pieces: pieces())
        }
    }

    private static let serverName = "Martlet/\(martletVersion)"
}

extension Target {
    /// Whether it is a part of Neo4j 1.8's API that can reach node 0. The web page and the tools use the other parts.
    fileprivate func expectsReferenceNode(_ method: HTTPRequest.Method) -> Bool {
        guard segments.starts(with: ["db", "data"]) else { return method == .post && segments.last == "console" }
        let below = segments.dropFirst(2)
        // Health checks and monitors only read, and must not change the graph.
        if [.get, .head, .options].contains(method) { return below.starts(with: ["node", "0"]) }
        return ["node", "cypher", "batch", "ext"].contains(below.first)
            || below.count > 2 && below.starts(with: ["index", "node"])
    }
}
