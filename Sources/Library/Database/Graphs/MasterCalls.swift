internal import FileSystem
internal import GraphModel
internal import Replication

/// A request about named graphs to the master of a database, or the reply. Earlier releases drop it.
struct CallFrame: Sendable {
    private static let mark: UInt8 = 8

    let database: DatabaseID
    let number: UInt64
    /// Where the reply goes; empty in a reply.
    let replyAddress: String
    let payload: [UInt8]

    static func isMarked(_ bytes: [UInt8]) -> Bool { bytes.first == mark }

    func encode() -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: 64 + payload.count)
        writer.write(Self.mark)
        writer.write(database.rawValue)
        writer.write(number)
        writer.write(string: replyAddress)
        writer.write(data: payload)
        return writer.bytes
    }
}

extension CallFrame {
    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes.dropFirst())
        database = DatabaseID(try reader.readCounter())
        number = try reader.read()
        replyAddress = try reader.readString()
        payload = try reader.readData()
    }
}

/// The calls of one member of a database to its master, and those that it gets. A call is sent once.
final class MasterCalls: Sendable {
    typealias Serve = @Sendable (_ request: [UInt8], _ reply: @escaping @Sendable ([UInt8]) -> Void) -> Void

    private enum Call {
        case waiting(address: String)
        case answered([UInt8])
        case broken
    }

    private struct State {
        var calls: [UInt64: Call] = [:]
        var serve: Serve?
    }

    private static let patience: Milliseconds = 10_000
    /// A call looks so often whether it is still wanted.
    private static let checkInterval: Milliseconds = 50

    private let database: DatabaseID
    private let ownAddress: String
    private let network: any FrameNetwork
    private let state: Monitor<State> = Monitor(State())

    init(_ options: ReplicationOptions, _ network: any FrameNetwork) {
        database = options.database
        ownAddress = options.member.address
        self.network = network
    }

    /// - Parameter serve: is called on the network's thread, so it must not block. nil drops requests.
    func offer(_ serve: Serve?) { state.withLock { $0.serve = serve } }

    func receive(_ frame: CallFrame) {
        if frame.replyAddress.isEmpty {
            return state.change {
                if $0.calls[frame.number] != nil { $0.calls[frame.number] = .answered(frame.payload) }
            }
        }
        let serve = state.withLock { $0.serve }
        serve?(frame.payload) { [network] reply in
            let answer = CallFrame(database: frame.database, number: frame.number, replyAddress: "", payload: reply)
            network.send(answer.encode(), to: frame.replyAddress)
        }
    }

    func linkDown(_ address: String) {
        state.change { state in
            for case (let number, .waiting(address)) in state.calls { state.calls[number] = .broken }
        }
    }

    /// Blocks until the reply is there, or `check` throws.
    func ask(_ request: [UInt8], at address: String, check: () throws(GraphError) -> Void) throws(GraphError) -> [UInt8]
    {
        // Random, so that a late reply to this member's last process answers nothing.
        let number = UInt64.random(in: 0 ... .max)
        state.withLock { $0.calls[number] = .waiting(address: address) }
        defer { state.withLock { $0.calls[number] = nil } }
        network.send(
            CallFrame(database: database, number: number, replyAddress: ownAddress, payload: request).encode(),
            to: address)
        let deadline = Instant.now + Self.patience
        while .now < deadline {
            let ended: Call? = state.wait(untilNanoseconds: (Instant.now + Self.checkInterval).nanoseconds) { state in
                if case .waiting? = state.calls[number] { nil } else { state.calls[number] }
            }
            if case .answered(let reply)? = ended { return reply }
            if ended != nil { throw Self.unanswered("the connection to it has ended") }
            try check()
        }
        throw Self.unanswered("it has not answered in \(Self.patience), or its release is older than 0.4.0")
    }

    /// Not `.noMaster`, which tells a driver that it has tried to write.
    static func unanswered(_ reason: String) -> GraphError {
        GraphError(
            .unavailable,
            "the master keeps the named graphs, and \(reason): try again. gds.graph.list tells what has been done")
    }
}
