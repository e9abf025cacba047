internal import FileSystem
internal import GraphModel

extension CommandList {
    /// Writes the commands with other numbers for their names. Those on entities are copied and patched, because a first
    /// load, whose names are all new, is often the largest transaction that a store ever sees.
    func write(into writer: inout ByteWriter, numbering number: (TokenKind, TokenID) -> TokenID) {
        let end = writer.byteCount + bytes.count
        defer { invariant(writer.byteCount == end, "numbering has changed the length of the commands") }
        forEachPart { part in
            let start = writer.byteCount
            writer.write(raw: part)
            part.withUnsafeBytes { bytes in
                Self.forEachToken(in: bytes) { kind, token, offset in
                    let new = number(kind, token)
                    if new != token { writer.patch(new, at: start + offset) }
                }
            }
        } other: { command in
            command.mapTokens(number).encode(into: &writer)
        }
    }

    /// Calls `body` with the number of each name in validated commands on entities, and with its offset.
    @inline(__always)
    private static func forEachToken(in bytes: UnsafeRawBufferPointer, _ body: (TokenKind, TokenID, Int) -> Void) {
        let idByteCount = MemoryLayout<UInt64>.size
        var reader = RawReader(bytes)
        func token(_ kind: TokenKind) throws(MalformedBytes) {
            let offset = reader.offset
            body(kind, try reader.read(), offset)
        }
        func property() throws(MalformedBytes) {
            try token(.propertyKey)
            try ValueCodec.skip(&reader, validates: false)
        }
        func count() throws(MalformedBytes) -> UInt32 { try reader.read() }
        do throws(MalformedBytes) {
            while !reader.isAtEnd {
                let tag = Command.Tag(rawValue: try reader.read())
                try reader.skip(idByteCount)
                switch tag {
                case .createNode:
                    for _ in 0..<(try count()) { try token(.label) }
                    for _ in 0..<(try count()) { try property() }
                case .createRelationship:
                    try token(.relationshipType)
                    try reader.skip(2 * idByteCount)
                    for _ in 0..<(try count()) { try property() }
                case .setNodeProperty, .setRelationshipProperty: try property()
                case .removeNodeProperty, .removeRelationshipProperty: try token(.propertyKey)
                case .addLabel, .removeLabel: try token(.label)
                default: invariant(tag == .deleteNode || tag == .deleteRelationship, "a command on no entity")
                }
            }
        } catch {
            invariant(false, "a validated command cannot be read: \(error)")
        }
    }
}

extension TokenID {
    fileprivate var isProvisional: Bool { self & Command.provisionalBit != 0 }

    /// The store's number for one in a write set.
    ///
    /// - Parameter numbers: for each new name of the write set.
    func numbered(by numbers: [TokenID]) -> TokenID {
        isProvisional ? numbers[Int(self & ~Command.provisionalBit)] : self
    }
}
