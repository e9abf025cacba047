import GraphModel
import MartletText
import TestSupport
import Testing

@Suite struct XMLTests {
    private let listing = Array(
        #"<?xml version="1.0"?> <R xmlns="x"><C a="1"><K>a&#x26;b&#13;</K></C><C><K><![CDATA[<]]></K></C><E/></R>"#.utf8
    )

    @Test func aTreeHasDecodedText() throws {
        let tree = try XMLTree(utf8: listing)
        #expect(tree.name == "R" && tree["E"] == "" && tree["F"] == nil)
        #expect(tree.all("C").map { $0["K"] } == ["a&b\r", "<"])
    }

    @Test func truncatedDocumentsAreRefused() {
        for count in listing.indices {
            #expect(throws: GraphError.self) { try XMLTree(utf8: Array(listing[..<count])) }
        }
    }

    @Test func damageIsATypedError() {
        var generator = SeededGenerator(seed: 48)
        for _ in 0..<2000 {
            var bytes = listing
            bytes.swapAt(.random(in: bytes.indices, using: &generator), .random(in: bytes.indices, using: &generator))
            do throws(GraphError) { _ = try XMLTree(utf8: bytes) } catch { #expect(error.code == .corrupt) }
        }
    }

    @Test func graphMLKeepsMarkupAsText() throws {
        let markup = #"</data><a b="c">&amp;"#
        for writer in [GraphMLWriter.apoc, .blueprints] {
            let parts = [
                writer.prologue, writer.key(markup, for: "node", type: "string"), writer.graphStart,
                writer.node(NodeID(1), labels: markup, data: [(markup, markup + "\u{1}")]), writer.epilogue,
            ]
            #expect(try XMLTree(utf8: Array(parts.joined().utf8)).all("data").map(\.text) == [markup])
        }
    }
}
