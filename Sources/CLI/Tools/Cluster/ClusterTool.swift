internal import Database
internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import JSON

/// What `martlet cluster` shows and does.
package enum ClusterTool {
    /// One member as it describes itself, or why it does not answer.
    package struct MemberView: Sendable {
        package let httpAddress: String
        /// `ha.server_id`; nil when neither it nor the member asked first says so.
        var id: Int64?
        var status: Value?
        var problem: String?
        /// Where ``AdminClient`` reaches it.
        var address: String

        var usesHTTPS: Bool { address.hasPrefix("https://") }
        var name: String { id.map { "member \($0)" } ?? httpAddress }

        /// A field of its status; nil also when its release lacks it.
        subscript(key: String) -> Value? { ClusterTool.member(status, key) }

        var isStandby: Bool { self["standby"] ?? .null != .null }

        /// Whether it follows the primary for the other members of a standby.
        var leadsStandby: Bool { id != nil && id == ClusterTool.number(ClusterTool.member(self["standby"], "leader")) }

        func flag(_ key: String) -> Bool? { if case .boolean(let flag)? = self[key] { flag } else { nil } }
        func string(_ key: String) -> String? { if case .string(let string)? = self[key] { string.text } else { nil } }
        func list(_ key: String) -> [Value] { if case .list(let list)? = self[key] { list.elements } else { [] } }

        package init(httpAddress: String, id: Int64?, status: Value?, problem: String?) {
            self.httpAddress = httpAddress
            address = httpAddress
            self.id = id
            self.status = status
            self.problem = problem
        }
    }

    /// Asks a member for its cluster, and then every member for itself.
    package static func view(from client: AdminClient) async throws(GraphError) -> [MemberView] {
        try await MemberDiscovery(client: client).members()
    }

    /// A sentence for each constraint that any of these members names as failed.
    static func failedConstraints(_ views: [MemberView]) -> [String] {
        let sentences = views.flatMap { $0.list("failed_constraints") }.compactMap { constraint -> String? in
            guard case .string(let name)? = member(constraint, "name"),
                case .string(let database)? = member(constraint, "database")
            else { return nil }
            return "constraint \"\(name.text)\" of the database \(database.text) is not in force: "
                + "CALL db.constraints() says why. Mend the graph, and create it again"
        }
        return Set(sentences).sorted()
    }

    /// What `martlet cluster status` prints for scripts: members, coordinators, and the problems that members report.
    package static func report(_ views: [MemberView]) -> String {
        let problems = views.flatMap { view -> [String] in
            let problem = view.string("problem") ?? (view.usesHTTPS ? view.problem : nil)
            let remarks = [problem, view.string("warning")].compactMap(\.self) + failedConstraints([view])
            return remarks.map { "\(view.name): \($0)" }
        }
        let tables =
            member(views.first?.status, "mode") == .string("SINGLE")
            ? ["\(views[0].usesHTTPS ? "https" : "http")://\(views[0].httpAddress)/: this server is not in a cluster"]
            : [table(views), coordinatorTable(views) ?? ""]
        return (tables + StandbyTool.tables(views) + [problems.joined(separator: "\n")]).filter { !$0.isEmpty }.joined(
            separator: "\n\n")
    }

    /// The table for people.
    package static func table(_ views: [MemberView]) -> String {
        var rows = [
            [
                "member", "role", "since", "HTTP", "epoch", "last tx", "applied tx", "lag ms", "in sync set",
                "last update",
                "log bytes", "copied bytes", "version", "protocol", "commit",
            ]
        ]
        for view in views {
            let id = view.id.map { "\($0)" } ?? "?"
            guard case .map(let status)? = view.status else {
                rows.append(
                    [id, "unreachable", time(unreachableSince(view, views)), "http://\(view.httpAddress)/"]
                        + Array(repeating: "", count: 11))
                continue
            }
            var inSet = "no"
            if case .list(let set)? = status["sync_set"], set.elements.contains(status["server_id"] ?? .null) {
                inSet = "yes"
            }
            rows.append([
                id, text(status["role"]), time(status["since"]), "http://\(view.httpAddress)/", text(status["epoch"]),
                text(member(status["last"], "tx")), text(member(status["applied"], "tx")), text(status["lag_ms"]),
                inSet,
                time(status["last_update"]), text(member(status["fetched"], "log_bytes")),
                text(member(status["fetched"], "copy_bytes")), text(status["version"]),
                text(status["protocol_version"]), text(status["commit"]),
            ])
        }
        return aligned(rows)
    }

    /// The coordinators, as the first member sees them that answers; nil when there are none to show.
    package static func coordinatorTable(_ views: [MemberView]) -> String? {
        for view in views {
            guard case .list(let list)? = member(view.status, "coordinators"), !list.elements.isEmpty else { continue }
            func word(_ entry: Value, _ key: String) -> String { member(entry, key) == .boolean(true) ? "yes" : "no" }
            let rows = list.elements.map { [text(member($0, "address")), word($0, "answers"), word($0, "leader")] }
            return aligned([["coordinator", "answers", "leads"]] + rows)
        }
        return nil
    }

    /// Rows with their columns below each other.
    static func aligned(_ rows: [[String]]) -> String {
        let widths = rows[0].indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        let lines = rows.map { row in
            row.indices.map { row[$0] + String(repeating: " ", count: widths[$0] - row[$0].count) }.joined(
                separator: "  ")
        }
        return lines.map { line in String(line.reversed().drop { $0 == " " }.reversed()) }.joined(separator: "\n")
    }

    /// Since when the others have not heard a member, by the one that heard it last.
    private static func unreachableSince(_ view: MemberView, _ views: [MemberView]) -> Value? {
        var latest: String?
        for other in views {
            guard case .list(let list)? = member(other.status, "members") else { continue }
            for entry in list.elements where number(member(entry, "id")) == view.id {
                guard case .string(let since)? = member(entry, "unreachable_since") else { continue }
                // Of the same form, so ordered like the times.
                latest = max(latest ?? "", since.text)
            }
        }
        return latest.map { .string($0) }
    }

    /// All answers as one JSON list.
    package static func json(_ views: [MemberView]) -> String {
        var json = JSONWriter(.manual, capacity: 4096)
        json.beginList()
        for view in views {
            json.beginObject()
            json.field("http_address", view.httpAddress)
            json.key("server_id")
            json.plainValue(view.id.map { .integer($0) } ?? .null)
            json.key("status")
            json.plainValue(view.status ?? .null)
            json.key("problem")
            json.plainValue(view.problem.map { .string($0) } ?? .null)
            json.endObject()
        }
        json.endList()
        return json.text
    }

    static func number(_ value: Value?) -> Int64? {
        if case .integer(let number)? = value { return number }
        return nil
    }

    /// A point in time to the second.
    private static func time(_ value: Value?) -> String {
        guard case .string(let string)? = value, let dot = string.text.firstIndex(of: ".") else { return text(value) }
        return string.text[..<dot] + "Z"
    }

    static func member(_ value: Value?, _ key: String) -> Value? {
        if case .map(let map)? = value { return map[key] }
        return nil
    }

    static func text(_ value: Value?) -> String {
        switch value {
        case .integer(let number): "\(number)"
        case .string(let string): string.text
        case .boolean(let flag): "\(flag)"
        default: "-"
        }
    }

    /// The master among the views, also one that is drained or refuses writes.
    package static func master(_ views: [MemberView]) -> MemberView? {
        views.first { $0.flag("master") == true } ?? views.first { $0.string("role") == "master" }
    }

    /// The HTTP address of the master, as any member knows it.
    static func requireMaster(from client: AdminClient) async throws(GraphError) -> String {
        let views = try await view(from: client)
        if views.contains(where: \.isStandby) {
            throw GraphError(.invalidRequest, "this is a standby, which has no master: ask its primary")
        }
        guard let master = master(views) else {
            let causes = views.filter(\.usesHTTPS).compactMap(\.problem).map { ". " + $0 }.joined()
            throw GraphError(.noMaster, "no member says that it is master: try again when there is one" + causes)
        }
        return master.address
    }

    /// Makes another member master, through the present one. Returns the new master's id.
    ///
    /// - Parameter database: nil for the default one.
    package static func switchMaster(of database: String?, from client: AdminClient, to target: Int?)
        async throws(GraphError) -> String
    {
        let master = try await DatabaseMaster(of: database, client)
        let answer = try await master.post("switch-master", body: target.map { "{\"to\": \($0)}" } ?? "{}")
        return String(decoding: answer.body, as: UTF8.self)
    }

    /// Says whether a member which has just become master will stay it; nil unless another one has a higher priority.
    ///
    /// For a moment after a switch no member says that it is master, and not all need have heard of every priority. So the
    /// answer names the master, and every member's list counts.
    ///
    /// - Parameter answer: that of ``switchMaster(of:from:to:)``.
    package static func warningOfFailback(after answer: String, _ views: [MemberView]) -> String? {
        guard let masterID = number(member(try? JSONParser.parse(Array(answer.utf8)), "master")) else { return nil }
        let entries = views.flatMap { view -> [Value] in
            if case .list(let list)? = member(view.status, "members") { list.elements } else { [] }
        }
        func priority(_ entry: Value) -> Int64 { number(member(entry, "priority")) ?? 0 }
        let candidates = entries.filter {
            member($0, "drained") != .boolean(true) && member($0, "slave_only") != .boolean(true)
        }
        guard let own = entries.filter({ number(member($0, "id")) == masterID }).map(priority).max(),
            let best = candidates.max(by: { priority($0) < priority($1) }), priority(best) > own
        else { return nil }
        let id = text(member(best, "id"))
        let isChosen = entries.contains {
            number(member($0, "id")) == masterID && member($0, "chosen") == .boolean(true)
        }
        // A master of an earlier release does not know that it was chosen.
        if isChosen, views.contains(where: { $0.id == masterID && $0["writable"] != nil }) {
            return
                "member \(masterID) stays master, although member \(id) has a higher ha.priority. To go back, run: martlet cluster switch-master --to \(id)"
        }
        return
            "member \(id) has a higher ha.priority, and becomes master again after ha.failback_delay. To prevent that, run: martlet cluster drain \(id)"
    }

    /// Takes a member out of the cluster, through the master.
    package static func removeMember(from client: AdminClient, _ id: Int) async throws(GraphError) {
        let seed = try await MemberDiscovery(client: client).seed()
        let isStandby = member(seed.status, "standby") ?? .null != .null
        let asked = isStandby ? seed.address : try await requireMaster(from: client)
        _ = try await ask(client, asked, "remove-member", body: "{\"id\": \(id)}")
    }

    /// Adds or removes a coordinator. Returns the new value for `ha.coordinators`.
    package static func changeCoordinator(_ address: String, isAdded: Bool, from client: AdminClient)
        async throws(GraphError) -> String
    {
        var body = JSONWriter(.compact)
        body.beginObject()
        body.field("address", address)
        body.endObject()
        let answer = try await ask(
            client, MemberDiscovery(client: client).seed().address, (isAdded ? "add" : "remove") + "-coordinator",
            body: body.text)
        guard case .list(let all)? = member(try? JSONParser.parse(Array(answer.utf8)), "coordinators") else {
            throw GraphError(.network, "the member's response names no coordinators: \(answer)")
        }
        return all.elements.map(text).joined(separator: ",")
    }

    /// Has whoever answers a member elect a master, without the others. Returns the new master's id.
    package static func takeOver(from client: AdminClient) async throws(GraphError) -> String {
        try await ask(
            client, MemberDiscovery(client: client).seed().address, "take-over", body: "{\"accept_loss\": true}")
    }

    static func ask(_ client: AdminClient, _ master: String, _ action: String, body: String)
        async throws(GraphError) -> String
    {
        let answer = try await client.request(
            "POST", master, "/db/manage/server/ha/\(action)", body: Array(body.utf8),
            timeout: action == "promote" ? 60_000 : 20_000)
        guard answer.status < 300 else { throw refusal(answer, by: master) }
        return String(decoding: answer.body, as: UTF8.self)
    }

    /// What a server said instead of doing what it was asked.
    static func refusal(_ answer: ClientResponse, by address: String) -> GraphError {
        if case .string(let message)? = member(answer.json, "message") { return GraphError(.general, message.text) }
        return GraphError(
            .general, "\(address) answered \(answer.status): \(String(decoding: answer.body, as: UTF8.self))")
    }
}
