internal import Coordination
internal import GraphModel

/// A ``RegisterClient`` for each of several registers, and the last value that each has learnt.
struct RegisterClients: Sendable {
    private var clients: [DatabaseID: RegisterClient] = [:]
    private var values: [DatabaseID: ClusterRegister] = [:]

    /// nil until a coordinator has answered a question that was asked after ``add(_:coordinators:seed:now:)``.
    subscript(database: DatabaseID) -> ClusterRegister? { values[database] }

    var isWriting: Bool { clients.values.contains(where: \.isWriting) }

    /// As they have last named themselves.
    var coordinators: [String] { clients[.default]?.coordinators ?? [] }

    mutating func add(_ database: DatabaseID, coordinators: [String], seed: UInt64, now: Instant) {
        clients[database] = RegisterClient(coordinators: coordinators, seed: seed, now: now)
        clients[database]?.isUrgent = false
    }

    mutating func tick(now: Instant, into actions: inout [StandbyGroup.Action]) {
        for database in clients.keys.sorted() { step(database, &actions) { $0.tick(now: now, into: &$1) } }
    }

    mutating func receive(_ reply: RegisterReply, now: Instant, into actions: inout [StandbyGroup.Action]) {
        step(reply.database, &actions) { $0.received(reply, now: now, into: &$1) }
    }

    /// Replaces the value whose revision the new one has.
    mutating func write(
        _ value: ClusterRegister, of database: DatabaseID, now: Instant, into actions: inout [StandbyGroup.Action]
    ) {
        // The client would wait for a later revision than this, which it has seen already.
        guard values[database]?.revision == value.revision else { return }
        step(database, &actions) { $0.compareAndSet(expected: value.revision, value, now: now, into: &$1) }
    }

    private mutating func step(
        _ database: DatabaseID, _ actions: inout [StandbyGroup.Action],
        _ body: (inout RegisterClient, inout [RegisterClient.Action]) -> Void
    ) {
        guard var client = clients[database] else { return }
        var ofClient: [RegisterClient.Action] = []
        body(&client, &ofClient)
        clients[database] = client
        for action in ofClient {
            switch action {
            case .send(let request, let address): actions.append(.send(request, about: database, to: address))
            case .observed(let value): values[database] = value
            }
        }
    }
}
