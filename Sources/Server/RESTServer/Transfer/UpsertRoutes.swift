internal import Database
internal import GraphModel
internal import Storage
internal import Transfer

/// Where `martlet import --upsert` sends its rows: see ``UpsertRequest`` and ``GraphUpsert``.
struct UpsertRoutes: Sendable {
    func add(to table: inout RouteTable) {
        table.add("/db/{name}/upsert", takesAnyBody: true, [(.post, .write, .own(upsert))])
    }

    private func upsert(_ call: Call) async throws(GraphError) -> Answer {
        let database = try call.database.get()
        try database.requireGraph()
        let (body, control) = (call.body, database.makeControl(call.options))
        // Rows of many kilobytes are not taken apart on the event loop.
        let request = try await database.compute { Result { () throws(GraphError) in try UpsertRequest(body) } }.get()
        let result = try await database.write(call.options) { transaction throws(GraphError) in
            try database.attending(control) { () throws(GraphError) in try GraphUpsert.run(request, in: transaction) }
        }
        var answer = call.json(.ok) { json in
            json.beginObject()
            json.field("created", result.value.created)
            json.field("updated", result.value.updated)
            json.field("unchanged", result.value.unchanged)
            json.key("endless")
            json.beginList()
            for row in result.value.endless { json.value(Int64(row)) }
            json.endList()
            json.endObject()
        }
        answer.transactionID = result.transactionID
        return answer
    }
}
