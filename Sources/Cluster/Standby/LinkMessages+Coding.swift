package import FileSystem
internal import GraphModel
internal import Storage

// Later releases may append fields to any message.

extension SourceMessage {
    /// Above those of the backup protocol's own answers.
    private enum Tag: UInt8 {
        case profile = 32
        case progress
        case accepted
        case entries
        case refused
    }

    package func encode() -> [UInt8] {
        var writer = ByteWriter()
        switch self {
        case .profile(let profile):
            writer.write(Tag.profile.rawValue)
            profile.encode(into: &writer)
        case .progress(let wallClock, let changed, let gone):
            writer.write(Tag.progress.rawValue)
            writer.write(wallClock)
            writer.write(UInt32(changed.count))
            for (database, offer) in changed.sorted(by: { $0.key < $1.key }) {
                writer.write(database.rawValue)
                offer.encode(into: &writer)
            }
            writer.write(UInt32(gone.count))
            for database in gone { writer.write(database.rawValue) }
        case .accepted(let database, let ticket): Self.begin(.accepted, database, ticket, &writer)
        case .entries(let database, let ticket, let records):
            writer = ByteWriter(reservingByteCount: Int(records.windowByteCount) + 4 * records.count + 32)
            Self.begin(.entries, database, ticket, &writer)
            writer.write(UInt32(records.count))
            for record in records { writer.write(data: record.bytes) }
        case .refused(let database, let ticket, let refusal, let reason):
            Self.begin(.refused, database, ticket, &writer)
            writer.write(refusal.rawValue)
            writer.write(string: reason)
        }
        return writer.takeBytes()
    }

    private static func begin(_ tag: Tag, _ database: DatabaseID, _ ticket: UInt64, _ writer: inout ByteWriter) {
        writer.write(tag.rawValue)
        writer.write(database.rawValue)
        writer.write(ticket)
    }

    /// Also verifies the checksums of entries.
    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        switch try reader.readCase(of: Tag.self) {
        case .profile: self = .profile(try SourceProfile(&reader))
        case .progress:
            let wallClock: Int64 = try reader.read()
            var changed: [DatabaseID: Offer] = [:]
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
                let database = try reader.readDatabase()
                changed[database] = try Offer(&reader)
            }
            var gone: [DatabaseID] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) { gone.append(try reader.readDatabase()) }
            self = .progress(wallClock: wallClock, changed: changed, gone: gone)
        case .accepted: self = .accepted(try reader.readDatabase(), ticket: try reader.read())
        case .entries:
            let database = try reader.readDatabase()
            let ticket: UInt64 = try reader.read()
            var records: [LogRecord] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: LogEntryHeader.byteCount)) {
                records.append(try LogRecord(verifying: try reader.readData()))
            }
            self = .entries(database, ticket: ticket, records)
        case .refused:
            self = .refused(
                try reader.readDatabase(), ticket: try reader.read(), try reader.readCase(of: Refusal.self),
                reason: try reader.readString())
        }
    }
}

extension StandbyMessage {
    private enum Tag: UInt8 {
        case follow = 1
        case unfollow
        case taken
        case positions
        case report
        case leave
        case supersede
    }

    package func encode() -> [UInt8] {
        var writer = ByteWriter()
        switch self {
        case .follow(let subscription):
            writer.write(Tag.follow.rawValue)
            subscription.encode(into: &writer)
        case .unfollow(let database):
            writer.write(Tag.unfollow.rawValue)
            writer.write(database.rawValue)
        case .taken(let byteCount):
            writer.write(Tag.taken.rawValue)
            writer.write(byteCount)
        case .positions(let positions):
            writer.write(Tag.positions.rawValue)
            writer.write(UInt32(positions.count))
            for (database, transaction) in positions.sorted(by: { $0.key < $1.key }) {
                writer.write(database.rawValue)
                writer.write(optional: transaction?.rawValue)
            }
        case .report(let name, let lag):
            writer.write(Tag.report.rawValue)
            writer.write(string: name)
            writer.write(lag.rawValue)
        case .leave(let name):
            writer.write(Tag.leave.rawValue)
            writer.write(string: name)
        case .supersede(let supersession):
            writer.write(Tag.supersede.rawValue)
            writer.write(supersession.storeID.rawValue)
            writer.write(supersession.timeline.rawValue)
            writer.write(string: supersession.addresses.joined(separator: ","))
        }
        return writer.takeBytes()
    }

    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        switch try reader.readCase(of: Tag.self) {
        case .follow: self = .follow(try Subscription(&reader))
        case .unfollow: self = .unfollow(try reader.readDatabase())
        case .taken: self = .taken(byteCount: try reader.readCounter())
        case .positions:
            var positions: [DatabaseID: TransactionID?] = [:]
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 9)) {
                let database = try reader.readDatabase()
                positions.updateValue(try reader.readOptionalCounter().map { TransactionID($0) }, forKey: database)
            }
            self = .positions(positions)
        case .report: self = .report(name: try reader.readName(), lag: Milliseconds(try reader.readCounter()))
        case .leave: self = .leave(name: try reader.readName())
        case .supersede:
            let storeID = StoreID(try reader.read())
            let timeline = Timeline(try reader.read())
            let addresses = try reader.readString().split(separator: ",").map(String.init)
            self = .supersede(Supersession(of: storeID, by: timeline, at: addresses))
        }
    }
}

extension SourceProfile {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(storeID.rawValue)
        writer.write(protocolVersion)
        writer.write(asksForLogin)
        writer.write(allowsDatabases)
        writer.write(string: boltAddress)
        writer.write(string: memberBoltAddress)
        writer.write(isStalled)
        writer.write(standbyID.rawValue)
        writer.write(successor.rawValue)
        writer.write(hasGivenWay)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        storeID = StoreID(try reader.read())
        protocolVersion = try reader.read()
        asksForLogin = try reader.readBool()
        allowsDatabases = try reader.readBool()
        boltAddress = try reader.readString()
        memberBoltAddress = try reader.readString()
        isStalled = try reader.readBool()
        standbyID = StandbyID(try reader.read())
        successor = StandbyID(try reader.read())
        hasGivenWay = try reader.readBool()
    }
}

extension Offer {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(committed.rawValue)
        writer.write(applied.rawValue)
        writer.write(optional: released?.rawValue)
        writer.write(optional: age?.rawValue)
        writer.write(timeline.rawValue)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        committed = TransactionID(try reader.readCounter())
        applied = TransactionID(try reader.readCounter())
        released = try reader.readOptionalCounter().map { TransactionID($0) }
        age = try reader.readOptionalCounter().map { Milliseconds($0) }
        timeline = Timeline(try reader.read())
    }
}

extension Subscription {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(database.rawValue)
        writer.write(ticket)
        writer.write(storeID.rawValue)
        writer.write(position.epoch.rawValue)
        writer.write(position.transactionID.rawValue)
        writer.write(position.checksum)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        database = try reader.readDatabase()
        ticket = try reader.read()
        storeID = StoreID(try reader.read())
        position = LogPosition(
            epoch: Epoch(try reader.readCounter()), transactionID: TransactionID(try reader.readCounter()),
            checksum: try reader.read())
    }
}

extension ByteWriter {
    fileprivate mutating func write(optional number: UInt64?) {
        write(number != nil)
        if let number { write(number) }
    }
}

extension ByteReader {
    mutating func readDatabase() throws(MalformedBytes) -> DatabaseID { DatabaseID(try readCounter()) }

    mutating func readName() throws(MalformedBytes) -> String {
        let start = offset
        let name = try readString()
        guard StandbyName.isValid(name) else { throw MalformedBytes(offset: start, detail: "no name of a standby") }
        return name
    }

    mutating func readCase<Cases: RawRepresentable<UInt8>>(of _: Cases.Type) throws(MalformedBytes) -> Cases {
        let number: UInt8 = try read()
        guard let known = Cases(rawValue: number) else {
            throw MalformedBytes(offset: offset - 1, detail: "\(number) is no \(Cases.self) that this program knows")
        }
        return known
    }

    fileprivate mutating func readOptionalCounter() throws(MalformedBytes) -> UInt64? {
        try readBool() ? try readCounter() : nil
    }
}
