internal import ProcedureAPI
package import GraphModel
package import Storage

extension Change {
    /// The change in Neo4j's form: the columns of `db.cdc.query`, in order.
    package func row(inDatabase name: String) -> [(key: String, value: Value)] {
        [
            ("id", .string(position.description)), ("txId", .integer(Int64(clamping: position.transactionID.rawValue))),
            ("seq", .integer(Int64(position.sequence))), ("metadata", metadata(inDatabase: name)), ("event", event),
        ]
    }

    private func metadata(inDatabase name: String) -> Value {
        func known(_ text: some StringProtocol) -> Value { text.isEmpty ? .null : .string(String(text)) }
        let store = position.storeID.description
        return .map([
            "executingUser": .string(origin.user), "authenticatedUser": .string(origin.user),
            "captureMode": .string(mode.name), "connectionType": known(origin.connection.prefix { $0 != "-" }),
            "connectionClient": known(origin.clientAddress), "connectionServer": known(origin.serverAddress),
            "serverId": .string(origin.server.isEmpty ? store : origin.server), "databaseId": .string(store),
            "databaseName": .string(name), "txStartTime": Self.time(origin.startMilliseconds),
            "txCommitTime": Self.time(commitMilliseconds),
            "txMetadata": origin.metadata.isNull ? .noOptions : origin.metadata,
        ])
    }

    private static func time(_ milliseconds: Int64) -> Value {
        let (seconds, rest) = milliseconds.quotientAndRemainder(dividingBy: 1000)
        let time = Temporal.dateTime(
            seconds: seconds, nanoseconds: Int32(rest) * 1_000_000, offsetSeconds: 0, zone: nil)
        return TemporalValue(time).map(Value.temporal) ?? .null
    }

    private var event: Value {
        let common: [(key: String, value: Value)] = [
            ("eventType", .string(ends == nil ? "n" : "r")), ("operation", .string(operation.rawValue)),
            ("state", .map(["before": value(of: before), "after": value(of: after)])),
        ]
        guard let ends else { return .map(MapValue(entity.entriesOfNode + common)) }
        let own: [(key: String, value: Value)] = [
            ("elementId", entity.elementID(.relationship)), ("type", .string(entity.labels[0])),
            ("keys", .list(entity.keys.map { .map($0.values) })), ("start", .map(MapValue(ends.start.entriesOfNode))),
            ("end", .map(MapValue(ends.end.entriesOfNode))),
        ]
        return .map(MapValue(own + common))
    }

    private func value(of image: Image?) -> Value {
        guard let image else { return .null }
        if ends != nil { return .map(["properties": .map(image.properties)]) }
        return .map(["labels": .strings(image.labels), "properties": .map(image.properties)])
    }
}

extension Change.Identity {
    /// As `elementId()` gives it.
    func elementID(_ kind: ElementID.Kind) -> Value { .string(ElementID.text(id, kind)) }

    fileprivate var entriesOfNode: [(key: String, value: Value)] {
        let keysByLabel = labels.compactMap { label -> (key: String, value: Value)? in
            let found = keys.filter { codeUnitsEqual($0.label, label) }
            return found.isEmpty ? nil : (label, .list(found.map { .map($0.values) }))
        }
        return [("elementId", elementID(.node)), ("labels", .strings(labels)), ("keys", .map(MapValue(keysByLabel)))]
    }
}
