internal import FileSystem
package import GraphModel

/// What the catalog says of one database: how it is meant to be. Times are milliseconds since 1970, and 0 for never.
package struct DatabaseEntry: Sendable, Equatable {
    package enum State: UInt8, Sendable {
        /// Its store may not exist yet. In any later state a missing store is an error.
        case creating
        case online
        case stopped
        /// Its name is free, and its files stay until ``DatabaseEntry/keptUntil``.
        case dropped
        /// Its files are being removed. Then the catalog forgets it.
        case destroyed
    }

    package let id: DatabaseID
    /// In lower case. Empty for the default database, whose name is a setting.
    package var name: String
    package var state: State
    package var isReadOnly: Bool = false
    package var createdAt: Int64 = 0
    package var startedAt: Int64 = 0
    package var stoppedAt: Int64 = 0
    package var keptUntil: Int64 = 0
    /// The address of the store that it begins as a copy of; empty for none.
    package var seed: String = ""
    /// The mode that its store begins with; nil leaves it as it is.
    package var captureMode: CaptureMode?
    /// nil where every member holds it.
    package var allocation: Allocation?
    /// Its further names, in lower case and ascending. A dropped database has none.
    package var aliases: [String] = []

    /// That of the default database before it has been altered.
    package static let ofDefault: DatabaseEntry = DatabaseEntry(.default, name: "", .online)

    package init(_ id: DatabaseID, name: String, _ state: State) {
        self.id = id
        self.name = name
        self.state = state
    }

    /// Whether clients can name it.
    package var holdsName: Bool { id != .default && state != .dropped && state != .destroyed }

    /// Those by which the catalog finds it.
    var names: [String] { (holdsName ? [name] : []) + aliases }

    /// - Parameter name: in lower case.
    package func answers(to name: String) -> Bool { name == self.name || aliases.contains(name) }
}

// The encoding is in `docs/internals/formats/manifest.md`.
extension DatabaseEntry {
    static let byteCountMinimum: Int = 52
    /// In the byte of the state.
    private static let aliasesBit: UInt8 = 0x80

    func encode(into writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(string: name)
        writer.write(state.rawValue | (aliases.isEmpty ? 0 : Self.aliasesBit))
        writer.write(isReadOnly)
        for time in [createdAt, startedAt, stoppedAt, keptUntil] { writer.write(time) }
        writer.write(string: seed)
        writer.write(captureMode != nil)
        if let captureMode { writer.write(captureMode.rawValue) }
        writer.write(allocation != nil)
        allocation?.encode(into: &writer)
        guard !aliases.isEmpty else { return }
        writer.write(UInt32(aliases.count))
        for alias in aliases { writer.write(string: alias) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = DatabaseID(try reader.readCounter())
        name = try reader.readString()
        let number: UInt8 = try reader.read()
        guard let state = State(rawValue: number & ~Self.aliasesBit) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no state of a database")
        }
        self.state = state
        isReadOnly = try reader.readBool()
        createdAt = try reader.read()
        startedAt = try reader.read()
        stoppedAt = try reader.read()
        keptUntil = try reader.read()
        seed = try reader.readString()
        captureMode = try reader.readBool() ? try CaptureMode(&reader) : nil
        allocation = try reader.readBool() ? try Allocation(&reader) : nil
        guard number & Self.aliasesBit != 0 else { return }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { aliases.append(try reader.readString()) }
    }
}
