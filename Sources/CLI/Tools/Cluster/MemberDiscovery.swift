internal import GraphModel
internal import HTTPClient
internal import Transport

/// Finds the members of a cluster from one of them, and fetches the status of each.
///
/// Members advertise only their HTTP addresses. A command that began with HTTPS never falls back to those, which would
/// expose the password. It uses the addresses that the user gave, and else the same HTTPS port at each member's host.
struct MemberDiscovery {
    typealias View = ClusterTool.MemberView

    let client: AdminClient

    /// How long a member that has just started may take to learn of the others.
    private static let startUpWait = Duration.seconds(3)

    /// The first of the user's addresses that responds, and its status.
    func seed() async throws(GraphError) -> (address: String, status: Value) {
        var problem = GraphError(.configuration, "--from names no member")
        for address in client.addresses + client.fallbacks {
            do throws(GraphError) { return (address, try await status(at: address, timeout: 2000)) } catch {
                problem = error
            }
        }
        guard problem.code == .network else { throw problem }
        throw GraphError(.network, "\(problem.message); name another member with --from")
    }

    /// The same, once it has read the list of members. Without coordinators it never does, and then stands for itself.
    private func informedSeed() async throws(GraphError) -> (address: String, status: Value) {
        let deadline = ContinuousClock.now + Self.startUpWait
        while true {
            let (address, status) = try await seed()
            let isMember = ClusterTool.member(status, "mode") == .string("HA")
            let knowsNobody = ClusterTool.member(status, "members") == .list([])
            guard isMember, knowsNobody, ContinuousClock.now < deadline else { return (address, status) }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    func members() async throws(GraphError) -> [View] {
        let (address, status) = try await informedSeed()
        let origin = try AdminClient.origin(address)
        var members: [View] = []
        if case .list(let list)? = ClusterTool.member(status, "members") {
            for case .map(let member) in list.elements {
                guard case .string(let http)? = member["http_address"], let server = HostPort(http.text) else {
                    continue
                }
                var view = View(httpAddress: http.text, id: ClusterTool.number(member["id"]), status: nil, problem: nil)
                if address.hasPrefix("http://") { view.address = "http://\(server)" }
                if origin.isSecure { view.address = "https://\(HostPort(host: server.host, port: origin.server.port))" }
                members.append(view)
            }
        }
        if members.isEmpty {
            var view = View(httpAddress: origin.authority, id: Self.id(status), status: status, problem: nil)
            view.address = address
            return [view]
        }
        for given in client.addresses where origin.isSecure && given.hasPrefix("https://") {
            guard let id = Self.id(try? await self.status(at: given)) else { continue }
            for index in members.indices where members[index].id == id { members[index].address = given }
        }
        let views = await withTaskGroup(of: (Int, View).self) { group in
            for (index, member) in members.enumerated() { group.addTask { (index, await fetch(member)) } }
            for await (index, view) in group { members[index] = view }
            return members
        }
        return origin.isSecure ? views : await reachingSilent(views)
    }

    /// Outside of the members' network, as on the host of containers, the user names an address for each.
    private func reachingSilent(_ members: [View]) async -> [View] {
        var views = members
        guard client.addresses.count > 1, views.contains(where: { $0.status == nil }) else { return views }
        for given in client.addresses {
            guard let status = try? await status(at: given),
                let index = views.firstIndex(where: { $0.status == nil && $0.id == Self.id(status) })
            else { continue }
            (views[index].address, views[index].status, views[index].problem) = (given, status, nil)
        }
        return views
    }

    private func fetch(_ member: View) async -> View {
        var view = member
        do throws(GraphError) {
            let status = try await status(at: view.address)
            if view.usesHTTPS, Self.id(status) != view.id {
                throw GraphError(.network, "\(view.address) is another member")
            }
            (view.id, view.status) = (Self.id(status) ?? view.id, status)
        } catch {
            view.problem = error.message + (view.usesHTTPS ? "; if it runs, add its HTTPS address to --from" : "")
        }
        return view
    }

    private func status(at address: String, timeout: Milliseconds = 1000) async throws(GraphError) -> Value {
        let response = try await client.request("GET", address, "/hastatus", timeout: timeout)
        if [401, 403, 429].contains(response.status) { throw ClusterTool.refusal(response, by: address) }
        if let json = response.json, case .map = json { return json }
        throw GraphError(
            .network, "\(address): /hastatus answered \(response.status) and no JSON; is this a Martlet server?")
    }

    private static func id(_ status: Value?) -> Int64? { ClusterTool.number(ClusterTool.member(status, "server_id")) }
}
