import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// One table, saved in the ways in which people, spreadsheets and editors save it.
@Suite struct SavedFileTests {
    private static let table =
        "id:ID,name,born:int,day:date\n1,Zoë,1815,2024-02-29\n2,\"a, b\",1906,2024-03-01\n3,Bob,,\n"
    /// Its nodes, in order.
    private static let nodes = ["1|Zoë|1815|2024-02-29", "2|a, b|1906|2024-03-01", "3|Bob||"]

    private typealias Change = (inout BulkImporter.Options) -> Void

    private struct Case {
        let name: String
        let bytes: [UInt8]
        /// What the summary says of it; empty: nothing.
        let note: String
        let change: Change
    }

    /// A table of cases, a line for each.
    private struct Cases {
        private(set) var all: [Case] = []

        mutating func add(_ name: String, bytes: [UInt8], note: String = "", _ change: @escaping Change = { _ in }) {
            all.append(Case(name: name, bytes: bytes, note: note, change: change))
        }

        mutating func add(_ name: String, _ text: String, note: String = "", _ change: @escaping Change = { _ in }) {
            add(name, bytes: Array(text.utf8), note: note, change)
        }

        /// The usual table with one part of it written in another way.
        mutating func add(
            _ name: String, _ part: String, _ other: String, note: String = "", _ change: @escaping Change = { _ in }
        ) {
            add(name, SavedFileTests.table.replacing(part, with: other), note: note, change)
        }
    }

    static func utf16(_ text: String, isBigEndian: Bool, hasMark: Bool = true) -> [UInt8] {
        var bytes: [UInt8] = []
        for unit in (hasMark ? [0xFEFF] : []) + Array(text.utf16) {
            let (high, low) = (UInt8(unit >> 8), UInt8(truncatingIfNeeded: unit))
            bytes += isBigEndian ? [high, low] : [low, high]
        }
        return bytes
    }

    private static func utf32(_ text: String, isBigEndian: Bool) -> [UInt8] {
        "\u{FEFF}\(text)".unicodeScalars.flatMap { scalar -> [UInt8] in
            let bytes = (0..<4).map { UInt8(truncatingIfNeeded: scalar.value >> UInt32(8 * $0)) }
            return isBigEndian ? bytes.reversed() : bytes
        }
    }

    /// Text whose characters all have numbers below 256.
    private static func latin1(_ text: String) -> [UInt8] {
        text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
    }

    /// The table with other separators, where a comma stands within quotes only.
    private static func separated(_ separator: String) -> String {
        table.replacing("a, b", with: "a\u{1}b").replacing(",", with: separator).replacing("a\u{1}b", with: "a, b")
    }

    private static func encodings(_ cases: inout Cases) {
        cases.add("as it is", table)
        cases.add("UTF-8 with a mark", bytes: [0xEF, 0xBB, 0xBF] + Array(table.utf8))
        cases.add("UTF-16, low bytes first", bytes: utf16(table, isBigEndian: false), note: "utf-16")
        cases.add("UTF-16, high bytes first", bytes: utf16(table, isBigEndian: true), note: "utf-16be")
        cases.add("UTF-16 without a mark", bytes: utf16(table, isBigEndian: false, hasMark: false), note: "utf-16")
        cases.add("UTF-32, low bytes first", bytes: utf32(table, isBigEndian: false), note: "utf-32le")
        cases.add("UTF-32, high bytes first", bytes: utf32(table, isBigEndian: true), note: "utf-32be")
        cases.add("UTF-32 that is named", bytes: utf32(table, isBigEndian: false)) {
            $0.format.encoding = TextEncoding(anyOf: "utf-32")
        }
        let unicodeText = separated("\t").replacing("\n", with: "\r\n")
        cases.add("Excel's Unicode text", bytes: utf16(unicodeText, isBigEndian: false), note: "tabs")
        cases.add("latin-1", bytes: latin1(table)) { $0.format.encoding = TextEncoding("latin-1") }
        cases.add("windows-1250", bytes: latin1(table)) { $0.format.encoding = TextEncoding("windows-1250") }
    }

    private static func layouts(_ cases: inout Cases) {
        cases.add("\\r\\n", "\n", "\r\n")
        cases.add("\\r", "\n", "\r")
        cases.add("semicolons", separated(";"), note: "semicolons")
        cases.add("tabs", separated("\t"), note: "tabs")
        cases.add("vertical bars", separated("|"), note: "vertical bars")
        cases.add("a given separator", separated("~")) { $0.separator = UInt8(ascii: "~") }
        cases.add("sep=;", "sep=;\r\n" + separated(";"), note: "semicolons")
        cases.add("sep=,", "sep=,\n" + table)
        cases.add("a space behind each separator", separated(", "))
        cases.add("spaces in the header", "name,born:int", " name , born : int ")
        cases.add("spaces around numbers and dates", "1815,2024-02-29", " 1815 ,\t2024-02-29 ")
        cases.add("a title that is found", "id:ID", "Our people\n\nid:ID", note: "the header is in line 3")
        cases.add("two rows of header", "id:ID", "Person,,,\nid:ID", note: "the header is in line 2")
        cases.add("a code fence", "id:ID", "```csv\nid:ID", note: "the header is in line 2")
        cases.add("the day first, inferred", "2024-02-29", "29/02/2024", note: "read as DD/MM/YYYY")
        cases.add("the month first, inferred", "2024-02-29", "2/29/2024", note: "read as MM/DD/YYYY")
        cases.add("the month's name, inferred", "2024-02-29", "29 Feb 2024", note: "read as DD MMM YYYY")
        cases.add("a separator at the end of each line", "\n", ",\n", note: "column 5 has no name")
        cases.add("a separator at the end of a row", "2024-02-29", "2024-02-29,")
        cases.add("lines without anything", "\n2", "\n\n  \n,,,\n , , ,\n2")
        cases.add("separators below the table", table + ",,,\n\n")
        cases.add("no line end at the end", String(table.dropLast()))
        cases.add("the header again", "\n2", "\nid:ID,name,born:int,day:date\n2", note: "a row repeats the header")
        cases.add("lines above the header", "Our people\n\n\"As of\",today\n" + table) {
            $0.format.skippedLineCount = 3
        }
        cases.add("options behind types", "day:date", "day:date{timezone:Europe/Oslo}")
    }

    private static func values(_ cases: inout Cases) {
        cases.add("1815.0", "1815", "1815.0")
        cases.add("1815.000", "1815", "1815.000")
        cases.add("an exponent", "1815", "1.815E+03")
        cases.add("full-width digits", "1815", "１８１５")
        cases.add("a space between thousands", "1815", "1 815")
        cases.add("1,815", "1815", "\"1,815\"") { $0.format.numberFormat = ImportNumberFormat("1,234.5") }
        cases.add("1.815,0", separated(";").replacing("1815", with: "1.815,0"), note: "semicolons") {
            $0.format.numberFormat = ImportNumberFormat("1.234,5")
        }
        cases.add("2024/02/29", "2024-02-29", "2024/02/29")
        cases.add("midnight behind a day", "2024-02-29", "2024-02-29 00:00:00.000")
        cases.add("29/02/2024", "2024-02-29", "29/02/2024") { $0.format.dateFormat = ImportDateFormat("DD/MM/YYYY") }
        cases.add("2/29/24", "2024-02-29", "2/29/24") { $0.format.dateFormat = ImportDateFormat("M/D/YY") }
        cases.add("29.02.2024", "2024-02-29", "29.02.2024") { $0.format.dateFormat = ImportDateFormat("%d.%m.%Y") }
        cases.add("29 Feb 2024", "2024-02-29", "29 Feb 2024") { $0.format.dateFormat = ImportDateFormat("D MMM YYYY") }
        cases.add("a day's number", "2024-02-29", "45351") { $0.format.dateFormat = ImportDateFormat("serial") }
        cases.add("NULL and n/a", "Bob,,", "Bob,NULL,n/a", note: "2 null")
        let quoted =
            "\"id:ID\",\"name\",\"born:int\",\"day:date\"\n\"1\",\"Zoë\",\"1815\",\"2024-02-29\"\n\"2\",\"a, b\",\"1906\",\"2024-03-01\"\n\"3\",\"Bob\",\"\",\"\"\n"
        cases.add("quotes around everything", quoted)
        cases.add("null values of one's own", "Bob,,", "Bob,?,?", note: "2 null") { $0.format.nullValues = ["?"] }
    }

    @Test func theTableGivesTheSameNodesHoweverItIsSaved() throws {
        var cases = Cases()
        Self.encodings(&cases)
        Self.layouts(&cases)
        Self.values(&cases)
        for entry in cases.all {
            let disk = CrashableFileSystem()
            try ImportTests.write(disk, "t.csv", entry.bytes)
            var options = ImportTests.options
            entry.change(&options)
            do {
                let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv", names: ["P"])], options)
                #expect(outcome.bad == [], "\(entry.name)")
                var notes = outcome.statistics.notes
                if outcome.statistics.nullFieldCount > 0 { notes.append("\(outcome.statistics.nullFieldCount) null") }
                let isSaid = notes.contains { $0.contains(entry.note) }
                #expect(entry.note.isEmpty ? notes.isEmpty : isSaid, "\(entry.name): \(notes)")
                let found = try ImportTests.read(disk) { transaction -> [String] in
                    var found: [String] = []
                    for node in 0..<UInt64(transaction.nodeCount()) {
                        let values = ["id", "name", "born", "day"].map {
                            Self.text(ImportTests.property(transaction, node, $0))
                        }
                        found.append(values.joined(separator: "|"))
                    }
                    return found
                }
                #expect(found == Self.nodes, "\(entry.name)")

                // What upserts and comparisons read.
                let reader = try ImportRowReader(["in/t.csv"], options, fileSystem: disk)
                #expect(try reader.firstRows().count == 3, "\(entry.name)")
                var rows: [String] = []
                while let next = try reader.next() {
                    for row in next {
                        #expect(row.problem == nil, "\(entry.name)")
                        let values = row.values.prefix(4).map { Self.text($0) }
                        rows.append(values.joined(separator: "|"))
                    }
                }
                #expect(rows == Self.nodes, "\(entry.name)")
            } catch { Issue.record("\(entry.name): \(error)") }
        }
    }

    static func text(_ value: Value?) -> String {
        switch value {
        case .string(let text)?: text.text
        case .integer(let number)?: String(number)
        case .temporal(let temporal)?: temporal.description
        case nil: ""
        case let other?: "\(other)"
        }
    }

    /// Imports a file that leaves something open: it has to end with a message that has all the parts, and with nothing written.
    private func refuse(_ name: String, bytes: [UInt8], _ parts: String...) throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "t.csv", bytes)
        do {
            let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv", names: ["P"])])
            Issue.record("\(name): \(outcome.statistics.nodeCount) nodes, \(outcome.bad)")
        } catch let error as GraphError {
            for part in parts where !part.isEmpty { #expect(error.message.contains(part), "\(name): \(error.message)") }
            #expect(try disk.list("store").isEmpty, "\(name)")
        }
    }

    private func refuse(_ name: String, _ text: String, _ part: String, _ second: String = "") throws {
        try refuse(name, bytes: Array(text.utf8), part, second)
    }

    /// Text in a code page, of which the characters beyond ASCII are given.
    private static func encoded(_ text: String, _ page: [Unicode.Scalar: UInt8]) -> [UInt8] {
        text.unicodeScalars.map { page[$0] ?? UInt8(truncatingIfNeeded: $0.value) }
    }

    @Test func oldEncodingsAreNamed() throws {
        try refuse(
            "latin-1", bytes: Self.latin1(Self.table), "t.csv:2", "not UTF-8", "\"Zoë\"", "--encoding windows-1252")
        let czech = Self.encoded("id:ID,name\n1,Dvořák\n2,Přemysl\n", ["ř": 0xF8, "á": 0xE1])
        try refuse("windows-1250", bytes: czech, "\"Dvořák\"", "windows-1250")
        let russian = Self.encoded("id:ID,name\n1,Наташа\n", ["Н": 0xCD, "а": 0xE0, "т": 0xF2, "ш": 0xF8])
        try refuse("windows-1251", bytes: russian, "\"Наташа\"", "--encoding windows-1251")
    }

    @Test func headersFurtherDownAreFound() throws {
        try refuse(
            "a title above a table without ids", "Our people\nname,born:int\nAnn,1815\nBob,1906\n", "--skip-rows 1")
        try refuse("a header without names", "\"\",\"\"\n1,2\n", "names no column")
        try refuse("a time zone", "id:ID,at:datetime{timezone:?}\n", "time zone \"?\"")
    }

    /// Values may look like columns. What is left open, a given number of lines settles.
    @Test func rowsThatLookLikeHeadersAreRows() throws {
        func count(_ text: String, _ skippedLineCount: Int?) throws -> Int {
            let disk = CrashableFileSystem()
            try ImportTests.write(disk, "t.csv", text)
            var options = ImportTests.options
            options.format.skippedLineCount = skippedLineCount
            return try ImportTests.load(disk, nodes: [.init(path: "in/t.csv", names: ["P"])], options).statistics
                .nodeCount
        }
        #expect(try count("prefix,term\n1,rdf:type\n2,rdfs:label\n", nil) == 2)
        let capitals = "prefix,term\n1,column:ID\n"
        try refuse("a value in capitals", capitals, "--skip-rows 1", "--skip-rows 0")
        #expect(try count(capitals, 0) == 1)
        #expect(try count("Title\n" + capitals, 1) == 1)
        // Many empty lines are no header either.
        #expect(try count(String(repeating: "\n", count: 100) + Self.table, nil) == 3)
        for wrong in [-1, 1_000_001, Int.max] {
            let error = #expect(throws: GraphError.self) { try count(Self.table, wrong) }
            #expect(
                error?.code == .configuration
                    && error?.message.contains("--skip-rows \(wrong): expected 0 to 1000000") == true)
        }
    }

    @Test func ambiguousValuesEndWithTheOptionThatHelps() throws {
        func number(_ text: String) -> String { Self.table.replacing("1815", with: "\"\(text)\"") }
        func date(_ text: String) -> String { Self.table.replacing("2024-02-29", with: text) }
        try refuse(
            "1,815", number("1,815"), "t.csv:2: column \"born\": \"1,815\"",
            "--number-format 1,234.5 or --number-format 1.234,5")
        try refuse("1.815", number("1.815"), "\"1.815\"", "--number-format 1,234.5 or --number-format 1.234,5")
        try refuse(
            "50.000", number("50.000"), "t.csv:2: column \"born\": \"50.000\"",
            "--number-format 1,234.5 or --number-format 1.234,5")
        try refuse("full-width 1.000", number("１．０００"), "--number-format 1,234.5 or --number-format 1.234,5")
        try refuse("1.815,5", number("1.815,5"), "as in --number-format 1.234,5")
        try refuse("29/02/24", date("29/02/24"), "\"29/02/24\"", "--date-format \"DD/MM/YY\"")
        try refuse("1/2/2024", date("1/2/2024"), "--date-format \"DD/MM/YYYY\" or --date-format \"MM/DD/YYYY\"")
        try refuse("45351", date("45351"), "2024-02-29", "--date-format serial")
        try refuse("nothing but bad rows", "id:ID,n:int\n1,a\n2,b\n", "no row could be taken", "2 rows as in/t.csv:2")
    }

    /// A point before three zeros may stand between thousands, unless there are more than three digits before it.
    @Test func wholeNumbersWithAPointAreTakenWhereItMeansOneThing() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "t.csv", "id:ID,n:int\n1,0.000\n2,-2000.000\n3,7.0\n4,1.000E+03\n5,1 000.000\n")
        #expect(try ImportTests.load(disk, into: "plain", nodes: [.init(path: "in/t.csv")]).bad == [])
        let found = try ImportTests.read(disk, "plain") { transaction in
            (0..<5).map { Self.text(ImportTests.property(transaction, $0, "n")) }
        }
        #expect(found == ["0", "-2000", "7", "1000", "1000"])
        for (format, value) in [("1,234.5", "50"), ("1.234,5", "50000")] {
            var options = ImportTests.options
            options.format.numberFormat = ImportNumberFormat(format)
            try ImportTests.write(disk, "t.csv", "id:ID,n:int\n1,50.000\n")
            _ = try ImportTests.load(disk, into: format, nodes: [.init(path: "in/t.csv")], options)
            #expect(try ImportTests.read(disk, format) { Self.text(ImportTests.property($0, 0, "n")) } == value)
        }
    }

    @Test func longIntegersAreFloatsOnlyWhereTheColumnSaysSo() throws {
        let disk = CrashableFileSystem()
        let long = "18446744073709551617"
        try ImportTests.write(
            disk, "t.csv",
            "id:ID,a:int[json],b:float[json],c:int,d:float\n1,[\(long)],,,\n2,,[\(long)],,\(long)\n3,,,\(long),\n")
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv")])
        #expect(outcome.bad.count == 2 && outcome.statistics.nodeCount == 1)
        #expect(
            outcome.bad.first?.contains("in/t.csv:2: column \"a\": the integer does not fit 64 bits") == true,
            "\(outcome.bad)")
        #expect(outcome.bad.last == "in/t.csv:4: column \"c\": \"\(long)\" is no integer")
        #expect(try ImportTests.read(disk) { ImportTests.property($0, 0, "d") } == .float(1.8446744073709552e19))
    }

    @Test func aStrayByteIsAMatterOfItsRow() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "t.csv", Array("id:ID,name\n1,Zoë\n2,Ren".utf8) + [0xE9] + Array("\n3,José\n".utf8))
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv")])
        #expect(outcome.bad == ["in/t.csv:3: column \"name\" is not valid UTF-8"] && outcome.statistics.nodeCount == 2)
    }

    @Test func columnsGiveDatesAndTimesTheirZone() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(
            disk, "t.csv",
            ":ID,a:datetime{timezone:+02:00},b:datetime{timezone:Some/Where},c:localdatetime,d:time{timezone:+02:00},p:point{crs:WGS-84}\n1,2024-02-29 9:05,2024-02-29T12:30,2024-02-29 12:30:00.000,12:30,\"{x: 1, y: 2}\"\n"
        )
        var options = ImportTests.options
        options.format.zoneOffset = { zone, _ in zone == "Some/Where" ? 3600 : nil }
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv")], options)
        #expect(outcome.bad == [])
        try ImportTests.read(disk) { transaction in
            let found = ["a", "b", "c", "d"].map { Self.text(ImportTests.property(transaction, 0, $0)) }
            #expect(
                found == [
                    "2024-02-29T09:05+02:00", "2024-02-29T12:30+01:00[Some/Where]", "2024-02-29T12:30", "12:30+02:00",
                ])
            guard case .point(let point)? = ImportTests.property(transaction, 0, "p") else {
                Issue.record("no point")
                return
            }
            #expect(point.system == .wgs84)
        }
    }

    /// The time is the fraction of the day, with as many digits as a spreadsheet shows or saves.
    @Test func aSpreadsheetsNumbersHaveTimes() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(
            disk, "t.csv",
            ":ID,a:localdatetime,b:datetime{timezone:+02:00},c:date,d:localtime\n1,45351.39583,45351.3958333333,45351.0,0.5\n2,45351.999999999,45351,45351,0\n3,\"45351,75\",,,09:30\n4,,,45351.5,\n"
        )
        var options = ImportTests.options
        options.format.dateFormat = ImportDateFormat("serial")
        let outcome = try ImportTests.load(disk, nodes: [.init(path: "in/t.csv")], options)
        #expect(outcome.bad == ["in/t.csv:5: column \"c\": \"45351.5\" is no date"])
        let found = try ImportTests.read(disk) { transaction in
            (0..<3).map { node in ["a", "b", "c", "d"].map { Self.text(ImportTests.property(transaction, node, $0)) } }
        }
        #expect(found[0] == ["2024-02-29T09:30", "2024-02-29T09:30+02:00", "2024-02-29", "12:00"])
        #expect(found[1] == ["2024-03-01T00:00", "2024-02-29T00:00+02:00", "2024-02-29", "00:00"])
        #expect(found[2] == ["2024-02-29T18:00", "", "", "09:30"])
    }

    @Test func quotesAroundNothingAreAnEmptyStringUnlessSaidOtherwise() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "t.csv", "\":ID\",\"name\"\n\"1\",\"\"\n")
        _ = try ImportTests.load(disk, into: "text", nodes: [.init(path: "in/t.csv")])
        #expect(try ImportTests.read(disk, "text") { ImportTests.property($0, 0, "name") } == .string(""))
        var options = ImportTests.options
        options.format.nullValues = [""]
        _ = try ImportTests.load(disk, into: "nothing", nodes: [.init(path: "in/t.csv")], options)
        #expect(try ImportTests.read(disk, "nothing") { ImportTests.property($0, 0, "name") } == nil)
    }

    @Test func linesOfTextAreDecodedToo() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "a.jsonl", Self.utf16("{\"a\": \"Zoë\"}\r\n\r\n{\"b\": \"👋\"}", isBigEndian: true))
        let reader = try ImportLineReader(["in/a.jsonl"], fileSystem: disk)
        var lines: [String] = []
        while let next = try reader.next() {
            lines += next.map { "\($0.number): " + String(decoding: $0.bytes, as: UTF8.self) }
        }
        #expect(lines == ["1: {\"a\": \"Zoë\"}", "3: {\"b\": \"👋\"}"])
    }
}
