import BoltServer
import NIOCore
import Testing

@Suite struct HandshakeTests {
    private func proposals(_ words: UInt32...) -> [UInt8] {
        Handshake.preamble + words.flatMap { word in [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: word >> $0) } }
    }

    private func outcome(_ bytes: [UInt8]) -> Handshake.Outcome {
        var handshake = Handshake()
        var buffer = ByteBuffer(bytes: bytes)
        return handshake.receive(&buffer)
    }

    @Test func theNewestVersionThatBothSpeakIsTaken() {
        // What drivers 5.26, 5.18 and py2neo propose.
        #expect(
            outcome(proposals(0x0007_0705, 0x0002_0404, 0x0000_0104, 0x0000_0003))
                == .agreed([0, 0, 7, 5], BoltVersion(5, 7)))
        #expect(outcome(proposals(0x0004_0405, 0x0002_0404, 0x104, 3)) == .agreed([0, 0, 4, 5], BoltVersion(5, 4)))
        #expect(outcome(proposals(0x0003_0304, 4, 3, 2)) == .agreed([0, 0, 3, 4], BoltVersion(4, 3)))
        // A later minor version of a range.
        #expect(outcome(proposals(0x0005_0905, 0, 0, 0)) == .agreed([0, 0, 8, 5], BoltVersion(5, 8)))
    }

    @Test func versionsThatAreNotSpokenAreRefused() {
        for proposal in [0x0000_0003, 0x0000_0007, 0x0000_0905, 0x0002_0204, 0] as [UInt32] {
            #expect(outcome(proposals(proposal, 0, 0, 0)) == .refused([0, 0, 0, 0]), "\(proposal)")
        }
    }

    @Test func theManifestListsWhatIsSpoken() {
        var handshake = Handshake()
        var bytes = ByteBuffer(bytes: proposals(0x0000_01FF, 0x0008_0805, 0x0002_0404, 3))
        #expect(
            handshake.receive(&bytes) == .offer([0, 0, 1, 0xFF, 4, 0, 0, 0, 6, 0, 2, 8, 5, 0, 4, 4, 5, 0, 1, 4, 4, 0]))
        #expect(handshake.receive(&bytes) == .incomplete)
        bytes.writeBytes([0, 0, 6, 5])
        #expect(handshake.receive(&bytes) == .incomplete)
        bytes.writeBytes([0, 0x42])
        #expect(handshake.receive(&bytes) == .agreed([], BoltVersion(5, 6)))
        #expect(Array(bytes.readableBytesView) == [0x42])
    }

    @Test func aChoiceThatWasNotOfferedIsRefused() {
        for choice in [
            [0, 0, 9, 5, 0], [0, 0, 0, 7, 0], [1, 0, 4, 5, 0], [0, 0, 4, 5] + [UInt8](repeating: 0xFF, count: 10),
        ] {
            var handshake = Handshake()
            var bytes = ByteBuffer(bytes: proposals(0x0000_01FF, 0, 0, 0) + choice)
            _ = handshake.receive(&bytes)
            #expect(handshake.receive(&bytes) == .refused([]), "\(choice)")
        }
    }

    @Test func whatIsNotBoltIsRefusedAtOnce() {
        #expect(outcome([0x60, 0x60]) == .incomplete)
        #expect(outcome([0x60, 0x61]) == .refused([]))
        #expect(outcome(Array("GET / HTTP/1.1\r\n".utf8)) == .refused([]))
    }
}
