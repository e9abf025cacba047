import NIOCore
import TLS
import TestSupport
import Testing

@Suite struct HandshakeTests {
    @Test func protocolsAreAgreedOn() throws {
        let made = try SelfMade()
        let pair = try Pair(
            client: End(made.client(), .client(host: "localhost")),
            server: End(made.server(protocols: ["http/1.1"]), .server))
        // This client offers none, and is served all the same.
        #expect(pair.server.recorder.agreement == .some(nil))
        let offering = try RawClient(protocols: ["h2", "http/1.1"])
        let server = try End(made.server(protocols: ["http/1.1"]), .server)
        #expect(try offering.shakeHands(with: server))
        #expect(server.recorder.agreement == "http/1.1")
        let other = try RawClient(protocols: ["h2"])
        let second = try End(made.server(protocols: ["http/1.1"]), .server)
        #expect(try other.shakeHands(with: second))
        #expect(second.recorder.agreement == .some(nil))
    }

    @Test(arguments: [
        ("localhost", true), ("localhost.", true), ("LOCALHOST", true), ("127.0.0.1", true), ("::1", true),
        ("::1%lo", true),
        ("a.graph.example", true), ("a.b.graph.example", false), ("graph.example", false), ("127.0.0.2", false),
        ("localhost.example", false), ("::2", false),
    ])
    func hostsAreCompared(host: String, isRight: Bool) throws {
        let made = try SelfMade(names: ["localhost", "127.0.0.1", "::1", "*.graph.example"])
        let pair = try Pair(client: End(made.client(), .client(host: host)), server: End(made.server(), .server))
        #expect((pair.client.recorder.agreement != nil) == isRight)
        if isRight { return }
        let reason = try #require(pair.client.recorder.reasons.first)
        #expect(reason.hasPrefix("CERTIFICATE_VERIFY_FAILED (") && reason.contains("mismatch"), "\(reason)")
        #expect(!pair.client.channel.isActive && !pair.server.channel.isActive)
        // The server is told why.
        #expect(pair.server.recorder.reasons.first?.contains("ALERT") ?? false, "\(pair.server.recorder.reasons)")
    }

    @Test(arguments: ["", ".", "a\0b", String(repeating: "a", count: 300)]) func namesThatCannotBeAreRefused(
        host: String
    ) throws {
        let context = try SelfMade().client()
        #expect(throws: TLSError.self) { try TLSHandler(context, .client(host: host)) }
    }

    @Test func expiredAndForeignCertificatesAreRefused() throws {
        let expired = try SelfMade(beginsSecondsAgo: 7200, validSeconds: 3600)
        let first = try Pair(
            client: End(expired.client(), .client(host: "localhost")), server: End(expired.server(), .server))
        #expect(first.client.recorder.reasons == ["CERTIFICATE_VERIFY_FAILED (certificate has expired)"])
        let (made, foreign) = (try SelfMade(), try SelfMade())
        let second = try Pair(
            client: End(made.client(), .client(host: "localhost")), server: End(foreign.server(), .server))
        #expect(second.client.recorder.reasons == ["CERTIFICATE_VERIFY_FAILED (self-signed certificate)"])
        // Whoever trusts nobody trusts nobody.
        let third = try Pair(
            client: End(made.server(), .client(host: "localhost")), server: End(made.server(), .server))
        #expect(third.client.recorder.reasons == ["CERTIFICATE_VERIFY_FAILED (self-signed certificate)"])
    }

    @Test func clientsShowACertificateWhereOneIsWanted() throws {
        let files = try TestCertificates(for: ["a", "b"])
        let stranger = try memberContext(TestCertificates(for: ["a"]), "a")
        let server = try memberContext(files, "a")
        let member = try Pair(
            client: End(memberContext(files, "b"), .client(host: "127.0.0.1")), server: End(server, .server))
        #expect(member.server.recorder.agreement != nil && member.client.recorder.agreement != nil)

        let nobody = try Pair(
            client: End(memberContext(files, "b", showsCertificate: false), .client(host: "127.0.0.1")),
            server: End(server, .server))
        #expect(nobody.server.recorder.reasons == ["PEER_DID_NOT_RETURN_A_CERTIFICATE"])
        #expect(nobody.server.recorder.agreement == nil && !nobody.server.channel.isActive)
        #expect(nobody.client.recorder.reasons == ["TLSV13_ALERT_CERTIFICATE_REQUIRED"])

        let foreign = try Pair(client: End(stranger, .client(host: "127.0.0.1")), server: End(server, .server))
        #expect(foreign.server.recorder.agreement == nil && !foreign.server.channel.isActive)
        #expect(foreign.client.recorder.reasons.count == 1)
    }

    @Test func oldVersionsAreRefused() throws {
        let made = try SelfMade()
        for (version, isServed) in [(RawClient.tls11, false), (RawClient.tls12, true)] {
            let server = try End(made.server(), .server)
            #expect(try RawClient(latestVersion: version).shakeHands(with: server) == isServed)
            #expect((server.recorder.agreement != nil) == isServed)
            if !isServed { #expect(server.recorder.reasons == ["UNSUPPORTED_PROTOCOL"]) }
        }
    }

    @Test(arguments: [
        ("GET /db/data/ HTTP/1.1\r\nHost: a\r\n\r\n", "HTTP_REQUEST"),
        ("hello, is there anybody?", "WRONG_VERSION_NUMBER"),
    ])
    func whoeverSpeaksNoTLSIsCutOff(words: String, reason: String) throws {
        let server = try End(SelfMade().server(), .server)
        try server.receive(Array(words.utf8))
        #expect(server.recorder.reasons == [reason])
        #expect(server.recorder.bytes.isEmpty && !server.channel.isActive)
    }

    @Test(arguments: [0, RawClient.tls12]) func clientsComeBackWithATicket(version: Int) throws {
        let context = try SelfMade().server()
        let first = try RawClient(latestVersion: version)
        #expect(try first.shakeHands(with: End(context, .server)))
        let second = try RawClient(latestVersion: version, resuming: first)
        #expect(try second.shakeHands(with: End(context, .server)))
        #expect(!first.isResumed && second.isResumed)
        // A renewed certificate has to be seen.
        let third = try RawClient(latestVersion: version, resuming: second)
        #expect(try third.shakeHands(with: End(SelfMade().server(), .server)))
        #expect(!third.isResumed)
    }

    @Test func aConnectionIsNotNegotiatedAnew() throws {
        let server = try End(SelfMade().server(), .server)
        let client = try RawClient(latestVersion: RawClient.tls12)
        #expect(try client.shakeHands(with: server))
        client.beginRenegotiation()
        #expect(try !client.shakeHands(with: server))
        // It was told no, and gave up by itself.
        #expect(client.reason == "no renegotiation")
        #expect(server.recorder.bytes.isEmpty)
    }

    @Test func thePeersEndDuringTheHandshakeIsAnError() throws {
        let client = try End(SelfMade().client(), .client(host: "localhost"))
        let write = client.channel.writeAndFlush(ByteBuffer(string: "too early"))
        client.channel.pipeline.fireChannelInactive()
        #expect(throws: ChannelError.ioOnClosedChannel) { try write.wait() }
        #expect(client.recorder.errors.map(\.code) == [.handshake])
        #expect(client.recorder.isInactive)
    }
}
