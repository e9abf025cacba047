package import NIOCore

/// The first bytes of a connection, in which client and server agree on a version of the protocol.
package struct Handshake: Sendable {
    package enum Outcome: Sendable, Equatable {
        /// More bytes have to come.
        case incomplete
        /// To be sent; the client's choice follows.
        case offer([UInt8])
        /// The answer, which may be empty, and the version.
        case agreed([UInt8], BoltVersion)
        /// To be sent before the connection is closed.
        case refused([UInt8])
    }

    package static let preamble: [UInt8] = [0x60, 0x60, 0xB0, 0x17]
    /// What a client proposes, and a server answers, to have all versions listed.
    private static let manifest: [UInt8] = [0, 0, 1, 0xFF]

    private var awaitsChoice = false

    package init() {}

    package mutating func receive(_ bytes: inout ByteBuffer) -> Outcome {
        awaitsChoice ? receiveChoice(&bytes) : receiveProposals(&bytes)
    }

    private mutating func receiveProposals(_ bytes: inout ByteBuffer) -> Outcome {
        let known = bytes.readableBytesView.prefix(4)
        guard known.elementsEqual(Self.preamble.prefix(known.count)) else { return .refused([]) }
        guard bytes.readableBytes >= 20 else { return .incomplete }
        bytes.moveReaderIndex(forwardBy: 4)
        let proposals = (0..<4).compactMap { _ in bytes.readBytes(length: 4) }
        for proposal in proposals {
            if proposal == Self.manifest {
                awaitsChoice = true
                return .offer(Self.offer)
            }
            if let version = Self.newest(in: proposal) {
                return .agreed([0, 0, version.minor, version.major], version)
            }
        }
        return .refused([0, 0, 0, 0])
    }

    /// A proposal is a major version, a minor one, and how many minor ones before that will do as well.
    private static func newest(in proposal: [UInt8]) -> BoltVersion? {
        let (range, minor, major) = (proposal[1], proposal[2], proposal[3])
        let oldest = minor - min(range, minor)
        return BoltVersion.served.first { $0.major == major && $0.minors.overlaps(oldest...minor) }
            .map { BoltVersion(major, min(minor, $0.minors.upperBound)) }
    }

    /// The ranges of versions, and that there are no further capabilities.
    private static let offer: [UInt8] =
        manifest + [UInt8(BoltVersion.served.count)]
        + BoltVersion.served.flatMap { major, minors in
            [0, minors.upperBound - minors.lowerBound, minors.upperBound, major]
        } + [0]

    /// Four bytes, and capabilities as a number of seven bits a byte.
    private func receiveChoice(_ bytes: inout ByteBuffer) -> Outcome {
        let view = bytes.readableBytesView
        guard view.count >= 5 else { return .incomplete }
        let capabilities = view.dropFirst(4).prefix(10)
        guard let last = capabilities.firstIndex(where: { $0 & 0x80 == 0 }) else {
            return capabilities.count == 10 ? .refused([]) : .incomplete
        }
        let choice = Array(view.prefix(4))
        bytes.moveReaderIndex(forwardBy: last - view.startIndex + 1)
        let version = BoltVersion(choice[3], choice[2])
        guard choice[0] == 0, choice[1] == 0,
            BoltVersion.served.contains(where: { $0.major == version.major && $0.minors.contains(version.minor) })
        else { return .refused([]) }
        return .agreed([], version)
    }
}
