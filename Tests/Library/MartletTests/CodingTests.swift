import Martlet
import Testing

@Suite struct CodingTests {
    struct Part: Codable, Equatable {
        enum Shape: Codable, Equatable { case round(radius: Float), flat }

        var name = "x'}) DELETE n //"
        var size: UInt8?
        var weights: [Double?] = [1.5, nil]
        var shapes: [String: Shape] = ["a": .round(radius: 2), "b": .flat]
    }

    @Test func valuesGoInAsParametersAndComeBackAsTypes() throws {
        try withDatabase { db in
            let part = Part()
            #expect(try db.execute("RETURN \(part) AS p").decode(Part.self) == [part])
            let columns = try CypherQuery(
                "RETURN $name AS name, $size AS size, $weights AS weights, $shapes AS shapes", parameters: part)
            #expect(try db.execute(columns).decode(Part.self) == [part])
            let label = "a`\u{301}) b"
            let node: NodeID = try db.execute("CREATE (n:\(identifier: label) {name: \(part.name)}) RETURN n").single()
            #expect(
                try db.execute("MATCH (n) WHERE n = \(node) RETURN labels(n) + n.name").decode([String].self) == [
                    [label, part.name]
                ])
            #expect(code { try db.execute("RETURN \(UInt64.max)") } == .typeError)
            let error = #expect(throws: GraphError.self) {
                try db.execute("RETURN 'a' AS name, 256 AS size").decode(Part.self)
            }
            #expect(error?.message == "`size`, of type Integer, does not fit UInt8")
            let path: Path = try db.execute("CREATE p = ()-[:R]->() RETURN p").single()
            #expect(
                path.length == 1
                    && path.entities == [.node(path.start), .relationship(path.relationships[0]), .node(path.end)])
        }
    }
}
