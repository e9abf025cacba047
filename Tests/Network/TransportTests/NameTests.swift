import FileSystem
import NIOCore
import TestSupport
import Testing
import Transport

/// Peers that are known by name, while the name server is slow or fails.
@Suite struct NameTests {
    /// Answers for the names that a test has given it. The look-up of any other name hangs until ``end()``.
    private final class NameServer: Sendable {
        let answers = Monitor<[String: [String]]?>([:])
        let questions = Monitor<[String]>([])

        func network() throws -> TCPNetwork {
            var options = patientOptions
            options.lookUp = { [self] target in
                questions.change { $0.append(target.host) }
                let found = answers.wait { answers -> [String]? in answers == nil ? [] : answers?[target.host] }
                return (found ?? []).compactMap { try? SocketAddress(ipAddress: $0, port: target.port) }
            }
            return TCPNetwork(ownAddress: try freeAddress().description, options: options, group: group)
        }

        func set(_ name: String, _ addresses: [String]?) { answers.change { $0?[name] = addresses } }

        func end() { answers.change { $0 = nil } }
    }

    @Test func aLookUpThatHangsHoldsUpNoOtherName() async throws {
        let names = NameServer()
        defer { names.end() }
        let (sender, address) = (try names.network(), try freeAddress())
        let peer = try await startNetwork(address)
        names.set("well", ["127.0.0.1"])
        for _ in 0..<20 { sender.send([0], to: "gone:\(address.port)") }
        sender.send([1], to: "well:\(address.port)")
        try await eventually("the frame arrives") { peer.inbox.frameCount == 1 }
        #expect(names.questions.withLock { $0.count { $0 == "gone" } } <= 1)
        await sender.close()
        await peer.network.close()
    }

    /// nil is a look-up that hangs, and an empty list one that fails.
    @Test(arguments: [nil, []] as [[String]?])
    func aPeerIsFoundAgainAtItsLastAddress(answer: [String]?) async throws {
        let names = NameServer()
        defer { names.end() }
        let (sender, address) = (try names.network(), try freeAddress())
        names.set("peer", ["127.0.0.1"])
        for _ in 0..<2 {
            let peer = try await startNetwork(address)
            try await eventually("a frame arrives") {
                sender.send([1], to: "peer:\(address.port)")
                return peer.inbox.frameCount > 0
            }
            names.set("peer", answer)
            await peer.network.close()
        }
        await sender.close()
    }
}
