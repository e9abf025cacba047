import FileSystem
import GraphModel
import Synchronization
import TestSupport
import Testing
import Transport

@Suite struct TLSTests {
    private typealias Process = (
        network: TCPNetwork, address: String, inbox: Inbox, refusals: @Sendable () -> [String]
    )

    /// A network of a process with a certificate, and what it says of those it refuses.
    private func start(_ certificates: TestCertificates?, _ name: String) async throws -> Process {
        try await start(
            certificates.map { try PeerSecurity(authorityPath: $0.authority, identity: Self.identity($0, name)) })
    }

    private func start(_ security: PeerSecurity?) async throws -> Process {
        let own = try freeAddress()
        let network = TCPNetwork(ownAddress: own.description, options: patientOptions, security: security, group: group)
        let inbox = Inbox()
        let lines = Lines()
        var handlers = inbox.handlers
        handlers.refused = { lines.add($0) }
        network.setHandlers(handlers)
        #expect(try await network.listen(on: own) == own)
        return (network, own.description, inbox, { lines.all })
    }

    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        func add(_ line: String) { lines.withLock { $0.append(line) } }
        var all: [String] { lines.withLock { $0 } }
    }

    private static func identity(_ certificates: TestCertificates, _ name: String) -> TLSIdentity {
        TLSIdentity(certificatePath: certificates.certificate(name), keyPath: certificates.key(name))
    }

    @Test func framesOfAllSizesArriveInOrderBothWays() async throws {
        let certificates = try TestCertificates(for: ["a", "b"])
        let a = try await start(certificates, "a")
        let b = try await start(certificates, "b")
        var generator = SeededGenerator(seed: 1)
        let frames = (0..<1000).map { number in
            [UInt8](
                repeating: UInt8(truncatingIfNeeded: number),
                count: number == 500 ? 20 << 20 : Int.random(in: 0...3000, using: &generator))
        }
        for frame in frames {
            a.network.send(frame, to: b.address)
            b.network.send(frame, to: a.address)
        }
        for (inbox, peer) in [(a.inbox, b.address), (b.inbox, a.address)] {
            try await eventually("all frames arrive") { inbox.frameCount == frames.count }
            #expect(inbox.frames.map(\.bytes) == frames)
            #expect(inbox.frames.allSatisfy { $0.peer == peer })
        }
        await b.network.close()
        try await eventually("the end of the link is reported") { a.inbox.linkDowns.first == b.address }
        await a.network.close()
        #expect(a.refusals() == [] && b.refusals() == [])
    }

    /// The stranger has a certificate of the same name from an authority of its own, or speaks no TLS at all.
    @Test(arguments: [true, false]) func strangersGetNothingAndAreNamed(hasCertificate: Bool) async throws {
        let certificates = try TestCertificates(for: ["a"])
        let began = ContinuousClock.now
        let a = try await start(certificates, "a")
        let stranger = try await start(hasCertificate ? try TestCertificates(for: ["a"]) : nil, "a")
        for number in 0..<20 as Range<UInt8> {
            a.network.send([number], to: stranger.address)
            stranger.network.send([number], to: a.address)
            // And a try whose end can be seen.
            let connection = try await RawConnection.connect(to: a.address)
            connection.write([UInt8](repeating: number, count: 64))
            try await eventually("a connection that speaks no TLS is cut off") { connection.isClosed }
        }
        try await eventually("the stranger is named") {
            a.refusals().contains { $0.hasPrefix("a connection from 127.0.0.1: TLS: ") }
        }
        if hasCertificate {
            try await eventually("the stranger is named, dialled") {
                a.refusals().contains { $0.hasPrefix("\(stranger.address): TLS: ") }
            }
            #expect(a.refusals().contains { $0.contains("CERTIFICATE_VERIFY_FAILED") }, "\(a.refusals())")
        }
        // One line in ten seconds for each side of it, not one for each try.
        let lineCount = a.refusals().count
        #expect(lineCount <= 2 * (1 + Int((ContinuousClock.now - began) / .seconds(10))), "\(a.refusals())")
        #expect(a.inbox.frameCount == 0 && stranger.inbox.frameCount == 0)
        #expect(a.inbox.linkDowns == [], "what never was a link cannot end")
        await a.network.close()
        await stranger.network.close()
    }

    @Test func certificateForAnotherHostIsRefused() async throws {
        let elsewhere = try TestCertificates(for: ["b"], address: "10.1.2.3")
        let server = try await start(elsewhere, "b")
        let security = try PeerSecurity(authorityPath: elsewhere.authority, identity: Self.identity(elsewhere, "b"))
        let client = TCPNetwork(ownAddress: "127.0.0.1:1", security: security, group: group)
        let lines = Lines()
        client.setHandlers(.init(received: { _, _ in }, linkDown: { _ in }, refused: { lines.add($0) }))
        client.send([1], to: server.address)
        try await eventually("the host is refused") { !lines.all.isEmpty }
        #expect(server.inbox.frameCount == 0)
        await client.close()
        await server.network.close()
    }

    /// A member whose files are exchanged one by one takes them as soon as they belong together.
    @Test func renewedFilesAreTakenWithoutARestart() async throws {
        let (old, new) = (try TestCertificates(for: ["a", "b"]), try TestCertificates(for: ["a", "c"]))
        let renewals = Lines()
        let security = try PeerSecurity(
            authorityPath: old.authority, identity: Self.identity(old, "a"), lookInterval: 0,
            onRenewal: { renewals.add($0?.message ?? "taken") })
        let own = try freeAddress()
        let a = TCPNetwork(ownAddress: own.description, options: patientOptions, security: security, group: group)
        let inbox = Inbox()
        a.setHandlers(inbox.handlers)
        _ = try await a.listen(on: own)
        let b = try await start(old, "b")
        b.network.send([1], to: own.description)
        try await eventually("b is known") { inbox.frameCount == 1 }
        #expect(renewals.all == [])

        let fileSystem = POSIXFileSystem()
        func renew(_ path: (TestCertificates) -> String) throws {
            try fileSystem.replace(path(old), with: fileSystem.readAll(path(new)))
        }
        try renew { $0.certificate("a") }
        // The earlier certificate is shown, whoever comes how often.
        for number in 2...4 as ClosedRange<UInt8> {
            let other = try await start(old, "b")
            other.network.send([number], to: own.description)
            try await eventually("connections begin") { inbox.frameCount == Int(number) }
            await other.network.close()
        }
        #expect(renewals.all.count == 1 && renewals.all[0].contains("cannot be used together"), "\(renewals.all)")

        try renew { $0.key("a") }
        try renew { $0.authority }
        let c = try await start(new, "c")
        c.network.send([5], to: own.description)
        try await eventually("who has a certificate from the new authority is served") {
            inbox.frames.last?.bytes == [5]
        }
        #expect(renewals.all.count == 2 && renewals.all.last == "taken", "\(renewals.all)")

        // The connection from before goes on, both ways.
        b.network.send([6], to: own.description)
        a.send([7], to: b.address)
        try await eventually("frames still arrive") {
            inbox.frames.last?.bytes == [6] && b.inbox.frames.last?.bytes == [7]
        }
        #expect(!inbox.linkDowns.contains(b.address) && b.inbox.linkDowns == [])
        for network in [a, b.network, c.network] { await network.close() }
    }

    @Test func aSharedSecretDoesWithoutCertificates() async throws {
        let directory = try TemporaryDirectory()
        func security(_ name: String, _ secret: String) throws -> PeerSecurity {
            let path = directory.path + "/" + name
            try POSIXFileSystem().replace(path, with: Array(secret.utf8))
            return try PeerSecurity(secretPath: path)
        }
        let secret = String(repeating: "s", count: 32)
        // Editors end the last line.
        let a = try await start(try security("a", secret))
        let b = try await start(try security("b", secret + "\n"))
        a.network.send([1], to: b.address)
        b.network.send([2], to: a.address)
        try await eventually("both arrive") { a.inbox.frames.count == 1 && b.inbox.frames.count == 1 }

        for stranger in [try await start(try security("c", secret + "t")), try await start(nil)] {
            stranger.network.send([3], to: b.address)
            b.network.send([4], to: stranger.address)
            try await eventually("somebody is refused") { !b.refusals().isEmpty }
            #expect(b.inbox.frames.count == 1 && stranger.inbox.frames.isEmpty)
            await stranger.network.close()
        }
        #expect(throws: GraphError.self) { try security("short", "too short") }
        for network in [a.network, b.network] { await network.close() }
    }

    @Test func filesThatCannotBeUsedAreNamed() throws {
        let certificates = try TestCertificates(for: ["a", "b"])
        let missing = certificates.authority + ".nowhere"
        func error(_ authority: String, _ certificate: String, _ key: String) -> String {
            do throws(GraphError) {
                _ = try PeerSecurity(
                    authorityPath: authority, identity: TLSIdentity(certificatePath: certificate, keyPath: key))
                return ""
            } catch {
                #expect(error.code == .configuration)
                return error.message
            }
        }
        let (certificate, key) = (certificates.certificate("a"), certificates.key("a"))
        #expect(error(certificates.authority, certificate, key) == "")
        #expect(error(missing, certificate, key).hasPrefix(missing))
        #expect(error(key, certificate, key).hasPrefix(key))
        #expect(error(certificates.authority, missing, key).hasPrefix(missing))
        #expect(error(certificates.authority, certificate, missing).hasPrefix(missing))
        #expect(error(certificates.authority, certificate, certificate).hasPrefix(certificate))
        #expect(error(certificates.authority, certificate, certificates.key("b")).contains("cannot be used together"))
    }
}
