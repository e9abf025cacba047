internal import FileSystem
package import GraphModel

/// How well a member could serve as master. A master and its slaves tell each other with every heartbeat; nothing is stored.
public struct Vitals: Sendable, Equatable {
    /// How long its log has last waited for its disk.
    package var diskWait: Milliseconds
    /// The members that it has heard lately.
    package var heard: [MemberID]

    package init(diskWait: Milliseconds, heard: [MemberID]) {
        self.diskWait = diskWait
        self.heard = heard
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(clamping: diskWait.rawValue))
        writer.write(UInt32(heard.count))
        for member in heard { writer.write(member.rawValue) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        diskWait = Milliseconds(UInt64(try reader.read(UInt32.self)))
        heard = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { heard.append(MemberID(try reader.read())) }
    }
}

/// What a member knows of the state of the others, across masterships.
struct PeerHealth: Sendable {
    var heardAt: [MemberID: Instant] = [:]
    /// Members of earlier releases send none.
    var vitals: [MemberID: Vitals] = [:]
    /// For each member to which this one has failed back: when last, and how often in a row that did not last.
    var failbacks: [MemberID: (at: Instant, failedCount: Int)] = [:]
}
