import GraphModel
import RESTServer
import TestSupport
import Testing

/// What web pages of others can make a browser send.
@Suite struct OriginTests {
    private let data = "/db/data"
    private let foreign = "Origin: https://evil.example"

    /// Requests that change something and that browsers send without asking first, and some others.
    private func changes() -> [(method: String, path: String, body: String?, type: String?)] {
        [
            (
                "POST", data + "/ext/GremlinPlugin/graphdb/execute_script", "script=g.addVertex()",
                "application/x-www-form-urlencoded"
            ),
            ("POST", data + "/batch", #"[{"method": "POST", "to": "/node"}]"#, "text/plain"),
            ("POST", data + "/cypher", #"{"query": "CREATE (n) RETURN n"}"#, nil), ("POST", data + "/node", nil, nil),
            ("POST", data + "/transaction/commit", #"{"statements": [{"statement": "CREATE ()"}]}"#, nil),
            ("PUT", data + "/node/0/properties/a", "1", "application/json"), ("DELETE", data + "/node/0", nil, nil),
        ]
    }

    @Test func pagesOfOthersChangeNothing() async throws {
        try await withServer { client async throws in
            let all = data + "/label/L/nodes"
            #expect(try await client.send("POST", data + "/node/0/labels", body: #""L""#).status == 204)
            let before = try await client.get(all).text
            for change in changes() {
                for fields in [
                    [foreign], ["Origin: null"], ["Sec-Fetch-Site: cross-site"], ["Origin: http://localhost:8080"],
                ] {
                    let reply = try await client.send(
                        change.method, change.path, fields, body: change.body, contentType: change.type)
                    #expect(reply.status == 403, "\(change.method) \(change.path) \(fields)")
                    #expect(reply["x-error-code"] == "Neo.ClientError.Security.Forbidden")
                    #expect(reply.text.contains("martlet.http.allowed_origins"))
                }
            }
            #expect(try await client.get(all).text == before)
            #expect(try await client.get(data + "/node/1").status == 404)
            // Reading changes nothing, and the page does not get to see the answer.
            #expect(try await client.get(all, [foreign, "Sec-Fetch-Site: cross-site"]).status == 200)
        }
    }

    /// The client's host is localhost:7474.
    @Test func ownPagesAndProgramsGoOn() async throws {
        try await withServer { client async throws in
            for fields in [
                [], ["Origin: http://localhost:7474"],
                ["Origin: http://LOCALHOST:7474", "Sec-Fetch-Site: same-origin"],
                ["Sec-Fetch-Site: none"],
                ["Origin: https://graph.example.com", "X-Forwarded-Host: graph.example.com, inner"],
                ["Origin: https://graph.example.com", "X-Forwarded-Host: graph.example.com:443"],
            ] {
                #expect(try await client.send("POST", data + "/node", fields).status == 201, "\(fields)")
            }
            for (host, origin, status) in [
                ("[::1]", "http://[::1]", 201), ("[::1]:7474", "http://[::1]:7474", 201),
                ("[::1]:7474", "http://[::1]", 403),
                ("h:80", "http://h", 201), ("h:80", "https://h", 403), ("h", "h", 403),
            ] {
                let raw = "POST /db/data/node HTTP/1.1\r\nHost: \(host)\r\nOrigin: \(origin)\r\n\r\n"
                #expect(
                    try await client.exchange(Array(raw.utf8), isHead: [false])[0].status == status, "\(host) \(origin)"
                )
            }
        }
    }

    @Test func othersCanBeAllowed() async throws {
        for (allowed, origin, status) in [
            (["https://app.example.com/"], "https://app.example.com", 201),
            (["https://app.example.com"], "http://app.example.com", 403),
            (["null"], "null", 201), (["*"], "https://anybody.example", 201),
        ] {
            var options = RESTService.Options()
            options.allowedOrigins = allowed
            try await withServer(options) { client async throws in
                let reply = try await client.send(
                    "POST", data + "/node", ["Origin: \(origin)", "Sec-Fetch-Site: cross-site"])
                #expect(reply.status == status, "\(allowed) \(origin)")
            }
        }
    }
}
