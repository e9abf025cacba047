import NIOCore
import NIOEmbedded
import TLS
import TestSupport
import Testing

@Suite struct StreamTests {
    @Test(arguments: [1, 2, 3, 4, 5, 6, 7, 8] as [UInt64]) func bytesArriveWhateverThePieces(seed: UInt64) throws {
        let pair = try Pair(seed: seed, pieceMaximum: [1, 7, 100, 5000, 20_000, 70_000][Int(seed) % 6])
        var generator = SeededGenerator(seed: seed)
        var (sent, answered): ([UInt8], [UInt8]) = ([], [])
        for round in 0..<40 as Range<UInt64> {
            let size = [0, 1, 100, 16384, 16385, 40_000][Int.random(in: 0..<6, using: &generator)]
            let bytes = randomBytes(size, seed: seed << 8 + round)
            if Bool.random(using: &generator) {
                sent += bytes
                pair.client.channel.write(ByteBuffer(bytes: bytes), promise: nil)
            } else {
                answered += bytes
                pair.server.channel.write(ByteBuffer(bytes: bytes), promise: nil)
            }
            if round % 3 == 0 {
                pair.client.channel.flush()
                pair.server.channel.flush()
                try pair.exchange()
            }
        }
        pair.client.channel.flush()
        pair.server.channel.flush()
        try pair.exchange()
        #expect(pair.server.recorder.bytes == sent)
        #expect(pair.client.recorder.bytes == answered)
        #expect(pair.client.recorder.errors.isEmpty && pair.server.recorder.errors.isEmpty)
    }

    @Test func smallWritesShareARecord() throws {
        let pair = try Pair()
        let promises = (0..<100).map { _ in pair.client.channel.embeddedEventLoop.makePromise(of: Void.self) }
        for (number, promise) in promises.enumerated() {
            pair.client.channel.write(ByteBuffer(repeating: UInt8(number), count: 10), promise: promise)
        }
        pair.client.channel.flush()
        for promise in promises { try promise.futureResult.wait() }
        let records = try pair.client.sent()
        #expect((1000...1100).contains(records.count))
        try pair.server.receive(records)
        #expect(pair.server.recorder.bytes == (0..<100).flatMap { [UInt8](repeating: $0, count: 10) })
    }

    /// A channel that has enough says so in the middle of a write; whoever hears it may write, flush and close.
    @Test(arguments: [100, 1_000_000]) func writesKeepTheirOrderWhoeverInterrupts(count: Int) throws {
        let pair = try Pair()
        let channel = pair.client.channel
        pair.client.socket.interruption = {
            channel.writeAndFlush(ByteBuffer(repeating: 2, count: 1000), promise: nil)
            channel.close(promise: nil)
        }
        channel.writeAndFlush(ByteBuffer(repeating: 1, count: count), promise: nil)
        channel.embeddedEventLoop.run()
        try pair.exchange()
        #expect(pair.server.recorder.bytes == [UInt8](repeating: 1, count: count) + [UInt8](repeating: 2, count: 1000))
        #expect(pair.server.recorder.errors.isEmpty && !pair.client.channel.isActive)
    }

    @Test func whatIsWrittenBeforeTheHandshakeWaits() throws {
        let made = try SelfMade()
        let (client, server) = (try End(made.client(), .client(host: "localhost")), try End(made.server(), .server))
        client.write([1, 2, 3])
        server.write([4, 5])
        let last = client.channel.close(mode: .output)
        let pair = try Pair(client: client, server: server)
        #expect(pair.server.recorder.bytes == [1, 2, 3])
        #expect(pair.client.recorder.bytes == [4, 5])
        try last.wait()
    }

    /// What was genuine is passed on; what was changed on its way ends the connection.
    @Test func changedBytesEndTheConnection() throws {
        let pair = try Pair()
        pair.client.write([1, 2, 3])
        let genuine = try pair.client.sent()
        pair.client.write([4, 5, 6])
        var changed = try pair.client.sent()
        changed[changed.count - 1] ^= 1
        try pair.server.receive(genuine + changed)
        #expect(pair.server.recorder.bytes == [1, 2, 3])
        #expect(pair.server.recorder.errors.map(\.code) == [.broken])
        #expect(pair.server.recorder.reasons == ["DECRYPTION_FAILED_OR_BAD_RECORD_MAC"])
        #expect(!pair.server.channel.isActive)
        try pair.exchange()
        #expect(pair.client.recorder.reasons.first?.contains("ALERT") ?? false)
    }

    /// Flipped bits, lost and repeated pieces, at any time of a connection: an error or silence, never a trap or a wrong byte.
    @Test(arguments: 0..<200 as Range<UInt64>) func noBytesOfAPeerTrap(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let made = try SelfMade()
        let (client, server) = (try End(made.client(), .client(host: "localhost")), try End(made.server(), .server))
        client.write([UInt8](repeating: 7, count: 3000))
        server.write([UInt8](repeating: 8, count: 3000))
        var isBroken = false
        for _ in 0..<10 {
            for (from, to) in [(client, server), (server, client)] {
                var bytes = try from.sent()
                if !bytes.isEmpty, Int.random(in: 0..<3, using: &generator) == 0 {
                    isBroken = true
                    let place = Int.random(in: 0..<bytes.count, using: &generator)
                    switch Int.random(in: 0..<4, using: &generator) {
                    case 0: bytes[place] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
                    case 1: bytes.removeSubrange(place...)
                    case 2: bytes.insert(contentsOf: bytes[place...], at: place)
                    default: bytes = randomBytes(bytes.count, seed: seed)
                    }
                }
                if to.channel.isActive, !bytes.isEmpty { try to.receive(bytes) }
            }
        }
        #expect(client.recorder.bytes.allSatisfy { $0 == 8 } && server.recorder.bytes.allSatisfy { $0 == 7 })
        if !isBroken { #expect(client.recorder.bytes.count == 3000 && server.recorder.bytes.count == 3000) }
    }

    /// Answers to new keys must not pile up for a peer that reads none of them.
    @Test func aPeerThatOnlyAsksIsCutOff() throws {
        let server = try End(SelfMade().server(), .server)
        let client = try RawClient()
        #expect(try client.shakeHands(with: server))
        for _ in 0..<1000 { try server.receive(client.updateKeys()) }
        #expect(server.channel.isActive, "it reads")
        _ = try server.sent()
        try server.receive(client.write([1, 2, 3]))
        #expect(server.recorder.bytes == [1, 2, 3])
        server.channel.isWritable = false
        for _ in 0..<5000 where server.channel.isActive { try server.receive(client.updateKeys()) }
        #expect(!server.channel.isActive)
        #expect(server.recorder.errors.map(\.code) == [.broken])
    }
}
