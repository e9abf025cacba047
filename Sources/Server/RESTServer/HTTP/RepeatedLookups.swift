internal import Authentication
internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import Security
internal import Storage

/// Answers look-ups that have the same header as an earlier one on their connection, without reading the header again.
///
/// It gives only plain successes. Every other request takes the usual way, which also explains and records refusals.
final class RepeatedLookups: HTTPShortcut {
    // The connection drops its shortcut when it closes, which ends the cycles through these two.
    private let service: RESTService
    private var call: Call
    private let acceptsCompression: Bool
    /// What the client may do while the users are these.
    private var granted: (access: Access, accounts: Accounts)?

    /// nil where each request has to be logged or counted, or has headers of CORS.
    init?(after call: Call, _ service: RESTService) {
        guard service.options.logRequest == nil, service.options.audit?.dataLevel != .all,
            call.options.access.limits == nil, service.sharing.origins.isEmpty
        else { return nil }
        self.service = service
        self.call = call
        acceptsCompression = Compression.isAccepted(call.head.headerFields)
    }

    func answer(_ request: HTTPRequest, _ connection: HTTPConnection) -> (head: HTTPResponse, body: [UInt8])? {
        let start = monotonicNanoseconds()
        guard request.headerFields.isSame(as: call.head.headerFields, by: equalInConstantTime),
            let target = try? Target(request.path), let (resource, parameters) = service.table.find(target.segments),
            !service.table.resources[resource].isDirectory,
            let route = service.table.resources[resource].route(.get), case .lookup(let work) = route.handler,
            service.database.isReady(for: call.options)
        else { return nil }
        call.target = target
        call.parameters = parameters
        let answer = try? service.database.readNow { transaction throws(GraphError) -> Answer? in
            guard let access = access(of: connection),
                service.access.allows(
                    service.database.access(of: access), target.segments, connection, needs: route.privilege)
            else { return nil }
            return try work(call, transaction)
        }
        guard var answer, case .bytes(let body) = answer.body else { return nil }
        if Compression.byteCounts.contains(body.count) {
            if acceptsCompression { return nil }
            answer.headers.append(HTTPField(name: .vary, value: "Accept-Encoding"))
        }
        service.metrics.record(route: resource, status: answer.status.code, nanoseconds: monotonicNanoseconds() - start)
        return (service.head(of: answer, from: service.database), body)
    }

    /// Looks the client up only after a change of users. Unchanged users share their memory, so they compare at once.
    private func access(of connection: HTTPConnection) -> Access? {
        if service.access.authenticator == nil { return .unrestricted }
        let databases = service.database.context.databases
        guard let accounts = try? databases.accounts() else { return nil }
        if let granted, granted.accounts == accounts { return granted.access }
        guard let (access, expires) = service.access.present(call.options.origin, connection) else { return nil }
        // The look-up may have seen later users than these.
        let isCurrent = (try? databases.accounts()) == accounts
        granted = isCurrent && !expires ? (access, accounts) : nil
        return access
    }
}
