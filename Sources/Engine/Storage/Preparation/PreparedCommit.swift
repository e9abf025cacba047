internal import FileSystem
internal import GraphModel

/// A large write set for which everything is done that does not depend on its place in the log. Other commits go on
/// meanwhile. See decision 0047.
///
/// Preparing decides nothing: the sequencer checks it like any write set. It only guesses that nobody else introduces a
/// name first. If somebody does, the preparation is undone.
package final class PreparedCommit: Sendable {
    let draft: DraftEntry
    /// Of the encoded write set.
    let byteCount: Int
    let content: LogContent
    /// The write set without its commands, which only the draft keeps.
    private let envelope: WriteSet
    private let numbering: NameNumbering

    /// nil when the write set changes the schema, or has a snapshot that the store lacks. Also when it is faulty: the
    /// sequencer says why.
    init?(_ bytes: [UInt8], for store: Store) {
        let state = store.state
        guard var writeSet = try? WriteSet(decoding: bytes), let baseEpoch = writeSet.baseEpoch,
            writeSet.base <= state.position.transactionID,
            !writeSet.commands.otherCommands.contains(where: { $0.changesSchema }),
            (try? writeSet.requireKnownNames(in: state.tokens)) != nil
        else { return nil }
        var tokens = state.tokens
        numbering = NameNumbering(of: writeSet, in: &tokens)
        let snapshot = LogPosition(epoch: baseEpoch, transactionID: writeSet.base, checksum: 0)
        let place = EntryPlace(epoch: baseEpoch, previous: snapshot, wallClockMilliseconds: 0, commitPoint: .zero)
        let record = numbering.entry(of: writeSet.commands, at: place)
        guard
            let additions = try? CommandList(
                in: record.bytes, from: LogEntryHeader.byteCount, count: numbering.additions.count)
        else { return nil }
        draft = DraftEntry(record, writeSet.commands.copied(behind: additions), for: store)
        writeSet.commands = CommandList()
        envelope = writeSet
        byteCount = bytes.count
        content = WriteSet.content(of: bytes)
    }

    /// With the guessed numbers for its new names.
    var writeSet: WriteSet {
        var writeSet = envelope
        writeSet.commands = draft.commands.droppingFirst(numbering.additions.count)
        return writeSet
    }

    /// Whether the guess holds after the names of a table.
    func isNumbered(after tokens: TokenTable) -> Bool {
        var tokens = tokens
        return NameNumbering(of: envelope, in: &tokens).agrees(with: numbering)
    }

    /// Gives up the draft, and returns the write set with provisional numbers again.
    func undo() throws(GraphError) -> WriteSet {
        func key(_ kind: TokenKind, _ token: TokenID) -> UInt64 { UInt64(kind.rawValue) << 32 | UInt64(token) }
        var provisional = IDMap<TokenID>()
        for (index, new) in envelope.newNames.enumerated() {
            provisional.set(key(new.kind, numbering.numbers[index]), TokenID(index) | Command.provisionalBit)
        }
        var writeSet = writeSet
        draft.discard()
        var writer = ByteWriter(reservingByteCount: writeSet.commands.bytes.count)
        writeSet.commands.write(into: &writer) { kind, token in provisional[key(kind, token)] ?? token }
        do throws(MalformedBytes) {
            writeSet.commands = try CommandList(in: writer.bytes, from: 0, count: writeSet.commands.count)
        } catch {
            throw GraphError(.general, "a prepared write set cannot be read again: \(error)")
        }
        return writeSet
    }
}
