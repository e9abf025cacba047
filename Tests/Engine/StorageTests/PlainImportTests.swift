import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// The importer reads plain rows of relationships column by column, and the others one by one.
@Suite struct PlainImportTests {
    private static let header = ":START_ID,:END_ID,:TYPE,n:long,x:double,s,s:int,b:boolean,last:int\n"

    private static func rows(_ seed: UInt64) -> [String] {
        var generator = SeededGenerator(seed: seed)
        func random(_ range: Range<Int>) -> Int { Int.random(in: range, using: &generator) }
        func digits(_ count: Int) -> String { (0..<count).map { _ in "\(random(0..<10))" }.joined() }
        func field(_ usual: String, or rare: [String]) -> String {
            random(0..<40) == 0 ? rare[random(0..<rare.count)] : usual
        }
        func node() -> String {
            field("\(random(0..<50))", or: ["07", "\"7\"", " 7", "7 ", "-7", "", "99", "x", "1234567890"])
        }
        return (0..<6000).map { row in
            let odd = ["", "\"\"", "NULL", "-12", "+3", " 4", "\"5\"", "1e3", "1/", ":1", "é", "1.2.3", ".", "-"]
            return [
                node(), node(), field("T\(random(0..<row / 250 + 1))", or: ["", " T0", "\"T1\""]),
                field(digits(random(0..<12)), or: odd),
                field(digits(random(0..<6)) + (row % 5 == 0 ? "" : ".") + digits(random(1..<6)), or: odd + ["7."]),
                field("text \(random(0..<9))", or: odd + ["\"a \"\"b\"\"\""]), field("", or: ["1"]),
                field("", or: ["true"]),
            ].joined(separator: ",")
        }
    }

    private static func load(_ relationships: String) throws -> (CrashableFileSystem, ImportTests.Outcome) {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "n.csv", ":ID\nx\n1234567890\n" + (0..<50).map { "\($0)\n" }.joined())
        try ImportTests.write(disk, "r.csv", relationships)
        var options = ImportTests.options
        options.relationshipRangeBits = 9
        options.badRowShareMaximum = 1
        // The file then comes in several batches, and the later ones know the types.
        options.memoryByteCountMaximum = 4 << 20
        let outcome = try ImportTests.load(
            disk, nodes: [.init(path: "in/n.csv")], relationships: [.init(path: "in/r.csv", names: ["F"])], options)
        return (disk, outcome)
    }

    @Test(arguments: [1, 2] as [UInt64])
    func bothWaysMakeTheSameStoreAndReportTheSameRows(seed: UInt64) throws {
        let rows = Self.rows(seed)
        let (disk, plain) = try Self.load(Self.header + rows.map { $0 + ",\n" }.joined())
        // NULL adds no property, but no row with it is plain.
        let (otherDisk, other) = try Self.load(Self.header + rows.map { $0 + ",NULL\n" }.joined())
        #expect(plain.bad == other.bad && plain.bad.count > 100, "seed \(seed)")
        #expect(plain.statistics.relationshipCount == rows.count - plain.bad.count, "seed \(seed)")
        #expect(plain.statistics.propertyCount == other.statistics.propertyCount, "seed \(seed)")
        #expect(plain.statistics.types.elementsEqual(other.statistics.types, by: ==), "seed \(seed)")
        #expect(try ImportTests.segments(disk, "store") == ImportTests.segments(otherDisk, "store"), "seed \(seed)")
    }

    @Test func aPointMayStandAtEachPlaceOfAShortNumber() throws {
        let texts = (1...9).flatMap { count in
            let digits = "918273645".prefix(count)
            return [String(digits)] + (0...count).map { "\(digits.prefix($0)).\(digits.dropFirst($0))" }
        }
        // The last field ends with the file.
        let (disk, _) = try Self.load(":START_ID,:END_ID,x:double" + texts.reversed().map { "\n1,2,\($0)" }.joined())
        try ImportTests.read(disk) { transaction in
            let key = try #require(transaction.token(.propertyKey, "x"))
            for (id, text) in texts.reversed().enumerated() {
                #expect(
                    transaction.property(key, ofRelationship: RelationshipID(UInt64(id)))
                        == Double(text).map(Value.float), "\(text)")
            }
        }
    }
}
