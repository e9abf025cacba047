package import GraphModel
internal import JSON
internal import Storage

/// `martlet log dump`: the transaction log of a store, entry by entry. Changes nothing and takes no lock.
package enum LogTool {
    package struct Options: Sendable {
        package var directory = ""
        /// The first and last transaction to show.
        package var from: UInt64?
        package var to: UInt64?
        package var withCommands = false
        /// An object per line.
        package var asJSON = false
        package init() {}
    }

    /// Prints the entries, then what is damaged: `.failure` when anything is.
    package static func dump(_ options: Options, print: (String) -> Void) throws(GraphError) -> ExitStatus {
        if let from = options.from, let to = options.to, from > to {
            throw GraphError(.configuration, "--from \(from) --to \(to): the first transaction is after the last")
        }
        var dumpOptions = LogDump.Options()
        dumpOptions.first = options.from.map { TransactionID($0) }
        dumpOptions.last = options.to.map { TransactionID($0) }
        dumpOptions.withCommands = options.withCommands
        let damage = try LogDump.run(options.directory, options: dumpOptions) { entry in
            print(options.asJSON ? json(entry, options.withCommands) : text(entry))
        }
        for place in damage {
            print(options.asJSON ? json(place) : "DAMAGED \(place.path): offset \(place.offset): \(place.detail)")
        }
        return damage.isEmpty ? .success : .failure
    }

    private static func text(_ entry: LogDump.Entry) -> String {
        let position = entry.position
        let head =
            "tx \(position.transactionID.rawValue) epoch \(position.epoch.rawValue) \(entry.time) \(entry.kind.rawValue) commands \(entry.commandCount) bytes \(entry.byteCount) checksum \(String(position.checksum, radix: 16)) \(entry.file):\(entry.offset)"
        return ([head] + entry.commands.map { "  " + $0 }).joined(separator: "\n")
    }

    private static func json(_ entry: LogDump.Entry, _ withCommands: Bool) -> String {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("tx", entry.position.transactionID.rawValue)
        json.field("epoch", entry.position.epoch.rawValue)
        json.field("checksum", String(entry.position.checksum, radix: 16))
        json.field("kind", entry.kind.rawValue)
        json.field("time", entry.time)
        json.field("commit_point", entry.commitPoint.rawValue)
        json.field("command_count", entry.commandCount)
        json.field("file", entry.file)
        json.field("offset", entry.offset)
        json.field("bytes", entry.byteCount)
        if withCommands {
            json.field("commands", entry.commands)
        }
        json.endObject()
        return json.text
    }

    private static func json(_ damage: LogDump.Damage) -> String {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("damage", damage.detail)
        json.field("file", damage.path)
        json.field("offset", damage.offset)
        json.endObject()
        return json.text
    }
}
