import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// What becomes of rows that are wrong, and of files that go together.
@Suite struct SavedFileRowTests {
    // MARK: Quotes

    @Test func aQuoteThatNeverClosesTakesOneRow() throws {
        let disk = CrashableFileSystem()
        let rows = (2...5000).map { "\($0),name" }.joined(separator: "\n")
        try ImportTests.write(disk, "n.csv", "id:ID,t\n1,\"abc\n\(rows)\n")
        try ImportTests.write(disk, "r.csv", ":START_ID,:END_ID,t\n2,3,\"x\n3,4,y\n4,5,\"z\"\n5,6,w\n")
        let outcome = try ImportTests.load(
            disk, nodes: [.init(path: "in/n.csv")], relationships: [.init(path: "in/r.csv", names: ["T"])])
        #expect(outcome.statistics.nodeCount == 4999 && outcome.statistics.relationshipCount == 3)
        #expect(
            outcome.bad == [
                "in/n.csv:2: the closing quote is missing", "in/r.csv:2: there is text after a closing quote",
            ])
    }

    /// Series of rows without quotes are split in another way than single rows.
    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func plainRowsBetweenOthersKeepTheirFieldsAndLines(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let (separator, header) = seed % 2 == 0 ? (",", "id:ID,t,n:int") : ("\t", "id:ID\tt\tn:int")
        var (lines, texts, bad) = ([header], [String?](), [String]())
        for id in 0..<6000 {
            let text = String(repeating: "ä", count: Int.random(in: 0..<(id % 900 == 7 ? 3000 : 9), using: &generator))
            // Some ids begin like the header, and are as long as its first field.
            var fields = ["i\(id)", text, "\(id)"]
            switch id < 50 ? -1 : Int.random(in: 0..<(seed < 3 ? 20 : 900), using: &generator) {
            case 0: lines.append(header)
            case 1: lines.append(["", " ", separator + separator][id % 3])
            case 2: fields[1] = "\"\(text)\""
            case 3 where id % 9 == 0:
                lines.append(["x\(id)", "", "1", "more"].joined(separator: separator))
                bad.append("in/n.csv:\(lines.count): 4 fields, the header has 3")
            default: break
            }
            texts.append(fields[1].isEmpty ? nil : text)
            lines.append(fields.joined(separator: separator))
        }
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "n.csv", lines.joined(separator: seed % 3 == 0 ? "\r\n" : "\n"))
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")], Self.smallBlocks)
        #expect(outcome.bad == bad && outcome.statistics.nodeCount == texts.count, "seed \(seed)")
        let wrong = try ImportTests.read(disk) { transaction in
            texts.indices.first { id in
                ImportTests.property(transaction, UInt64(id), "t") != texts[id].map { .string($0) }
                    || ImportTests.property(transaction, UInt64(id), "n") != .integer(Int64(id))
            }
        }
        #expect(wrong == nil, "seed \(seed)")
    }

    /// Blanks around a label count in quotes only, whatever the row before has.
    @Test func aQuotedLabelIsNotTheOneWithoutQuotes() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "n.csv", "id:ID,:LABEL\n1, A\n2,\" A\"\n3, A\n")
        _ = try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")])
        let labels = try ImportTests.read(disk) { transaction in
            (0..<3).map { transaction.labels(of: NodeID($0)).map { transaction.name(.label, $0) } }
        }
        #expect(labels == [["A"], [" A"], ["A"]])
    }

    /// Blocks of 64 KiB: what is longer than sixteen of them is looked at before its end is read.
    private static var smallBlocks: BulkImporter.Options {
        var options = ImportTests.options
        options.memoryByteCountMaximum = 4 << 20
        return options
    }

    /// Lines of a text may look like rows.
    @Test func longTextsStayWhole() throws {
        let disk = CrashableFileSystem()
        let line = String(repeating: "text without a separator ", count: 40) + "\n"
        let text = "first\nsecond, with a comma\nthird, too\n" + String(repeating: line, count: 5000)
        try ImportTests.write(disk, "n.csv", "id:ID,t\n1,\"\(text)\"\n2,b\n")
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")], Self.smallBlocks)
        #expect(outcome.bad == [] && outcome.statistics.nodeCount == 2)
        let isWhole = try ImportTests.read(disk) { SavedFileTests.text(ImportTests.property($0, 0, "t")) == text }
        #expect(isWhole)
    }

    /// Nor does a quote that is never closed fill the memory.
    @Test func aQuoteThatIsOpenForLongIsGivenUp() throws {
        let disk = CrashableFileSystem()
        let name = String(repeating: "a long name ", count: 400)
        try ImportTests.write(disk, "n.csv", "id:ID,t\n1,\"abc\n" + (2...1200).map { "\($0),\(name)\n" }.joined())
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")], Self.smallBlocks)
        #expect(outcome.bad == ["in/n.csv:2: the closing quote is missing"] && outcome.statistics.nodeCount == 1199)
    }

    /// Where the next line may be a part of the text, all that the field swallowed counts.
    @Test func whatABadFieldSwallowsCounts() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(
            disk, "n.csv", "id:ID,t\n1,x\n2,\"abc\n" + String(repeating: "text without a comma\n", count: 50))
        let error = #expect(throws: GraphError.self) { try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")]) }
        #expect(
            error?.message.contains("51 of 52 rows") == true
                && error?.message.contains("n.csv:3: the closing quote is missing: 50 more lines") == true,
            "\(String(describing: error))")
        #expect(try disk.list("store").isEmpty)
    }

    // MARK: Many bad rows

    @Test func moreThanATenthOfBadRowsEndsTheImport() throws {
        let disk = CrashableFileSystem()
        let rows = (0..<20).map { "\($0),\($0 < 17 ? "\($0)" : "x\($0)")\n" }.joined()
        try ImportTests.write(disk, "n.csv", "id:ID,n:int\n" + rows)
        let error = #expect(throws: GraphError.self) { try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")]) }
        #expect(
            error?.message.contains(
                "3 of 20 rows could not be taken: 3 rows as in/n.csv:19: column \"n\": \"x17\" is no integer") == true,
            "\(String(describing: error))")
        #expect(try disk.list("store").isEmpty)
        var options = ImportTests.options
        options.badRowShareMaximum = 1
        #expect(try ImportTests.load(disk, nodes: [.init(path: "in/n.csv")], options).statistics.nodeCount == 17)
    }

    /// Nine rows and fewer are no share to speak of, but none at all is.
    @Test func anInputOfNothingButBadRowsEndsTheImport() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "a.csv", "id:ID(a),n:int\n1,1\n2,2\n")
        try ImportTests.write(disk, "b.csv", "id:ID(b),n:int\n1,x\n2,y\n")
        let inputs = [BulkImporter.Input(path: "in/a.csv"), BulkImporter.Input(path: "in/b.csv")]
        let error = #expect(throws: GraphError.self) { try ImportTests.load(disk, nodes: inputs) }
        #expect(
            error?.message.contains("in/b.csv: no row could be taken: 2 rows as in/b.csv:2: ") == true,
            "\(String(describing: error))")
        #expect(try disk.list("store").isEmpty)
        var options = ImportTests.options
        options.badRowShareMaximum = 1
        #expect(try ImportTests.load(disk, nodes: inputs, options).statistics.nodeCount == 2)
    }

    @Test func partsMayHaveLinesAndHeadersOfTheirOwn() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "a.csv", "Part\nid:ID,name\n1,a\n")
        try ImportTests.write(disk, "b.csv", SavedFileTests.utf16("Part\r\nid:ID,name\r\n2,b\r\n", isBigEndian: false))
        try ImportTests.write(disk, "c.csv", "3,c\r4,d\r")
        var options = ImportTests.options
        options.format.skippedLineCount = 1
        let outcome = try ImportTests.load(disk, nodes: [.init(paths: ["in/a.csv", "in/b.csv", "in/c.csv"])], options)
        #expect(outcome.bad == [] && outcome.statistics.nodeCount == 4)
        #expect(outcome.statistics.notes.contains("in/b.csv: a row repeats the header and is left out"))
    }

    /// As where a program writes the numbers of its rows first.
    @Test func valuesUnderNoNameAreNotDropped() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "n.csv", ",id:ID,name,\n,1,a,\n,2,b,c\n\"\",3,c,\"\"\n0,4,d\n ,5,e, \n")
        try ImportTests.write(disk, "r.csv", ":START_ID,:END_ID,\n1,3,\n1,3,x\n")
        let outcome = try ImportTests.load(
            disk, nodes: [.init(path: "in/n.csv")], relationships: [.init(path: "in/r.csv", names: ["T"])])
        let advice = "has a value here, but no name in the header: give it one, or :IGNORE to leave it out"
        #expect(
            outcome.bad == [
                "in/n.csv:3: column 4 \(advice)", "in/n.csv:5: column 1 \(advice)", "in/r.csv:3: column 3 \(advice)",
            ])
        #expect(outcome.statistics.nodeCount == 3 && outcome.statistics.relationshipCount == 1)
        var problems: [String?] = []
        let reader = try ImportRowReader(["in/n.csv"], ImportTests.options, fileSystem: disk)
        while let next = try reader.next() { problems += next.map { $0.problem?.text } }
        #expect(problems == [nil, "column 4 \(advice)", nil, "column 1 \(advice)", nil])
    }

    /// Each part may come from another program: its header says how its columns stand, not how the first one's do.
    @Test func partsWithAHeaderOfTheirOwnAreReadByIt() throws {
        func load(
            _ first: String, _ part: String, _ change: (inout BulkImporter.Options) -> Void = { _ in }
        ) throws -> (ImportTests.Outcome, [String]) {
            let disk = CrashableFileSystem()
            try ImportTests.write(disk, "a.csv", first)
            try ImportTests.write(disk, "b.csv", part)
            var options = ImportTests.options
            change(&options)
            let outcome = try ImportTests.load(disk, nodes: [.init(paths: ["in/a.csv", "in/b.csv"])], options)
            let names = try ImportTests.read(disk) { transaction in
                (0..<UInt64(transaction.nodeCount())).map {
                    SavedFileTests.text(ImportTests.property(transaction, $0, "name"))
                }
            }
            return (outcome, names)
        }
        for part in [
            "\"id:ID\",\"name\"\n\"2\",\"b\"\n", "id:ID;name\n2;b\n", "sep=|\nid:ID|name\n2|b\n",
            "\nid:ID, name\n2, b\n", "id:id,name:string,\n2,b,\n", "2,b\n",
            "2,b\n\"id:ID\",\"name\"\n",
        ] {
            let (outcome, names) = try load("id:ID,name\n1,a\n", part)
            #expect(outcome.bad == [] && names == ["a", "b"], "\(part): \(outcome.bad) \(names)")
            let isNoted = outcome.statistics.notes.contains("in/b.csv: a row repeats the header and is left out")
            #expect(isNoted == part.lowercased().contains("id:id"), "\(part): \(outcome.statistics.notes)")
        }
        for part in ["name,id:ID\nb,2\n", "id:ID,title\n2,b\n", "name;id:ID\nb;2\n"] {
            let error = #expect(throws: GraphError.self) { try load("id:ID,name\n1,a\n", part) }
            #expect(
                error?.message.contains("in/b.csv:1: ") == true && error?.message.contains("in/a.csv") == true,
                "\(part): \(String(describing: error))")
        }
        // A row may look like a header by chance.
        let (outcome, names) = try load("name,term\na,b\n", "term,name\n") { $0.format.skippedLineCount = 0 }
        #expect(outcome.bad == [] && names == ["a", "term"])
    }
}
