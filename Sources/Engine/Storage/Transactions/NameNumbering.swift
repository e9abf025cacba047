internal import GraphModel

/// The numbers that the new names of a write set get after those of a token table.
struct NameNumbering: Sendable {
    /// For each new name of the write set.
    private(set) var numbers: [TokenID] = []
    /// The commands that go before the write set's own: one for its request, and one for each name that the table lacked.
    private(set) var additions: [Command]

    /// Adds the names to the table.
    init(of writeSet: WriteSet, in tokens: inout TokenTable) {
        additions = writeSet.requestID.map { [.noteRequest($0)] } ?? []
        for new in writeSet.newNames {
            if let token = tokens.token(new.kind, new.name) {
                numbers.append(token)
                continue
            }
            let token = TokenID(tokens.count(new.kind))
            _ = tokens.add(new.kind, token, new.name)
            numbers.append(token)
            additions.append(.createToken(new.kind, token, name: new.name))
        }
    }

    /// Whether it gives the same entry as a numbering of the same write set in an earlier state of the table. Names are
    /// never removed, so it lacks some additions or has the same.
    func agrees(with earlier: NameNumbering) -> Bool {
        numbers == earlier.numbers && additions.count == earlier.additions.count
    }

    /// The log entry of some commands of the write set.
    func entry(of commands: CommandList, at place: EntryPlace) -> LogRecord {
        let byteCount = additions.reduce(commands.bytes.count) { $0 + $1.approximateByteCount }
        return LogEntryHeader.encode(kind: .transaction, at: place, expectedByteCount: byteCount) { writer in
            for command in additions { command.encode(into: &writer) }
            if numbers.isEmpty {
                writer.write(raw: commands.bytes)
            } else {
                commands.write(into: &writer) { _, token in token.numbered(by: numbers) }
            }
            return additions.count + commands.count
        }
    }
}
