package import FileSystem
package import GraphModel

// The bytes of both files are in `docs/internals/formats/standby-link.md`.

/// What a server that is a standby, or has been one, must not forget.
package struct StandbyRecord: Sendable, Equatable {
    /// Follows the path of the default store in the name of its file.
    package static let suffix: String = ".side"
    private static let format: CheckedFormat = CheckedFormat(magic: "MSID", version: 1)

    /// It outranks the settings, so that a restart with an old configuration neither promotes nor demotes.
    package var isPromoted: Bool = false
    /// The one that its promotion has begun after a disaster.
    package var timeline: Timeline?
    /// Whether the stores of a single server have an entry of that.
    package var isTimelineBegun: Bool = false
    /// Whether the former primary has been met as a standby since.
    package var isFormerPrimaryFenced: Bool = false
    /// See ``Delay``.
    package var isPaused: Bool = false
    /// The databases whose stores may have what the primary lacks: they were there before the server became a standby, or a
    /// member has had another history. A copy does not replace such a store, but sets it aside.
    package var unproven: Set<DatabaseID> = []
    /// It counts only at a single server. That of a cluster is in its ``StandbyRegister``.
    package let id: StandbyID
    /// For a former primary. At a member only the addresses and the timeline count.
    package var succession: Succession?
    /// What `ha.standby_of` was when the server stepped down. It counts again once it is something else.
    package var supersededAddresses: [String] = []

    package init(id: StandbyID) { self.id = id }

    /// Those of the primary's backup services; empty if nothing names any.
    package func addresses(configured: [String]) -> [String] {
        guard let succession, configured.isEmpty || configured == supersededAddresses else { return configured }
        return succession.addresses
    }

    /// That of a promotion after a disaster, as long as the former primary may not know of it.
    package var timelineToTell: Timeline? { isPromoted && !isFormerPrimaryFenced ? timeline : nil }

    /// Throws as ``SideChange/apply(to:isPromoted:timeline:)`` does.
    package mutating func apply(_ change: SideChange) throws(GraphError) {
        try change.apply(to: &succession, isPromoted: &isPromoted, timeline: &timeline)
    }

    /// Makes a new record that of a former primary.
    ///
    /// - Parameter configured: what `ha.standby_of` is now.
    package mutating func stepDown(for succession: Succession, isMember: Bool, configured: [String]) {
        invariant(!isPromoted && self.succession == nil, "a server steps down with a new record")
        // At a member the register decides. Started alone, it must neither give way nor take its place back.
        self.succession = isMember ? .irrevocable(at: succession.addresses, by: succession.timeline) : succession
        supersededAddresses = configured
    }

    package func encode() -> [UInt8] {
        Self.format.encode { writer in
            writer.write(id.rawValue)
            writer.write(isPromoted)
            writer.write((timeline ?? .first).rawValue)
            writer.write(isTimelineBegun)
            writer.write(isFormerPrimaryFenced)
            writer.write(isPaused)
            writer.write(UInt32(unproven.count))
            for database in unproven.sorted() { writer.write(database.rawValue) }
            writer.write(succession != nil)
            guard let succession else { return }
            writer.write(succession.successor.rawValue)
            writer.write(succession.isGiven)
            writer.write((succession.timeline ?? .first).rawValue)
            for addresses in [succession.addresses, supersededAddresses] {
                writer.write(string: addresses.joined(separator: ","))
            }
        }
    }

    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = try Self.format.body(of: bytes)
        id = StandbyID(try reader.read())
        isPromoted = try reader.readBool()
        let number: UInt32 = try reader.read()
        timeline = number == 0 ? nil : Timeline(number)
        isTimelineBegun = try reader.readBool()
        isFormerPrimaryFenced = try reader.readBool()
        isPaused = try reader.readBool()
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) { unproven.insert(try reader.readDatabase()) }
        guard try reader.readBool() else { return }
        let successor = StandbyID(try reader.read())
        let isGiven = try reader.readBool()
        let later: UInt32 = try reader.read()
        succession = Succession(to: successor, at: try reader.readString().split(separator: ",").map(String.init))
        succession?.isGiven = isGiven
        succession?.timeline = later == 0 ? nil : Timeline(later)
        supersededAddresses = try reader.readString().split(separator: ",").map(String.init)
    }
}

/// The standbys that a server has heard of, and how far they had come. It keeps log for them, also across its restarts.
package struct StandbyRoster: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        /// Milliseconds since 1970.
        package let heardAt: Int64
        /// What the standby has said then.
        let reportedLag: Milliseconds
        package let positions: [DatabaseID: TransactionID]

        package func silence(wallClock: Int64) -> Milliseconds { Milliseconds(UInt64(clamping: wallClock &- heardAt)) }

        /// It may have got nothing since it was heard.
        package func lag(wallClock: Int64) -> Milliseconds {
            Milliseconds(reportedLag.rawValue &+ silence(wallClock: wallClock).rawValue)
        }
    }

    /// Follows the path of the default store in the name of its file.
    package static let suffix: String = ".standbys"
    private static let format: CheckedFormat = CheckedFormat(magic: "MSBY", version: 1)
    /// A further one takes the place of that which has been silent for longest.
    package static let countMaximum: Int = 16

    /// By name.
    package private(set) var entries: [String: Entry] = [:]

    package init() {}

    package mutating func note(_ news: LinkSource.News, wallClock: Int64) {
        switch news {
        case .superseded: break
        case .left(let name): entries[name] = nil
        case .report(let name, let lag, let positions):
            if entries[name] == nil, entries.count == Self.countMaximum,
                let oldest = entries.min(by: { ($0.value.heardAt, $0.key) < ($1.value.heardAt, $1.key) })
            {
                entries[oldest.key] = nil
            }
            entries[name] = Entry(heardAt: wallClock, reportedLag: lag, positions: positions)
        }
    }

    package func encode() -> [UInt8] {
        Self.format.encode { writer in
            writer.write(UInt32(entries.count))
            for (name, entry) in entries.sorted(by: { $0.key < $1.key }) {
                writer.write(string: name)
                writer.write(entry.heardAt)
                writer.write(entry.reportedLag.rawValue)
                writer.write(UInt32(entry.positions.count))
                for (database, transaction) in entry.positions.sorted(by: { $0.key < $1.key }) {
                    writer.write(database.rawValue)
                    writer.write(transaction.rawValue)
                }
            }
        }
    }

    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = try Self.format.body(of: bytes)
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 24)) {
            let name = try reader.readName()
            let heardAt: Int64 = try reader.read()
            let lag = Milliseconds(try reader.readCounter())
            var positions: [DatabaseID: TransactionID] = [:]
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 16)) {
                let database = try reader.readDatabase()
                positions[database] = TransactionID(try reader.readCounter())
            }
            entries[name] = Entry(heardAt: heardAt, reportedLag: lag, positions: positions)
        }
    }
}

/// A small file: a mark, a version, a body, and the CRC-32C of all that.
private struct CheckedFormat {
    private static let checksumByteCount: Int = 4

    let magic: String
    let version: UInt16

    func encode(_ writeBody: (inout ByteWriter) -> Void) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: magic.utf8)
        writer.write(version)
        writeBody(&writer)
        writer.write(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }

    func body(of bytes: [UInt8]) throws(MalformedBytes) -> ByteReader {
        let checked = Array(bytes.dropLast(Self.checksumByteCount))
        var end = ByteReader(bytes.suffix(Self.checksumByteCount))
        guard try end.read(UInt32.self) == CRC32C.checksum(checked) else {
            throw MalformedBytes(offset: checked.count, detail: "the checksum is wrong")
        }
        var reader = ByteReader(checked)
        guard try reader.readRaw(magic.utf8.count).elementsEqual(magic.utf8) else {
            throw MalformedBytes(offset: 0, detail: "it does not begin with \(magic)")
        }
        let found: UInt16 = try reader.read()
        guard found == version else {
            throw MalformedBytes(
                offset: magic.utf8.count, detail: "its format is \(found), and this program knows \(version)")
        }
        return reader
    }
}
