internal import FileSystem
package import GraphModel

/// How well a member serves as master, or could. A master and its slaves tell each other with every heartbeat; nothing is stored.
public struct Vitals: Sendable, Equatable {
    /// How long its log has last waited for its disk.
    package var diskWait: Milliseconds
    /// The members that it has heard lately.
    package var heard: [MemberID]
    /// How long a message takes to a quorum and back; nil while that is unknown.
    package var roundTrip: Milliseconds?
    /// From a master: why it commits nothing.
    package var obstacle: WriteObstacle?
    /// Of the register that it knows; 0 for none.
    package var revision: UInt64

    package init(
        diskWait: Milliseconds, heard: [MemberID], roundTrip: Milliseconds? = nil, obstacle: WriteObstacle? = nil,
        revision: UInt64 = 0
    ) {
        self.diskWait = diskWait
        self.heard = heard
        self.roundTrip = roundTrip
        self.obstacle = obstacle
        self.revision = revision
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(clamping: diskWait.rawValue))
        writer.write(UInt32(heard.count))
        for member in heard { writer.write(member.rawValue) }
        writer.write(UInt32(clamping: roundTrip?.rawValue ?? .max))
        writer.write(obstacle?.rawValue ?? 0)
        writer.write(revision)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        diskWait = Milliseconds(UInt64(try reader.read(UInt32.self)))
        heard = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { heard.append(MemberID(try reader.read())) }
        let roundTrip: UInt32 = try reader.read()
        self.roundTrip = roundTrip == .max ? nil : Milliseconds(UInt64(roundTrip))
        let number: UInt8 = try reader.read()
        // A later release may know more causes. Writes stand still all the same.
        obstacle = number == 0 ? nil : WriteObstacle(rawValue: number) ?? .masterChanges
        revision = try reader.read()
    }
}

/// What a member knows of the state of the others, across masterships.
struct PeerHealth: Sendable {
    var heardAt: [MemberID: Instant] = [:]
    /// Members of earlier releases send none.
    var vitals: [MemberID: Vitals] = [:]
    /// Of the last ping that each has answered, and when that was.
    var roundTrips: [MemberID: (time: Milliseconds, at: Instant)] = [:]
    /// For each member to which this one has failed back: when last, and how often in a row that did not last.
    var failbacks: [MemberID: (at: Instant, failedCount: Int)] = [:]
}
