/// A version of the protocol, as the client and this server agreed on it, and what it brings.
package struct BoltVersion: Sendable, Hashable, Comparable, CustomStringConvertible {
    package let major: UInt8
    package let minor: UInt8

    package init(_ major: UInt8, _ minor: UInt8) {
        self.major = major
        self.minor = minor
    }

    /// Ranges of minor versions that this server speaks, the newest first. The specification has withdrawn 5.5.
    package static let served: [(major: UInt8, minors: ClosedRange<UInt8>)] = [
        (6, 0...0), (5, 6...8), (5, 0...4), (4, 3...4),
    ]

    package static func < (a: BoltVersion, b: BoltVersion) -> Bool { (a.major, a.minor) < (b.major, b.minor) }
    package var description: String { "\(major).\(minor)" }

    /// Clients log on in a message of its own, and may log off and on again.
    var hasLogon: Bool { self >= BoltVersion(5, 1) }
    /// Summaries say how a query went by the status codes of GQL.
    var hasStatuses: Bool { self >= BoltVersion(5, 6) }
    /// The answer to LOGON says where clients reach this server.
    var hasAdvertisedAddress: Bool { self >= BoltVersion(5, 8) }
    /// Failures have a status code of GQL, too.
    var hasFailureStatus: Bool { self >= BoltVersion(5, 7) }
    /// Who names no database is told which one it is.
    var tellsDatabase: Bool { self >= BoltVersion(5, 8) }
}
