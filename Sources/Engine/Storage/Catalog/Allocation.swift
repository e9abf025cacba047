internal import FileSystem
package import GraphModel

/// Which members of a cluster are to hold a database. Which ones do is in its register.
package struct Allocation: Sendable, Equatable {
    /// How many copies TOPOLOGY has asked for.
    package struct Topology: Sendable, Equatable {
        package var primaryCount: Int
        package var secondaryCount: Int

        package init(primaryCount: Int, secondaryCount: Int) {
            self.primaryCount = primaryCount
            self.secondaryCount = secondaryCount
        }
    }

    /// The lists are shorter than that while the cluster lacks members.
    package var topology: Topology
    /// They acknowledge commits and vote. In the order in which they should be master.
    package var primaries: [MemberID]
    /// They only follow the log.
    package var secondaries: [MemberID]

    package init(_ topology: Topology, primaries: [MemberID] = [], secondaries: [MemberID] = []) {
        self.topology = topology
        self.primaries = primaries
        self.secondaries = secondaries
    }

    package var members: [MemberID] { primaries + secondaries }

    package var isComplete: Bool {
        primaries.count == topology.primaryCount && secondaries.count == topology.secondaryCount
    }

    package func contains(_ member: MemberID) -> Bool { primaries.contains(member) || secondaries.contains(member) }
}

// The encoding is in `docs/internals/formats/manifest.md`.
extension Allocation {
    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(topology.primaryCount))
        writer.write(UInt32(topology.secondaryCount))
        for members in [primaries, secondaries] {
            writer.write(UInt32(members.count))
            for member in members { writer.write(member.rawValue) }
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let primaryCount: UInt32 = try reader.read()
        let secondaryCount: UInt32 = try reader.read()
        topology = Topology(primaryCount: Int(primaryCount), secondaryCount: Int(secondaryCount))
        primaries = try Self.members(&reader)
        secondaries = try Self.members(&reader)
        guard !primaries.isEmpty, Set(members).count == members.count else {
            throw MalformedBytes(offset: reader.offset, detail: "an allocation has no primary, or a member twice")
        }
    }

    private static func members(_ reader: inout ByteReader) throws(MalformedBytes) -> [MemberID] {
        var members: [MemberID] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
            members.append(MemberID(try reader.read()))
        }
        return members
    }
}
