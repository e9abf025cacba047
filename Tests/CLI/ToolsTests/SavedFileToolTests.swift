import FileSystem
import GraphModel
import JSON
import TestSupport
import Testing
import Tools

/// What `martlet import` says of files that are not saved as usual.
@Suite struct SavedFileToolTests {
    private func run(
        _ files: [String: String], _ change: (inout ImportTool.Options) -> Void = { _ in }
    ) throws -> (printed: String, failure: GraphError?) {
        try withTemporaryDirectory { directory -> (printed: String, failure: GraphError?) in
            var options = ImportTool.Options()
            options.directory = directory + "/store"
            for (name, text) in files.sorted(by: { $0.key < $1.key }) {
                let path = "\(directory)/\(name)"
                try POSIXFileSystem().replace(path, with: Array(text.utf8))
                if name.hasSuffix(".jsonl") {
                    options.files.jsonLines.append(path)
                } else {
                    options.files.nodes.append("P=" + path)
                }
            }
            change(&options)
            var printed = ""
            do throws(GraphError) {
                try ImportTool.run(options, progress: ProgressDisplay(isLive: false) { _ in }) { printed += $0 }
            } catch { return (printed, error) }
            return (printed, nil)
        }
    }

    @Test func theSummarySaysWhatWasToldFromTheFile() throws {
        let text = "id:ID;n:int\n1;NULL\n2;2\n"
        let (printed, failure) = try run(["a.csv": text])
        #expect(failure == nil)
        #expect(
            printed.contains("a.csv: semicolons separate the fields")
                && printed.contains("1 field stands for no value"), "\(printed)")
        let plain = try run(["a.csv": "id:ID,n:int\n1,2\n"])
        #expect(plain.failure == nil && !plain.printed.contains("note"))
        let json = try run(["a.csv": text]) { $0.asJSON = true }.printed
        guard case .map(let map) = try JSONParser.parse(Array(json.utf8)), case .list(let notes)? = map["notes"] else {
            Issue.record("no notes: \(json)")
            return
        }
        #expect(notes.elements.count == 2)
    }

    @Test func aGivenSeparatorHoldsWhateverTheHeaderLooksLike() throws {
        let (printed, failure) = try run(["a.csv": "id:ID,a;b\n1,x;y\n"]) { $0.files.delimiter = "," }
        #expect(failure == nil && printed.contains("nodes           1\n"), "\(printed)")
        #expect(
            try run(["a.csv": "id:ID;name\n1;x\n"]) { $0.files.delimiter = "," }.failure?.message.contains("ID;name")
                == true)
    }

    @Test func wordsThatMeanNothingAreNamed() throws {
        func refuse(_ part: String, _ change: (inout ImportTool.Options) -> Void) throws {
            let failure = try run(["a.csv": "id:ID\n1\n"], change).failure
            #expect(
                failure?.code == .configuration && failure?.message.contains(part) == true,
                "\(String(describing: failure))")
        }
        try refuse("--encoding klingon: expected one of utf-8") { $0.files.encoding = "klingon" }
        try refuse("--date-format DD/MM: expected") { $0.files.dateFormat = "DD/MM" }
        try refuse("--number-format 1,2: expected") { $0.files.numberFormat = "1,2" }
        try refuse("--skip-rows 9: ") { $0.files.skippedRowCount = 9 }
    }

    @Test func jsonLinesGoWithoutTheOptionsOfTables() throws {
        let line = #"{"type": "node", "id": 1, "labels": ["P"], "properties": {"name": "NULL"}}"#
        let (printed, failure) = try run(["a.jsonl": line.replacing("\n", with: "\r")])
        #expect(failure == nil && printed.contains("nodes           1\n"), "\(String(describing: failure))")
        // Longer integers would lose digits as floats.
        let long = line.replacing("\"NULL\"", with: "18446744073709551617")
        let refused = try run(["a.jsonl": long]).failure
        #expect(
            refused?.message.contains("a.jsonl:1: the integer does not fit 64 bits") == true,
            "\(String(describing: refused))")
        #expect(try run(["a.jsonl": line.replacing("\"NULL\"", with: "1.8446744073709552e19")]).failure == nil)
        #expect(try run(["a.jsonl": line]) { $0.files.nullValues = "NULL" }.failure?.code == .configuration)
        #expect(try run(["a.jsonl": line]) { $0.files.encoding = "utf-8" }.failure == nil)
    }
}
