internal import GraphModel
internal import JSON
internal import QueryEngine

/// What a response of the transactional endpoint says beside the results of its statements.
struct TransactionReply {
    /// Of a transaction that stays open.
    let location: String?
    let expiry: String?
    let notifications: [QueryNotification]
    let error: GraphError?
    let bookmark: String?

    func write(around results: [[UInt8]], to json: inout JSONWriter) {
        json.beginObject()
        writeLocation(to: &json)
        json.key("results")
        json.beginList()
        for result in results { json.embed(result) }
        json.endList()
        json.notifications(notifications)
        writeExpiry(to: &json)
        writeErrors(to: &json)
        writeBookmark(to: &json)
        json.endObject()
    }

    /// The whole response in Jolt.
    func lines(after results: [[UInt8]], _ jolt: JoltFormat) -> [UInt8] {
        var json = JSONWriter(.compact)
        for result in results { json.plain(result) }
        if error != nil {
            jolt.event("error", to: &json) { json in
                json.beginObject()
                writeErrors(to: &json)
                json.endObject()
            }
        }
        jolt.event("info", to: &json) { json in
            json.beginObject()
            json.notifications(notifications)
            writeLocation(to: &json)
            writeExpiry(to: &json)
            writeBookmark(to: &json)
            json.endObject()
        }
        return json.bytes
    }

    private func writeLocation(to json: inout JSONWriter) {
        if let location { json.field("commit", location + "/commit") }
    }

    private func writeExpiry(to json: inout JSONWriter) {
        guard let expiry else { return }
        json.key("transaction")
        json.beginObject()
        json.field("expires", expiry)
        json.endObject()
    }

    private func writeErrors(to json: inout JSONWriter) {
        json.key("errors")
        json.beginList()
        if let error {
            json.beginObject()
            json.field("code", error.code.name)
            json.field("message", error.message)
            json.endObject()
        }
        json.endList()
    }

    private func writeBookmark(to json: inout JSONWriter) {
        if let bookmark { json.field("lastBookmarks", [bookmark]) }
    }
}
