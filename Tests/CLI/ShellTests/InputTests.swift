import BoltClient
import GraphModel
import Shell
import Testing

@Suite struct InputTests {
    private func split(_ script: String) -> [InputSplitter.Input] {
        var splitter = InputSplitter()
        let inputs = script.split(separator: "\n").flatMap { splitter.take(String($0)) }
        return inputs + [splitter.finish()].compactMap(\.self)
    }

    @Test(arguments: [#"RETURN 'a;\';'"#, "RETURN 1 AS `;`", "RETURN /* ; */ 1", "RETURN // ;\n1"])
    func quotedSemicolonsEndNoStatement(statement: String) {
        #expect(split(statement + "; RETURN 2;") == [.statement(statement), .statement("RETURN 2")])
    }

    @Test func commandsEndWithTheirLineOrAtAmpersands() {
        let expected: [InputSplitter.Input] = [
            .command(name: "cd", arguments: "1"), .command(name: "set", arguments: "a 'x && y'"),
            .command(name: "ls", arguments: ""),
        ]
        #expect(split("# note\ncd 1 && set a 'x && y'\nLS") == expected)
    }

    @Test func theRestOfAMistypedStatementDoesNotRun() {
        #expect(split("MTCH (n)\nCREATE (m);") == [.command(name: "mtch", arguments: "(n)\nCREATE (m)")])
    }

    @Test func propertiesNeedNoQuotes() throws {
        let expected: [String: Value] = ["a": .integer(1), "b": .string("x, y"), "c": .list([.boolean(true)])]
        #expect(try "a: 1, 'b': 'x, y', c: [true]".properties() == Value(fields: expected))
        #expect(throws: ClientError.self) { try "{a}".properties() }
        #expect(throws: ClientError.self) { try "128".value(ofType: "byte") }
    }
}
